import type { ClientEvent } from '@gomq/api/internal'
import { CLIENT_HISTORY_ENTRIES_MAX, CLIENT_HISTORY_TEXT_LENGTH_MAX } from '../limits.js'
import { FairMap } from './fair-map.js'

/** An entry of the history. */
export interface HistoryEntry {
  /** Greater for an entry that has changed later. Negative for normal disconnects, so that they hide no trouble. */
  readonly rank: number
  /** False: the user of the event is only what the client has claimed. */
  readonly isAuthenticated: boolean
  readonly event: ClientEvent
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
    const key = [user, host, kind, code, clientId].join('\0')
    const { count = 0, firstAt = nowMs } = entries.get(key)?.event ?? {}
    const event = { ...given, clientId, message: shortened(given.message), count: count + 1, firstAt, lastAt: nowMs }
    const rank = ++this.#sequence + (part === 'closed' ? Number.MIN_SAFE_INTEGER : 0)
    entries.set(key, { rank, isAuthenticated, event })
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
