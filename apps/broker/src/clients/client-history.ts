import { type ClientEvent, isDrop, type TroubledClient } from '@gomq/api'
import { accountOf } from '@gomq/engine'
import {
  CLIENT_HISTORY_BYTES_MAX,
  CLIENT_HISTORY_ENTRIES_MAX,
  CLIENT_HISTORY_IDS_MAX,
  CLIENT_HISTORY_TEXT_LENGTH_MAX,
} from '../limits.js'
import { ChangingIds, type ConnectionSpan, type IdUse } from './changing-ids.js'
import { FairMap } from './fair-map.js'

/** Events count as a client's present trouble for this long. */
const RECENT_MS = 15 * 60_000
/** A client keeps dropping if it has recently lost this many connections. */
const DROPS_MIN = 3

/** An entry of the history. */
export interface HistoryEntry {
  /** Greater for an entry that has changed later. Negative for normal disconnects, so that they hide no trouble. */
  readonly rank: number
  /** False: the user of the event is only what the client has claimed. */
  readonly isAuthenticated: boolean
  readonly event: ClientEvent
  /** The times of its last repetitions, ms since 1970. */
  readonly timesMs: readonly number[]
  /** As in the span of its last connection. */
  readonly endedMs: number | undefined
  /** Undefined: the client has no id. */
  readonly idUse: IdUse | undefined
  /** Who loses an entry when the history is full. */
  readonly owner: string
}

/**
 * Recent disconnects and refusals. Repetitions share one entry, and a full history evicts entries at the cost of the
 * user or host that has filled it.
 */
export class ClientHistory {
  readonly #parts: Record<keyof typeof CLIENT_HISTORY_ENTRIES_MAX, FairMap<HistoryEntry>>
  readonly #changingIds: ChangingIds
  #sequence = 0

