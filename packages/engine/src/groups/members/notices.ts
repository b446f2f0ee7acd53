import { ACK_RANGES_MAX, type GroupSettings, type JoinedPacket, PacketType } from '@gomq/protocol'
import type { EngineContext } from '../../engine-context.js'
import type { Member } from './member.js'

/** Sends members the JOINED packets that answer no request. Each has the current settings of the group. */
export class Notices {
  readonly #context: EngineContext
  readonly #group: string
  readonly #settings: () => GroupSettings
  #hadOwnLimits: boolean

  constructor(context: EngineContext, group: string, settings: () => GroupSettings) {
    this.#context = context
    this.#group = group
    this.#settings = settings
    this.#hadOwnLimits = this.#hasOwnLimits
  }

  /** See {@link JoinedPacket.mayFetchAhead}. */
  get mayFetchAhead(): true | undefined {
    const { tenants } = this.#settings()
    if (tenants === undefined || tenants.inWorkMax || tenants.rate) return undefined
    return !this.#hasOwnLimits || undefined
  }

  /** Called when the own limits of a tenant have changed. Tells the members of the first ones, and of the last. */
  handleLimitsChanged(members: Iterable<Member>): void {
    if (this.#hadOwnLimits === this.#hasOwnLimits) return
    this.#hadOwnLimits = this.#hasOwnLimits
    for (const member of members) this.send(member)
  }

  /** Does nothing for MQTT subscribers and HTTP requests, which cannot be told. */
  send(member: Member, news: Pick<JoinedPacket, RangeList | 'passedOver'> = {}): void {
    if (member.isSubscriber || member.isRequest) return
    this.#context.send(member.connection.id, {
      ...{ type: PacketType.JOINED, requestId: 0, subscriptionId: member.id, settings: this.#settings() },
      ...{ isKept: member.key !== undefined, lost: null, mayFetchAhead: this.mayFetchAhead, ...news },
    })
  }

  /** Sends half-open ranges in as many packets as they need, and nothing if there are none. */
  sendRanges(member: Member, list: RangeList, ranges: readonly number[]): void {
    for (let at = 0; at < ranges.length; at += 2 * ACK_RANGES_MAX)
      this.send(member, { [list]: ranges.slice(at, at + 2 * ACK_RANGES_MAX) })
  }

  get #hasOwnLimits(): boolean {
    return this.#context.state.tenantLimits.ownOf(this.#group).size > 0
  }
}

type RangeList = 'lost' | 'cancelled' | 'revoked'
