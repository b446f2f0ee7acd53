import type { DecodedRecord, Offset } from '@gomq/protocol'
import { baseOffsetOf, isHole, nextOffsetOf, readableBatch } from '@gomq/protocol'
import { batchWithRecords, keepOnly } from '@gomq/protocol/internal'
import type { EngineOptions } from '../engine-options.js'
import { offsetsOf } from '../flat-ranges.js'
import { READ_BYTES_MAX } from '../limits.js'
import type { FoundMessages, LogReads } from '../log-reads.js'
import type { EngineReadResult } from '../outbox.js'
import type { CommittedState } from '../state/committed-state.js'
import { storedRecord } from '../stored-record.js'

type Read = Exclude<EngineReadResult, { readonly error: unknown }>

/** Most new values in one read. */
const VALUES_MAX = 500

/** Gives the messages that a group has read the newest values of their jobs. So an updated job keeps its place. */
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
    const { sources } = this.#state.jobs.updates
    if (sources.size === 0 || 'error' in read) return then(read)
    const sourcesIn = (some: Read) =>
      some.batches.flatMap((batch) => this.#updatedIn(batch, from)).map((at) => sources.get(at)!)
    const wanted = sourcesIn(read).slice(0, countMax)
    this.#reads.readEach(
      wanted,
      Boolean,
      READ_BYTES_MAX,
      (batch) => batch,
      (found) => {
        const [damage] = found.damaged.values()
        if (found.error ?? damage) return then({ error: found.error ?? damage })
        // An erasure or another update may have committed meanwhile.
        const left = this.#state.erasures.hiddenIn(read, this.#codecs)
        const [first] = sourcesIn(left)
        if (first === undefined || isRead(found, first)) then(this.#replaced(from, left, found))
        else this.apply(from, left, then, 1)
      },
    )
  }

  /** The read ends before the first job whose value is not read. */
  #replaced(from: number, read: Read, found: FoundMessages<Uint8Array>): Read {
    const { sources } = this.#state.jobs.updates
    const batches: Uint8Array[] = []
    for (const batch of read.batches) {
      const [base, end] = [baseOffsetOf(batch), nextOffsetOf(batch)]
      if (sources.countIn(base, end) === 0) {
        batches.push(batch)
        continue
      }
      const to = this.#updatedIn(batch, from).find((offset) => !isRead(found, sources.get(offset)!)) ?? end
      const part = to > base ? this.#partOf(batch, Math.max(base, from), to, found) : undefined
      if (part !== undefined) batches.push(part)
      if (to < end) return { ...read, batches, nextOffset: to as Offset }
    }
    return { ...read, batches }
  }

  /** The messages in [from, to) with their new values. One whose value was erased is left out. */
  #partOf(stored: Uint8Array, from: number, to: number, { kept }: FoundMessages<Uint8Array>): Uint8Array | undefined {
    const { sources } = this.#state.jobs.updates
    const { crc32, inflate } = this.#codecs
    const [batch, base] = [inflate ? readableBatch(stored, inflate, crc32) : stored, baseOffsetOf(stored)]
    const records = new Map<number, DecodedRecord>()
    for (const offset of this.#updatedIn(batch, from)) {
      const source = kept.get(sources.get(offset)!)
      if (source === undefined || offset >= to || isHole(batch, offset - base)) continue
      const { value, isText, headers } = storedRecord(source, 0)
      records.set(offset - base, { ...storedRecord(batch, offset - base), value, isText, headers })
    }
    const part = batchWithRecords(batch, [from - base, to - base], records, crc32)
    return keepOnly(part, (offset) => records.has(offset - base) || !this.#isUpdated(offset), this.#codecs)
  }

  #updatedIn(batch: Uint8Array, from: number): number[] {
    const range = [Math.max(from, baseOffsetOf(batch)), nextOffsetOf(batch)] as const
    if (this.#state.jobs.updates.sources.countIn(...range) === 0) return []
    return [...offsetsOf(range)].filter((offset) => this.#isUpdated(offset))
  }

  /** The message that a requeued job has left is never handed out. */
  #isUpdated(offset: number): boolean {
    const { sources, owners } = this.#state.jobs.updates
    return sources.has(offset) && !owners.has(offset)
  }
}

function isRead({ kept, gone }: FoundMessages<Uint8Array>, offset: number): boolean {
  return kept.has(offset) || gone.includes(offset)
}
