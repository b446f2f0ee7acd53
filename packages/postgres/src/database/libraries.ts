import { GomqError } from '@gomq/protocol'
import { type Run, type Statement, sql, textOf } from './statement.js'

/**
 * A pool or a transaction of `pg`, postgres.js, Prisma, Drizzle, Kysely, Knex or TypeORM. For a transaction of another
 * library: a function that runs SQL with the parameters `$1`, `$2` and so on, and resolves with the rows.
 */
export type Database = object | ((text: string, values: string[]) => Promise<unknown>)

/** An object of a library on which this package does not depend: untyped, like parsed JSON. */
export type Foreign = ReturnType<typeof JSON.parse>

type Work = (transaction: Foreign) => Promise<unknown>

/** How to use the objects of one library. */
interface Library {
  owns(db: Foreign): unknown
  /** Whether it can be seen that statements would run outside of a transaction. */
  isOutside(db: Foreign): unknown
  run(db: Foreign, text: string, statement: Statement): Promise<Foreign>
  transact?(db: Foreign, work: Work): Promise<unknown>
}

/** The longest time for which a transaction of this package may wait, in ms. */
const TRANSACTION_MS_MAX = 60_000

const NAMES = 'pg, postgres.js, Prisma, Drizzle, Kysely, Knex or TypeORM'
const SUPPORTED = `a pool or transaction of ${NAMES}, or a function (text, values) that resolves with rows`

const LIBRARIES: Record<string, Library> = {
  prisma8: {
    owns: (db) => db.raw?.sql && db.orm,
    isOutside: (db) => db.runtime,
    // A plan for rows must name its columns. With this one, `query` passes on all that the driver gives.
    run: (db, _, { parts, values }) =>
      db
        .query(
          db.raw
            .sql(parts, ...values)
            .affectedCount()
            .build(),
        )
        .toArray(),
    transact: (db, work) => db.transaction(work, { timeout: TRANSACTION_MS_MAX }),
  },
  prismaBefore8: {
    owns: (db) => db.$queryRawUnsafe,
    isOutside: (db) => db.$connect,
    run: (db, text, { values }) => db.$queryRawUnsafe(text, ...values),
    transact: (db, work) => db.$transaction(work, { timeout: TRANSACTION_MS_MAX }),
  },
  postgresJs: {
    owns: (db) => db.unsafe,
    isOutside: (db) => db.begin && !db.savepoint && !db.release,
    run: (db, text, { values }) => db.unsafe(text, values),
    transact: (db, work) => db.begin(work),
  },
  kysely: {
    owns: (db) => db.selectFrom,
    isOutside: (db) => !db.isTransaction,
    run: (db, text, { values }) =>
      db.executeQuery({
        sql: text,
        parameters: values,
        query: { kind: 'RawNode', sqlFragments: [text], parameters: [] },
        queryId: { queryId: 'gomq' },
      }),
    transact: (db, work) => db.transaction().execute(work),
  },
  knex: {
    owns: (db) => db.raw && db.queryBuilder,
    isOutside: (db) => !db.isTransaction,
    run: (db, _, { parts, values }) => db.raw(parts.map((part) => part.replaceAll('?', '\\?')).join('?'), values),
    transact: (db, work) => db.transaction(work),
  },
  drizzle: {
    owns: (db) => db._?.session,
    isOutside: (db) => !db.rollback,
    // Version 1 gives each row as an array, unless it gets a mode. Earlier ones take the columns to map in that place.
    run: ({ _: { session } }, text, { values }) =>
      session.prepareQuery({ sql: text, params: values }, session.objects ? 'objects' : undefined).execute(),
    transact: (db, work) => db.transaction(work),
  },
  typeOrm: {
    owns: (db) => db.createQueryBuilder || db.startTransaction,
    isOutside: (db) => !(db.queryRunner ?? db).isTransactionActive,
    run: (db, text, { values }) => db.query(text, values),
    transact: (db, work) => db.transaction(work),
  },
  pg: {
    owns: (db) => typeof db.query === 'function',
    isOutside: (db) => isPgPool(db) || db.getTransactionStatus?.() === 'I',
    run: (db, text, { values }) =>
      isPgPool(db) || db.escapeLiteral ? db.query(text, values) : queryLikePg(db, text, values),
    transact: transactWithPg,
  },
  other: {
    owns: (db) => typeof db === 'function',
    isOutside: () => false,
    run: (db, text, { values }) => db(text, values),
  },
}

