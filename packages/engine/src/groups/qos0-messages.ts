import {
  appendTimeMsOf,
  filtersOverlap,
  isOfQueue,
  ownerOfInbox,
  queueOf,
  recordCountOf,
  TopicCache,
} from '@gomq/protocol'
import { TopicTrie } from '../collections/topic-trie.js'
import { QOS0_KEPT_MS } from '../limits.js'
import { hasDefault } from '../state/groups/group-defaults.js'
import type { Group } from '../state/groups/groups.js'
import type { GroupCoordinator } from './group-coordinator.js'

/** Largest number of topics whose groups are cached. */
const MATCHES_MAX = 10_000

const NO_ENTRIES: readonly Entry[] = []

interface Entry {
  readonly name: string
  /** For a queue: its name, which publishers may mistake for its topic. */
  readonly filters: readonly string[]
  readonly deadLetterTopic: string
  /** See {@link qos0KeptMsOf}. */
  readonly keptMs: number
  missed: number
  missedMs: number
}

/**
 * Decides what becomes of QoS 0 messages in the topics of groups: they are stored, go to an MQTT subscriber, or are
 * missed. It knows every group, also those without a {@link GroupCoordinator}.
 */
export class Qos0Messages {
  readonly #coordinatorOf: (name: string) => GroupCoordinator | undefined
  readonly #entries = new Map<string, Entry>()
  /** Names of the groups for which such messages are stored. */
  readonly #storing = new Set<string>()
  readonly #trie = new TopicTrie<Entry>()
  readonly #matches = new TopicCache<readonly Entry[]>(MATCHES_MAX)

  constructor(coordinatorOf: (name: string) => GroupCoordinator | undefined) {
    this.#coordinatorOf = coordinatorOf
  }

  /** For how long the topic's QoS 0 messages are stored: the longest {@link qos0KeptMsOf} of its groups. */
  keptMsOf(topic: string): number {
    if (this.#storing.size === 0) return 0
    let keptMs = 0
    for (const entry of this.#matching(topic)) keptMs = Math.max(keptMs, entry.keptMs)
    return keptMs === 0 || isLiveOnly(topic) ? 0 : keptMs
  }

  /** Whether the filter matches a topic whose QoS 0 messages are stored. */
  mayBeStoredIn(filter: string): boolean {
    const overlaps = (name: string) => this.#entries.get(name)!.filters.some((own) => filtersOverlap(own, filter))
    return this.#storing.values().some(overlaps)
  }

  /** What the group has missed under this leader; undefined: nothing. Storing it would make QoS 0 write to the log. */
  missedBy(name: string): { readonly count: number; readonly atMs: number } | undefined {
    const { missed = 0, missedMs = 0 } = this.#entries.get(name) ?? {}
    return missed === 0 ? undefined : { count: missed, atMs: missedMs }
  }

  /** Must be called for each committed group, and after each change. @param group  undefined: it is deleted */
  handleGroup(name: string, group: Group | undefined): void {
    const known = this.#entries.get(name)
    for (const filter of known?.filters ?? []) this.#trie.remove(filter, known!)
    this.#entries.delete(name)
    this.#storing.delete(name)
    this.#matches.clear()
    if (group === undefined) return
    const { deadLetterTopic } = group.settings
    const keptMs = qos0KeptMsOf(group)
    const filters = isOfQueue(name) ? [queueOf(name)!] : group.settings.filters
    const entry = { name, filters, deadLetterTopic, keptMs, missed: known?.missed ?? 0, missedMs: known?.missedMs ?? 0 }
    for (const filter of filters) this.#trie.add(filter, entry)
    this.#entries.set(name, entry)
    if (keptMs > 0) this.#storing.add(name)
  }

  /** Dispatches a batch that is not stored, and tells the workers that miss it. */
  handleUnlogged(batch: Uint8Array, topic: string): void {
    for (const entry of this.#matching(topic)) {
      const coordinator = this.#coordinatorOf(entry.name)
      if (!isOfQueue(entry.name)) {
        if (coordinator?.handleUnlogged(batch) || isLiveOnly(topic)) continue
        entry.missed += recordCountOf(batch)
        entry.missedMs = appendTimeMsOf(batch)
      }
      if (Number.isFinite(entry.keptMs)) coordinator?.notices.notifyMissedQos0(coordinator.members)
    }
  }

  #matching(topic: string): readonly Entry[] {
    if (this.#trie.isEmpty) return NO_ENTRIES
    let entries = this.#matches.get(topic)
    if (entries === undefined) {
      entries = [...this.#trie.match(topic)].filter(({ deadLetterTopic }) => topic !== deadLetterTopic)
      this.#matches.add(topic, entries)
    }
    return entries
  }
}

/** For how long QoS 0 messages are stored for a group; 0: not at all; infinite: as long as other messages. */
export function qos0KeptMsOf(group: Group): number {
  if (group.settings.storeQos0) return Number.POSITIVE_INFINITY
  return hasDefault(group, 'storeQos0') ? QOS0_KEPT_MS : 0
}

/** Replies and the broker's own messages, such as the progress of jobs, are only for readers that are there. */
function isLiveOnly(topic: string): boolean {
  return topic.startsWith('$') || ownerOfInbox(topic) !== undefined
}
