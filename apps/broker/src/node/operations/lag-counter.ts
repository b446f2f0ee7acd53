import type { Backlog } from '@gomq/api'
import type { SubscriptionProgress, SubscriptionView } from '@gomq/engine'
import { filtersOverlap, type Offset, topicMatches } from '@gomq/protocol'
import type { Log } from '@gomq/storage'
import type { Broker } from '../../broker.js'
import { LongWork } from './long-work.js'
import { type MeasuredWaits, measureWaits } from './waits/wait-json.js'

/** Largest number of batches that are checked for one answer. */
const STEPS_MAX = 500_000
/** Batches checked for each position even after {@link STEPS_MAX}. Usually enough to find the oldest message. */
const STEPS_MIN = 1_000
/** After so many open jobs in one answer, further queues get small samples. One queue uses at most half. */
const JOBS_EXAMINED = 1_000
/** Ranges of a subscription's unacknowledged offsets in which its oldest message is searched. */
const RANGES_MAX = 100

/** The position of a reader in some topics. */
export interface LagCursor {
  readonly position: Offset
  /** `wants` is false for every topic outside these filters. */
  readonly filters: readonly string[]
  wants(topic: string): boolean
  /** Number of messages in [from, to) that the reader will pass over, although they are not erased. */
  readonly cancelledWithin?: (from: number, to: number) => number
}

/**
 * Counts how far subscriptions and groups are behind. The numbers are exact until the work limit is reached, and upper
 * bounds after that. Each answer needs its own counter.
 */
export class LagCounter {
  readonly #broker: Broker
  readonly #work = new LongWork()
  #stepsLeft = STEPS_MAX
  #jobsLeft = JOBS_EXAMINED

  constructor(broker: Broker) {
    this.#broker = broker
  }

  /**
   * The total backlog of several positions.
   * @param lagMax  number of offsets of all topics from the lowest position on
   */
  async backlogOf(cursors: readonly LagCursor[], lagMax: number): Promise<Backlog> {
    if (lagMax === 0) return { lag: 0, lagMin: 0, lagSec: 0, isLagExact: true }
    const { count, isExact, lagSec } = await this.#count(cursors, Number.POSITIVE_INFINITY)
    return {
      lag: isExact ? count : lagMax,
      lagMin: isExact ? count : Math.min(count, lagMax),
      lagSec,
      isLagExact: isExact,
    }
  }

  /** See {@link measureWaits}. */
  async waitsOf(group: string): Promise<MeasuredWaits | undefined> {
    if (this.#work.isPauseDue) await this.#work.pause()
    const measured = measureWaits(this.#broker, group, this.#jobsLeft)
    const open = measured?.waits.reduce((sum, { count }) => sum + count, 0) ?? 0
    this.#jobsLeft -= Math.min(open, JOBS_EXAMINED / 2)
    return measured
  }

  /** Finds only the age of the oldest waiting message, which takes less work. */
  async lagSecOf(cursors: readonly LagCursor[]): Promise<number> {
    return (await this.#count(cursors, 1)).lagSec
  }

  /**
   * Age of a subscription's oldest unacknowledged message. Those of former topics do not count. Nor do the expired ones
   * of a durable subscription, because they may be left from an earlier connection.
   */
  async unackedSecOf({ name, unacked, filters, wants }: SubscriptionProgress): Promise<number> {
    const nowMs = this.#broker.nowMs()
    // A subscriber that hangs still holds the messages that a policy has removed since.
    const floorOf = (topic: string) => (wants(topic) ? 0 : Number.POSITIVE_INFINITY)
    for (let at = 0; at < unacked.length && at < 2 * RANGES_MAX; at += 2) {
      const [from, to] = unacked.slice(at, at + 2) as [Offset, Offset]
      const request = { from, to, filters, floorOf, countMax: 1, stepsMax: STEPS_MIN, nowMs: name === null ? 0 : nowMs }
      const { oldestMs, isExact } = await this.#countFrom(request, undefined)
      if (oldestMs !== undefined || !isExact)
        return Math.max(0, Math.floor((nowMs - (oldestMs ?? this.#broker.timeBefore(from))) / 1000))
    }
    return 0
  }

  /** The age of a group's oldest message that waits for its key. The group's position may have passed it. */
  keyLagSecOf(group: string): Promise<number> {
    return this.lagSecOf(this.#broker.listing.placesBehindKeys(group))
  }

  /** Whether a waiting message is past half of a limit of its policy. True also if counting would cost too much. */
  async isAtRisk(cursors: readonly LagCursor[]): Promise<boolean> {
    const broker = this.#broker
    for (const { filter, before: to, governs } of broker.listing.risks())
      for (const { position: from, filters, wants, cancelledWithin } of cursors) {
        if (from >= to || !filters.some((own) => filtersOverlap(own, filter))) continue
        const floorOf = (topic: string) =>
          wants(topic) && governs(topic) ? broker.listing.floorOf(topic) : Number.POSITIVE_INFINITY
        const stepsMax = Math.max(STEPS_MIN, this.#stepsLeft)
        const request = { from, to, filters, floorOf, countMax: 1, stepsMax, nowMs: broker.nowMs() }
        const { count, isExact, steps } = await this.#countFrom(request, cancelledWithin)
        this.#stepsLeft -= steps
        if (count > 0 || !isExact) return true
      }
    return false
  }

  async #count(cursors: readonly LagCursor[], countMax: number) {
    const broker = this.#broker
    const nowMs = broker.nowMs()
    let [count, isExact] = [0, true]
    let oldestMs = Number.POSITIVE_INFINITY
    for (const { position, filters, wants, cancelledWithin } of cursors) {
      const floorOf = (topic: string) => (wants(topic) ? broker.listing.floorOf(topic) : Number.POSITIVE_INFINITY)
      const stepsMax = Math.max(STEPS_MIN, this.#stepsLeft)
      const request = { from: position, filters, floorOf, countMax, stepsMax, nowMs }
      const counted = await this.#countFrom(request, cancelledWithin)
      this.#stepsLeft -= counted.steps
      count += counted.count
      isExact &&= counted.isExact
      if (counted.oldestMs !== undefined) oldestMs = Math.min(oldestMs, counted.oldestMs)
      else if (!counted.isExact) oldestMs = Math.min(oldestMs, broker.timeBefore(position))
    }
    const lagSec =
      oldestMs === Number.POSITIVE_INFINITY ? 0 : Math.max(0, Math.floor((broker.nowMs() - oldestMs) / 1000))
    return { count, isExact, lagSec }
  }

  #countFrom(request: Parameters<Log['countFrom']>[0], cancelledWithin: LagCursor['cancelledWithin']) {
    const { listing } = this.#broker
    const erasedWithin = (from: number, to: number) =>
      listing.erasedWithin(from, to) + (cancelledWithin?.(from, to) ?? 0)
    return this.#work.finish(this.#broker.countFrom({ ...request, erasedWithin }))
  }
}

type SubscriptionCursor = Pick<SubscriptionView, 'filters' | 'position' | 'lag'>

/** The position of a subscription. */
export function placeOf({ filters, position }: SubscriptionCursor): LagCursor {
  const wants = (topic: string) => filters.some((filter) => topicMatches(filter, topic))
  return { position: position as Offset, filters, wants }
}
