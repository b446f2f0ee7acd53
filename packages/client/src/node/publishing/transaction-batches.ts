import {
  Attribute,
  BATCH_RECORDS_MAX,
  BatchBuilder,
  type BatchIds,
  type Crc32,
  DeliveredRecords,
  type Random,
  type RecordInput,
  TRANSACTION_BATCHES_MAX,
} from '@gomq/protocol'
import { type BatchJobs, jobTraitsOf, laneOf, NO_PRODUCER } from '@gomq/protocol/internal'
import { fitsIds, newBatchIds } from '../../session/publishing/batch-ids.js'
import type { PublishRequest } from '../../session/publishing/publish-request.js'
import type { TransactionIds, TransactionJobs } from '../../session/publishing/transactions.js'
import type { JobRequest } from '../jobs/job-options.js'

/** The messages of a transaction, ready to be sent. */
export interface TransactionContent {
  readonly batches: readonly Uint8Array[]
  readonly ids: TransactionIds
  readonly jobs: TransactionJobs
  /** The token of a FENCEREQ. */
  readonly fence?: number | undefined
}

/** What {@link TransactionBatches} needs from the client. */
interface Tools {
  readonly crc32: Crc32
  readonly random: Random
  /** Whether messages of different topics must keep their order. */
  readonly keepsOrder?: boolean | undefined
}

/** What decides in which batches a message may be. */
type Shape = Pick<PublishRequest, 'topic' | 'attributes' | 'ttlMs' | 'delay' | 'dedupe' | 'timestampMs'>

/** A batch that still takes messages. */
interface OpenBatch {
  readonly builder: BatchBuilder
  readonly baseTimestampMs: number
  readonly ids: BatchIds | null
  readonly jobs: (Omit<BatchJobs, 'names'> & { names: BatchJobs['names'] }) | null
  /** Its messages without their content. */
  readonly added: { readonly shape: Shape; readonly job: JobRequest | undefined }[]
}

/**
 * Builds the batches of a transaction. Messages in a row with the same topic, options and group share a batch. If that
 * gives more batches than the broker takes, jobs also join earlier batches.
 */
export class TransactionBatches {
  readonly #tools: Tools
  readonly #sortsTenants: boolean
  #open: OpenBatch[] = []
  /** The groups of the jobs in {@link #open}. */
  readonly #groups = new Set<string>()
  /** By queue and tenant: the last batch with a job of a queue whose tenants take turns. */
  readonly #lastOfTenant = new Map<string, number>()

  /** @param areSeparate  whether the messages come from separate calls, which only happen to be sent together */
  constructor(tools: Tools, areSeparate = false) {
    this.#tools = tools
    this.#sortsTenants = areSeparate && !tools.keepsOrder
  }

  /** Copies a message into a batch. @param job  set if the message is a job */
  add(request: PublishRequest, job?: JobRequest): void {
    const { topic, attributes, ttlMs, delay = 0, dedupe, timestampMs } = request
    const shape = { topic, attributes, ttlMs, delay, dedupe, timestampMs }
    const last = this.#open.length - 1
    if (!this.#sortsTenants || !job?.settings?.tenants) {
      // No later job passes this message. It may be of the same queue, from a `Queue` without the setting.
      if (this.#lastOfTenant.size > 0) this.#lastOfTenant.clear()
      return void this.#put(last, shape, request, job)
    }
    // Such a queue keeps no order between its tenants, so a job may pass those of other tenants.
    const tenant = `${job.group}\0${jobTraitsOf(topic).tenant}`
    const mayPass = request.key === null && job.name === null && dedupe === undefined && delay === 0
    this.#lastOfTenant.set(
      tenant,
      this.#put((mayPass ? this.#lastOfTenant.get(tenant) : undefined) ?? last, shape, request, job),
    )
  }

