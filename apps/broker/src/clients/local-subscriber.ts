import {
  type DeliverPacket,
  type ErrorCode,
  GomqError,
  type Offset,
  type Packet,
  PacketType,
  type StartPosition,
} from '@gomq/protocol'
import { LocalClient, type LocalClientHost } from './local-client.js'

const SUBSCRIBE_REQUEST = 2
const SUBSCRIPTION = 1

/** The subscription of a local subscriber. */
export interface LocalSubscription {
  readonly filters: string[]
  readonly from: StartPosition
  /** Whether the retained messages that were stored before `from` are delivered first. */
  readonly retained: boolean
  /** Messages and bytes that may be delivered before {@link LocalSubscriber.addCredit}. */
  readonly creditMessages: number
  readonly creditBytes: number
}

/** Gets the events of a local subscriber. If a method throws, the subscriber ends with that error. */
export interface SubscriptionReader {
  /** The first event: the subscription has started, and everything stored from `startOffset` on will be delivered. */
  handleSubscribed(startOffset: Offset): void
  handleDelivery(packet: DeliverPacket): void
  /** Everything stored below `offset` was delivered. */
  handleTail(offset: Offset): void
  /**
   * Retention removed the messages from `from` to `to` (exclusive) before they were delivered. Reading continues at
   * `to`.
   */
  handleMissed(from: Offset, to: Offset): void
  /**
   * The last event: the subscription was refused, or the broker stops. Not called after {@link LocalSubscriber.end}.
   */
  handleEnded(error: GomqError): void
}

/**
 * A client inside the broker that reads one subscription, for example for an event stream over HTTP. Without credit,
 * messages stay in the log, and the subscriber keeps only its position in memory.
 */
export class LocalSubscriber extends LocalClient {
  readonly #subscription: LocalSubscription
  readonly #reader: SubscriptionReader
  #received: Packet[] = []
  #isOver = false

  constructor(
    connectionId: number,
    host: LocalClientHost,
    subscription: LocalSubscription,
    reader: SubscriptionReader,
  ) {
    super(connectionId, host)
    this.#subscription = subscription
    this.#reader = reader
  }

  /** Allows the delivery of more messages and bytes. */
  addCredit(messages: number, bytes: number): void {
    this.#give({ type: PacketType.CREDIT, subscriptionId: SUBSCRIPTION, messages, bytes })
  }

  /** Keeps the engine from disconnecting the subscriber as idle. */
  ping(): void {
    this.#give({ type: PacketType.PINGREQ, requestId: 1 })
  }

  /** Ends the subscription. Calling it again does nothing. */
  end(): void {
    if (this.#isOver) return
    this.#isOver = true
    this.#received = []
    this.host.handleLocalOver(this)
  }

  send(packet: Packet): void {
    this.#received.push(packet)
  }

  close(): void {
    // The packets received so far may contain the engine's reason for closing.
    this.flush()
    this.#fail('SHUTTING_DOWN', 'the broker is stopping; try again later')
  }

  flush(): void {
    const received = this.#received
    this.#received = []
    try {
      for (const packet of received) if (!this.#isOver) this.#take(packet)
    } catch (error) {
      // An error of the reader ends only this subscriber; the step of the engine continues.
      const { code, message } = GomqError.from(error)
      this.#fail(code, message)
    }
  }

  #take(packet: Packet): void {
    if (packet.type === PacketType.DELIVER) this.#reader.handleDelivery(packet)
    else if (packet.type === PacketType.TAIL) this.#reader.handleTail(packet.offset)
    else if (packet.type === PacketType.MISSED) this.#reader.handleMissed(packet.from, packet.to)
    else if (packet.type === PacketType.SUBACK) this.#reader.handleSubscribed(packet.startOffset)
    else if (packet.type === PacketType.CONNACK) this.#subscribe()
    else if (packet.type === PacketType.ERROR) this.#fail(packet.code, packet.message)
    else if (packet.type === PacketType.DISCONNECT) this.#fail(packet.code ?? 'SHUTTING_DOWN', packet.message)
  }

  #subscribe(): void {
    this.#give({
      type: PacketType.SUBSCRIBE,
      requestId: SUBSCRIBE_REQUEST,
      subscriptionId: SUBSCRIPTION,
      qos: 0,
      name: null,
      ...this.#subscription,
    })
  }

  #give(packet: Packet): void {
    if (!this.#isOver) this.host.handleLocalPacket(this, packet)
  }

  #fail(code: ErrorCode, message: string): void {
    if (this.#isOver) return
    this.end()
    this.#reader.handleEnded(new GomqError(code, message))
  }
}
