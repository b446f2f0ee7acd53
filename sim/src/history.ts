import type { Offset, RetentionPolicy, StartPosition } from '@gomq/protocol'

/**
 * Outcome of a call: successful (`ok`), certainly refused (`fail`), or unknown (`info`). A call that is still `pending`
 * at the end is an error.
 */
export type Outcome = 'pending' | 'ok' | 'fail' | 'info'

/** One publish. */
export interface PublishCall {
  /** The process that has published it. A restarted client counts as a new one. */
  readonly publisher: string
  /** 0, 1, ... for each publisher. `publisher#sequence` is the value, which is unique in a run. */
  readonly sequence: number
  readonly topic: string
  /** Whether it is stored in the log: QoS 1 or 2, or retained. */
  readonly isLogged: boolean
  readonly isRetained: boolean
  readonly key: string | null
  /** Whether its value is empty, which deletes its key in a compacted topic. */
  readonly isTombstone: boolean
  readonly calledMs: number
  readonly duringFaults: boolean
  outcome: Outcome
  /** The offset in the acknowledgement; -1 if it has none. */
  offset: number
}

/** A delivered message. */
export interface Delivered {
  /** -1: not stored in the log. */
  readonly offset: Offset
  readonly topic: string
  readonly value: string
}

/** Everything that one process received from one subscription, in order. */
export interface SubscriptionLife {
  readonly subscriber: string
  readonly filters: readonly string[]
  /** Identity of a durable subscription, the same after a restart; null for an ephemeral one. */
  readonly durable: string | null
  readonly from: StartPosition
  readonly delivered: Delivered[]
  /** Offsets for which `ack` was called, even if it is not known whether the broker got it. */
  readonly ackCalled: Set<number>
  /** Offsets whose acknowledgement was confirmed, each with the time when this process learned of it. */
  readonly ackConfirmed: Map<number, number>
  /** Half-open ranges of offsets that the broker reported as missed. */
  readonly missed: (readonly [number, number])[]
  /** Number of connections that the subscription has used. */
  connections: number
  /** When the subscription was confirmed; infinite until then. */
  subscribedMs: number
  /** Whether it received all remaining messages after the last fault. */
  isDrained: boolean
}

/** Another call of a client, such as subscribe or acknowledge. */
export interface OtherCall {
  readonly what: string
  outcome: Outcome
}

/** An operator's call that stores a policy, or removes one if `policy` is null. */
export interface PolicyCall {
  readonly filter: string
  readonly policy: RetentionPolicy | null
  outcome: Outcome
}

/** A process with a will, and the facts that decide how often the will may be published. */
export interface WillOwner {
  readonly name: string
  /**
   * Number of connections on which the process sent a CONNECT. Each may publish the will once, even if it was lost
   * before the broker's answer arrived.
   */
  connections: number
  /** Whether it was killed after the last fault. */
  isLost: boolean
}

/** Reports a broken guarantee. */
export type Report = (invariant: string, detail: string) => void

/** Everything that clients did and saw in a run. */
export class History {
  readonly publishes: PublishCall[] = []
  /** Publishes that must be stored together or not at all. */
  readonly units: (readonly PublishCall[])[] = []
  readonly calls: OtherCall[] = []
  /** In the order in which they began. */
  readonly lives: SubscriptionLife[] = []
  /** One error text for each offset that a durable subscription received again after its ack was confirmed. */
  readonly redelivered: string[] = []
  readonly wills: WillOwner[] = []
  readonly policies: PolicyCall[] = []
  /** Offsets that an operator has tried to erase. */
  readonly erasures: Map<number, 'ok' | 'info'> = new Map()
  /** Number of scrubs that have changed files. */
  scrubs = 0
  /** Latest time at which a cleaning may have happened. */
  endMs = 0
  /**
   * From when to when a broker ran that had lost its directory while its clock stood still. It cannot know that before
   * it checks its lock, so it may deliver what the next broker has taken an acknowledgement for.
   */
  readonly unawareTimes: [fromMs: number, toMs: number][] = []
  /** Number of times that something was removed from the log. */
  cleanings = 0
  /** The retained messages that a new subscriber got after the last fault. */
  retained: Delivered[] = []
  /** All messages of the log from its start, read after the last fault. */
  readBack: Delivered[] = []

  call(what: string): OtherCall {
    const call: OtherCall = { what, outcome: 'pending' }
    this.calls.push(call)
    return call
  }

  /**
   * Checks messages that arrive at a process, which may have received them before. Another process of the same client
   * may have acknowledged a message while it was in transit or queued here. So a delivery is an error only if it was
   * sent after the acknowledgement was confirmed.
   *
   * @param sentMs  when the broker sent the messages
   */
  arrive(life: SubscriptionLife, offsets: readonly number[], sentMs: number): void {
    if (life.durable === null || this.unawareTimes.some(([from, to]) => from <= sentMs && sentMs <= to)) return
    const ofIdentity = this.lives.filter((other) => other.durable === life.durable)
    for (const offset of offsets)
      if (ofIdentity.some((other) => (other.ackConfirmed.get(offset) ?? Number.POSITIVE_INFINITY) < sentMs))
        this.redelivered.push(`${life.durable} was sent offset ${offset} again after its confirmed ack`)
  }
}
