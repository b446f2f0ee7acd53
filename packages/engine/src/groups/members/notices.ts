import { ACK_RANGES_MAX, type GroupSettings, type JoinedPacket, PacketType } from '@gomq/protocol'
import type { EngineContext } from '../../engine-context.js'
import type { Member } from './member.js'

/** Sends members the JOINED packets that answer no request. Each has the current settings of the group. */
export class Notices {
  readonly #context: EngineContext
  readonly #settings: () => GroupSettings

  constructor(context: EngineContext, settings: () => GroupSettings) {
    this.#context = context
    this.#settings = settings
  }

  /** Does nothing for MQTT subscribers and HTTP requests, which cannot be told. */
  send(member: Member, news: Pick<JoinedPacket, RangeList | 'passedOver'> = {}): void {
    if (member.isSubscriber || member.isRequest) return
    this.#context.send(member.connection.id, {
      ...{ type: PacketType.JOINED, requestId: 0, subscriptionId: member.id, settings: this.#settings() },
      ...{ isKept: member.key !== undefined, lost: null, ...news },
    })
  }

  /** Sends half-open ranges in as many packets as they need, and nothing if there are none. */
  sendRanges(member: Member, list: RangeList, ranges: readonly number[]): void {
    for (let at = 0; at < ranges.length; at += 2 * ACK_RANGES_MAX)
      this.send(member, { [list]: ranges.slice(at, at + 2 * ACK_RANGES_MAX) })
  }
}

type RangeList = 'lost' | 'cancelled' | 'revoked'
