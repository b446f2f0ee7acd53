import {
  type Crc32,
  DeliveredRecords,
  type GomqError,
  isOfQueue,
  laneOf,
  promotedTopicOf,
  type Random,
  shortTopicOf,
  TRANSACTION_BATCHES_MAX,
  topicOfDelayed,
} from '@gomq/protocol'
import type { FollowUp } from '../../session/publishing/follow-up.js'
import { laneOfKey } from '../../session/publishing/key-order.js'
import type { PublishRequest } from '../../session/publishing/publish-request.js'
import type { TransactionForm } from '../../session/publishing/transaction-form.js'
import type { JobRequest } from '../jobs/job-options.js'
import { type BatchEntry, type EntryRecord, OpenBatch } from './open-batch.js'

/** The messages of a transaction, ready to be sent. */
export interface TransactionContent extends TransactionForm, Pick<FollowUp, 'orderNames'> {
  /** See {@link FollowUp.promoted}. */
  readonly promoted?: ((runningPriority: number) => TransactionForm) | undefined
  /** The token of a FENCEREQ. */
  readonly fence?: number | undefined
  /** See `TransactOptions.refusal`. @internal */
  readonly refusal?: (() => GomqError | undefined) | undefined
  /** See `TransactOptions.keyLanes`. @internal */
  readonly keyLanes?: readonly string[] | undefined
}

/** What {@link TransactionBatches} needs from the client. */
interface Tools {
  readonly crc32: Crc32
  readonly random: Random
  /** Whether messages of different topics must keep their order. */
  readonly keepsOrder?: boolean | undefined
}

/**
 * Builds the batches of a transaction. Messages in a row share a batch if they can. When there are many batches, jobs
 * also join earlier ones.
 */
export class TransactionBatches {
  readonly #tools: Tools
  readonly #unsortedMax: number
  readonly #open: OpenBatch[] = []
  /** By each name of {@link lanesOf}: the last batch with such a message. */
  readonly #lastOf = new Map<string, number>()
  #orderNames: string[] | undefined = []
  readonly #keyLanes: string[] = []

  /**
   * @param unsortedMax  number of batches from which jobs join earlier ones
   */
  constructor(tools: Tools, unsortedMax: number = Number.POSITIVE_INFINITY) {
    this.#tools = tools
    this.#unsortedMax = tools.keepsOrder ? Number.POSITIVE_INFINITY : unsortedMax
  }

  /** Copies a message into a batch. @param job  set if the message is a job */
  add(request: PublishRequest, job?: JobRequest): void {
    const { topic, attributes, ttlMs, delay = 0, dedupe, timestampMs } = request
    this.#add({ topic, attributes, ttlMs, delay, dedupe, timestampMs, job }, request)
  }

  /** Returns all batches. It must be called once, after the last {@link add}. */
  finish(): TransactionContent {
    const { crc32, keepsOrder } = this.#tools
    const batches = this.#open.map((each) => each.finish(crc32))
    if (batches.length > TRANSACTION_BATCHES_MAX && !keepsOrder && this.#unsortedMax > 0) return this.#again(batches, 0)
    const settings = new Map()
    const ids = this.#open.map((each) => each.ids(this.#tools.random))
    const jobs = this.#open.map((each) => each.jobs(settings))

    const promoted = (runningPriority: number) => this.#again(batches, this.#unsortedMax, runningPriority)
    const orderNames = keepsOrder ? undefined : this.#orderNames
    const keyLanes = this.#keyLanes
    return { batches, ids: unlessEmpty(ids), jobs: unlessEmpty(jobs), promoted, orderNames, keyLanes }
  }

  /** No job passes a message of one of its lanes. A parent has its own batch, so it stays behind its children. */
  #add(entry: BatchEntry, record: EntryRecord): void {
    const { job } = entry
    this.#noteOrder(entry, record)
    const isMixing = job !== undefined && isOfQueue(job.group)
    const lanes = this.#open.length < this.#unsortedMax ? undefined : lanesOf(entry, record.key, isMixing)
    const own = lanes && job && this.#lastOf.get(lanes[0]!)
    const mayJoin = own !== undefined && lanes!.every((lane) => (this.#lastOf.get(lane) ?? -1) <= own)
    let at = mayJoin ? own : this.#open.length - 1
    if (!this.#open[at]?.takes(entry, record)) at = this.#open.push(new OpenBatch(entry, isMixing)) - 1
    this.#open[at]!.add(entry, record)
    if (lanes !== undefined) for (const lane of lanes) this.#lastOf.set(lane, at)
  }

  #noteOrder({ job, dedupe }: BatchEntry, { key }: EntryRecord): void {
    if (job === undefined || !isOfQueue(job.group) || job.after !== null) this.#orderNames = undefined
    if (key !== null) this.#orderNames?.push(typeof key === 'string' ? key : Buffer.from(key).toString())
    if (key !== null && job === undefined) this.#keyLanes.push(laneOfKey(key))
    if (dedupe !== undefined) this.#orderNames?.push(dedupe.dedupeId)
    if (job?.name != null) this.#orderNames?.push(job.name)
  }

  /** Builds the finished batches again in another way. */
  #again(batches: readonly Uint8Array[], unsortedMax: number, promotedAbove?: number): TransactionContent {
    const again = new TransactionBatches(this.#tools, unsortedMax)
    for (const [at, batch] of batches.entries()) {
      const records = DeliveredRecords.ofBatch(batch, this.#tools.crc32)
      for (const [i, entry] of this.#open[at]!.entries.entries()) {
        const record = records.record(i)
        const isPromoted = promotedAbove !== undefined && mayPass(entry, record)
        again.#add(isPromoted ? { ...entry, topic: promotedTopicOf(entry.topic, promotedAbove) } : entry, record)
      }
    }
    return again.finish()
  }
}

/** Names what a message has in common with those that it must not pass. The first name is that of its topic. */
function lanesOf({ topic, delay, dedupe, job }: BatchEntry, key: EntryRecord['key'], isMixing: boolean): string[] {
  const lanes = [isMixing ? shortTopicOf(topic) : `topic ${delay} ${topic}`]
  if (key !== null) lanes.push(`key ${Buffer.from(key).toString('latin1')}`)
  if (dedupe !== undefined) lanes.push(`id ${laneOf(delay > 0 ? topicOfDelayed(topic) : topic)}\0${dedupe.dedupeId}`)
  if (job?.name != null) lanes.push(`name ${job.group}\0${job.name}`)
  return lanes
}

/** Whether the message may run before earlier ones in a full broker. */
function mayPass({ job }: BatchEntry, { key }: EntryRecord): boolean {
  return job !== undefined && key === null && isOfQueue(job.group)
}

function unlessEmpty<T>(list: (T | null)[]): (T | null)[] | undefined {
  return list.some((each) => each !== null) ? list : undefined
}
