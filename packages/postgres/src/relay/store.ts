import type { Run } from '../database/statement.js'
import type { Tables } from '../database/tables.js'

/** The tables, inside the transaction of a relay that holds the lock. */
export interface Store {
  readonly run: Run
  readonly tables: Tables
  /** False for the tables of release 0.4.0. */
  readonly isUpgraded: boolean
  /** Whether the tables can note the log that they serve. Those of releases up to 0.13.0 cannot. */
  readonly notesLog?: boolean
}
