import {
  concatBytes,
  encodeFrame,
  type Packet,
  PacketType,
  type PubackPacket,
  type SubackPacket,
  type SubscribePacket,
} from '@gomq/protocol'
import { PacketQueue } from './packet-queue.js'
import { publishPacket, subscribePacket } from './packets.js'

/** A client that speaks the native protocol packet by packet, on any kind of wire. */
export abstract class NativeClient {
  readonly queue = new PacketQueue()

  abstract sendBytes(bytes: Uint8Array): void

  send(...packets: Packet[]): void {
    this.sendBytes(concatBytes(packets.map(encodeFrame)))
  }

  /** Publishes a batch and waits for PUBACK. */
  publish(requestId: number, batch: Uint8Array): Promise<PubackPacket> {
    this.send(publishPacket(requestId, batch))
    return this.queue.take(PacketType.PUBACK)
  }

  /** Subscribes and waits for SUBACK. */
  subscribe(fields: Partial<SubscribePacket> = {}): Promise<SubackPacket> {
    this.send(subscribePacket(fields))
    return this.queue.take(PacketType.SUBACK)
  }

  /** Waits for the next `count` messages and returns their texts. */
  async values(count: number): Promise<string[]> {
    return (await this.queue.messages(count)).map(({ value }) => value)
  }
}
