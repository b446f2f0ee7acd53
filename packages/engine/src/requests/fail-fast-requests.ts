import {
  appendTimeMsOf,
  BatchBuilder,
  baseOffsetOf,
  batchOfRanges,
  CORRELATION_ID_HEADER,
  Compression,
  compressionOf,
  type DecodedRecord,
  FAIL_FAST_HEADER,
  FAILED_REQUEST_HEADER,
  NO_PRODUCER,
  type Offset,
  ownerOfInbox,
  REASON_LENGTH_MAX,
  REPLY_TO_HEADER,
  readableBatch,
  recordCountOf,
  stampUnlogged,
  ttlMsOf,
} from '@gomq/protocol'
import { filterRanges } from '../collections/flat-ranges.js'
import type { EngineContext } from '../context/engine-context.js'
import type { GroupCoordinator } from '../groups/group-coordinator.js'
import { type MessageStatus, messageStatus } from '../groups/operating/message-status.js'
import {
  FAIL_FAST_CHECK_MS,
  FAIL_FAST_NAME_LENGTH_MAX,
  FAIL_FAST_OFFSETS_MAX,
  FAIL_FAST_UNANSWERED_MAX,
} from '../limits.js'
import type { MessageKey } from '../records/message-key.js'
import { headerOf, storedRecord } from '../records/stored-record.js'
import type { Timed } from '../time/timed.js'

/** The broker's own report. It does not quote the consumer, which may lack the permission to publish to the inbox. */
const NO_REPORT = 'its consumer was lost, or has failed without reporting the error'

/** The longest text that a client reports, as UTF-8. */
const ERROR_BYTES_MAX = 3 * REASON_LENGTH_MAX

type Status = MessageStatus['state']

const UNFINISHED: ReadonlySet<Status> = new Set(['ahead', 'inWork', 'waiting', 'returned'])

/** A request that has no reply yet. */
interface Unanswered {
  readonly topic: string
  readonly offset: Offset
  readonly key: MessageKey
  readonly inbox: string
  readonly id: string
  readonly expiresMs: number
  /** The groups that had a member when the request was stored. */
  readonly listeners: readonly string[]
  /** The first error that a consumer has reported; undefined: none has. */
  error?: Uint8Array
  /** Whether all groups had ended at the last check. */
  hasEnded?: boolean
}

/**
 * The requests with `failFast`. Each has one attempt in every group. A requester gives up at the first report of an
 * error in its inbox. So with several groups the reports are held back until all groups have ended without a reply
 * (docs/decisions/0090). Nothing here is stored.
 */
export class FailFastRequests implements Timed {
  nextDeadlineMs: number | undefined
  readonly #context: () => EngineContext
  readonly #groupsOf: (topic: string) => readonly GroupCoordinator[]
  /** When each request expires, by its offset. The oldest come first. */
  readonly #expiries = new Map<number, number>()
  /** By {@link nameOf}. */
  readonly #unanswered = new Map<string, Unanswered>()
  #isInUse = false

  constructor(context: () => EngineContext, groupsOf: (topic: string) => readonly GroupCoordinator[]) {
    this.#context = context
    this.#groupsOf = groupsOf
  }

  /** Whether the message at this offset is such a request. */
  has(offset: number): boolean {
    return this.#expiries.has(offset)
  }

  /** Called when a requester asks for listeners, as it does before each request. Until then no record is decoded. */
  handleInterest(): void {
    this.#isInUse = true
  }

