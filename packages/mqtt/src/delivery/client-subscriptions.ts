import type { Offset, TopicCaches } from '@gomq/protocol'
import type { Qos } from '../codec/mqtt-packet.js'
import type { Requests } from '../requests.js'
import type { ClientSubscription } from './client-subscription.js'

const NONE: readonly ClientSubscription[] = []

/** The subscriptions of one client. */
export class ClientSubscriptions {
  readonly #byId = new Map<number, ClientSubscription>()
  readonly #byFilter = new Map<string, ClientSubscription>()
  /** Subscriptions whose filter has no wildcard, by topic. */
  readonly #byName = new Map<string, readonly ClientSubscription[]>()
  readonly #withWildcards = new Set<ClientSubscription>()
  /** Cache of the matching subscriptions for recent topics. */
  readonly #byTopic: TopicCaches<readonly ClientSubscription[]>
  /** Subscriptions with acknowledgements or credit that may have to be sent to the engine. */
  readonly #touched = new Set<ClientSubscription>()

  constructor(byTopic: TopicCaches<readonly ClientSubscription[]>) {
    this.#byTopic = byTopic
  }

  get count(): number {
    return this.#byId.size
  }

  get(id: number): ClientSubscription | undefined {
    return this.#byId.get(id)
  }

  ofFilter(filter: string): ClientSubscription | undefined {
    return this.#byFilter.get(filter)
  }

  /**
   * Subscriptions of one lane share one PUBLISH of a message. The lane is the subscription identifier; 0: none.
   * @internal
   */
  laneOf({ options }: ClientSubscription): number {
    return options.subscriptionId
  }

  /**
   * Tells the subscription's copy of a message from other copies: the tag of its filter, or 0 for the one copy of all
   * filters without an identifier. Each new subscription gets its own copy of a retained message [MQTT-3.8.4-4].
   * @internal
   */
  tagOf(subscription: ClientSubscription, offset: Offset): number {
    return this.laneOf(subscription) > 0 || subscription.isRetained(offset) ? subscription.filterTag : 0
  }

