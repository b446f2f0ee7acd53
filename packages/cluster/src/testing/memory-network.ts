import { type Random, randomInteger } from '@gomq/protocol'
import type { Clock } from '../clock.js'
import type { ReplicaMessage } from '../messages.js'
import type { Link, LinkFailure, LinkHandler, Transport } from '../transport.js'

/** How long opening a link to an unreachable host takes until it fails, in ms. */
const OPEN_TIMEOUT_MS = 1000

interface Listener {
  readonly clock: Clock
  accept(end: LinkEnd): LinkHandler
}

/**
 * A network in memory with links between addresses. Messages are delayed, and each direction between two addresses can
 * be cut. Runs are deterministic.
 */
export class MemoryNetwork {
  /** Longest delay of a message, in ms. The messages of a link stay in order. */
  delayMsMax = 3
  /** Probability that a message is lost. The sender's host then closes the link. */
  lossRate = 0
  lost = 0
  readonly clock: Clock
  readonly random: Random
  readonly #listeners: Map<string, Listener> = new Map()
  readonly #down: Set<string> = new Set()
  readonly #cuts: Set<string> = new Set()
  readonly #ends: Set<LinkEnd> = new Set()

  constructor(clock: Clock, random: Random) {
    this.clock = clock
    this.random = random
  }

  /**
   * Returns the transport of the process at `address`.
   * @param clock  the clock of that process, on which it receives messages
   */
  transport(address: string, clock: Clock = this.clock): MemoryTransport {
    return new MemoryTransport(this, address, clock)
  }

  /** Cuts the direction between two addresses. Messages that are sent meanwhile wait, as with TCP. */
  cut(from: string, to: string): void {
    this.#cuts.add(`${from}>${to}`)
  }

  /** Restores the direction. Waiting messages are delivered. */
  heal(from: string, to: string): void {
    this.#cuts.delete(`${from}>${to}`)
    this.#wake()
  }

  /** Restores all directions. */
  healAll(): void {
    this.#cuts.clear()
    this.#wake()
  }

  /** Whether messages can get from one address to the other. */
  carries(from: string, to: string): boolean {
    return !this.#cuts.has(`${from}>${to}`)
  }

  /**
   * Takes a host down or brings it back. A host that is down does not answer at all, so connections are not refused
   * either.
   */
  setDown(address: string, isDown: boolean): void {
    if (isDown) this.#down.add(address)
    else this.#down.delete(address)
  }

  isDown(address: string): boolean {
    return this.#down.has(address)
  }

  listenerOf(address: string): Listener | undefined {
    return this.#listeners.get(address)
  }

  setListener(address: string, listener: Listener | undefined): void {
    if (listener === undefined) this.#listeners.delete(address)
    else this.#listeners.set(address, listener)
  }

  delayMs(): number {
    return randomInteger(this.random, 0, this.delayMsMax + 1)
  }

  loses(): boolean {
    const isLost = this.lossRate > 0 && this.random.next() < this.lossRate
    if (isLost) this.lost++
    return isLost
  }

  add(end: LinkEnd): void {
    this.#ends.add(end)
  }

  forget(end: LinkEnd): void {
    this.#ends.delete(end)
  }

  #wake(): void {
    for (const end of this.#ends) end.deliver()
  }
}

/** One end of a link. Sent messages wait in its queue until they are delivered. */
class LinkEnd implements Link {
  readonly remote: string
  readonly #network: MemoryNetwork
  readonly #local: string
  readonly #clock: Clock
  #peer: LinkEnd | undefined
  #handler: LinkHandler | undefined
  #early: (ReplicaMessage | 'closed')[] = []
  #queue: { readonly atMs: number; readonly what: ReplicaMessage | 'closed' }[] = []
  #isClosed = false
  /** Whether a message was lost. Then no later message arrives either. */
  #isBroken = false

  constructor(network: MemoryNetwork, local: string, remote: string, clock: Clock) {
    this.#network = network
    this.#local = local
    this.remote = remote
    this.#clock = clock
    network.add(this)
  }

  get pendingBytes(): number {
    return 0
  }

  join(peer: LinkEnd): void {
    this.#peer = peer
  }

  use(handler: LinkHandler): void {
    this.#handler = handler
    const early = this.#early
    this.#early = []
    for (const what of early) this.#take(what)
  }

