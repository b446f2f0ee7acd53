import type { Options } from '../options.js'

/** A row in the table of a workload. */
export type Row = Readonly<Record<string, string | number>>

/** Options for a workload about the broker's state. */
export interface StateContext extends Pick<Options, 'runs' | 'peers' | 'mayInstall'> {
  readonly workDirectory: string
  readonly logBytes: number
  readonly entries: number
  /** What the workload `network` adds to each round trip, and to each sync. */
  readonly roundTripMs: number
  readonly syncMs: number
  /** What the workload `cold-backlog` adds to each read of a file. */
  readonly readMs: number
  /** An existing or new data directory that is kept; undefined: a temporary one. */
  readonly dataDirectory: string | undefined
  /** Whether an earlier run has already filled {@link dataDirectory}. */
  readonly isMade: boolean
  onProgress(what: string, share: number): void
}
