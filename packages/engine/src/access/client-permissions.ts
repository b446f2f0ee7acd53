import {
  commonFilter,
  EVENTS_PREFIX,
  isOfQueue,
  queueOf,
  queueOfEvents,
  sharedParts,
  TopicCaches,
} from '@gomq/protocol'
import { TopicTrie } from '../collections/topic-trie.js'
import { signedUserOf } from '../state/users/signed-user.js'
import type { Permissions } from '../state/users/user.js'
import type { Readable } from './authorizer.js'

/** Number of topics for which the answer is cached. Keeps a client with many topics from filling the memory. */
const REMEMBERED_MAX = 256

/** Memory for the cached answers of all clients. Keeps many such clients from filling the memory. */
const REMEMBERED_BYTES_MAX = 4 * 1024 * 1024

const PUBLISHED = new TopicCaches<boolean>(REMEMBERED_MAX, REMEMBERED_BYTES_MAX)

/** The values for the placeholders in permissions. */
export interface Grantee {
  readonly user: string
  /** Null: there is no client id, and filters with `%c` allow nothing. */
  readonly clientId: string | null
}

/** The permissions of one client, with the placeholders filled in, ready to be checked for each message. */
export class ClientPermissions {
  readonly #publish: TopicTrie<true>
  readonly #subscribe: TopicTrie<true>
  readonly #administer: TopicTrie<true>
  readonly #deny: TopicTrie<true>
  /** The filters of {@link #subscribe}, {@link #administer} and {@link #deny}. */
  readonly #readable: readonly string[]
  readonly #administered: readonly string[]
  readonly #denied: readonly string[]
  /** A signed token gets only plain topics. Those of queues, groups, events and the broker begin with `$`. */
  readonly #isPlainOnly: boolean
  #dependsOnOthers = false
  #takenLevel: string | undefined

  /** @param isTaken  whether the topics with this first level belong to others */
  constructor(
    { publish, subscribe, administer, deny = [] }: Permissions,
    holder: Grantee,
    isTaken: (level: string) => boolean = () => false,
  ) {
    this.#isPlainOnly = signedUserOf(holder.user) !== undefined
    this.#readable = this.#filledIn(subscribe, holder, isTaken)
    // Denied topics stay denied, whatever other filters allow.
    this.#denied = this.#filledIn(deny, holder, () => false)
    this.#publish = trieOf(this.#filledIn(publish, holder, isTaken))
    this.#subscribe = trieOf(this.#readable)
    this.#administered = this.#filledIn(administer, holder, isTaken)
    this.#administer = trieOf(this.#administered)
    this.#deny = trieOf(this.#denied)
  }

  /** Whether changes of other users and roles can change these permissions. */
  get dependsOnOthers(): boolean {
    return this.#dependsOnOthers
  }

  /** The first topic level that `%c` may not expand to, because it belongs to others; undefined if there is none. */
  get takenLevel(): string | undefined {
    return this.#takenLevel
  }

  get hasDenials(): boolean {
    return this.#denied.length > 0
  }

  /** Whether the client may change users and the cluster. Deny rules take only topics away. */
  get isAdministrator(): boolean {
    return this.#administer.covers('#')
  }

