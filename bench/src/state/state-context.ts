/** A row in the table of a workload. */
export type Row = Readonly<Record<string, string | number>>

/** Options for a workload about the broker's state. */
export interface StateContext {
  readonly workDirectory: string
  readonly logBytes: number
  readonly entries: number
  readonly runs: number
  /** The workload `features` shows only rows with one of these texts; undefined means all. */
  readonly rows: readonly string[] | undefined
  readonly timeLimitSec: number
  /** Names or name prefixes of peers; undefined means all. */
  readonly peers: readonly string[] | undefined
  /** Whether missing programs of peers may be installed. */
  readonly mayInstall: boolean
  /** What the workload `network` adds to each round trip, and to each sync. */
  readonly roundTripMs: number
  readonly syncMs: number
  /** What the workload `cold-backlog` adds to each read of a file. */
  readonly readMs: number
  /** How long the workload `steady-load` lasts. */
  readonly minutes: number
  /** An existing or new data directory that is kept; undefined: a temporary one. */
  readonly dataDirectory: string | undefined
  /** Whether an earlier run has already filled {@link dataDirectory}. */
  readonly isMade: boolean
  onProgress(what: string, share: number): void
}
