import type { EngineAnswer } from '@gomq/protocol'
import { PacketType } from '@gomq/protocol'
import type { RateCharge } from './rate-charge.js'

/** A member relies on the order of these packets: a recall must follow its handout, and precede a later answer. */
const ORDERED: ReadonlySet<unknown> = new Set([
  PacketType.HANDOUT,
  PacketType.JOINED,
  PacketType.SETTLED,
  PacketType.UNSUBACK,
])

/**
 * Defers handouts until their {@link RateCharge} is stored, and the packets of groups behind them. To a member that is
 * the same as a slow network. Its credit limits what is deferred.
 */
export class DeferredPackets {
  readonly #send: (connectionId: number, packet: EngineAnswer) => void
  readonly #byConnection = new Map<number, { readonly charge: RateCharge; readonly packets: EngineAnswer[] }[]>()

  constructor(send: (connectionId: number, packet: EngineAnswer) => void) {
    this.#send = send
  }

  /** @param charge  one that is not stored yet */
  send(connectionId: number, packet: EngineAnswer, charge?: RateCharge): void {
    const deferred = this.#byConnection.get(connectionId)
    const last = deferred?.at(-1)
    if (charge !== undefined && charge !== last?.charge) {
      if (deferred === undefined) this.#byConnection.set(connectionId, [{ charge, packets: [packet] }])
      else deferred.push({ charge, packets: [packet] })
      charge.onStored(() => this.#release(connectionId))
    } else if (last !== undefined && ORDERED.has(packet.type)) last.packets.push(packet)
    else this.#send(connectionId, packet)
  }

  #release(connectionId: number): void {
    const deferred = this.#byConnection.get(connectionId) ?? []
    while (deferred[0]?.charge.storedMs !== undefined)
      for (const packet of deferred.shift()!.packets) this.#send(connectionId, packet)
    if (deferred.length === 0) this.#byConnection.delete(connectionId)
  }
}
