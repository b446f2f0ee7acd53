import { FairMap } from './fair-map.js'

/** A client changes its id if this many connections in a row have had ids that never came again. */
const SERIES_LENGTH_MIN = 3
/** How many series a connection may continue. Bounds the search after many clients were lost at once. */
const SERIES_SEARCHED_MAX = 100
/** Ids of different lengths are alike if this many characters at their start are the same, as in `web_`. */
const PREFIX_LENGTH = 4

/** The connection in which an event has happened. Times are ms since 1970. */
export interface ConnectionSpan {
  readonly id: number
  readonly openedMs: number
  /** When its client was last known to be there. Undefined: it is still open. */
  readonly endedMs: number | undefined
}

/** What the connections of a client that changes its id have in common. Their ids are only alike. */
interface Traits {
  /** The user, or else the host. */
  readonly owner: string
  readonly host: string
  readonly clientId: string
  /** Whether the connection has ended with a normal DISCONNECT. */
  isClosed: boolean
}

/** What is known of the connections of one client id. */
export interface IdUse extends Traits {
  /** Undefined: the id has had several connections. */
  only: ConnectionSpan | undefined
}

/**
 * Finds the clients that take a new id for each connection. Their connections have the same traits, each follows the
 * one before, and no id comes again. Devices that only share a router are connected at the same time, or return under
 * their ids. A dead device does not return either, so only its traits tell it from a script behind the same router.
 */
export class ChangingIds {
  readonly #uses: FairMap<IdUse>

  constructor(idsMax: number) {
    this.#uses = new FairMap(idsMax, ({ owner }) => owner)
  }

  /** Notes a connection of a client, which may never have an event. @param key  its user and id */
  handleConnected(key: string): void {
    const use = this.#uses.get(key)
    if (use !== undefined) use.only = undefined
  }

  /** @param span  undefined: the event shows that the id has had several connections */
  handleEvent(key: string, traits: Traits, span: ConnectionSpan | undefined): IdUse {
    const use = this.#uses.get(key) ?? { ...traits, only: span }
    use.isClosed = traits.isClosed
    use.only = use.only?.id === span?.id ? span : undefined
    this.#uses.set(key, use)
    return use
  }

  /** The ids that such clients have used. */
  find(): Set<IdUse> {
    const byTraits = new Map<string, IdUse[][]>()
    for (const use of this.#uses.values()) {
      if (use.only?.endedMs === undefined) continue
      const key = [use.owner, use.host, use.isClosed].join('\0')
      const all = byTraits.get(key) ?? []
      byTraits.set(key, all)
      const series = takeSeriesBefore(all, use.only.openedMs, use.clientId)
      series.push(use)
      all.push(series)
    }
    return new Set(
      [...byTraits.values()].flat().flatMap((series) => (series.length >= SERIES_LENGTH_MIN ? series : [])),
    )
  }
}

/** Removes and returns the last series that had ended at this time with such an id, or returns a new one. */
function takeSeriesBefore(all: IdUse[][], atMs: number, clientId: string): IdUse[] {
  for (let at = all.length - 1; at >= Math.max(0, all.length - SERIES_SEARCHED_MAX); at--) {
    const last = all[at]!.at(-1)!
    if (last.only!.endedMs! <= atMs && areAlike(last.clientId, clientId)) return all.splice(at, 1)[0]!
  }
  return []
}

/** Many programs append a random number without leading zeros to a fixed text. */
function areAlike(id: string, other: string): boolean {
  return id.length === other.length || id.slice(0, PREFIX_LENGTH) === other.slice(0, PREFIX_LENGTH)
}
