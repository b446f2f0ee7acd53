/** A row in the table of a workload. */
export type Row = Readonly<Record<string, string | number>>

/** Options for a workload about the broker's state. */
export interface StateContext {
  readonly workDirectory: string
  readonly logBytes: number
  readonly entries: number
  /** What the workload `network` adds to each round trip, and to each sync. */
  readonly roundTripMs: number
  readonly syncMs: number
  /** An existing or new data directory that is kept; undefined: a temporary one. */
  readonly dataDirectory: string | undefined
  /** Whether an earlier run has already filled {@link dataDirectory}. */
  readonly isMade: boolean
  onProgress(what: string, share: number): void
}
