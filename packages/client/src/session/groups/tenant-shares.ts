import {
  type DeliveredRecords,
  type GroupSettings,
  isOfQueue,
  jobTraitsOf,
  type Offset,
  tenantOf,
  topicMatches,
} from '@gomq/protocol'
import type { Arrived, Inbox } from './inbox.js'

/** Milliseconds for which a worker fetches nothing ahead after that would have been unfair. */
const EXACT_MS = 1_000

/** A run drops the slots of taken messages when there are at least this many. */
const TAKEN_MIN = 1_024

/** A tenant is slow if it has ended no message while, at the pace of the others, it would have ended so many. */
const MISSED_ENDS = 4

/** A message that the program has got. */
interface Started {
  readonly tenant?: string | undefined
  readonly isSettled: boolean
}

/** A tenant with messages that wait or run here. */
interface Share {
  running: number
  waiting: number
  /** A message that has started before one of this tenant's, since the tenant last finished one. */
  overtakenBy: Started | undefined
  /** The number of ended messages of all tenants when this one last ended one, or began to run. */
  endedBefore: number
}

interface Waiting<H> extends Arrived<H> {
  readonly tenant: string
  readonly share: Share
  readonly priority: number
}

/** Messages of one priority that follow each other. Those before `first` are taken, and some are not. */
interface Run<H> {
  readonly priority: number
  readonly messages: (Waiting<H> | undefined)[]
  first: number
  readonly counts: Map<Share, number>
}

/**
 * Lets a worker of a group with tenants fetch ahead, as long as that is fair. The broker counts the messages that wait
 * in a client as in work. So a tenant with slow messages would get every slot, while the quick messages of the others
 * wait behind them. Therefore the first message of a tenant with the fewest running ones starts next. If the quicker
 * tenants have none left here, the broker must choose again.
 */
export class TenantShares<H> implements Inbox<H> {
  /** Whether the broker allows fetching ahead: no limit or pause applies. */
  isAllowed = false
  /** Whether messages may come for which no loop waits. Only then the order of the broker can be unfair. */
  isAhead = false
  messages = 0
  bytes = 0
  current!: Waiting<H>
  readonly #shares = new Map<string, Share>()
  readonly #runs: Run<H>[] = []
  /** By turn, the messages of the last round that wait for an earlier turn to arrive. Undefined: they went back. */
  #round: (Waiting<H> | undefined)[] | undefined
  #nextTurn = 0
  /** The tenants that {@link current} has passed. */
  readonly #overtaken: Share[] = []
  #running = 0
  #runningMax = 0
  #ended = 0
  #lastEndedTenant = ''
  #exactUntilMs = Number.NEGATIVE_INFINITY
  readonly #onUnfair: () => void

  /** @param onUnfair  called when the waiting messages must go back */
  constructor(onUnfair: () => void) {
    this.#onUnfair = onUnfair
  }

  get oldest(): H | undefined {
    const run = this.#runs[0]
    return run?.messages[run.first]?.dispatch
  }

  mayFetchAhead(nowMs: number): boolean {
    return this.isAllowed && nowMs >= this.#exactUntilMs
  }

