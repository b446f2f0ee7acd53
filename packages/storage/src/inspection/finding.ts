import type { Offset } from '@gomq/protocol'

/**
 * How serious a finding is.
 * - `damage`: the broker refuses to start, or reading some batches will fail
 * - `repairable`: a file is damaged, but the next start rebuilds it or does not need it
 * - `harmless`: for example a leftover of a crash, which the next start cleans up
 */
export type Severity = 'damage' | 'repairable' | 'harmless'

/** A finding about one file of a data directory. Fields are undefined if their value is unknown. */
export interface Finding {
  readonly severity: Severity
  /** Path relative to the data directory. */
  readonly file: string
  readonly what: string
  /** The affected bytes of the file, half-open. */
  readonly bytes: readonly [from: number, to: number] | undefined
  /** The offsets that are lost, half-open. The end is null if it is unknown. */
  readonly offsets: readonly [from: Offset, to: Offset | null] | undefined
  /** Number of lost batches. `topics` lists up to 100 of their topics. */
  readonly batches: number | undefined
  readonly topics: readonly string[] | undefined
}

/** Reports the progress of a check. */
export type OnProgress = (doneBytes: number, totalBytes: number) => void

/** Records a finding. Fields that are left out are undefined. */
export type Find = (severity: Severity, file: string, what: string, more?: Partial<Finding>) => void
