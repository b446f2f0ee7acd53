import { isOfQueue, PacketType } from '@gomq/protocol'
import type { BrokerRequest } from '../../session/pending-requests.js'

/**
 * A client's calls that add jobs and have no outcome yet. Counts and lists wait for earlier ones, because the broker
 * answers from what it has stored. A deletion waits too. Later calls do not prolong that wait.
 */
export class PendingAdds {
  /** By group: its latest round, until that has ended. */
  readonly #rounds = new Map<string, Round>()
  /** By group: the requests that wait. */
  readonly #waiting = new Map<string, Set<() => void>>()

  /** @returns the promise for the program, so that a rejection which it ignores is still reported */
  track<T>(group: string, adding: Promise<T>): Promise<T> {
    const latest = this.#rounds.get(group)
    if (latest?.isOpen) return latest.track(adding)
    const round = new Round(latest?.ended)
    this.#rounds.set(group, round)
    void round.ended.then(() => {
      if (this.#rounds.get(group) !== round) return
      this.#rounds.delete(group)
      this.#waiting.delete(group)
    })
    return round.track(adding)
  }

  /** Resolves when the calls so far have their outcomes; undefined: they have. */
  whenAdded(group: string): Promise<void> | undefined {
    const round = this.#rounds.get(group)
    if (round !== undefined) round.isOpen = false
    return round?.ended
  }

  /** What the request must wait for; undefined: nothing. */
  before(request: BrokerRequest): Promise<unknown> | undefined {
    const groups = this.#groupsReadBy(request).filter((group) => this.#rounds.has(group))
    return groups.length === 0 ? undefined : Promise.all(groups.map((group) => this.#whenAddedOrStuck(group)))
  }

  /** Jobs of the group wait for capacity in a full broker. The program may need its lists to free that capacity. */
  handleBrokerFull(group: string): void {
    for (const goOn of this.#waiting.get(group) ?? []) goOn()
  }

  #whenAddedOrStuck(group: string): Promise<void> {
    const waiting = this.#waiting.get(group) ?? new Set()
    this.#waiting.set(group, waiting)
    return new Promise((resolve) => {
      const goOn = () => {
        waiting.delete(goOn)
        resolve()
      }
      waiting.add(goOn)
      void this.whenAdded(group)!.then(goOn)
    })
  }

  #groupsReadBy(request: BrokerRequest): readonly string[] {
    if (request.type === PacketType.TENANTREQ && request.change === null) return [request.group]
    if (request.type !== PacketType.QUEUEREQ || !['counts', 'list', 'total', 'delete'].includes(request.action))
      return []
    if (request.group !== '') return [request.group]
    return request.selection?.queues ?? [...this.#rounds.keys()].filter(isOfQueue)
  }
}

/** The calls between two requests. They share a counter, because there may be very many. */
class Round {
  /** Whether more calls may join. */
  isOpen = true
  /** Resolves when these calls and all earlier ones have their outcomes. */
  readonly ended: Promise<void>
  #end!: () => void
  #count = 0

  constructor(earlier: Promise<void> | undefined) {
    this.ended = new Promise<void>((resolve) => (this.#end = resolve)).then(() => earlier)
  }

  track<T>(adding: Promise<T>): Promise<T> {
    this.#count++
    return adding.then(this.#pass, this.#fail)
  }

  readonly #pass = <T>(outcome: T): T => {
    if (--this.#count > 0) return outcome
    this.isOpen = false
    this.#end()
    return outcome
  }

  readonly #fail = (error: unknown): never => {
    throw this.#pass(error)
  }
}
