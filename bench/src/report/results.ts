import type { Comparison, Run } from '../compare.js'
import type { Row } from '../state/state-context.js'
import type { System } from '../systems/system.js'

/** All results of a run in the form that `--json` writes. */
export interface Results {
  readonly systems: readonly MeasuredSystem[]
  readonly comparisons: readonly Comparison[]
  /** Tables of the workloads about the broker's state. */
  readonly tables: Readonly<Record<string, readonly Row[]>>
  /** The run that has measured each of the {@link tables}. */
  readonly tableRuns: Readonly<Record<string, Run>>
}

/** A system with the version that was measured. */
export interface MeasuredSystem extends Pick<System, 'name' | 'role' | 'durability' | 'setup'> {
  readonly version: string
  /** Why it was not measured. */
  readonly missing?: string
}

/** Builds the {@link Results} of a run, with the version of each system that is installed. */
export function toResults({
  systems,
  missing,
  comparisons,
  tables,
  run,
}: {
  readonly systems: readonly System[]
  readonly missing: ReadonlyMap<string, string>
  readonly comparisons: readonly Comparison[]
  readonly tables: Results['tables']
  readonly run: Run
}): Results {
  return {
    systems: systems.map((system) => {
      const { name, role, durability, setup } = system
      const reason = missing.get(name)
      const version = reason === undefined ? system.version() : ''
      return { name, role, durability, setup, version, ...(reason !== undefined && { missing: reason }) }
    }),
    comparisons,
    tables,
    tableRuns: Object.fromEntries(Object.keys(tables).map((name) => [name, run])),
  }
}