  mayPublish(given: string): boolean {
    if (this.#isPlainOnly && given.startsWith('$')) return false
    const topic = queueOf(given) ?? given
    let answer = PUBLISHED.get(this, topic)
    if (answer === undefined) {
      answer = this.#publish.covers(topic) && !this.#deny.covers(topic)
      PUBLISHED.add(this, topic, answer)
    }
    return answer
  }

  isDenied(topic: string): boolean {
    const queue = queueOfEvents(topic)
    return this.#deny.covers(queueOf(topic) ?? topic) || (queue !== undefined && this.#deny.covers(queue))
  }

  /**
   * Whether the client may read everything that the filter matches. For a shared subscription, its inner filter counts.
   * An administrator may also read the broker's status messages, which `#` does not match.
   */
  maySubscribe(filter: string): boolean {
    if (this.#isPlainOnly && filter.startsWith('$')) return false
    const read = queueOf(filter) ?? sharedParts(filter)?.filter ?? filter
    return this.#isAllowed(read) && !this.#matchesDenied(read)
  }

  /**
   * The part of the filter that the user may read: everything that it matches, except denied topics.
   * @param isPartial  whether a part is enough if the user may not read everything. Ignored for shared subscriptions,
   *   because other clients share their messages
   * @returns undefined if the user may read nothing, so that the subscription is refused
   */
  readableOf(filter: string, isPartial: boolean): Readable | undefined {
    if (this.#isPlainOnly && filter.startsWith('$')) return undefined
    if (isOfQueue(filter) || sharedParts(filter) !== undefined)
      return this.maySubscribe(filter) ? { filters: [filter], denied: [] } : undefined
    const allowed = this.#isAllowed(filter) ? [filter] : isPartial ? this.#readableLike(filter) : []
    const common = allowed.flatMap((each) => commonFilter(each, filter) ?? [])
    const filters = [...new Set(common)].filter((each) => !this.isDenied(each))
    if (filters.length === 0) return undefined
    const denied = this.#deniedLike(filter).filter((each) =>
      filters.some((other) => commonFilter(each, other) !== undefined),
    )
    return { filters, denied }
  }

  /**
   * Whether the client may administer everything that the filter matches, so none of it may be denied. A client that
   * may both add to a queue and work on it may also administer it.
   */
  mayAdminister(filter: string): boolean {
    const queue = queueOf(filter)
    if (this.#matchesDenied(queue ?? filter)) return false
    if (queue === undefined) return this.#administer.covers(queueOfEvents(filter) ?? filter)
    return this.#administer.covers(queue) || (this.mayPublish(queue) && this.maySubscribe(queue))
  }

  /** Whether the permissions include the filter, without regard to denied topics. */
  #isAllowed(filter: string): boolean {
    // Events need the permission to list all jobs of their queue.
    const queues = queueOfEvents(filter)
    if (queues !== undefined) return this.#subscribe.covers(queues) || this.#administer.covers(queues)
    return this.#subscribe.covers(filter) || (/^\$SYS(\/|$)/.test(filter) && this.isAdministrator)
  }

  #matchesDenied(filter: string): boolean {
    return this.#deniedLike(filter).some((denied) => commonFilter(denied, filter) !== undefined)
  }

  /** The permitted filters that may overlap with this one. */
  #readableLike(filter: string): readonly string[] {
    return filter.startsWith(EVENTS_PREFIX) ? [...this.#readable, ...this.#administered].map(eventsOf) : this.#readable
  }

  /** The denied filters that may overlap with this one. */
  #deniedLike(filter: string): readonly string[] {
    return filter.startsWith(EVENTS_PREFIX) ? [...this.#denied, ...this.#denied.map(eventsOf)] : this.#denied
  }

  /**
   * The filters with their placeholders replaced. A client can choose its id, and could so reach the topics of others.
   * So `%c/#` gives the client `hr` no permission if others may publish to `hr/#`. `%u` needs no such check, because a
   * client cannot choose its user name.
   */
  #filledIn(filters: readonly string[], holder: Grantee, isTaken: (level: string) => boolean): string[] {
    const filledIn: string[] = []
    for (const filter of filters) {
      const filled = fillIn(filter, holder)
      if (filled === undefined) continue
      if (firstLevelOf(filter).includes('%c') && holder.clientId !== holder.user) {
        this.#dependsOnOthers = true
        const level = firstLevelOf(filled)
        if (isTaken(level)) {
          this.#takenLevel = level
          continue
        }
      }
      filledIn.push(filled)
    }
    return filledIn
  }
}

const eventsOf = (queues: string) => EVENTS_PREFIX + queues
const firstLevelOf = (filter: string) => filter.split('/', 1)[0]!

function trieOf(filters: readonly string[]): TopicTrie<true> {
  const trie = new TopicTrie<true>()
  for (const filter of filters) trie.add(filter, true)
  return trie
}

/**
 * Replaces `%u` and `%c` in the filter. Returns undefined if `%c` would become a client id with a wildcard, a `/` or a
 * leading `$`. So the id `#` or `$SYS` gives a client no permissions (CVE-2017-7650).
 */
function fillIn(filter: string, { user, clientId }: Grantee): string | undefined {
  if (!filter.includes('%')) return filter
  if (filter.includes('%c') && (clientId === null || /[+#/]|^\$/.test(clientId))) return undefined
  const name = signedUserOf(user)?.subject ?? user
  return filter.replace(/%[uc]/g, (placeholder) => (placeholder === '%u' ? name : clientId!))
}
