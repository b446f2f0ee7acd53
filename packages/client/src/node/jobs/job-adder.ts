import type { TransactedPacket } from '@gomq/protocol'
import {
  type Crc32,
  DELAY_MS_MAX,
  GomqError,
  isOfQueue,
  laneOf,
  type Random,
  REPLY_TO_HEADER,
  recordBytesBound,
  TRANSACTION_BATCHES_MAX,
} from '@gomq/protocol'
import { queueMicrotask } from '@gomq/protocol/node'
import {
  BATCH_BYTES_MAX,
  BATCH_OPEN_SHARE,
  PARKED_BYTES_MAX,
  PARKED_PUBLISHES_MAX,
  UNSORTED_BATCHES_MAX,
} from '../../session/limits.js'
import type { PublishRequest } from '../../session/publishing/publish-request.js'
import { TransactionBatches, type TransactionContent } from '../publishing/transaction-batches.js'
import { followUps } from './follow-ups.js'
import { Job, type JobPort } from './job.js'
import type { JobRequest } from './job-options.js'
import type { TrackedJob } from './tracked-job.js'

/** For every so many transactions that are in flight, the next one follows a millisecond later. */
const IN_FLIGHT_PER_MS = 4

/** What adding jobs needs from the client. */
export interface JobAdderPort extends JobPort {
  readonly crc32: Crc32
  readonly random: Random
  /** Whether messages of different topics keep their order. */
  readonly keepsOrder: boolean
  /** Whether a transaction would go out at once, although an earlier one has no answer. */
  canPipeline(): boolean
  /** Calls `listener` after `ms`. Returns a function that cancels the call. */
  after(ms: number, listener: () => void): () => void
  /** Hands a transaction to the session before it returns. */
  commit(content: TransactionContent, running: TrackedJob | undefined, timeoutMs: number): Promise<TransactedPacket>
}

/** Jobs of one group and topic, or of one queue, that share a transaction. */
interface Gathering {
  /** For a queue: the lane of its topics. */
  readonly topic: string
  readonly group: string
  readonly timeoutMs: number
  /** See `followUps.running`. The handlers of one worker and priority share a transaction. */
  readonly running: TrackedJob | undefined
  /** The messages of all these handlers. */
  readonly addedBy: Set<number>
  readonly openedMs: number
  readonly batches: TransactionBatches
  readonly jobs: Job[]
  bytes: number
  readonly stored: Promise<void>
  readonly settle: (outcome: Promise<void>) => void
  stopTimer: (() => void) | undefined
}

/** The transactions of a topic that have no outcome yet. */
interface InFlight {
  count: number
  /** The newest, until it has its outcome. */
  last: Gathering | undefined
  sentMs: number
}

/**
 * Gathers calls of `group.add` into transactions, and pipelines these (docs/decisions/0075). Calls share a transaction
 * if they come in the same turn, or in the gap after the previous one. That gap grows with the number in flight, and
 * ends with any answer. They share only what the broker accepts or refuses for all of them alike: the group and the
 * topic.
 */
export class JobAdder {
  readonly #port: JobAdderPort
  /** By topic: the jobs that are not handed to the session yet. */
  readonly #open = new Map<string, Gathering>()
  readonly #inFlight = new Map<string, InFlight>()
  /** Number and bytes of the jobs without an outcome. */
  #count = 0
  #bytes = 0

  constructor(port: JobAdderPort) {
    this.#port = port
  }

