import { GomqError } from '@gomq/protocol'
import { clearTimeout, setTimeout } from '@gomq/protocol/node'
import { type Connection, type Connections, connectionsOf, type Listening } from './connections.js'
import { type Database, transactorOf } from './libraries.js'
import { type Run, sql } from './statement.js'
import { SILENCE_MS_MAX, silence } from './waiting.js'

/** The database as a relay uses it. It gives up on silence, because the libraries have no timeout by default. */
export class RelayDatabase {
  readonly #connections: Connections | undefined
  readonly #ofLibrary: ReturnType<typeof transactorOf>
  #running: AbortController | undefined
  /** The calls of `open` that were given up and still have a place in the pool, and when the last one began. */
  #stuck = 0
  #openedMs = 0

  /** @throws GomqError INVALID_ARGUMENT  `pool` is none */
  constructor(pool: Database, listening: Listening) {
    this.#ofLibrary = transactorOf(pool)
    this.#connections = connectionsOf(pool, listening)
  }

  /** Does work in a transaction, one at a time. @throws GomqError TIMEOUT, CLOSED */
  async transact<T>(work: (run: Run) => Promise<T>): Promise<T> {
    const running = (this.#running = new AbortController())
    const { signal } = running
    const abort = () => running.abort(silence())
    let timer = setTimeout(abort, SILENCE_MS_MAX)
    const watched =
      (run: Run): Run =>
      async (statement) => {
        signal.throwIfAborted()
        clearTimeout(timer)
        timer = setTimeout(abort, SILENCE_MS_MAX)
        return run(statement)
      }
    try {
      return await new Promise<T>((resolve, reject) => {
        signal.addEventListener('abort', () => reject(signal.reason))
        const working = this.#connections
          ? this.#open(this.#connections, signal).then((own) => inTransaction(own, watched(own.run), work, signal))
          : this.#ofLibrary((run) => work(watched(run)))
        working.then(resolve, reject)
      })
    } finally {
      clearTimeout(timer)
      this.#running = undefined
    }
  }

  /** Gives up the transaction that is running, and all connections. */
  close(): void {
    this.#running?.abort(new GomqError('CLOSED', 'the relay was closed'))
    this.#connections?.close?.()
  }

  async #open(connections: Connections, signal: AbortSignal): Promise<Connection> {
    if (!connections.keepsPlace) return connections.open(signal)
    // Each attempt may take a further place from the application, so they become rare.
    if (this.#stuck > 0 && performance.now() - this.#openedMs < SILENCE_MS_MAX * 3 ** this.#stuck)
      throw new GomqError('TIMEOUT', 'the pool has still not opened a connection; give it a connectionTimeoutMillis')
    this.#openedMs = performance.now()
    this.#stuck++
    let hasOpened = false
    try {
      const connection = await connections.open(signal)
      hasOpened = true
      return connection
    } finally {
      this.#stuck = hasOpened ? 0 : Math.max(0, this.#stuck - 1)
    }
  }
}

async function inTransaction<T>(
  connection: Connection,
  run: Run,
  work: (run: Run) => Promise<T>,
  signal: AbortSignal,
): Promise<T> {
  let isOver = false
  const end = (how: 'release' | 'destroy') => {
    if (!isOver) connection[how]()
    isOver = true
  }
  signal.addEventListener('abort', () => end('destroy'))
  try {
    await run(sql`begin isolation level read committed`)
    const result = await work(run)
    await run(sql`commit`)
    end('release')
    return result
  } finally {
    // After any failure, so that a connection to a former primary is not used for ever.
    end('destroy')
  }
}
