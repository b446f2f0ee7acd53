import {
  ATOMIC_UNIT_BYTES_MAX,
  Attribute,
  attributesOf,
  BULK_BYTES_MAX,
  baseOffsetOf,
  type Crc32,
  dueMsOf,
  type Epoch,
  EVENTS_PREFIX,
  GomqError,
  invariant,
  isControl,
  isDelayed,
  markUnitContinues,
  nextOffsetOf,
  type Offset,
  recordCountOf,
  releaseOfLevel,
  stampLeader,
} from '@gomq/protocol'
import type { Outbox } from '../outbox.js'
import { type CommittedState, isClearing } from '../state/committed-state.js'
import { type ControlRecord, encodeControlBatch, levelOf } from '../state/control-record.js'
import { PendingRecords } from './pending-records.js'

/** An appended batch that has not committed, and what must happen when it commits. */
export interface PendingBatch {
  readonly batch: Uint8Array
  /** Empty for a control batch. */
  readonly topic: string
  /** Whether the state already has the records of this control batch. */
  readonly isApplied?: boolean | undefined
  /** Connection that gets the acknowledgement; 0: none. */
  readonly connectionId: number
  /** 0: no acknowledgement is expected. */
  readonly requestId: number
  readonly onCommitted: (() => void) | undefined
  /**
   * Functions to call, in order, directly after the commit. They deliver unlogged messages that the publisher sent
   * after this batch.
   */
  afterCommit: (() => void)[] | undefined
}

interface CommitWaiter {
  readonly endOffset: number
  readonly run: () => void
}

/**
 * The batches that this leader has appended and that have not committed, in the order of the log. Nothing in here is
 * acknowledged or delivered. Decisions about a client wait until its pending records have committed.
 */
export class CommitQueue {
  /** The control records that have not committed. @internal */
  readonly records: PendingRecords = new PendingRecords()
  readonly #outbox: Outbox
  readonly #crc32: Crc32
  readonly #epoch: Epoch
  /** The places below {@link #first} are empty, so that they keep no committed batch in memory. */
  #pending: (PendingBatch | undefined)[] = []
  #first = 0
  #waiters: CommitWaiter[] = []
  /** For each client with pending control records: the end offset of the last one. Sorted by end offset. */
  readonly #recordEnds = new Map<string, number>()
  /** A topic leaves this set when a batch sets or clears its retained message. @internal */
  readonly unchangedRetained: Set<string> = new Set()
  readonly #comingRetained = new Set<string>()
  /** By topic, the base offset of the newest pending message that will be retained. */
  readonly #newestRetained = new Map<string, number>()
  #logEndOffset: Offset
  #lastAppendMs: number
  readonly #state: Pick<CommittedState, 'featureLevel' | 'retained'>
  /** The highest level to which this leader has raised the log, committed or not. */
  #raisedLevel = 0

  constructor(init: {
    outbox: Outbox
    crc32: Crc32
    epoch: Epoch
    logEndOffset: Offset
    lastAppendTimeMs: number
    state: Pick<CommittedState, 'featureLevel' | 'retained'>
  }) {
    this.#outbox = init.outbox
    this.#crc32 = init.crc32
    this.#epoch = init.epoch
    this.#logEndOffset = init.logEndOffset
    this.#lastAppendMs = init.lastAppendTimeMs
    this.#state = init.state
  }

  get isEmpty(): boolean {
    return this.#first === this.#pending.length
  }

  get logEndOffset(): Offset {
    return this.#logEndOffset
  }

  /** Append time of the newest batch, ms since 1970. */
  get lastAppendMs(): number {
    return this.#lastAppendMs
  }