  /** Adds a job. The bytes of its message are copied now. Resolves when it is stored. */
  add(request: PublishRequest, asked: JobRequest): Promise<Job> {
    if (this.#count >= PARKED_PUBLISHES_MAX || this.#bytes >= PARKED_BYTES_MAX)
      return Promise.reject(
        new GomqError('BUFFER_FULL', `${this.#count} jobs of ${this.#bytes} bytes wait for the broker; await add`),
      )
    const bytes = recordBytesBound(request)
    const isAlone = mayBeRefusedAlone(request, asked)
    if (isAlone) this.sendBefore(request.topic)
    const gathering = this.#gatheringFor(request, asked.group, bytes)
    const job = new Job(this.#port, asked.group, asked.id, undefined, request.topic)
    gathering.batches.add(request, asked)
    gathering.jobs.push(job)
    if (gathering.running) for (const offset of followUps.running!.offsets) gathering.addedBy.add(offset)
    gathering.bytes += bytes
    this.#count++
    this.#bytes += bytes
    if (isAlone) this.#send(gathering)
    return gathering.stored.then(() => job)
  }

  /** Sends the jobs that must be stored before a later message to this topic. */
  sendBefore(topic: string): void {
    if (this.#open.size === 0) return
    if (this.#port.keepsOrder) return this.sendAll()
    const gathering = this.#open.get(laneOf(topic))
    if (gathering !== undefined) this.#send(gathering)
  }

  /** Sends all jobs that are gathered. */
  sendAll(): void {
    for (const gathering of this.#open.values()) this.#send(gathering)
  }

  #gatheringFor(request: PublishRequest, group: string, bytes: number): Gathering {
    const { timeoutMs } = request
    // The name of a queue's group is the lane of its topics, and is found faster in a map than a new text.
    const topic = request.delay === undefined && isOfQueue(group) ? group : laneOf(request.topic)
    const nowMs = this.#port.nowMs()
    const open = this.#open.get(topic)
    const { running } = followUps
    if (
      isAlike(open, group, timeoutMs) &&
      open.running?.handlePromoted === running?.handlePromoted &&
      open.running?.priority === running?.priority &&
      hasCapacity(open, bytes, nowMs)
    )
      return open
    this.sendBefore(topic)
    let settle!: Gathering['settle']
    const stored = new Promise<void>((resolve) => (settle = resolve))
    const batches = new TransactionBatches(this.#port, isOfQueue(group) ? UNSORTED_BATCHES_MAX : undefined)
    const gathering = {
      topic,
      group,
      timeoutMs,
      running,
      addedBy: new Set<number>(),
      openedMs: nowMs,
      batches,
      jobs: [],
      bytes: 0,
      stored,
      settle,
      stopTimer: undefined,
    }
    this.#open.set(topic, gathering)
    this.#sendSoon(gathering)
    return gathering
  }

  #sendSoon(gathering: Gathering): void {
    const { topic, group, timeoutMs } = gathering
    const send = () => this.#send(gathering)
    const ahead = this.#inFlight.get(topic)
    // Behind a transaction with a longer timeout, these jobs could miss their own.
    if (ahead === undefined || !isAlike(ahead.last, group, timeoutMs)) return queueMicrotask(send)
    if (!this.#port.canPipeline()) return
    const waitMs = Math.ceil(ahead.sentMs + Math.floor(ahead.count / IN_FLIGHT_PER_MS) - this.#port.nowMs())
    if (waitMs > 0) gathering.stopTimer = this.#port.after(waitMs, send)
    else queueMicrotask(send)
  }

  /** Does nothing if the jobs are sent already. */
  #send(gathering: Gathering): void {
    const { topic } = gathering
    if (this.#open.get(topic) !== gathering) return
    this.#open.delete(topic)
    gathering.stopTimer?.()
    gathering.settle(this.#commit(gathering))
  }

  async #commit(gathering: Gathering): Promise<void> {
    const { topic, batches, jobs, timeoutMs, openedMs, addedBy } = gathering
    const running = gathering.running && { ...gathering.running, offsets: [...addedBy] }
    const inFlight = this.#inFlight.get(topic) ?? { count: 0, last: undefined, sentMs: 0 }
    this.#inFlight.set(topic, inFlight)
    inFlight.count++
    inFlight.last = gathering
    inFlight.sentMs = this.#port.nowMs()
    try {
      const leftMs = timeoutMs - (inFlight.sentMs - openedMs)
      Job.handleStored(jobs, await this.#port.commit(batches.finish(), running, leftMs))
    } finally {
      this.#count -= jobs.length
      this.#bytes -= gathering.bytes
      if (--inFlight.count === 0) this.#inFlight.delete(topic)
      if (inFlight.last === gathering) inFlight.last = undefined
      const next = this.#open.get(topic)
      if (next !== undefined && (inFlight.last === undefined || this.#port.canPipeline())) this.#send(next)
    }
  }
}

function isAlike(other: Gathering | undefined, group: string, timeoutMs: number): other is Gathering {
  return other?.group === group && other.timeoutMs === timeoutMs
}

/**
 * Whether the broker checks something that other jobs lack: `after`, the permission to a reply topic, or a far time.
 */
function mayBeRefusedAlone({ headers, delay }: PublishRequest, { after, steps }: JobRequest): boolean {
  const isFar = delay !== undefined && delay - Date.now() > DELAY_MS_MAX / 2
  return after !== null || steps !== undefined || headers?.[REPLY_TO_HEADER] !== undefined || isFar
}

/** Each job may need a batch of its own. All jobs share the deadline of the first. */
function hasCapacity(gathering: Gathering, bytes: number, nowMs: number): boolean {
  return (
    gathering.jobs.length < TRANSACTION_BATCHES_MAX &&
    gathering.bytes + bytes <= BATCH_BYTES_MAX &&
    nowMs - gathering.openedMs <= gathering.timeoutMs * BATCH_OPEN_SHARE
  )
}
