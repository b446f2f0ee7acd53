import type { Run } from '../database/statement.js'
import type { Tables } from '../database/tables.js'

/** The tables, inside the transaction of a relay that holds the lock. */
export interface Store {
  readonly run: Run
  readonly tables: Tables
  /** False for the tables of release 0.4.0. */
  readonly isUpgraded: boolean
}
