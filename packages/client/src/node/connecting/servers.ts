import { type Address, parseAddress } from './address.js'

/** The most redirects that the client follows in a row. Two brokers might name each other as the leader. */
const REDIRECTS_MAX = 3

/**
 * Milliseconds for which the client avoids a broker that did not answer. By then the cluster should have noticed the
 * failure too.
 */
const PASSED_OVER_MS = 5_000

/** The same for a named leader that did not accept the client in time. It had only a moment, and may be slow once. */
const SLOW_LEADER_MS = 1_000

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
  /** `#leader` as its broker has written it. */
  #named: string | undefined
  /** The same for the redirect that the client follows now. */
  #followed: string | undefined
  /** Number of members in a row that had no address of the leader for this client. */
  #unnamedCount = 0
  /** See `ConnectPacket.unreachable`. It holds until a member declines, as it does for another leader. */
  unreachable: string | undefined
  /** How the client has connected so far: not at all, only at its own addresses, or also at a named leader's. */
  #reached: 'none' | 'given' | 'named' = 'none'
  /** What {@link next} has returned last. */
  #last: Address | undefined
  /** At most one named leader and one other broker. A leader out of reach must not hide a member that hangs. */
  #silent: { readonly address: Address; readonly untilMs: number; readonly isNamed: boolean }[] = []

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

  /** Whether the last address was such a leader. The broker that named it was running. */
  get wasRedirected(): boolean {
    return this.#followed !== undefined
  }

  /** Whether {@link next} is a leader that this client may be unable to reach, as behind a load balancer. */
  get isDoubtful(): boolean {
    return this.isRedirected && this.#mayBeHidden(this.#named)
  }

  /** The address to try next. */
  next(): Address {
    this.#last = this.#choose()
    return this.#last
  }

  #choose(): Address {
    const leader = this.isRedirected ? this.#leader : undefined
    this.#leader = undefined
    this.#followed = leader && this.#named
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
    this.#named = leader
    if (leader === undefined) return
    // The address has led to a member, as that of a load balancer does.
    if (leader === this.#followed) return this.handleFailed()
    const address = this.#addressOf(leader)
    if (address !== undefined && !this.#isPassedOver(address)) this.#leader = address
  }

  /** Called before {@link handleLeader} when a member has not passed the client on. */
  handleDeclined(isLeaderUnnamed: boolean): void {
    // The address answers again. It may be a load balancer's, which is also the leader's.
    this.#silent = this.#silent.filter(({ address }) => !isSame(address, this.#last))
    this.#unnamedCount = isLeaderUnnamed ? this.#unnamedCount + 1 : 0
    this.unreachable = this.#unnamedCount >= this.count ? '' : undefined
  }

  /** Called when the last address has led to no leader. If it was the leader's, members are asked for a detour. */
  handleFailed(): void {
    this.unreachable = this.#followed ?? this.unreachable
  }

  /** Called when a broker does not answer. The client avoids it for a while. */
  handleSilent(address: Address): void {
    const isNamed = this.wasRedirected
    const untilMs = this.#nowMs() + (isNamed ? SLOW_LEADER_MS : PASSED_OVER_MS)
    this.#silent = [...this.#silent.filter((each) => each.isNamed !== isNamed), { address, untilMs, isNamed }]
  }

  /**
   * Called when a broker cannot be reached. If it is not the one that the client avoids, the client stops avoiding that
   * one, because it may be the only broker left. After a redirect, the broker that gave it is left too.
   */
  handleUnreachable(address: Address): void {
    if (!this.wasRedirected && !this.#isPassedOver(address)) this.#silent = []
  }

  /** Called when the client has connected. Resets the count of redirects. */
  handleEstablished(): void {
    this.#redirects = this.#unnamedCount = 0
    if (this.#reached !== 'named') this.#reached = this.wasRedirected ? 'named' : 'given'
    this.#followed = undefined
    // The next connection need not wait for this leader again.
    if (!this.#mayBeHidden(this.unreachable)) this.unreachable = undefined
  }

  #mayBeHidden(leader: string | undefined): boolean {
    const address = leader ? this.#addressOf(leader) : undefined
    return this.#reached === 'given' && address !== undefined && !this.#addresses.some((each) => isSame(each, address))
  }

  /** Undefined if the address is invalid. The next broker may know the leader. */
  #addressOf(leader: string): Address | undefined {
    try {
      return parseAddress(`${this.#addresses[0]!.isTls ? 'gomqs' : 'gomq'}://${leader}`)
    } catch {
      return undefined
    }
  }

  #isPassedOver(address: Address): boolean {
    return this.#silent.some((each) => isSame(each.address, address) && this.#nowMs() < each.untilMs)
  }
}

function isSame(one: Address, other: Address | undefined): boolean {
  return one.host === other?.host && one.port === other.port
}