  /**
   * The functions to call directly after the newest batch has committed, before later batches are delivered. The caller
   * may add to them.
   */
  get followersOfNewest(): (() => void)[] {
    return (this.#pending.at(-1)!.afterCommit ??= [])
  }

  /**
   * Appends a checked data batch and returns its base offset. When the batch has committed, the connection gets the
   * answer to `requestId`; 0 means no answer.
   */
  append(batch: Uint8Array, topic: string, nowMs: number, connectionId: number, requestId: number): Offset {
    return this.#append({ batch, topic, connectionId, requestId }, nowMs)
  }

  /** The feature level at the end of the log, which limits what may be appended now. */
  get featureLevel(): number {
    return Math.max(this.#state.featureLevel, this.#raisedLevel)
  }

  /**
   * Raises the feature level. The caller must append the returned record before any record that needs the new level.
   * These need not wait for its commit, since every reader sees it first.
   */
  raiseFeatureLevel(level: number): ControlRecord {
    this.#raisedLevel = level
    return { kind: 'featureLevel', level, release: releaseOfLevel(level) }
  }

  /** Appends control records as one batch. The log's feature level must allow them. */
  appendControl(records: readonly ControlRecord[], nowMs: number, onCommitted?: () => void): void {
    this.appendEncoded(this.#encode(records, nowMs), records, nowMs, onCommitted)
  }

  /** Like {@link appendControl}, for `records` that are already encoded as `batch`. */
  appendEncoded(
    batch: Uint8Array,
    records: readonly ControlRecord[],
    nowMs: number,
    onCommitted: (() => void) | undefined,
  ): void {
    this.#append({ batch, topic: '', connectionId: 0, requestId: 0 }, nowMs, onCommitted)
    for (const record of records) {
      if (!('clientId' in record)) continue
      this.#recordEnds.delete(record.clientId)
      this.#recordEnds.set(record.clientId, this.#logEndOffset)
    }
  }

  /**
   * Appends batches and then control records as one atomic unit: either all of them commit, or none. The log's feature
   * level must allow each record. If there are delayed batches, this method puts a `delays` record with their due
   * times before `records`, which may change these times.
   *
   * @param batches      checked data batches, or control batches that are already applied; they are changed in place
   * @param records      may be empty if there are batches
   * @param onCommitted  called once, when everything has committed; not called if this broker stops leading first
   * @returns base offset of each data batch
   * @throws GomqError LIMIT_EXCEEDED  several data batches have more than {@link ATOMIC_UNIT_BYTES_MAX} bytes together,
   *   or {@link BULK_BYTES_MAX} with jobs; nothing was appended or changed
   */
  appendAtomic(
    batches: readonly { readonly batch: Uint8Array; readonly topic: string }[],
    records: readonly ControlRecord[],
    nowMs: number,
    onCommitted?: () => void,
  ): Offset[] {
    const due = dueTimesOf(batches, this.#logEndOffset, nowMs)
    const all: readonly ControlRecord[] = due.length === 0 ? records : [{ kind: 'delays', due }, ...records]
    const control = all.length === 0 ? undefined : this.#encode(all, nowMs)
    const count = batches.length + (control === undefined ? 0 : 1)
    invariant(count > 0, 'an atomic unit of nothing')
    // Control records and events do not count towards the size limit. The caller has already changed its state for
    // them, so they must not be refused now.
    const data = batches
      .filter(({ batch, topic }) => !isControl(batch) && !topic.startsWith(EVENTS_PREFIX))
      .map(({ batch }) => batch)
    if (data.length > 1)
      checkUnitBytes(data, records.some(({ kind }) => kind === 'jobsAdded') ? BULK_BYTES_MAX : undefined)
    const offsets = batches.map(({ batch, topic }, i) => {
      const isLast = i === count - 1
      if (!isLast) markUnitContinues(batch, this.#crc32)
      const then = isLast ? onCommitted : undefined
      return this.#append({ batch, topic, connectionId: 0, requestId: 0, isApplied: isControl(batch) }, nowMs, then)
    })
    if (control !== undefined) this.appendEncoded(control, all, nowMs, onCommitted)
    return offsets
  }

  /** Topics without a retained message that get one when the pending batches have committed. */
  get comingRetained(): ReadonlySet<string> {
    return this.#comingRetained
  }

  hasRetained(topic: string): boolean {
    const isRetained = ({ batch, topic: its }: PendingBatch) =>
      its === topic && (attributesOf(batch) & Attribute.RETAIN) !== 0
    return this.#uncommitted().some(isRetained)
  }

  /** Calls `run` when everything below `endOffset` has committed. `endOffset` must be above the high watermark. */
  waitFor(endOffset: number, run: () => void): void {
    this.#waiters.push({ endOffset, run })
  }

  /** Calls `run` when everything appended so far has committed; at once if nothing is pending. */
  whenCommitted(run: () => void): void {
    if (this.isEmpty) run()
    else this.waitFor(this.logEndOffset, run)
  }

  /** Calls `run` when no control record of the client is pending: now, or after the last one has committed. */
  whenSettled(clientId: string, run: () => void): void {
    const endOffset = this.#recordEnds.get(clientId)
    if (endOffset === undefined) run()
    else this.waitFor(endOffset, run)
  }

  /** Whether control records of the client are pending. */
  isUnsettled(clientId: string): boolean {
    return this.#recordEnds.has(clientId)
  }

  /**
   * Removes and returns the oldest pending batch if it ends at or below the high watermark; otherwise returns
   * undefined.
   */
  takeCommitted(highWatermark: Offset): PendingBatch | undefined {
    const pending = this.#pending[this.#first]
    if (pending === undefined || nextOffsetOf(pending.batch) > highWatermark) return undefined
    this.#pending[this.#first++] = undefined
    if (this.#first === this.#pending.length || this.#first > 1024) {
      this.#pending = this.#pending.slice(this.#first)
      this.#first = 0
    }
    if (isControl(pending.batch)) this.#settle(pending.batch)
    else if (attributesOf(pending.batch) & Attribute.RETAIN) this.#settleRetained(pending)
    return pending
  }

  /** Calls the functions that wait for offsets up to the high watermark, in the order of their offsets. */
  runWaiters(highWatermark: Offset): void {
    if (this.#waiters.length === 0) return
    const ready = this.#waiters.filter((waiter) => waiter.endOffset <= highWatermark)
    this.#waiters = this.#waiters.filter((waiter) => waiter.endOffset > highWatermark)
    ready.sort((a, b) => a.endOffset - b.endOffset)
    for (const { run } of ready) run()
  }

  /** Drops the batches from `toOffset` on, and all callbacks and expected answers. Earlier batches can still commit. */
  truncate(toOffset: Offset): void {
    const kept = this.#uncommitted().filter((pending) => nextOffsetOf(pending.batch) <= toOffset)
    for (const { batch } of this.#uncommitted().slice(kept.length)) if (isControl(batch)) this.records.delete(batch)
    const forgotten = { connectionId: 0, requestId: 0, onCommitted: undefined, afterCommit: undefined }
    this.#pending = kept.map((pending) => ({ ...pending, ...forgotten }))
    this.#first = 0
    this.#waiters = []
    this.#recordEnds.clear()
    this.#comingRetained.clear()
    this.#newestRetained.clear()
    this.#logEndOffset = toOffset
  }

  #uncommitted(): PendingBatch[] {
    return this.#pending.slice(this.#first) as PendingBatch[]
  }

  #encode(records: readonly ControlRecord[], nowMs: number): Uint8Array {
    for (const record of records)
      if (levelOf(record) > this.featureLevel)
        invariant(
          false,
          `a record '${record.kind}' needs feature level ${levelOf(record)}, and the log has ${this.featureLevel}`,
        )
    return encodeControlBatch(records, nowMs, this.#crc32)
  }

  #append(pending: Omit<PendingBatch, 'onCommitted' | 'afterCommit'>, nowMs: number, onCommitted?: () => void): Offset {
    const { batch, topic, isApplied, connectionId, requestId } = pending
    const baseOffset = this.#logEndOffset
    const isRetained = (attributesOf(batch) & Attribute.RETAIN) !== 0 && !isDelayed(batch)
    if (isRetained) this.unchangedRetained.delete(topic)
    if (isRetained && !isClearing(batch)) {
      if (this.#state.retained.offsetOf(topic) === undefined) this.#comingRetained.add(topic)
      this.#newestRetained.set(topic, baseOffset)
    }
    this.#lastAppendMs = Math.max(this.#lastAppendMs, nowMs)
    stampLeader(pending.batch, baseOffset, this.#epoch, this.#lastAppendMs)
    this.#logEndOffset = nextOffsetOf(pending.batch)
    this.#pending.push({ batch, topic, isApplied, connectionId, requestId, onCommitted, afterCommit: undefined })
    if (isControl(batch)) this.records.add(batch)
    this.#outbox.append(pending.batch)
    return baseOffset
  }

  /**
   * Called when a retained batch has committed. If the batch clears the topic's retained message and a newer one is
   * pending, the topic counts in {@link comingRetained} again.
   */
  #settleRetained({ batch, topic }: PendingBatch): void {
    const newest = this.#newestRetained.get(topic)
    if (newest === undefined) return
    if (newest > baseOffsetOf(batch) && isClearing(batch)) this.#comingRetained.add(topic)
    else this.#comingRetained.delete(topic)
    if (newest === baseOffsetOf(batch)) this.#newestRetained.delete(topic)
  }

  #settle(batch: Uint8Array): void {
    this.records.delete(batch)
    const endOffset = nextOffsetOf(batch)
    for (const [clientId, end] of this.#recordEnds) {
      if (end > endOffset) return
      this.#recordEnds.delete(clientId)
    }
  }
}

/**
 * The due times of the delayed batches, for a `delays` record: three numbers for each batch (from, to, due time).
 * `offset` is the base offset of the first of `batches`.
 */
function dueTimesOf(batches: readonly { readonly batch: Uint8Array }[], offset: number, nowMs: number): number[] {
  const due: number[] = []
  let from = offset
  for (const { batch } of batches) {
    const to = from + recordCountOf(batch)
    if (isDelayed(batch)) due.push(from, to, dueMsOf(batch, nowMs))
    from = to
  }
  return due
}

/** @throws GomqError LIMIT_EXCEEDED  the data batches are too large for one atomic unit */
export function checkUnitBytes(
  batches: readonly { readonly byteLength: number }[],
  bytesMax: number = ATOMIC_UNIT_BYTES_MAX,
): void {
  const bytes = batches.reduce((sum, { byteLength }) => sum + byteLength, 0)
  if (bytes > bytesMax)
    throw new GomqError(
      'LIMIT_EXCEEDED',
      `the transaction has ${bytes} bytes, and ${bytesMax} is the limit; put fewer or smaller messages into one transaction`,
    )
}