  /**
   * @param turns  see `DispatchPacket.turns`
   * @returns false if the messages must go back, like the earlier ones of their round
   */
  push(dispatch: H, records: DeliveredRecords, settings: GroupSettings, turns?: readonly number[] | null): boolean {
    if (turns?.includes(0) ?? true) [this.#round, this.#nextTurn] = [[], 0]
    const isInTurn = this.#round !== undefined
    const round = (this.#round ??= [])
    const { by } = settings.tenants!
    const isQueue = isOfQueue(records.topic)
    const priority = isQueue ? jobTraitsOf(records.topic).priority! : priorityOf(settings, records.topic)
    for (let index = 0; index < records.count; index++) {
      const tenant = isQueue
        ? (jobTraitsOf(records.topicAt(index)).tenant ?? '')
        : tenantOf(by, records.topic, by === 'key' ? keyOf(records, index) : null)
      const share = this.#shareOf(tenant)
      share.waiting++
      round[turns?.[index] ?? index] = { dispatch, records, index, tenant, share, priority }
    }
    this.messages += records.count
    this.bytes += records.bytes
    for (; round[this.#nextTurn] !== undefined; round[this.#nextTurn++] = undefined) this.#queue(round[this.#nextTurn]!)
    return isInTurn
  }

  advance(nowMs: number): boolean {
    const run = this.#runs[0]
    if (run === undefined) return false
    const { messages, counts } = run
    let at = this.isAhead ? fairestIn(run) : run.first
    const message = messages[at]!
    const { share } = message
    if (this.isAhead && this.#displacesQuicker(share)) {
      this.#exactUntilMs = nowMs + EXACT_MS
      this.#onUnfair()
      return false
    }
    for (; at > run.first; at--) this.#overtaken.push((messages[at] = messages[at - 1]!).share)
    messages[run.first++] = undefined
    if (run.first === messages.length) this.#runs.shift()
    else if (run.first >= Math.max(TAKEN_MIN, messages.length / 2)) run.first -= messages.splice(0, run.first).length
    const left = counts.get(share)! - 1
    if (left > 0) counts.set(share, left)
    else counts.delete(share)
    share.waiting--
    this.messages--
    this.bytes -= message.records.bytesAt(message.index)
    this.current = message
    return true
  }

  drain(visit: (dispatch: H, offset: Offset) => void): void {
    for (const message of [...this.#runs.splice(0).flatMap(({ messages }) => messages), ...(this.#round ?? [])]) {
      if (message === undefined) continue
      visit(message.dispatch, message.records.offsetAt(message.index))
      if (--message.share.waiting + message.share.running === 0) this.#shares.delete(message.tenant)
    }
    this.#round = undefined
    this.messages = this.bytes = 0
  }

  /** Counts a message with a tenant that the program gets, or with -1 no longer has. */
  countRunning(message: Started, change: 1 | -1): void {
    const share = this.#shareOf(message.tenant!)
    if (change < 0) {
      share.overtakenBy = undefined
      share.endedBefore = ++this.#ended
      this.#lastEndedTenant = message.tenant!
    } else if (share.running === 0) share.endedBefore = this.#ended
    share.running += change
    this.#running += change
    this.#runningMax = Math.max(this.#runningMax, this.#running)
    if (share.running + share.waiting === 0) this.#shares.delete(message.tenant!)
    for (let other = this.#overtaken.pop(); other !== undefined; other = this.#overtaken.pop())
      if (!other.overtakenBy?.isSettled) other.overtakenBy = message
  }

  /** Whether another message of this tenant would take the slot of a quicker one that has fewer running. */
  #displacesQuicker({ overtakenBy, running, endedBefore }: Share): boolean {
    if (running === 0) return false
    if (overtakenBy?.isSettled && this.#runningOf(overtakenBy.tenant!) < running) return true
    // No message overtakes those at the end of a round.
    const missed = ((this.#ended - endedBefore) * running) / this.#runningMax
    return missed >= Math.min(MISSED_ENDS, this.#runningMax / 2) && this.#runningOf(this.#lastEndedTenant) < running
  }

  #runningOf(tenant: string): number {
    return this.#shares.get(tenant)?.running ?? 0
  }

  #shareOf(tenant: string): Share {
    let share = this.#shares.get(tenant)
    if (share === undefined)
      this.#shares.set(tenant, (share = { running: 0, waiting: 0, overtakenBy: undefined, endedBefore: 0 }))
    return share
  }

  #queue(message: Waiting<H>): void {
    const { priority, share } = message
    let run = this.#runs.at(-1)
    if (run?.priority !== priority) this.#runs.push((run = { priority, messages: [], first: 0, counts: new Map() }))
    run.messages.push(message)
    run.counts.set(share, (run.counts.get(share) ?? 0) + 1)
  }
}

/** The index of the first message whose tenant has the fewest running. */
function fairestIn({ messages, first, counts }: Run<unknown>): number {
  let fewest = messages[first]!.share.running
  if (fewest === 0) return first
  for (const { running } of counts.keys()) {
    fewest = Math.min(fewest, running)
    if (fewest === 0) break
  }
  let at = first
  while (messages[at]!.share.running > fewest) at++
  return at
}

function priorityOf({ filters, priorities }: GroupSettings, topic: string): number {
  return priorities.reduce((most, own, i) => (own > most && topicMatches(filters[i]!, topic) ? own : most), 0)
}

/** Null also if the record cannot be decoded, as in the broker. */
function keyOf(records: DeliveredRecords, index: number): string | Uint8Array | null {
  try {
    return records.record(index).key
  } catch {
    return null
  }
}