  send(message: ReplicaMessage): void {
    if (this.#isClosed || this.#isBroken) return
    this.#isBroken = this.#network.loses()
    if (this.#isBroken) this.#clock.schedule(0, () => this.close())
    else this.#put(copyOf(message))
  }

  close(): void {
    if (this.#isClosed) return
    this.#isClosed = true
    this.#put('closed')
    this.#handler?.handleClosed()
  }

  /** Simulates the end of the process: its host closes the link. */
  crash(): void {
    this.#handler = undefined
    this.#early = []
    if (!this.#isClosed) this.#put('closed')
    this.#isClosed = true
  }

  /** Delivers the messages whose delay has passed, in order, unless the direction is cut. */
  deliver(): void {
    const { clock } = this.#network
    while (this.#queue[0] !== undefined && this.#queue[0].atMs <= clock.monotonicMs()) {
      if (!this.#network.carries(this.#local, this.remote)) return
      const { what } = this.#queue.shift()!
      this.#peer?.receive(what)
      if (what === 'closed') this.#network.forget(this)
    }
  }

  receive(what: ReplicaMessage | 'closed'): void {
    this.#clock.schedule(0, () => this.#take(what))
  }

  #put(what: ReplicaMessage | 'closed'): void {
    const { clock } = this.#network
    const atMs = Math.max(clock.monotonicMs() + this.#network.delayMs(), this.#queue.at(-1)?.atMs ?? 0)
    this.#queue.push({ atMs, what })
    clock.schedule(atMs - clock.monotonicMs(), () => this.deliver())
  }

  #take(what: ReplicaMessage | 'closed'): void {
    if (this.#isClosed) return
    if (this.#handler === undefined) this.#early.push(what)
    else if (what !== 'closed') this.#handler.handleMessage(what)
    else {
      this.#isClosed = true
      this.#put('closed')
      this.#handler.handleClosed()
    }
  }
}

/** The {@link Transport} of one process. */
export class MemoryTransport implements Transport {
  readonly #network: MemoryNetwork
  readonly #address: string
  readonly #clock: Clock
  readonly #ends: Set<LinkEnd> = new Set()
  #isClosed = false

  constructor(network: MemoryNetwork, address: string, clock: Clock) {
    this.#network = network
    this.#address = address
    this.#clock = clock
  }

  async listen(accept: (link: Link) => LinkHandler): Promise<void> {
    if (this.#isClosed) return
    this.#network.setListener(this.#address, {
      clock: this.#clock,
      accept: (end) => {
        this.#ends.add(end)
        return accept(end)
      },
    })
  }

  open(address: string, accept: (link: Link) => LinkHandler, onFailed: (reason: LinkFailure) => void): () => void {
    let isOver = false
    let end: LinkEnd | undefined
    const network = this.#network
    const settle = (then: () => void) =>
      this.#clock.schedule(0, () => {
        if (isOver || this.#isClosed) return
        isOver = true
        timer.cancel()
        then()
      })
    const timer = this.#clock.schedule(OPEN_TIMEOUT_MS, () => settle(() => onFailed('failed')))
    const carries = () => network.carries(this.#address, address) && network.carries(address, this.#address)
    network.clock.schedule(network.delayMs() + network.delayMs(), () => {
      if (isOver || this.#isClosed || !carries() || network.isDown(address)) return
      const listener = network.listenerOf(address)
      if (listener === undefined) return void settle(() => onFailed('refused'))
      const far = new LinkEnd(network, address, this.#address, listener.clock)
      const near = new LinkEnd(network, this.#address, address, this.#clock)
      near.join(far)
      far.join(near)
      end = near
      this.#ends.add(near)
      // The host of a paused process accepts the connection. The process handles it when it continues.
      listener.clock.schedule(0, () => far.use(listener.accept(far)))
      settle(() => near.use(accept(near)))
    })
    return () => {
      isOver = true
      timer.cancel()
      end?.close()
    }
  }

  async close(): Promise<void> {
    if (this.#isClosed) return
    this.#isClosed = true
    this.#network.setListener(this.#address, undefined)
    for (const end of this.#ends) end.close()
  }

  /** Simulates the end of the process: no more callbacks are called, and its host closes the links. */
  crash(): void {
    this.#isClosed = true
    this.#network.setListener(this.#address, undefined)
    for (const end of this.#ends) end.crash()
    this.#ends.clear()
  }
}

/** Copies a message, because the receiving log changes the headers of batches. */
function copyOf(message: ReplicaMessage): ReplicaMessage {
  if (message.kind === 'append' || message.kind === 'cleanedBatches')
    return { ...message, batches: message.batches.map((batch) => batch.slice()) }
  return message.kind === 'chunk' ? { ...message, bytes: message.bytes.slice() } : message
}
