import { askBroker, queryOf } from '../connecting/broker-http.js'
import type { ListEntry } from '../connecting/broker-lists.js'
import { usageError } from '../output/exit.js'
import { timeText } from '../output/format.js'
import { Notes } from '../output/notes.js'
import type { GlobalOptions } from '../program/options.js'
import { printPages } from './lists.js'

/** Most messages that one request asks the broker to find. */
const PAGE_MESSAGES = 100
const COUNT_DEFAULT = 100
const TIMEOUT_MS_DEFAULT = 30_000
/** Time limit of one request, so that the first messages are printed soon. */
const REQUEST_MS_MAX = 2000

/** What to look for; see the broker's `GET /v1/messages/search`. */
export interface SearchOptions {
  readonly key?: string
  readonly header?: string
  readonly offset?: number
  readonly before?: number
  readonly count?: number
  /** Milliseconds. */
  readonly timeout?: number
}

interface SearchPage {
  readonly items: readonly ListEntry[]
  readonly since?: number
  readonly next?: number
}

/** Prints stored messages that contain a text, key or header, the newest first, and says how far it has searched. */
export async function search(text: string | undefined, options: SearchOptions, globals: GlobalOptions): Promise<void> {
  const { count = COUNT_DEFAULT, timeout = TIMEOUT_MS_DEFAULT, key, header, offset } = options
  if (globals.topic.length > 1) throw usageError('search takes one topic or topic filter; run it once for each')
  const [topic] = globals.topic
  const endMs = Date.now() + timeout
  let last: SearchPage | undefined
  async function* pages(): AsyncGenerator<readonly ListEntry[]> {
    let left = count
    let before = options.before
    do {
      const timeoutMs = Math.max(1, Math.min(REQUEST_MS_MAX, endMs - Date.now()))
      const query = { topic, text, key, header, offset, limit: Math.min(left, PAGE_MESSAGES), timeoutMs, before }
      last = (await askBroker(globals, `/v1/messages/search?${queryOf(query)}`)) as SearchPage
      yield last.items
      left -= last.items.length
      before = last.next
    } while (before !== undefined && left > 0 && Date.now() < endMs)
  }
  await printPages('found messages', pages(), globals, 'no such message was found')
  if (last?.next === undefined) return
  const notes = new Notes(process.stderr, globals.quiet)
  notes.report(`searched back to ${timeText(last.since!)}; add --before ${last.next} to continue the search`)
}
