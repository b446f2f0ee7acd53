import { ACK_RANGES_MAX, attemptsMaxOf, type GroupSettings, type JoinedPacket, PacketType } from '@gomq/protocol'
import type { EngineContext } from '../../context/engine-context.js'
import type { Member } from './member.js'

/** Sends members the JOINED packets that answer no request. Each has the current settings of the group. */
export class Notices {
  readonly #context: EngineContext
  readonly #group: string
  readonly #settings: () => GroupSettings
  readonly #mayFetchAhead: () => boolean
  readonly #notifiedOfQos0 = new WeakSet<Member>()
  /** What the members were told last. */
  #couldFetchAhead: boolean

  /** @param mayFetchAhead  see {@link JoinedPacket.mayFetchAhead} */
  constructor(context: EngineContext, group: string, settings: () => GroupSettings, mayFetchAhead: () => boolean) {
    this.#context = context
    this.#group = group
    this.#settings = settings
    this.#mayFetchAhead = mayFetchAhead
    this.#couldFetchAhead = mayFetchAhead()
  }

  /** The field of that name in JOINED. */
  get mayFetchAhead(): true | undefined {
    return this.#couldFetchAhead || undefined
  }

  /** Tells the members if they may now fetch ahead, or no longer. @returns whether they were notified */
  reviewFetching(members: Iterable<Member>): boolean {
    if (this.#couldFetchAhead === this.#mayFetchAhead()) return false
    this.#couldFetchAhead = !this.#couldFetchAhead
    for (const member of members) this.send(member)
    return true
  }

  /** Sends `hasMissedQos0` to the members that have not got it yet. @internal */
  notifyMissedQos0(members: Iterable<Member>): void {
    for (const member of members) {
      if (this.#notifiedOfQos0.has(member)) continue
      this.#notifiedOfQos0.add(member)
      this.#send(member, { hasMissedQos0: true })
    }
  }

  /** Does nothing for MQTT subscribers and HTTP requests, which cannot be notified. */
  send(member: Member, news: Pick<JoinedPacket, RangeList | 'passedOver' | 'recalled'> = {}): void {
    this.#send(member, news)
  }

  #send(member: Member, news: Partial<JoinedPacket>): void {
    if (member.isSubscriber || member.isRequest) return
    this.#context.send(member.connection.id, {
      type: PacketType.JOINED,
      requestId: 0,
      subscriptionId: member.id,
      settings: settingsForMembers(this.#group, this.#settings()),
      isKept: member.memberId !== undefined,
      lost: null,
      mayFetchAhead: this.mayFetchAhead,
      ...news,
    })
  }

  /** Sends half-open ranges in as many packets as they need, and nothing if there are none. */
  sendRanges(member: Member, list: RangeList, ranges: readonly number[]): void {
    for (let at = 0; at < ranges.length; at += 2 * ACK_RANGES_MAX)
      this.send(member, { [list]: ranges.slice(at, at + 2 * ACK_RANGES_MAX) })
  }
}

/** The settings in JOINED. Clients take their last attempt from its `maxAttempts`. */
export function settingsForMembers(group: string, settings: GroupSettings): GroupSettings {
  return { ...settings, maxAttempts: attemptsMaxOf(group, settings) }
}

type RangeList = 'lost' | 'cancelled' | 'revoked'
