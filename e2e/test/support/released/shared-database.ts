import { afterAll, type TestContext } from 'vitest'
import { type Database, startDatabase } from '../processes/database.js'

/**
 * One PostgreSQL for the tests of a file, which must run one after another.
 * @returns a function that gives a test this database without the tables of an outbox, or skips the test
 */
export function sharedDatabase(): (context: TestContext) => Promise<Database> {
  let database: Database | undefined
  let close: (() => unknown) | undefined
  afterAll(() => close?.())
  return async ({ skip }) => {
    database ??= await startDatabase({ skip, onTestFinished: (end) => void (close = end as () => unknown) })
    await database.pool.query('drop schema if exists gomq cascade')
    return database
  }
}
