import type { ClientEvent } from '@gomq/api/internal'
import { CLIENT_HISTORY_ENTRIES_MAX, CLIENT_HISTORY_TEXT_LENGTH_MAX } from '../limits.js'

/** An entry of the history. */
export interface HistoryEntry {
  /** Greater for an entry that has changed later. Negative for normal disconnects, so that they hide no trouble. */
  readonly rank: number
  /** False: the user of the event is only what the client has claimed. */
  readonly isAuthenticated: boolean
  readonly event: ClientEvent
}

/**
 * Recent disconnects and refusals. Repetitions share one entry, and a full history forgets the entry that has not
 * changed for the longest time.
 */
export class ClientHistory {
  readonly #parts: Record<keyof typeof CLIENT_HISTORY_ENTRIES_MAX, Map<string, HistoryEntry>> = {
    troubled: new Map(),
    unauthenticated: new Map(),
    closed: new Map(),
  }
  #sequence = 0

  add(given: Omit<ClientEvent, 'count' | 'firstAt' | 'lastAt'>, isAuthenticated: boolean, nowMs: number): void {
    const { user, remote, kind, reason, code } = given
    const part = !isAuthenticated ? 'unauthenticated' : reason === 'closed' ? 'closed' : 'troubled'
    const entries = this.#parts[part]
    const clientId = shortened(given.clientId)
    // Only their hosts distinguish clients without an id.
    const host = clientId === '' ? remote.slice(0, remote.lastIndexOf(':')) : ''
    const key = [user, host, kind, code, clientId].join('\0')
    const { count = 0, firstAt = nowMs } = entries.get(key)?.event ?? {}
    const event = { ...given, clientId, message: shortened(given.message), count: count + 1, firstAt, lastAt: nowMs }
    entries.delete(key)
    const rank = ++this.#sequence + (part === 'closed' ? Number.MIN_SAFE_INTEGER : 0)
    entries.set(key, { rank, isAuthenticated, event })
    if (entries.size > CLIENT_HISTORY_ENTRIES_MAX[part]) entries.delete(entries.keys().next().value!)
  }

  /** All entries, the greatest rank first. */
  ranked(): HistoryEntry[] {
    const { troubled, unauthenticated, closed } = this.#parts
    return [...troubled.values(), ...unauthenticated.values(), ...closed.values()].sort((a, b) => b.rank - a.rank)
  }
}

/** Copies the characters, because a slice would keep the whole text in memory. */
function shortened(text: string): string {
  const lengthMax = CLIENT_HISTORY_TEXT_LENGTH_MAX
  return text.length <= lengthMax ? text : `${[...text.slice(0, lengthMax)].slice(0, -1).join('')}…`
}
