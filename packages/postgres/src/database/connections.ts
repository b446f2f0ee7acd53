import { type Database, type Foreign, isPgPool, runnerOf } from './libraries.js'
import { type Run, textOf } from './statement.js'
import { endsWithin } from './waiting.js'

/** A connection that only the relay uses for now. None of its errors can end the process. */
export interface Connection {
  readonly run: Run
  /** Called after a commit. */
  release(): void
  /** Ends the connection, or at least its transaction, without waiting for the database. */
  destroy(): void
}

/** Gets connections from the pool of one library. */
export interface Connections {
  /** @param signal  aborts when the caller gives up. A connection that comes later is still destroyed by the caller */
  open(signal: AbortSignal): Promise<Connection>
  /** Whether a call of `open` that was given up keeps its place in the application's pool. */
  readonly keepsPlace?: boolean
  close?(): void
}

/** How the relay hears of commits. */
export interface Listening {
  readonly channel: string
  wake(): void
}

const ignore = () => {}

/**
 * The relay listens only if this is the process id that its connection was told at the start. A pooler such as
 * PgBouncer makes that id up. It may pass a listening connection on to other clients, and does not tell its mode.
 */
const SERVER_PID = 'select pg_backend_pid()::text as pid'

/** Undefined for a library that does not give a connection away. Such a library must have timeouts of its own. */
export function connectionsOf(db: Database & Foreign, listening: Listening): Connections | undefined {
  // Drizzle and TypeORM show the pool below them.
  const inner = () => db.$client ?? db.driver?.master ?? db
  if (isPgPool(inner())) return ofPg(inner, listening)
  if (inner().unsafe && inner().listen) return ofPostgresJs(inner(), listening)
  if (db.client?.driverName === 'pg') return ofKnex(db.client)
  return db.selectFrom ? ofKysely(db) : undefined
}

/** One connection beside the pool, because a pool never gets back the place of a connection that hangs as it starts. */
function ofPg(poolOf: () => Foreign, { channel, wake }: Listening): Connections {
  let client: Foreign
  const destroy = (which = client) => {
    if (which === client) client = undefined
    if (which !== undefined) destroyClient(which)
  }
  const connect = async (pool: Foreign) => {
    const made = (client = new pool.Client(pool.options))
    made.on('error', () => destroy(made))
    made.on('notification', wake)
    await made.connect()
    // The application prepares its connections here, for example with `set role`.
    await pool.options.onConnect?.(made)
    pool.emit('connect', made)
    const { rows } = await made.query(SERVER_PID)
    // A standby refuses it. The relay polls in any case.
    if (rows[0].pid === `${made.processID}`) await made.query(`listen ${channel}`).catch(ignore)
    made.once('end', wake)
    return made
  }
  return {
    close: destroy,
    async open(signal) {
      const pool = poolOf()
      const abort = () => destroy()
      signal.addEventListener('abort', abort)
      try {
        if (!isPgPool(pool) || pool.ending) throw new Error('the pool has ended; close the relay first')
        const own = client ?? (await connect(pool))
        return { run: runnerOf(own), release: ignore, destroy: () => destroy(own) }
      } catch (error) {
        if (!signal.aborted) destroy()
        throw error
      } finally {
        signal.removeEventListener('abort', abort)
      }
    },
  }
}

/** `end` alone would wait for a silent database. */
function destroyClient(client: Foreign): void {
  client.end().catch(ignore)
  client.connection?.stream?.destroy?.()
}

/** Knex listens for the errors of its connections, and limits the time in which they start. */
function ofKnex(knex: Foreign): Connections {
  return {
    async open() {
      const client = await knex.acquireConnection()
      const release = () => void knex.releaseConnection(client).catch(ignore)
      const destroy = () => {
        client.__knex__disposed = 'the relay of the outbox has given the connection up'
        destroyClient(client)
        release()
      }
      return { run: runnerOf(client), release, destroy }
    },
  }
}

/** postgres.js ends a connection on which a cancelled query stays without an answer. It can from version 4 on. */
function ofPostgresJs(sql: Foreign, { channel, wake }: Listening): Connections | undefined {
  if (!sql.options?.cancel_timeout) return undefined
  let listening: Promise<Foreign> | undefined
  const listen = async (reserved: Foreign) => {
    const rows = await reserved.unsafe(SERVER_PID).values()
    return rows[0][0] === `${rows.state.pid}` ? sql.listen(channel, wake, wake) : undefined
  }
  const cancel = (pending: Foreign) => void Promise.resolve(pending?.cancel()).catch(ignore)
  return {
    close: () => void listening?.then((each) => each?.unlisten()).catch(ignore),
    async open(signal) {
      const reserved = await sql.reserve().signal(signal)
      listening ??= listen(reserved).catch(() => (listening = undefined))
      let query: Foreign
      const destroy = async () => {
        cancel(query)
        const rollback = reserved.unsafe('rollback').execute()
        if (!(await endsWithin(rollback, 1000))) cancel(rollback)
        await rollback.catch(ignore)
        reserved.release()
      }
      return {
        run: (statement) => (query = reserved.unsafe(textOf(statement), statement.values)),
        release: () => reserved.release(),
        destroy: () => void destroy().catch(ignore),
      }
    },
  }
}

/** Kysely shows neither its pool nor its client, and does not listen for the errors of a client that is in use. */
function ofKysely(db: Foreign): Connections {
  return {
    keepsPlace: true,
    open: () =>
      new Promise((resolve, reject) => {
        const lend = async (own: Foreign) => {
          const wire = await wireOf(own)
          const run = runnerOf(own)
          const unguard = wire && guard(wire)
          const isSound = await new Promise((end) =>
            resolve({ run, release: () => end(true), destroy: () => end(false) }),
          )
          if (isSound) return unguard?.()
          wire?.stream.destroy()
          // Fails when the client knows that it has ended, so that the pool drops it.
          await run({ parts: ['rollback'], values: [] }).catch(ignore)
        }
        db.connection().execute(lend).catch(reject)
      }),
  }
}

/** The `Connection` of `pg` below a connection of Kysely. `pg` passes it to a query that submits itself. */
async function wireOf(own: Foreign): Promise<Foreign> {
  let wire: Foreign
  const submit = (given: Foreign) => {
    wire = given
    return new Error('not a query')
  }
  const query = { kind: 'RawNode', sqlFragments: [], parameters: [] }
  await own
    .getExecutor()
    .provideConnection((each: Foreign) =>
      each.executeQuery({ sql: { submit, handleError: ignore }, parameters: [], query }),
    )
    .catch(ignore)
  return wire?.stream ? wire : undefined
}

/** Drops what a client without a listener throws when its connection ends. Its next query reports the end. */
function guard(wire: Foreign): () => void {
  const { emit } = wire
  wire.emit = (...given: unknown[]) => {
    try {
      return emit.apply(wire, given)
    } catch {
      return true
    }
  }
  return () => {
    wire.emit = emit
  }
}
