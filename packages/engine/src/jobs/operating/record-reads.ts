import { baseOffsetOf, type DecodedRecord, GomqError, isHole } from '@gomq/protocol'
import type { EngineContext } from '../../context/engine-context.js'
import { ReadableBatches } from '../../delivery/readable-batches.js'
import type { LogReads } from '../../log/log-reads.js'
import { storedRecord } from '../../records/stored-record.js'
import { NO_DETAIL } from '../../state/jobs/job.js'

/** Finds a record that was to be read. Null: it is no longer in the log. Undefined: it was not read. */
export type Find = (
  offset: number,
) => { readonly batch: Uint8Array; readonly index: number } | null | GomqError | undefined

/** Reads the records to which the rows of jobs point. */
export class RecordReads {
  readonly #reads: LogReads
  readonly #readable: ReadableBatches | undefined

  constructor({ options: { inflate, crc32 } }: EngineContext, reads: LogReads) {
    this.#reads = reads
    this.#readable = inflate && new ReadableBatches(inflate, crc32)
  }

  /** Reads about `bytesMax`, in the order of the log. Ignores {@link NO_DETAIL}. */
  read(offsets: readonly number[], bytesMax: number, then: (find: Find) => void): void {
    const wanted = new Set(offsets)
    wanted.delete(NO_DETAIL)
    const keep = (batch: Uint8Array) => this.#readable?.of(batch) ?? batch
    const anyTopic = () => true
    this.#reads.readEach([...wanted], anyTopic, bytesMax, keep, ({ kept, gone, damaged, error }) => {
      const missing = new Set(gone)
      then((offset) => {
        const batch = kept.get(offset)
        if (batch === undefined) return missing.has(offset) ? null : (damaged.get(offset) ?? error)
        const index = offset - baseOffsetOf(batch)
        return isHole(batch, index) ? null : { batch, index }
      })
    })
  }
}

/** Undefined if it cannot be read. */
export function decodedAt<T>(offset: number, find: Find, decode: (record: DecodedRecord) => T): T | undefined {
  const stored = find(offset)
  return stored && !(stored instanceof GomqError) ? decode(storedRecord(stored.batch, stored.index)) : undefined
}