  constructor(bytesMax: number = CLIENT_HISTORY_BYTES_MAX) {
    const fitting = (count: number) => Math.ceil((count * bytesMax) / CLIENT_HISTORY_BYTES_MAX)
    const { troubled, unauthenticated, closed } = CLIENT_HISTORY_ENTRIES_MAX
    this.#parts = {
      troubled: new FairMap(fitting(troubled), ownerOf),
      unauthenticated: new FairMap(fitting(unauthenticated), ownerOf),
      closed: new FairMap(fitting(closed), ownerOf),
    }
    this.#changingIds = new ChangingIds(fitting(CLIENT_HISTORY_IDS_MAX))
  }

  handleConnected({ clientId, user }: { readonly clientId: string; readonly user: string | undefined }): void {
    this.#changingIds.handleConnected(idKeyOf(user, shortened(clientId)))
  }

  /** @param span  missing: the connection was never opened */
  add(
    given: Omit<ClientEvent, 'count' | 'firstAt' | 'lastAt'>,
    isAuthenticated: boolean,
    nowMs: number,
    span?: ConnectionSpan,
  ): void {
    const { user, remote, reason } = given
    const isNormal = reason === 'closed' || reason === 'expired'
    const part = !isAuthenticated ? 'unauthenticated' : isNormal ? 'closed' : 'troubled'
    const entries = this.#parts[part]
    const clientId = shortened(given.clientId)
    const origin = { owner: user ?? hostOf(remote), host: hostOf(remote) }
    // Only their hosts distinguish clients without an id.
    const key = keyOf(given, clientId === '' ? origin.host : '', clientId)
    const known = entries.get(key)
    const { count = 0, firstAt = nowMs } = known?.event ?? {}
    const event = { ...given, clientId, message: shortened(given.message), count: count + 1, firstAt, lastAt: nowMs }
    const rank = ++this.#sequence + (part === 'closed' ? Number.MIN_SAFE_INTEGER : 0)
    const traits = { ...origin, clientId, isClosed: isNormal }
    const idUse =
      clientId === ''
        ? undefined
        : this.#changingIds.handleEvent(idKeyOf(user, clientId), traits, reason === 'same-id' ? undefined : span)
    const earlierMs = known?.timesMs ?? []
    // Connections without an id that were open together belong to several clients, so they count once.
    const isOfAnother = clientId === '' && span !== undefined && span.openedMs < (known?.endedMs ?? 0)
    const timesMs = [...(isOfAnother ? earlierMs.slice(0, -1) : earlierMs), nowMs].slice(-DROPS_MIN)
    // Ever new ids must not push out the user's clients that have come again.
    const account = user === undefined ? origin.owner : accountOf(user)
    const owner = idUse?.only === undefined ? account : `${account}\0new`
    entries.set(key, { rank, isAuthenticated, event, timesMs, endedMs: span?.endedMs, idUse, owner })
  }

  /** The clients that keep dropping, for whichever reasons, and those that have recently had a request refused. */
  troubled(nowMs: number): Record<'dropping' | 'refused', TroubledClient[]> {
    const changing = this.#changingIds.find()
    const clients = new Map<string, { client: TroubledClient; drops: number; isRefused: boolean }>()
    for (const { event, timesMs, idUse } of this.#parts.troubled.values()) {
      const count = timesMs.filter((atMs) => atMs > nowMs - RECENT_MS).length
      if (count === 0) continue
      const { clientId, user, remote, kind } = event
      const host = idUse === undefined || changing.has(idUse) ? hostOf(remote) : undefined
      const key = [user, host, host === undefined ? clientId : ''].join('\0')
      const { drops = 0, isRefused = false } = clients.get(key) ?? {}
      clients.set(key, {
        client: { clientId, ...(user !== undefined && { user }), ...(host !== undefined && { host }) },
        drops: drops + (isDrop(event) ? count : 0),
        isRefused: isRefused || kind === 'request-refused',
      })
    }
    const all = [...clients.values()]
    return {
      dropping: all.filter(({ drops }) => drops >= DROPS_MIN).map(({ client }) => client),
      refused: all.filter(({ isRefused }) => isRefused).map(({ client }) => client),
    }
  }

  /** All entries, the greatest rank first. */
  ranked(): HistoryEntry[] {
    const { troubled, unauthenticated, closed } = this.#parts
    return [...troubled.values(), ...unauthenticated.values(), ...closed.values()].sort((a, b) => b.rank - a.rank)
  }

  /** Sums the entries of clients that change their ids, by user, host and reason. A sum ranks as its newest. */
  grouped(ranked: readonly HistoryEntry[]): HistoryEntry[] {
    const changing = this.#changingIds.find()
    const sums = new Map<string | HistoryEntry, HistoryEntry>()
    for (const entry of ranked) {
      const { event, idUse } = entry
      const key = idUse !== undefined && changing.has(idUse) ? keyOf(event, idUse.host, '') : entry
      const sum = sums.get(key)
      sums.set(key, sum === undefined ? entry : { ...sum, event: withEarlier(sum.event, event) })
    }
    return [...sums.values()]
  }
}

function withEarlier(sum: ClientEvent, { count, firstAt }: ClientEvent): ClientEvent {
  return { ...sum, count: sum.count + count, ids: (sum.ids ?? 1) + 1, firstAt }
}

function keyOf(
  { user, kind, reason, code }: Pick<ClientEvent, 'user' | 'kind' | 'reason' | 'code'>,
  host: string,
  clientId: string,
): string {
  return [user, host, kind, reason, code, clientId].join('\0')
}

function idKeyOf(user: string | undefined, clientId: string): string {
  return [user, clientId].join('\0')
}

function ownerOf({ owner }: HistoryEntry): string {
  return owner
}

function hostOf(remote: string): string {
  return remote.slice(0, remote.lastIndexOf(':'))
}

/** Copies the characters, because a slice would keep the whole text in memory. */
function shortened(text: string): string {
  const lengthMax = CLIENT_HISTORY_TEXT_LENGTH_MAX
  return text.length <= lengthMax ? text : `${[...text.slice(0, lengthMax)].slice(0, -1).join('')}…`
}
