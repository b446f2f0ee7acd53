import type { Connection } from '../../connections/connection.js'

/** What one group was running in a process that is lost. */
export interface LostWork {
  readonly count: number
  /** Whether one of these messages had been in a crash before. */
  readonly hasSuspects: boolean
  /**
   * The most interruptions among the suspects that have used up `maxInterruptions`. Without that setting, the most
   * failures among those in their third or a later crash. 0: there is no such suspect.
   */
  readonly crashes: number
}

/** What a lost process means for one of its groups. */
export interface Loss {
  /** Whether the process was running more than one message, in any groups. */
  readonly isShared: boolean
  /** Whether it was running suspects of another group. @internal */
  readonly hasOtherSuspects?: boolean
  /** Whether this group's suspects must wait, so that those of another group run without them. @internal */
  readonly mustWait?: boolean
}

/** What {@link SharedLosses} needs from the groups. */
export interface SharedLossesPort {
  names(): Iterable<string>
  /** @param connection  undefined: the members of earlier leaders */
  lostWorkOf(group: string, connection: Connection | undefined): LostWork | undefined
  /** See `HeldSuspects.holdUp`. */
  holdUp(group: string, connection: Connection, limit: number): boolean
}

/**
 * Judges the loss of a process for all its groups together. Each group requeues its messages at its own time, so the
 * first one that asks fixes the answers.
 */
export class SharedLosses {
  readonly #port: SharedLossesPort
  /** The groups of each connection, by the ids of its members. They outlast the connection. */
  readonly #groups = new WeakMap<Connection, Map<number, string>>()
  readonly #judged = new WeakMap<Connection, { readonly lastHeardMs: number; lossOf(group: string): Loss }>()
  #inherited: ((group: string) => Loss) | undefined

  constructor(port: SharedLossesPort) {
    this.#port = port
  }

  /** Called for each member that reports its starts. */
  handleJoined(connection: Connection, id: number, group: string): void {
    this.#groups.set(connection, (this.#groups.get(connection) ?? new Map()).set(id, group))
  }

  /** Called when a member has left in order. */
  handleLeft(connection: Connection, id: number): void {
    this.#groups.get(connection)?.delete(id)
  }

  /** Whether a suspect with this limit must wait for those that other groups have on the connection. */
  isHeldUp(group: string, connection: Connection, limit: number): boolean {
    const names = [...(this.#groups.get(connection)?.values() ?? [])]
    return names.some((name) => name !== group && this.#port.holdUp(name, connection, limit))
  }

  /** Must be called before the group takes the messages of the connection back. */
  of(group: string, connection: Connection): Loss {
    const { lastHeardMs } = connection
    // A process that was only blocked can be lost again.
    if (this.#judged.get(connection)?.lastHeardMs !== lastHeardMs)
      this.#judged.set(connection, {
        lastHeardMs,
        lossOf: this.#judge(this.#groups.get(connection)?.values() ?? [], connection),
      })
    return this.#judged.get(connection)!.lossOf(group)
  }

  /** The log does not say which process had which message, so all members that never return count as one process. */
  ofInherited(group: string): Loss {
    this.#inherited ??= this.#judge(this.#port.names(), undefined)
    return this.#inherited(group)
  }

  #judge(groups: Iterable<string>, connection: Connection | undefined): (group: string) => Loss {
    const all = [...new Set(groups)].sort().flatMap((name) => {
      const work = this.#port.lostWorkOf(name, connection)
      return work?.count ? { name, ...work } : []
    })
    const rivals = all.filter(({ crashes }) => crashes > 0)
    // Each crash raises the count, so the groups take turns, also from one leader to the next.
    const next = rivals[(rivals[0]?.crashes ?? 0) % rivals.length]
    const isShared = all.reduce((sum, { count }) => sum + count, 0) > 1
    const suspected = all.filter(({ hasSuspects }) => hasSuspects)
    return (group) => ({
      isShared,
      hasOtherSuspects: suspected.some(({ name }) => name !== group),
      mustWait: next !== undefined && next.name !== group,
    })
  }
}
