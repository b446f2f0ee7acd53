import { type DecodedRecord, GomqError } from '@gomq/protocol'
import type { EngineContext } from '../../context/engine-context.js'
import { KEYS_READ_BYTES_MAX } from '../../limits.js'
import { decodedAt, type RecordReads } from './record-reads.js'

/** Searches the newest payloads of jobs, one short read at a time. */
export class JobPayloads {
  readonly #context: EngineContext
  readonly #reads: RecordReads

  constructor(context: EngineContext, reads: RecordReads) {
    this.#context = context
    this.#reads = reads
  }

  /** @param then  gets the wanted row ids in their order. A payload that is gone or damaged does not match */
  matching(
    rowIds: readonly number[],
    isWanted: (record: DecodedRecord) => boolean,
    then: (rowIds: readonly number[] | GomqError) => void,
  ): void {
    const { jobs } = this.#context.state
    const unread = new Map<number, number>()
    for (const rowId of rowIds) {
      const job = jobs.get(rowId)
      if (job !== undefined) unread.set(rowId, jobs.updates.sourceOf(job.offset))
    }
    const wanted = new Set<number>()
    const read = (): void => {
      if (unread.size === 0) return then(rowIds.filter((rowId) => wanted.has(rowId)))
      this.#reads.read([...unread.values()], KEYS_READ_BYTES_MAX, (find) => {
        for (const [rowId, offset] of unread) {
          const stored = find(offset)
          if (stored === undefined) continue
          if (stored instanceof GomqError && stored.code !== 'CORRUPT_BATCH') return then(stored)
          unread.delete(rowId)
          if (decodedAt(offset, find, isWanted)) wanted.add(rowId)
        }
        read()
      })
    }
    read()
  }
}
