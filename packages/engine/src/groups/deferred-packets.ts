import type { EngineAnswer } from '@gomq/protocol'
import { PacketType } from '@gomq/protocol'
import type { AwaitedRecord } from '../log/awaited-record.js'

/** A member relies on the order of these packets: a recall must follow its dispatch, and precede a later answer. */
const ORDERED: ReadonlySet<unknown> = new Set([
  PacketType.DISPATCH,
  PacketType.JOINED,
  PacketType.SETTLED,
  PacketType.UNSUBACK,
])

/**
 * Defers dispatches until a record that they need is stored, and the packets of groups behind them. To a member that is
 * the same as a slow network. Its credit limits what is deferred.
 */
export class DeferredPackets {
  readonly #send: (connectionId: number, packet: EngineAnswer) => void
  readonly #byConnection = new Map<number, { readonly record: AwaitedRecord; readonly packets: EngineAnswer[] }[]>()

  constructor(send: (connectionId: number, packet: EngineAnswer) => void) {
    this.#send = send
  }

  /** @param record  one that is not stored yet */
  send(connectionId: number, packet: EngineAnswer, record?: AwaitedRecord): void {
    const deferred = this.#byConnection.get(connectionId)
    const last = deferred?.at(-1)
    if (record !== undefined && record !== last?.record) {
      if (deferred === undefined) this.#byConnection.set(connectionId, [{ record, packets: [packet] }])
      else deferred.push({ record, packets: [packet] })
      record.onStored(() => this.#release(connectionId))
    } else if (last !== undefined && ORDERED.has(packet.type)) last.packets.push(packet)
    else this.#send(connectionId, packet)
  }

  #release(connectionId: number): void {
    const deferred = this.#byConnection.get(connectionId) ?? []
    while (deferred[0]?.record.storedMs !== undefined)
      for (const packet of deferred.shift()!.packets) this.#send(connectionId, packet)
    if (deferred.length === 0) this.#byConnection.delete(connectionId)
  }
}
