import { baseOffsetOf, GomqError, inflatedBatchBytesOf, nextOffsetOf, type Offset } from '@gomq/protocol'
import { READ_BYTES_MAX } from '../limits.js'
import type { EngineReadResult, Outbox } from '../outbox.js'

type SearchResult = { readonly offset: Offset } | { readonly error: unknown }

/** Up to this number of topics, a read uses the index of the log to find their batches. */
const FILTERS_MAX = 16

/** Largest number of messages in one read. */
const OFFSETS_MAX = 10_000

/** Result of {@link LogReads.readEach}. An offset that is not in `kept`, `gone` or `damaged` was not read. */
export interface FoundMessages<T> {
  /** What `keep` returned for the batch of each offset. Messages of the same batch share it. */
  readonly kept: ReadonlyMap<number, T>
  /** Offsets whose messages are no longer in the log. */
  readonly gone: readonly number[]
  readonly damaged: ReadonlyMap<number, GomqError>
  /** Why the log could not be read further. */
  readonly error?: GomqError
}

/** Reads messages from the log by topic or offset, for the engine's own use. */
export class LogReads {
  readonly #outbox: Outbox
  readonly #reads = new Map<number, (result: EngineReadResult) => void>()
  readonly #searches = new Map<number, (result: SearchResult) => void>()
  /** The tokens are negative, unlike those of subscriptions. */
  #nextToken = -1

  constructor(outbox: Outbox) {
    this.#outbox = outbox
  }

  get isReading(): boolean {
    return this.#reads.size > 0
  }

  ask(read: Parameters<Outbox['read']>[1], then: (result: EngineReadResult) => void): void {
    const token = this.#nextToken--
    this.#reads.set(token, then)
    this.#outbox.read(token, read)
  }

  /** Reads batches of these topics from `from` on. */
  read(from: number, bytesMax: number, topics: readonly string[], then: (result: EngineReadResult) => void): void {
    const wanted = new Set(topics)
    this.readMatching(from, bytesMax, topics, (name) => wanted.has(name), then)
  }

  /** Reads batches from `from` on. @param wants  true only for topics that match one of the filters, if given */
  readMatching(
    from: number,
    bytesMax: number,
    filters: readonly string[] | undefined,
    wants: (topic: string) => boolean,
    then: (result: EngineReadResult) => void,
    offsets?: readonly Offset[],
  ): void {
    // With many filters it is faster to check each batch.
    const few = filters && filters.length <= FILTERS_MAX && { filters }
    this.ask({ from: from as Offset, bytesMax, wants, ...few, ...(offsets && { offsets }) }, then)
  }

  /**
   * Reads the batches that contain these offsets. Stops after about `bytesMax` uncompressed bytes, but reads at least
   * one batch.
   * @param keep  returns the needed part of a batch, so that a long list does not fill the memory
   */
  readEach<T>(
    offsets: readonly number[],
    wants: (topic: string) => boolean,
    bytesMax: number,
    keep: (batch: Uint8Array) => T,
    then: (found: FoundMessages<T>) => void,
  ): void {
    const wanted = Float64Array.from(offsets).sort()
    const kept = new Map<number, T>()
    const gone: number[] = []
    const damaged = new Map<number, GomqError>()
    let at = 0
    let bytes = 0
    /**
     * Number of offsets in the next read. It is halved after each read that finds a damaged batch, until a single
     * damaged offset is left.
     */
    let count = OFFSETS_MAX
    const searchedTo = (offset: number) => {
      for (; wanted[at]! < offset; at++) gone.push(wanted[at]!)
    }
    const goOn = (): void => {
      if (at === wanted.length || (bytes >= bytesMax && at > 0)) return then({ kept, gone, damaged })
      const part = Array.from(wanted.subarray(at, at + count)) as Offset[]
      const readMax = Math.min(bytesMax - bytes, READ_BYTES_MAX)
      this.ask({ from: part[0]!, bytesMax: readMax, wants, offsets: part }, (result) => {
        if ('error' in result) {
          const error = GomqError.from(result.error)
          if ((result.logStartOffset ?? 0) > part[0]!) searchedTo(result.logStartOffset!)
          else if (error.code !== 'CORRUPT_BATCH') return then({ kept, gone, damaged, error })
          else if (part.length > 1) count = part.length >>> 1
          else damaged.set(wanted[at++]!, error)
          return goOn()
        }
        count = Math.min(2 * count, OFFSETS_MAX)
        for (const batch of result.batches) {
          searchedTo(baseOffsetOf(batch))
          if (!(wanted[at]! < nextOffsetOf(batch))) continue
          bytes += inflatedBatchBytesOf(batch)
          const value = keep(batch)
          for (; wanted[at]! < nextOffsetOf(batch); at++) kept.set(wanted[at]!, value)
        }
        searchedTo(result.nextOffset)
        goOn()
      })
    }
    goOn()
  }

  /** Handles the answer to a read. @returns whether the read was requested here */
  handleRead(token: number, result: EngineReadResult): boolean {
    if (token >= 0) return false
    const then = this.#reads.get(token)
    this.#reads.delete(token)
    then?.(result)
    return true
  }

  /** Finds the first offset appended at `timeMs` or later. */
  findOffset(timeMs: number, then: (result: SearchResult) => void): void {
    const token = this.#nextToken--
    this.#searches.set(token, then)
    this.#outbox.findOffset(token, timeMs)
  }

  /** Handles the answer to a search by time. @returns whether it was requested here */
  handleOffset(token: number, result: SearchResult): boolean {
    const then = this.#searches.get(token)
    this.#searches.delete(token)
    then?.(result)
    return token < 0
  }

  clear(): void {
    this.#reads.clear()
  }
}
