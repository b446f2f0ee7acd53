import type { LiveTopicInfo, NearTopic, TopicLevel, TopicPublisher } from '@gomq/api'
import { type LiveTopic, partsOfSessionKey } from '@gomq/engine'
import type { Broker } from '../../../broker.js'
import type { Requester } from '../requester.js'
import { NAME_DIFFERENCES, nameDifference } from './name-difference.js'
import { valueStartOf } from './value-start.js'

/** The live topics that a requester may read. Its generators yield for each topic, so that other work can run. */
export class LiveTopicView {
  readonly #broker: Broker
  readonly #routing: Broker['listing']['routing']
  readonly #requester: Requester

  /** @throws GomqError NOT_LEADER, NO_LEADER */
  constructor(broker: Broker, requester: Requester) {
    this.#broker = broker
    this.#routing = broker.listing.routing
    this.#requester = requester
  }

  /** Undefined: the topic is not live, or the requester may not read it. */
  get(topic: string): LiveTopicInfo | undefined {
    const live = this.#readable(topic)
    if (live === undefined) return undefined
    const nowMs = this.#broker.nowMs()
    const record = this.#routing.isLastRemoved(live) ? undefined : live.lastRecord(nowMs)
    const lastValue = record && valueStartOf(record.head, record.isWhole)
    return {
      topic,
      messages: live.messages,
      perMinute: live.perMinute(nowMs),
      lastAt: live.lastMs,
      publishers: this.#publishersOf(live),
      ...(lastValue && { lastValue }),
    }
  }

  /** The names, and undefined for each that is hidden. */
  *names(): Generator<string | undefined> {
    for (const topic of this.#routing.liveTopics.names()) yield this.#readable(topic)?.topic
  }

  /** Whether a client is among the last publishers of a topic, as far as the requester may know. */
  hasPublisher(topic: string, clientId: string): boolean {
    const live = this.#readable(topic)
    return live !== undefined && this.#publishersOf(live).some((publisher) => publisher.clientId === clientId)
  }

  /** At most `top` topics with almost this name, the closest first. */
  *near(topic: string, top: number): Generator<void, NearTopic[]> {
    const found = new Map(NAME_DIFFERENCES.map((reason) => [reason, [] as string[]]))
    for (const name of this.names()) {
      yield
      if (name === undefined) continue
      const reason = nameDifference(topic, name)
      if (reason !== undefined) found.get(reason)!.push(name)
    }
    const near: NearTopic[] = []
    for (const [reason, names] of found)
      for (const name of names.slice(0, top - near.length)) {
        yield
        const live = this.get(name)
        if (live !== undefined) near.push({ ...live, reason })
      }
    return near
  }

  /** Adds their recent use to levels below `under`. */
  *addTo(levels: readonly TopicLevel[], under: string): Generator<void, TopicLevel[]> {
    const sums = new Map(levels.map(({ topic }) => [topic, { topics: 0, messages: 0, perMinute: 0, lastAt: 0 }]))
    for (const topic of this.#routing.liveTopics.names()) {
      yield
      const end = topic.indexOf('/', under.length)
      const sum = end < 0 ? undefined : sums.get(topic.slice(0, end))
      const live = sum && this.#readable(topic)
      if (sum === undefined || live === undefined) continue
      sum.topics++
      sum.messages += live.messages
      sum.perMinute += live.perMinute(this.#broker.nowMs())
      sum.lastAt = Math.max(sum.lastAt, live.lastMs)
    }
    const added: TopicLevel[] = []
    for (const level of levels) {
      yield
      const [live, liveBelow] = [this.get(level.topic), sums.get(level.topic)!]
      added.push({ ...level, ...(live && { live }), ...(liveBelow.topics > 0 && { liveBelow }) })
    }
    return added
  }

  #readable(topic: string): LiveTopic | undefined {
    const live = this.#routing.liveTopics.get(topic)
    return live !== undefined && this.#requester.mayRead(topic) ? live : undefined
  }

  /** Readers see the user, as in the history of a message. Only monitors see the client ids of other users. */
  #publishersOf({ publishers }: LiveTopic): TopicPublisher[] {
    return publishers.map(({ key, lastMs }) => {
      const { user, clientId } = partsOfSessionKey(key)
      const isNamed = clientId !== '' && (user === this.#requester.user || this.#requester.isMonitor)
      return { ...(isNamed && { clientId }), ...(user !== null && { user }), lastAt: lastMs }
    })
  }
}
