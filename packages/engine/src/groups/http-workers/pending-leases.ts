import type { LeaseEnd, LeasesRecord, TakenDelivery } from '../../state/groups/stored-http-leases.js'

/** What is to be appended for the pending leases, after the group's progress record. */
export interface LeaseRecords {
  readonly content: Pick<LeasesRecord, 'started' | 'ended'> | undefined
  handleCommitted(): void
}

/** By the number of the delivery, then by offset. */
type Ends = Map<number, Map<number, LeaseEnd>>

/** The leases that have started or ended and whose record has not committed, and the callers that wait for it. */
export class PendingLeases {
  #started = new Map<TakenDelivery, Set<number>>()
  #ended: Ends = new Map()
  /** The ends in records that have not committed, the oldest first. */
  readonly #pending: Ends[] = []
  #waiting: (() => void)[] = []

  /** The last end of a lease that has not committed. */
  endOf(delivery: number, offset: number): LeaseEnd | undefined {
    const ends = [...this.#pending, this.#ended].findLast((each) => each.get(delivery)?.has(offset))
    return ends?.get(delivery)?.get(offset)
  }

  begin(delivery: TakenDelivery, offset: number): void {
    const offsets = this.#started.get(delivery)
    if (offsets === undefined) this.#started.set(delivery, new Set([offset]))
    else offsets.add(offset)
  }

  /** A record's ends are applied before its beginnings. */
  end(delivery: TakenDelivery, end: LeaseEnd): void {
    this.#started.get(delivery)?.delete(end.offset)
    this.#ended.set(end.delivery, (this.#ended.get(end.delivery) ?? new Map<number, LeaseEnd>()).set(end.offset, end))
  }

  /** Calls `run` when the next record has committed. */
  afterNext(run: () => void): void {
    this.#waiting.push(run)
  }

  /** Forgets what is in no record yet, because the group was moved. */
  clear(): void {
    this.#started.clear()
    this.#ended.clear()
  }

  /** Undefined: nothing is pending, and nobody waits. */
  take(): LeaseRecords | undefined {
    const [started, ended, waiting] = [this.#started, this.#ended, this.#waiting]
    const isEmpty = started.size === 0 && ended.size === 0
    if (isEmpty && waiting.length === 0) return undefined
    this.#started = new Map()
    this.#ended = new Map()
    this.#waiting = []
    this.#pending.push(ended)
    const ends: LeaseEnd[] = []
    for (const each of ended.values()) ends.push(...each.values())
    const content = {
      started: [...started].map(([delivery, offsets]) => [delivery, [...offsets]] as const),
      ended: ends,
    }
    const handleCommitted = () => {
      this.#pending.shift()
      for (const run of waiting) run()
    }
    return { content: isEmpty ? undefined : content, handleCommitted }
  }
}
