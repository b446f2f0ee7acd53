import { type ClientEvent, type ClientOwner, isDrop } from '@gomq/api/internal'
import { CLIENT_HISTORY_ENTRIES_MAX, CLIENT_HISTORY_TEXT_LENGTH_MAX } from '../limits.js'
import { FairMap } from './fair-map.js'

/** A client keeps dropping if it has lost this many connections within this time. */
const DROPPING = { count: 3, withinMs: 15 * 60_000 }

/** An entry of the history. */
export interface HistoryEntry {
  /** Greater for an entry that has changed later. Negative for normal disconnects, so that they hide no trouble. */
  readonly rank: number
  /** False: the user of the event is only what the client has claimed. */
  readonly isAuthenticated: boolean
  readonly event: ClientEvent
  /** The times of its last repetitions, ms since 1970. */
  readonly timesMs: readonly number[]
}

/**
 * Recent disconnects and refusals. Repetitions share one entry, and a full history makes room at the cost of the
 * user or host that has filled it.
 */
export class ClientHistory {
  readonly #parts = {
    troubled: new FairMap(CLIENT_HISTORY_ENTRIES_MAX.troubled, ownerOf),
    unauthenticated: new FairMap(CLIENT_HISTORY_ENTRIES_MAX.unauthenticated, ownerOf),
    closed: new FairMap(CLIENT_HISTORY_ENTRIES_MAX.closed, ownerOf),
  }
  #sequence = 0

  add(given: Omit<ClientEvent, 'count' | 'firstAt' | 'lastAt'>, isAuthenticated: boolean, nowMs: number): void {
    const { user, remote, kind, reason, code } = given
    const part = !isAuthenticated ? 'unauthenticated' : reason === 'closed' ? 'closed' : 'troubled'
    const entries = this.#parts[part]
    const clientId = shortened(given.clientId)
    // Only their hosts distinguish clients without an id.
    const host = clientId === '' ? hostOf(remote) : ''
    const key = [user, host, kind, reason, code, clientId].join('\0')
    const known = entries.get(key)
    const { count = 0, firstAt = nowMs } = known?.event ?? {}
    const event = { ...given, clientId, message: shortened(given.message), count: count + 1, firstAt, lastAt: nowMs }
    const rank = ++this.#sequence + (part === 'closed' ? Number.MIN_SAFE_INTEGER : 0)
    const timesMs = [...(known?.timesMs ?? []), nowMs].slice(-DROPPING.count)
    entries.set(key, { rank, isAuthenticated, event, timesMs })
  }

  /** The clients with an id that keep dropping, for whichever reasons. */
  *dropping(nowMs: number): Generator<ClientOwner> {
    const counts = new Map<string, number>()
    for (const { event, timesMs } of this.#parts.troubled.values()) {
      const { clientId, user } = event
      if (clientId === '' || !isDrop(event)) continue
      const key = [user, clientId].join('\0')
      const before = counts.get(key) ?? 0
      const count = before + timesMs.filter((atMs) => atMs > nowMs - DROPPING.withinMs).length
      counts.set(key, count)
      if (before < DROPPING.count && count >= DROPPING.count) yield { clientId, ...(user !== undefined && { user }) }
    }
  }

  /** All entries, the greatest rank first. */
  ranked(): HistoryEntry[] {
    const { troubled, unauthenticated, closed } = this.#parts
    return [...troubled.values(), ...unauthenticated.values(), ...closed.values()].sort((a, b) => b.rank - a.rank)
  }
}

function ownerOf({ event }: HistoryEntry): string {
  return event.user ?? hostOf(event.remote)
}

function hostOf(remote: string): string {
  return remote.slice(0, remote.lastIndexOf(':'))
}

/** Copies the characters, because a slice would keep the whole text in memory. */
function shortened(text: string): string {
  const lengthMax = CLIENT_HISTORY_TEXT_LENGTH_MAX
  return text.length <= lengthMax ? text : `${[...text.slice(0, lengthMax)].slice(0, -1).join('')}…`
}
