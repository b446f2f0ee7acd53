import { type Address, parseAddress } from './address.js'

/** The most redirects that the client follows in a row. Two brokers might name each other as the leader. */
const REDIRECTS_MAX = 3

/**
 * Milliseconds for which the client avoids a broker that did not answer. By then the cluster should have noticed the
 * failure too.
 */
const PASSED_OVER_MS = 5_000

/**
 * Chooses the broker to connect to: the leader that another broker named, or the next of the given addresses. It avoids
 * a silent broker for a while if others can be reached, even if they still name it as the leader.
 */
export class Servers {
  readonly #addresses: readonly Address[]
  readonly #nowMs: () => number
  #at = 0
  #leader: Address | undefined
  #redirects = 0
  #silent: { readonly address: Address; readonly untilMs: number } | undefined

  /** @param addresses  at least one */
  constructor(addresses: readonly Address[], nowMs: () => number) {
    this.#addresses = addresses
    this.#nowMs = nowMs
  }

  get count(): number {
    return this.#addresses.length
  }

  /** Whether {@link next} is a leader that another broker named. */
  get isRedirected(): boolean {
    return this.#leader !== undefined && this.#redirects < REDIRECTS_MAX
  }

  /** The address to try next. */
  next(): Address {
    const leader = this.isRedirected ? this.#leader : undefined
    this.#leader = undefined
    if (leader !== undefined) {
      this.#redirects++
      return leader
    }
    this.#redirects = 0
    for (let tries = 1; ; tries++) {
      const address = this.#addresses[this.#at++ % this.#addresses.length]!
      if (!this.#isPassedOver(address) || tries >= this.#addresses.length) return address
    }
  }

  /**
   * Called when a broker refuses the client because it is not the leader. `leader` is `host:port`, if that broker knows
   * the leader. The new connection uses TLS if the program asked for it.
   */
  handleLeader(leader: string | undefined): void {
    this.#leader = undefined
    if (leader === undefined) return
    try {
      const address = parseAddress(`${this.#addresses[0]!.isTls ? 'gomqs' : 'gomq'}://${leader}`)
      if (!this.#isPassedOver(address)) this.#leader = address
    } catch {
      // The address is invalid. The next broker may know the leader.
    }
  }

  /** Called when a broker does not answer. The client avoids it for a while. */
  handleSilent(address: Address): void {
    this.#silent = { address, untilMs: this.#nowMs() + PASSED_OVER_MS }
  }

  /**
   * Called when a broker cannot be reached. If it is not the one that the client avoids, the client stops avoiding that
   * one, because it may be the only broker left.
   */
  handleUnreachable(address: Address): void {
    if (!this.#isPassedOver(address)) this.#silent = undefined
  }

  /** Called when the client has connected. Resets the count of redirects. */
  handleEstablished(): void {
    this.#redirects = 0
  }

  #isPassedOver({ host, port }: Address): boolean {
    if (this.#silent === undefined || this.#nowMs() >= this.#silent.untilMs) return false
    return this.#silent.address.host === host && this.#silent.address.port === port
  }
}