  /** Returns all batches. It must be called once, after the last {@link add}. */
  finish(): TransactionContent {
    let batches = this.#finishAll()
    if (batches.length > TRANSACTION_BATCHES_MAX && !this.#tools.keepsOrder) batches = this.#regroup(batches)
    const unlessEmpty = <T>(list: (T | null)[]) => (list.some((each) => each !== null) ? list : undefined)
    const [ids, jobs] = [this.#open.map(({ ids }) => ids), this.#open.map(({ jobs }) => jobs)]
    return { batches, ids: unlessEmpty(ids), jobs: unlessEmpty(jobs) }
  }

  /** Adds a message to the batch with this index if it fits, or else to a new one. @returns the index of its batch */
  #put(
    index: number,
    shape: Shape,
    record: Omit<RecordInput, 'timestampDeltaMs'>,
    job: JobRequest | undefined,
  ): number {
    const { topic, attributes, ttlMs, delay, dedupe, timestampMs } = shape
    const wanted = this.#open[index]
    const fits =
      wanted !== undefined &&
      takes(wanted.builder, shape) &&
      fitsIds(wanted.ids ?? undefined, dedupe) &&
      fitsJobs(wanted.jobs ?? undefined, job)
    if (!fits)
      this.#open.push({
        builder: new BatchBuilder(topic, attributes, ttlMs, delay),
        baseTimestampMs: timestampMs,
        ids: dedupe === undefined ? null : newBatchIds(dedupe, this.#tools.random),
        jobs: job ? this.#newBatchJobs(job) : null,
        added: [],
      })
    const at = fits ? index : this.#open.length - 1
    const { builder, baseTimestampMs, ids, jobs, added } = this.#open[at]!
    added.push({ shape, job })
    const { key, value, isText = false, headers } = record
    builder.append({ timestampDeltaMs: timestampMs - baseTimestampMs, key, value, isText, headers })
    if (dedupe !== undefined) ids!.ids.push(dedupe.dedupeId)
    if (job === undefined) return at
    if (job.name !== null) jobs!.names ??= jobs!.ids.map(() => null)
    jobs!.names?.push(job.name)
    jobs!.ids.push(job.id)
    return at
  }

  #newBatchJobs(job: JobRequest): NonNullable<OpenBatch['jobs']> {
    const { group, keepMs, after, isUniqueWhileWaiting, sharesName } = job
    // The first batch of a queue makes it, so the others need no settings.
    const settings = this.#groups.has(group) ? undefined : job.settings
    this.#groups.add(group)
    return { group, keepMs, after, ids: [], names: null, isUniqueWhileWaiting, settings, sharesName }
  }

  /** The batches name no producer, because the transaction as a whole is stored once or not at all. */
  #finishAll(): Uint8Array[] {
    const { crc32 } = this.#tools
    return this.#open.map(({ builder, baseTimestampMs }) => builder.finish({ baseTimestampMs, ...NO_PRODUCER }, crc32))
  }

  /**
   * Builds the batches again, and lets each job join the last batch of its topic. No job passes a message with the same
   * topic and delay, key, `dedupeId` or `unique` name. A parent has its own batch, so it stays behind its children.
   */
  #regroup(batches: readonly Uint8Array[]): Uint8Array[] {
    const added = this.#open.flatMap((each) => each.added).values()
    this.#open = []
    this.#groups.clear()
    // By topic and delay, key, id or name: the last batch with such a message.
    const lastOf = new Map<string, number>()
    for (const batch of batches) {
      const records = DeliveredRecords.ofBatch(batch, this.#tools.crc32)
      for (let i = 0; i < records.count; i++) {
        const { shape, job } = added.next().value!
        const record = records.record(i)
        const lanes = lanesOf(shape, record.key, job)
        const own = lastOf.get(lanes[0]!) ?? -1
        const mayJoin = job !== undefined && lanes.every((lane) => (lastOf.get(lane) ?? -1) <= own)
        const at = this.#put(mayJoin && own >= 0 ? own : this.#open.length - 1, shape, record, job)
        for (const lane of lanes) lastOf.set(lane, at)
      }
    }
    return this.#finishAll()
  }
}

/** Names what a message has in common with those that it must not pass. The first name is that of its topic. */
function lanesOf({ topic, delay = 0, dedupe }: Shape, key: RecordInput['key'], job: JobRequest | undefined): string[] {
  const lanes = [`topic ${delay} ${topic}`]
  if (key !== null) lanes.push(`key ${Buffer.from(key).toString('latin1')}`)
  if (dedupe !== undefined) lanes.push(`id ${laneOf(topic)}\0${dedupe.dedupeId}`)
  if (job?.name != null) lanes.push(`name ${job.group}\0${job.name}`)
  return lanes
}

/**
 * Whether the message fits into the batch. A retained message needs a batch of its own, because the broker finds it by
 * the offset of its batch.
 */
function takes(builder: BatchBuilder, { topic, attributes, ttlMs, delay = 0 }: Shape): boolean {
  return (
    builder.topic === topic &&
    builder.attributes === attributes &&
    builder.ttlMs === ttlMs &&
    builder.delay === delay &&
    (attributes & Attribute.RETAIN) === 0 &&
    builder.recordCount < BATCH_RECORDS_MAX
  )
}

/** Either all messages of a batch are jobs, or none. A job with `after` needs a batch of its own. */
function fitsJobs(jobs: BatchJobs | undefined, job: JobRequest | undefined): boolean {
  if (jobs === undefined || job === undefined) return jobs === job
  if (jobs.isUniqueWhileWaiting !== job.isUniqueWhileWaiting || jobs.sharesName !== job.sharesName) return false
  return jobs.group === job.group && jobs.keepMs === job.keepMs && jobs.after === null && job.after === null
}