  /** Notes the requests and the replies in a stored batch. */
  handleCommitted(batch: Uint8Array, topic: string, nowMs: number): void {
    if (this.#mayAnswer(topic)) for (const record of this.#recordsOf(batch)) this.#noteReply(topic, record)
    if (!this.#isInUse || ttlMsOf(batch) === 0) return
    const groups = this.#groupsOf(topic)
    if (groups.length === 0) return
    const expiresMs = appendTimeMsOf(batch) + ttlMsOf(batch)
    for (const [index, record] of this.#recordsOf(batch).entries()) {
      if (record.headers?.[FAIL_FAST_HEADER] === undefined) continue
      const [inbox, id] = [headerOf(record, REPLY_TO_HEADER), headerOf(record, CORRELATION_ID_HEADER)]
      if (inbox === null || id === null || ownerOfInbox(inbox) === undefined) continue
      const offset = (baseOffsetOf(batch) + index) as Offset
      if (this.#expiries.size >= FAIL_FAST_OFFSETS_MAX) this.#forgetOldest(nowMs, FAIL_FAST_OFFSETS_MAX / 2)
      this.#expiries.set(offset, expiresMs)
      this.nextDeadlineMs = Math.min(this.nextDeadlineMs ?? Number.POSITIVE_INFINITY, nowMs + FAIL_FAST_CHECK_MS)
      const name = nameOf(inbox, id)
      const length = name.length + topic.length + (record.key?.length ?? 0)
      if (this.#unanswered.size >= FAIL_FAST_UNANSWERED_MAX || length > FAIL_FAST_NAME_LENGTH_MAX) continue
      const listeners = groups.filter(({ members }) => members.size > 0).map((group) => group.name)
      this.#unanswered.set(name, { topic, offset, key: copyOf(record.key), inbox, id, expiresMs, listeners })
    }
  }

  /**
   * Notes the replies and the reports in a batch that is not stored.
   * @returns the batch without the reports that must wait; undefined: nothing is left
   */
  withoutEarlyReports(batch: Uint8Array, topic: string): Uint8Array | undefined {
    if (!this.#mayAnswer(topic)) return batch
    const records = this.#recordsOf(batch)
    for (const record of records) this.#noteReply(topic, record)
    const isHeld = records.map((record) => this.#holds(topic, record))
    if (!isHeld.includes(true)) return batch
    const passing = filterRanges([0, records.length], (index) => !isHeld[index])
    return passing.length === 0
      ? undefined
      : batchOfRanges(this.#readable(batch), passing, this.#context().options.crc32)
  }

  handleTick(nowMs: number): void {
    if (this.nextDeadlineMs === undefined || nowMs < this.nextDeadlineMs) return
    for (const [name, request] of this.#unanswered)
      if (nowMs >= request.expiresMs) this.#unanswered.delete(name)
      else this.#check(name, request, nowMs)
    this.#forgetOldest(nowMs, FAIL_FAST_OFFSETS_MAX)
    const [expiresMs] = this.#expiries.values()
    const checkMs = nowMs + FAIL_FAST_CHECK_MS
    this.nextDeadlineMs = this.#unanswered.size > 0 ? checkMs : expiresMs && Math.max(checkMs, expiresMs)
  }

  /** Forgets the oldest offsets, as long as they have expired or more than `countMax` are left. */
  #forgetOldest(nowMs: number, countMax: number): void {
    for (const [offset, expiresMs] of this.#expiries) {
      if (nowMs < expiresMs && this.#expiries.size <= countMax) return
      this.#expiries.delete(offset)
    }
  }

  #mayAnswer(topic: string): boolean {
    return this.#unanswered.size > 0 && ownerOfInbox(topic) !== undefined
  }

  #noteReply(inbox: string, record: DecodedRecord): void {
    const id = headerOf(record, CORRELATION_ID_HEADER)
    if (id !== null) this.#unanswered.delete(nameOf(inbox, id))
  }

  /** Whether the record is a report that must wait for other groups. */
  #holds(inbox: string, record: DecodedRecord): boolean {
    const id = headerOf(record, FAILED_REQUEST_HEADER)
    const request = id === null ? undefined : this.#unanswered.get(nameOf(inbox, id))
    if (request === undefined) return false
    if (this.#statusesOf(request).length > 1) {
      request.error ??= new Uint8Array(record.value.subarray(0, ERROR_BYTES_MAX))
      return true
    }
    this.#unanswered.delete(nameOf(inbox, request.id))
    return false
  }

  #check(name: string, request: Unanswered, nowMs: number): void {
    const { delivery, queue } = this.#context()
    const statuses = this.#statusesOf(request)
    // A consumer's reply or report may follow its outcome, so the request waits for one more check.
    const hadEnded = request.hasEnded
    request.hasEnded = !statuses.some((state) => UNFINISHED.has(state))
    if (!hadEnded || !request.hasEnded) return
    // A subscriber outside the groups may still reply, so beside it only a reported error counts.
    const hasFailed = request.error !== undefined || (statuses.includes('dead') && !delivery.isWanted(request.topic))
    if (!hasFailed) return void this.#unanswered.delete(name)
    // A reply may be stored, or wait for earlier messages of its publisher.
    queue.whenCommitted(() => {
      if (this.#unanswered.delete(name)) delivery.fanOut(this.#reportOf(request, nowMs), request.inbox, 0)
    })
  }

  /** The state of the request in each group that listens, has listened when it was stored, or has got it since. */
  #statusesOf({ topic, offset, key, listeners }: Unanswered): Status[] {
    const { state, jobPort, delivery } = this.#context()
    return this.#groupsOf(topic).flatMap((coordinator) => {
      const group = state.groups.get(coordinator.name)
      const now = group && { state, group, coordinator, nowMs: delivery.nowMs }
      const status = now && messageStatus(jobPort, now, topic, offset, key)?.state
      const listens = coordinator.members.size > 0 || listeners.includes(coordinator.name)
      return status === undefined || (status === 'ahead' && !listens) ? [] : [status]
    })
  }

  #reportOf({ inbox, id, error }: Unanswered, nowMs: number): Uint8Array {
    const { crc32 } = this.#context().options
    const builder = new BatchBuilder(inbox, 0)
    const headers = { [FAILED_REQUEST_HEADER]: id }
    builder.append({ timestampDeltaMs: 0, key: null, value: error ?? NO_REPORT, headers })
    const batch = builder.finish({ baseTimestampMs: nowMs, ...NO_PRODUCER }, crc32)
    stampUnlogged(batch, nowMs, crc32)
    return batch
  }

  #recordsOf(batch: Uint8Array): DecodedRecord[] {
    const readable = this.#readable(batch)
    if (compressionOf(readable) !== Compression.NONE) return []
    return Array.from({ length: recordCountOf(readable) }, (_, index) => storedRecord(readable, index))
  }

  #readable(batch: Uint8Array): Uint8Array {
    const { inflate, crc32 } = this.#context().options
    return inflate && compressionOf(batch) !== Compression.NONE ? readableBatch(batch, inflate, crc32) : batch
  }
}

/** No topic has the sign `#`, so two requests never share a name. */
function nameOf(inbox: string, id: string): string {
  return `${inbox}#${id}`
}

/** A binary key is a view, which would keep its whole batch in memory. */
function copyOf(key: MessageKey): MessageKey {
  return key instanceof Uint8Array ? new Uint8Array(key) : key
}
