import type { NearMatch, ReaderName, TopicExplanation, TopicReader } from '@gomq/api'
import { maySeeGroup, maySeeReader, type SubscriptionProgress } from '@gomq/engine'
import { mistakesOf, queueOf, topicMatches } from '@gomq/protocol'
import type { Broker } from '../../../broker.js'
import { inFlightOf } from '../clients/subscription-waits.js'
import { measure } from '../groups/measured-group.js'
import type { Caller } from '../handler.js'
import { LagCounter, placeOf } from '../lag-counter.js'
import { LongWork } from '../long-work.js'

const RANKS = { group: 0, connected: 1, absent: 2 }

/** A reader that gets the topic. It is measured only if it is listed, because that searches the log. */
interface Match {
  readonly rank: number
  /** The lowest offset that it may not have finished. */
  readonly offset: number
  measure(): Promise<TopicReader | undefined>
}

/** One search for the groups and subscriptions that get a topic, or nearly do, as far as the requester may see them. */
export class ReaderSearch {
  readonly #broker: Broker
  readonly #caller: Pick<Caller, 'requester' | 'hold'>
  readonly #topic: string
  readonly #top: number
  readonly #lags: LagCounter
  readonly #work = new LongWork()
  readonly #matches: Match[] = []
  readonly #found = { readers: [] as TopicReader[], readerCount: 0, nearMatches: [] as NearMatch[], nearMatchCount: 0 }

  /** @param top  most entries of each list */
  constructor(broker: Broker, caller: Pick<Caller, 'requester' | 'hold'>, topic: string, top: number) {
    this.#broker = broker
    this.#caller = caller
    this.#topic = topic
    this.#top = top
    this.#lags = new LagCounter(broker)
  }

  /** @throws GomqError NOT_LEADER, NO_LEADER, LIMIT_EXCEEDED */
  async run(): Promise<Pick<TopicExplanation, 'readers' | 'readerCount' | 'nearMatches' | 'nearMatchCount'>> {
    await this.#work.finish(this.#visitAll())
    this.#trim()
    for (const match of this.#matches) {
      if (this.#work.isPauseDue) await this.#work.pause()
      const reader = await match.measure()
      if (reader !== undefined) this.#list(this.#found.readers, reader)
    }
    return this.#found
  }

  *#visitAll(): Generator<void> {
    const { listing } = this.#broker
    for (const name of listing.groupNames()) yield this.#visitGroup(name)
    for (const progress of listing.routing.subscriptions()) yield this.#visitSubscription(progress)
  }

  #visitGroup(name: string): void {
    const { listing } = this.#broker
    const { filters, deadLetterTopic } = listing.settingsOf(name)!
    // A group never gets its own dead letters.
    if (this.#topic === deadLetterTopic || !maySeeGroup(this.#caller.requester, filters)) return
    const who = { type: 'group', name } as const
    if (queueOf(name) === this.#topic) return this.#addNear({ ...who, filter: this.#topic, reasons: ['queue'] })
    const filter = this.#matchingFilter(who, filters)
    if (filter === undefined) return
    const offset = listing.group(name)!.position
    this.#add({ rank: RANKS.group, offset, measure: () => this.#measureGroup({ ...who, filter }) })
  }

  #visitSubscription(progress: SubscriptionProgress): void {
    const { clientId, user, name, filters, position, lag, unacked, attachedMs, missedQos0 = 0 } = progress
    if (!maySeeReader(this.#caller.requester, { filters, owner: progress })) return
    const who = { type: 'subscription', name, clientId, ...(user !== null && { user }) } as const
    const filter = this.#matchingFilter(who, filters)
    if (filter === undefined) return
    if (!progress.wants(this.#topic)) return this.#addNear({ ...who, filter, reasons: ['permission'] })
    const connected = attachedMs !== undefined
    this.#add({
      rank: connected ? RANKS.connected : RANKS.absent,
      offset: unacked[0] ?? position,
      measure: async () => ({
        ...who,
        filter,
        connected,
        ...(await this.#lags.backlogOf([placeOf(progress)], lag)),
        ...(await inFlightOf(this.#broker, this.#lags, progress)),
        ...(missedQos0 > 0 && { missedQos0 }),
      }),
    })
  }

  /** Undefined: the group was deleted meanwhile. */
  async #measureGroup(who: ReaderName): Promise<TopicReader | undefined> {
    const { group } = await measure(this.#broker, who.name!, this.#lags)
    if (group === undefined) return undefined
    const { lag, lagMin, lagSec, isLagExact, inWorkSec } = group
    const { members, inWork, isPaused, missedQos0 } = group.view
    return {
      ...who,
      connected: members.length > 0,
      ...{ lag, lagMin, lagSec, isLagExact, unacked: inWork, unackedSec: Math.floor(inWorkSec), isPaused },
      ...(missedQos0 !== undefined && { missedQos0 }),
    }
  }

  /** The first filter that matches. If there is none, the first that nearly does is added to the near matches. */
  #matchingFilter(who: Omit<ReaderName, 'filter'>, filters: readonly string[]): string | undefined {
    const matching = filters.find((filter) => topicMatches(filter, this.#topic))
    const near = matching === undefined ? filters.find((filter) => mistakesOf(filter, this.#topic)) : undefined
    if (near !== undefined) this.#addNear({ ...who, filter: near, reasons: mistakesOf(near, this.#topic)! })
    return matching
  }

  #add(match: Match): void {
    this.#found.readerCount++
    if (this.#matches.push(match) === 2 * this.#top) this.#trim()
  }

  #trim(): void {
    this.#matches.sort((a, b) => a.rank - b.rank || a.offset - b.offset).splice(this.#top)
  }

  #addNear(near: NearMatch): void {
    if (this.#found.nearMatchCount++ < this.#top) this.#list(this.#found.nearMatches, near)
  }

  #list<Entry>(entries: Entry[], entry: Entry): void {
    this.#caller.hold(JSON.stringify(entry).length)
    entries.push(entry)
  }
}
