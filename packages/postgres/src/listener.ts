import { type Database, type Foreign, isPgPool } from './libraries.js'

/** Listens for commits on a connection of its own, if the library can. The relay polls in any case. */
export class Listener {
  readonly #pool: Foreign
  readonly #channel: string
  readonly #wake: () => void
  /** Resolves with the function that ends the listening. */
  #listening: Promise<(() => unknown) | undefined> | undefined

  constructor(pool: Database, channel: string, wake: () => void) {
    this.#pool = pool
    this.#channel = channel
    this.#wake = wake
  }

  /** Begins to listen, unless it does. */
  ensure(): void {
    this.#listening ??= this.#listen().catch(() => (this.#listening = undefined))
  }

  async close(): Promise<void> {
    try {
      await (await this.#listening)?.()
    } catch {
      // The connection is lost already.
    }
  }

  async #listen(): Promise<(() => unknown) | undefined> {
    const pool = this.#pool
    if (pool.unsafe && pool.listen) {
      const listening = await pool.listen(this.#channel, this.#wake)
      return () => listening.unlisten()
    }
    if (!isPgPool(pool)) return undefined
    // Not from the pool, which may have only one connection.
    const client = new pool.Client(pool.options)
    client.on('notification', this.#wake).on('error', () => {})
    try {
      await client.connect()
      await client.query(`listen ${this.#channel}`)
    } catch (error) {
      void client.end()
      throw error
    }
    client.once('end', () => (this.#listening = undefined))
    this.#wake()
    return () => client.end()
  }
}
