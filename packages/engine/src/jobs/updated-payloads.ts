import type { Offset, RecordInput } from '@gomq/protocol'
import { baseOffsetOf, batchWithRecords, isHole, keepOnly, nextOffsetOf, readableBatch } from '@gomq/protocol'
import { offsetsOf } from '../collections/flat-ranges.js'
import type { EngineOptions } from '../engine-options.js'
import { READ_BYTES_MAX } from '../limits.js'
import type { FoundMessages, LogReads } from '../log/log-reads.js'
import type { EngineReadResult } from '../outbox.js'
import { storedRecord } from '../records/stored-record.js'
import type { CommittedState } from '../state/committed-state.js'

type Read = Exclude<EngineReadResult, { readonly error: unknown }>

/** Most jobs with a new value or a checkpoint in one read. */
const VALUES_MAX = 500

/** Gives the messages that a group has read the newest values and checkpoints of their jobs. */
export class UpdatedPayloads {
  readonly #state: CommittedState
  readonly #codecs: Pick<EngineOptions, 'crc32' | 'inflate'>
  readonly #reads: LogReads

  constructor(state: CommittedState, codecs: Pick<EngineOptions, 'crc32' | 'inflate'>, reads: LogReads) {
    this.#state = state
    this.#codecs = codecs
    this.#reads = reads
  }

  /** See `JobPort.withNewValues`. */
  apply(
    from: number,
    read: EngineReadResult,
    then: (read: EngineReadResult) => void,
    countMax: number = VALUES_MAX,
  ): void {
    const { updates, checkpoints } = this.#state.jobs
    if (updates.sources.size + checkpoints.byMessage.size === 0 || 'error' in read) return then(read)
    const updatedIn = (some: Read) => some.batches.flatMap((batch) => this.#updatedIn(batch, from))
    const wanted = updatedIn(read).slice(0, countMax)
    this.#reads.readEach(
      wanted.flatMap((offset) => this.#sourcesOf(offset)),
      Boolean,
      // One job needs both its value and its checkpoint.
      wanted.length > 1 ? READ_BYTES_MAX : Number.POSITIVE_INFINITY,
      (batch) => batch,
      (found) => {
        const [damage] = found.damaged.values()
        if (found.error ?? damage) return then({ error: found.error ?? damage })
        // An erasure or another update may have committed meanwhile.
        const left = this.#state.erasures.hiddenIn(read, this.#codecs)
        const [first] = updatedIn(left)
        if (first === undefined || this.#isRead(found, first)) then(this.#replaced(from, left, found))
        else this.apply(from, left, then, 1)
      },
    )
  }

  /** The read ends before the first job whose value or checkpoint is not read. */
  #replaced(from: number, read: Read, found: FoundMessages<Uint8Array>): Read {
    const batches: Uint8Array[] = []
    for (const batch of read.batches) {
      const [base, end] = [baseOffsetOf(batch), nextOffsetOf(batch)]
      if (!this.#hasAnyIn(base, end)) {
        batches.push(batch)
        continue
      }
      const to = this.#updatedIn(batch, from).find((offset) => !this.#isRead(found, offset)) ?? end
      const part = to > base ? this.#partOf(batch, Math.max(base, from), to, found) : undefined
      if (part !== undefined) batches.push(part)
      if (to < end) return { ...read, batches, nextOffset: to as Offset }
    }
    return { ...read, batches }
  }

  /** The messages in [from, to) with their new values. One whose value was erased is left out. */
  #partOf(stored: Uint8Array, from: number, to: number, { kept }: FoundMessages<Uint8Array>): Uint8Array | undefined {
    const { updates, checkpoints } = this.#state.jobs
    // The checkpoint of a suspension shares its batch with the results and checkpoints of other jobs.
    const recordAt = (at = -1) => {
      const source = kept.get(at)
      const index = source === undefined ? 0 : at - baseOffsetOf(source)
      return source === undefined || isHole(source, index) ? undefined : storedRecord(source, index)
    }
    const { crc32, inflate } = this.#codecs
    const [batch, base] = [inflate ? readableBatch(stored, inflate, crc32) : stored, baseOffsetOf(stored)]
    const records = new Map<number, RecordInput>()
    for (const offset of this.#updatedIn(batch, from)) {
      if (offset >= to || isHole(batch, offset - base)) continue
      const record = storedRecord(batch, offset - base)
      const source = updates.sources.has(offset) ? recordAt(updates.sources.get(offset)) : record
      if (source === undefined) continue
      const { value, isText, headers } = source
      const checkpoint = recordAt(checkpoints.byMessage.get(offset))?.value
      records.set(offset - base, { ...record, value, isText, headers, checkpoint })
    }
    const part = batchWithRecords(batch, [from - base, to - base], records, crc32)
    return keepOnly(part, (offset) => records.has(offset - base) || !this.#isUpdated(offset), this.#codecs)
  }

  #updatedIn(batch: Uint8Array, from: number): number[] {
    const range = [Math.max(from, baseOffsetOf(batch)), nextOffsetOf(batch)] as const
    if (!this.#hasAnyIn(...range)) return []
    return [...offsetsOf(range)].filter((offset) => this.#isUpdated(offset))
  }

  /** The message that a requeued job has left is never dispatched. */
  #isUpdated(offset: number): boolean {
    return this.#sourcesOf(offset).length > 0 && !this.#state.jobs.updates.owners.has(offset)
  }

  #hasAnyIn(from: number, to: number): boolean {
    const { updates, checkpoints } = this.#state.jobs
    return updates.sources.countIn(from, to) + checkpoints.byMessage.countIn(from, to) > 0
  }

  /** Where the new value and the checkpoint of a message are. */
  #sourcesOf(offset: number): number[] {
    const { updates, checkpoints } = this.#state.jobs
    return [updates.sources.get(offset), checkpoints.byMessage.get(offset)].filter((at) => at !== undefined)
  }

  #isRead({ kept, gone }: FoundMessages<Uint8Array>, offset: number): boolean {
    return this.#sourcesOf(offset).every((at) => kept.has(at) || gone.includes(at))
  }
}