  /** The tags under which the subscription's copy may be in flight, the best first. @internal */
  tagsInFlightOf(subscription: ClientSubscription, topic: string, offset: Offset): number[] {
    const isRetained = subscription.isRetained(offset)
    const sharing = isRetained ? NONE : this.#inLaneOf(subscription, topic)
    const tags = [subscription, ...sharing].map(({ filterTag }) => filterTag)
    if (!subscription.isResumed) return tags
    // Releases up to 0.9.0 stored the lane with a packet id, and no filter tag.
    if (subscription.firstIdentifier > 0) tags.push(subscription.firstIdentifier)
    // Earlier releases sent one copy for all filters. The lowest lane takes it over.
    const lane = this.laneOf(subscription)
    if (isRetained || this.#matching(topic).every((other) => this.laneOf(other) >= lane)) tags.push(0)
    return tags
  }

  add(subscription: ClientSubscription): void {
    this.#byId.set(subscription.id, subscription)
    if (!subscription.isRetainedOnly) this.#byFilter.set(subscription.filter, subscription)
    const { topicFilter } = subscription
    if (/[+#]/.test(topicFilter)) this.#withWildcards.add(subscription)
    else this.#byName.set(topicFilter, [...(this.#byName.get(topicFilter) ?? NONE), subscription])
    this.#byTopic.clear(this)
  }

  /** Adds the client's membership in a group. Only {@link get} finds it, not the lookups by filter or topic. */
  addMember(subscription: ClientSubscription): void {
    this.#byId.set(subscription.id, subscription)
  }

  /** The offset after the last message that any subscription has delivered to the client. */
  get passedTo(): number {
    let passedTo = 0
    for (const subscription of this.#byId.values()) passedTo = Math.max(passedTo, subscription.passedTo)
    return passedTo
  }

  /** Removes a subscription. Its messages in flight stay in flight. */
  remove(subscription: ClientSubscription): void {
    this.#byId.delete(subscription.id)
    if (this.#byFilter.get(subscription.filter) === subscription) this.#byFilter.delete(subscription.filter)
    this.#withWildcards.delete(subscription)
    const { topicFilter } = subscription
    const others = (this.#byName.get(topicFilter) ?? NONE).filter((other) => other !== subscription)
    if (others.length > 0) this.#byName.set(topicFilter, others)
    else this.#byName.delete(topicFilter)
    this.#byTopic.clear(this)
    this.#touched.delete(subscription)
  }

  /**
   * Records that the client is done with a message of the subscription.
   * @param onSafe  called when the subscription can no longer redeliver the message, even after a crash
   */
  finish(subscription: ClientSubscription, offset: Offset, bytes: number, onSafe?: () => void): void {
    if (this.#byId.get(subscription.id) !== subscription) return onSafe?.()
    subscription.finish(offset, bytes, onSafe)
    this.#touched.add(subscription)
  }

  /** Called when a subscription has caught up, and may be due more credit. @internal */
  handleTail(subscription: ClientSubscription): void {
    this.#touched.add(subscription)
  }

  /** Adds the ACK and CREDIT requests of all subscriptions to `requests`. */
  addRequests(requests: Requests): void {
    if (this.#touched.size === 0) return
    for (const subscription of this.#touched) subscription.addRequests(requests)
    this.#touched.clear()
  }

  /**
   * Whether another subscription of the lane has delivered the message at `offset` before.
   * @param isOwn  whether this client published the message; if so, subscriptions with `noLocal` are ignored
   */
  hasPassed(subscription: ClientSubscription, topic: string, offset: number, isOwn: boolean): boolean {
    if (this.#byId.size < 2) return false
    return this.#inLaneOf(subscription, topic).some(
      (other) =>
        other !== subscription &&
        other.startOffset <= offset &&
        offset < other.passedTo &&
        !(isOwn && other.options.noLocal),
    )
  }

  /** The subscriptions that match the topic, if there are several. @internal */
  overlapping(topic: string): readonly ClientSubscription[] | undefined {
    if (this.#byId.size < 2) return undefined
    const matching = this.#matching(topic)
    return matching.length > 1 ? matching : undefined
  }

  /** The filters that match the message at `offset`, and have not delivered it yet. */
  filtersBehind(topic: string, offset: number): string[] {
    if (this.#byId.size < 2) return []
    const behind = this.#matching(topic).filter(
      ({ isRetainedOnly, reachedTo }) => !isRetainedOnly && reachedTo <= offset,
    )
    return behind.map(({ filter }) => filter)
  }

  /**
   * The highest QoS of the subscriptions that match the message [MQTT-3.3.5-1].
   * @param offset  -1 for a message that is not stored
   */
  qosFor(subscription: ClientSubscription, topic: string, offset: number, isOwn: boolean): Qos {
    let { qos } = subscription
    if (this.#byId.size < 2 || subscription.isRetained(offset as Offset)) return qos
    for (const other of this.#inLaneOf(subscription, topic))
      if (other.qos > qos && other.startOffset <= offset && !(isOwn && other.options.noLocal)) qos = other.qos
    return qos
  }

  #inLaneOf(subscription: ClientSubscription, topic: string): readonly ClientSubscription[] {
    return this.#matching(topic).filter((other) => this.laneOf(other) === this.laneOf(subscription))
  }

  #matching(topic: string): readonly ClientSubscription[] {
    let matching = this.#byTopic.get(this, topic)
    if (matching === undefined) {
      const candidates = [...(this.#byName.get(topic) ?? NONE), ...this.#withWildcards]
      matching = candidates.filter((subscription) => subscription.matches(topic)).sort((a, b) => a.id - b.id)
      this.#byTopic.add(this, topic, matching)
    }
    return matching
  }
}
