import { topicMatches } from '@gomq/protocol'
import { ENTRIES_FOUND_MAX, ENTRIES_TAKEN_AT_ONCE, NAMES_TAKEN_AT_ONCE } from '../limits.js'
import { NameLevels } from './name-levels.js'
import { NamePrefixes } from './name-prefixes.js'
import { SearchBudget } from './names-by-hash.js'
import type { TopicNames } from './topic-names.js'

/**
 * Finds the entries of an index by topic filters, without looking at entries of other topics. Each search first copies
 * a limited number of new entries from the index.
 *
 *     entry     0  1  2  3  4
 *     topic     1  2  1  1  2      last of 1: 3, last of 2: 4
 *     previous  -  -  0  2  1
 */
export class TopicEntries {
  readonly #prefixes = new NamePrefixes()
  #nameCount = 0
  /** Created when a filter first needs it, because the levels before its first wildcard match too many names. */
  #levels: NameLevels | undefined
  /** Names in {@link #levels}. */
  #levelNameCount = 0
  #entryCount = 0
  /** By topic: 1 + its last entry; 0 if there is none. */
  #last = new Uint32Array(64)
  /** By entry: 1 + the previous entry of the same topic; 0 if there is none. */
  #previous = new Uint32Array(256)

  get memoryBytes(): number {
    return (
      this.#prefixes.memoryBytes + (this.#levels?.memoryBytes ?? 0) + this.#last.byteLength + this.#previous.byteLength
    )
  }

  /**
   * Adds the names and entries that the index has gained since the last call, up to a limit.
   * @param topics  topic number of each entry
   * @param count   number of entries in the index
   * @returns whether everything was added
   */
  extend(names: TopicNames, topics: Uint32Array, count: number): boolean {
    const nameEnd = Math.min(names.count, this.#nameCount + NAMES_TAKEN_AT_ONCE)
    for (; this.#nameCount < nameEnd; this.#nameCount++) this.#prefixes.add(names.at(this.#nameCount), this.#nameCount)
    if (nameEnd < names.count) return false
    if (this.#last.length < nameEnd) this.#last = grown(this.#last, nameEnd)
    const entryEnd = Math.min(count, this.#entryCount + ENTRIES_TAKEN_AT_ONCE)
    if (this.#previous.length < entryEnd) this.#previous = grown(this.#previous, entryEnd)
    for (; this.#entryCount < entryEnd; this.#entryCount++) {
      const topic = topics[this.#entryCount]!
      this.#previous[this.#entryCount] = this.#last[topic]!
      this.#last[topic] = this.#entryCount + 1
    }
    return entryEnd === count
  }

  /**
   * Finds the entries from `from` on whose topic matches one of the filters, in ascending order.
   * @returns undefined if so many entries or names match that a linear scan is as fast
   */
  find(filters: readonly string[], names: TopicNames, from: number): number[] | undefined {
    const topics = new Set<number>()
    const budget = new SearchBudget((topic) => this.#last[topic]! > from)
    for (const filter of filters) {
      const candidates = this.#candidatesFor(filter, names, budget)
      if (candidates === undefined) return undefined
      for (const number of candidates) if (topicMatches(filter, names.at(number))) topics.add(number)
    }
    const entries: number[] = []
    // Entries of one topic are found newest first, so a single topic needs no sorting.
    for (const topic of topics)
      for (let at = this.#last[topic]!; at > from; at = this.#previous[at - 1]!) {
        if (entries.length === ENTRIES_FOUND_MAX) return undefined
        entries.push(at - 1)
      }
    return topics.size === 1 ? entries.reverse() : entries.sort((a, b) => a - b)
  }

  /** Numbers of the names that may match a filter; undefined if there are too many, or the table is incomplete. */
  #candidatesFor(filter: string, names: TopicNames, budget: SearchBudget): readonly number[] | undefined {
    const byPrefix = /^[+#]/.test(filter)
      ? undefined
      : budget.take(this.#prefixes.candidatesFor(filter), ENTRIES_FOUND_MAX)
    // The table of levels narrows the search only if the filter has a literal level after a wildcard.
    if (byPrefix !== undefined || !/\+\/.*[^+#/]/.test(filter)) return byPrefix
    this.#levels ??= new NameLevels()
    const end = Math.min(names.count, this.#levelNameCount + NAMES_TAKEN_AT_ONCE)
    for (; this.#levelNameCount < end; this.#levelNameCount++)
      this.#levels.add(names.at(this.#levelNameCount), this.#levelNameCount)
    return end < names.count ? undefined : this.#levels.candidatesFor(filter, ENTRIES_FOUND_MAX, budget)
  }
}

function grown(column: Uint32Array<ArrayBuffer>, length: number): Uint32Array<ArrayBuffer> {
  const larger = new Uint32Array(Math.max(length, 2 * column.length))
  larger.set(column)
  return larger
}
