import type { EventEmitter } from 'node:events'
import { reserveDepthOf, TableReserve, UsageByUser } from '@gomq/engine'
import { GomqError } from '@gomq/protocol'

/** Shares of the HTTP connections for all requests that wait, and for those among them that are no worker's. */
const WAITING_SHARE: number = 7 / 8
const WATCHING_SHARE: number = 1 / 2

/**
 * Counts by user the HTTP requests that wait, because each holds a connection. Waits for jobs and event streams leave
 * capacity for workers, and all leave capacity for probes and for requests that do not wait.
 */
export class WaitingRequests {
  readonly #all: CountedWaits
  readonly #watching: CountedWaits

  constructor(connectionsMax: number) {
    this.#all = new CountedWaits('HTTP requests that wait', WAITING_SHARE * connectionsMax)
    this.#watching = new CountedWaits(
      'event streams and HTTP requests that wait for jobs',
      WATCHING_SHARE * connectionsMax,
    )
  }

  get size(): number {
    return this.#all.held.count
  }

  /**
   * Counts a request until its response or its socket closes. A response that waits behind another has no events.
   * @throws GomqError LIMIT_EXCEEDED
   */
  add(
    kind: 'take' | 'watch',
    user: string | null,
    response: EventEmitter,
    socket: EventEmitter & { readonly destroyed: boolean },
  ): void {
    const tables = kind === 'take' ? [this.#all] : [this.#watching, this.#all]
    for (const table of tables) table.checkCapacity(user)
    if (socket.destroyed) return
    for (const { held } of tables) held.add(user, 1)
    let isOver = false
    const end = () => {
      if (isOver) return
      isOver = true
      socket.off('close', end)
      for (const { held } of tables) held.add(user, -1)
    }
    response.once('close', end)
    socket.once('close', end)
  }
}

/** A table of waits, which keeps capacity for other users like the tables of the engine. */
class CountedWaits {
  readonly held = new UsageByUser()
  readonly #reserve = new TableReserve(this.held, ({ count }) => count)
  readonly #what: string
  readonly #countMax: number

  constructor(what: string, limit: number) {
    this.#what = what
    this.#countMax = Math.ceil(limit)
  }

  /** @throws GomqError LIMIT_EXCEEDED  the user may not add a wait */
  checkCapacity(user: string | null): void {
    const count = this.held.count + 1
    if (this.#reserve.admits(user, { count: 1, extraBytes: 0 }, reserveDepthOf(count / this.#countMax))) return
    const own = user === null ? '' : `; ${this.held.of(user).count} are of this user`
    throw new GomqError(
      'LIMIT_EXCEEDED',
      `the broker would keep ${count} ${this.#what}, and ${this.#countMax} is the limit${own}; ask without waitMs, try again later, or start the broker with a higher --http-connections-max`,
      { subcode: 'BUSY' },
    )
  }
}
