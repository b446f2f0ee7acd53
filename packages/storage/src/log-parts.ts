import type { LogContext } from './log-options.js'
import type { LogState } from './log-state.js'
import type { ColdReads } from './reading/cold-reads.js'
import type { LogDamage } from './reading/log-damage.js'
import type { LogReader } from './reading/log-reader.js'
import type { TailCache } from './reading/tail-cache.js'
import type { IndexCache } from './segment/index-cache.js'
import type { SegmentFiles } from './segment/segment-files.js'
import type { LogWriter } from './writing/log-writer.js'

/** The parts of a log that operations on its segments need. */
export interface LogParts {
  readonly context: LogContext
  readonly state: LogState
  readonly tail: TailCache
  readonly indexes: IndexCache
  readonly files: SegmentFiles
  readonly writer: LogWriter
  readonly coldReads: ColdReads
  readonly damage: LogDamage
  readonly reader: LogReader
}

/**
 * Batches wait for the disk while `done` is below `asked`. Each operation that ends raises both, because a round may
 * need many, as when it begins a segment.
 */
export function writeProgressOf({ state, writer }: LogParts): { readonly asked: number; readonly done: number } {
  return { asked: state.logEndOffset + writer.operationCount, done: state.syncedOffset + writer.operationCount }
}
