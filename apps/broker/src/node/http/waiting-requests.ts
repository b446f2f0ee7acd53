import type { EventEmitter } from 'node:events'
import { Holdings, Room } from '@gomq/engine/internal'

/** Shares of the HTTP connections for all requests that wait, and for those among them that are no worker's. */
const WAITING_SHARE: number = 7 / 8
const WATCHING_SHARE: number = 1 / 2

/** These tables are limited by connections. They take no part in the budget of memory, and store nothing. */
const ALONE = {
  budgetBytes: Number.POSITIVE_INFINITY,
  depthWith: () => 0,
  logEndOffset: () => 0,
  highWatermark: () => 0,
}

/**
 * Counts by user the HTTP requests that wait, because each holds a connection. Waits for jobs and event streams leave
 * room for workers, and all leave room for probes and for requests that do not wait.
 */
export class WaitingRequests {
  readonly #all: CountedWaits
  readonly #watching: CountedWaits

  constructor(connectionsMax: number) {
    this.#all = countedWaits('HTTP requests that wait', WAITING_SHARE * connectionsMax)
    this.#watching = countedWaits('event streams and HTTP requests that wait for jobs', WATCHING_SHARE * connectionsMax)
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
    for (const { room } of tables) {
      const refusal = room.refusalOf(user, { count: 1, extraBytes: 0 })
      if (refusal !== undefined) throw refusal
    }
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

interface CountedWaits {
  readonly held: Holdings
  readonly room: Room
}

function countedWaits(what: string, limit: number): CountedWaits {
  const [held, countMax] = [new Holdings(), Math.ceil(limit)]
  const advice = 'ask without waitMs, try again later, or use a native client'
  return { held, room: new Room({ what, advice, countMax, share: 1, entryBytes: 1 }, countMax, held, ALONE) }
}