/** Whether this is a `Pool` of `pg`. */
export function isPgPool(db: Foreign): boolean {
  return 'totalCount' in Object(db)
}

/** Runs statements in a pool or in a transaction. */
export function runnerOf(db: Database): Run {
  const library = libraryOf(db)
  return async (statement) => {
    const result = await library.run(db, textOf(statement), statement)
    const rows = result?.rows ?? result
    // TypeORM answers a change with the rows and their number.
    if (Array.isArray(rows?.[0]) && rows.every(Array.isArray)) throw unreadableRows()
    return rows
  }
}

/** The error for rows in which each column would be read as undefined, so that no row would seem to wait. */
export function unreadableRows(): GomqError {
  return new GomqError(
    'INVALID_ARGUMENT',
    'the outbox cannot read the rows of this database library, because they are arrays or have renamed columns; pass a pool that gives objects with the names of the columns',
  )
}

/** Runs statements in the caller's transaction. @throws GomqError INVALID_ARGUMENT  it is none */
export function runnerInside(transaction: Database): Run {
  if (libraryOf(transaction).isOutside(transaction))
    throw new GomqError(
      'INVALID_ARGUMENT',
      'this is a pool, or a connection outside of a transaction, so a rollback would not undo the call; pass the client or object of your transaction',
    )
  return runnerOf(transaction)
}

/** Returns a function that does work in a new transaction, in which each statement sees all earlier commits. */
export function transactorOf(pool: Database): <T>(work: (run: Run) => Promise<T>) => Promise<T> {
  const { transact, isOutside } = libraryOf(pool)
  if (transact === undefined || (transact === transactWithPg ? !isPgPool(pool) : !isOutside(pool)))
    throw new GomqError(
      'INVALID_ARGUMENT',
      `this call begins transactions of its own; pass the pool, not a connection, of ${NAMES}`,
    )
  return (work) =>
    transact(pool, async (transaction) => {
      const run = runnerOf(transaction)
      await run(sql`set transaction isolation level read committed`)
      return work(run)
    }) as Promise<never>
}

function libraryOf(db: Database): Library {
  const library = Object.values(LIBRARIES).find(({ owns }) => owns(db ?? {}))
  if (library !== undefined) return library
  throw new GomqError('INVALID_ARGUMENT', `the first argument must be ${SUPPORTED}`)
}

/** Many libraries have a method `query`. Only a call shows whether it is like that of `pg`. */
async function queryLikePg(db: Foreign, text: string, values: string[]): Promise<Foreign> {
  const advice = `the first argument must be ${SUPPORTED}; its method query`
  try {
    const result = await db.query(text, values)
    if (Array.isArray(result?.rows ?? result)) return result
  } catch (cause) {
    if (!(cause instanceof TypeError)) throw cause
    throw new GomqError('INVALID_ARGUMENT', `${advice} throws: ${cause.message}`, { cause })
  }
  throw new GomqError('INVALID_ARGUMENT', `${advice} gives no rows`)
}

async function transactWithPg(pool: Foreign, work: Work): Promise<unknown> {
  const client = await pool.connect()
  // Without a listener, a lost connection ends the process. The next statement reports it.
  const ignore = () => {}
  client.on('error', ignore)
  try {
    await client.query('begin')
    const result = await work(client)
    await client.query('commit')
    client.off('error', ignore).release()
    return result
  } catch (error) {
    // Closes the connection, which rolls back.
    client.release(true)
    throw error
  }
}
