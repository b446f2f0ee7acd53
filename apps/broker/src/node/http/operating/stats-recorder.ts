import { monitorEventLoopDelay, performance } from 'node:perf_hooks'
import type { GroupView, Listing } from '@gomq/engine'
import { isOfQueue } from '@gomq/protocol'
import { clearInterval, setInterval } from '@gomq/protocol/node'
import type { Broker } from '../../../broker.js'
import { AttemptRates } from '../../../measuring/attempt-rates.js'
import { rounded } from '../../../measuring/sample-ring.js'
import { statsOf } from '../../../measuring/stats.js'
import { SAMPLE_INTERVAL_MS, StatsHistory } from '../../../measuring/stats-history.js'
import type { AlertMonitor } from '../../operations/alerts/alert-monitor.js'
import { groupBacklog } from '../../operations/groups/group-json.js'
import { LagCounter } from '../../operations/lag-counter.js'
import { LongWork } from '../../operations/long-work.js'
import { type WorstLags, worstLags } from '../messages/worst-lags.js'

/** Interval of the timer that measures the delay of the event loop: shorter delays are not seen. */
const DELAY_RESOLUTION_MS = 20

/** Computing the lags takes some milliseconds, so it is done only for every fifth sample. */
const SAMPLES_PER_LAG = 5

/** Measures the broker every two seconds, and keeps the values of a day. */
export class StatsRecorder {
  readonly history: StatsHistory = new StatsHistory()
  readonly #broker: Broker
  readonly #alerts: AlertMonitor | undefined
  readonly #delay = monitorEventLoopDelay({ resolution: DELAY_RESOLUTION_MS })
  readonly #timer: NodeJS.Timeout
  #last: Counts | undefined
  #measuredMs = 0
  #samples = 0
  #lags: WorstLags | undefined
  #attempts = new AttemptRates(0)
  /** The groups at the last sample of groups. */
  #names: ReadonlySet<string> = new Set()
  /** The listing of the last sample of groups. Each term as leader has its own. */
  #listing: WeakRef<Listing> | undefined

  constructor(broker: Broker, alerts?: AlertMonitor) {
    this.#alerts = alerts
    this.#broker = broker
    this.#delay.enable()
    this.#timer = setInterval(() => this.measure(), SAMPLE_INTERVAL_MS).unref()
  }

  close(): void {
    clearInterval(this.#timer)
    this.#delay.disable()
  }

  measure(): void {
    const stats = statsOf(this.#broker)
    const counts = countsOf(this.#broker)
    const nowMs = performance.now()
    const seconds = (nowMs - this.#measuredMs) / 1_000
    const grown = counts && this.#last && growthOf(counts, this.#last)
    const perSec = (name: keyof Counts) => grown && rounded(grown[name] / seconds)
    if (this.#samples++ % SAMPLES_PER_LAG === 0) this.#measureLags()
    this.history.add(this.#broker.nowMs(), {
      publishedPerSec: perSec('publishedMessages'),
      deliveredPerSec: perSec('deliveredMessages'),
      ...(counts && this.#attempts.rates),
      receivedBytesPerSec: perSec('receivedBytes'),
      sentBytesPerSec: perSec('sentBytes'),
      refusedPerSec: perSec('refusals'),
      publishMs: grown && grown.publishes > 0 ? rounded((1_000 * grown.publishSeconds) / grown.publishes) : undefined,
      connections: stats.clients,
      groupLagSec: this.#lags?.groupSec,
      subscriptionLagSec: this.#lags?.subscriptionSec,
      diskFreeBytes: stats.diskFreeBytes,
      eventLoopDelayMs: this.#takeDelayMs(),
    })
    this.#last = counts
    this.#measuredMs = nowMs
  }

  #measureLags(): void {
    const keep = (lags?: WorstLags): void => {
      this.#lags = lags
    }
    // `worstLags` rejects if the broker stops leading meanwhile.
    worstLags(this.#broker).then(keep, () => keep())
    this.#measureGroups().catch(() => undefined)
    this.#alerts?.ofBroker()
    this.#alerts?.ofReaders().catch(() => undefined)
  }

  /** @throws GomqError NOT_LEADER, NO_LEADER */
  async #measureGroups(): Promise<void> {
    const { listing, clientMeasures } = this.#broker
    clientMeasures?.jobs.keepOnly((name) => listing.knowsGroup(name))
    const { groups } = this.history
    const beforeMs = this.#broker.nowMs() - SAMPLES_PER_LAG * SAMPLE_INTERVAL_MS
    if (listing !== this.#listing?.deref()) {
      groups.clear()
      this.#attempts = new AttemptRates(beforeMs)
      this.#names = new Set()
    }
    this.#listing = new WeakRef(listing)
    const lags = new LagCounter(this.#broker)
    const all = [...listing.groupNames()]
    const known = this.#names
    this.#names = new Set(all)
    for (const name of groups.namesAmong([...all.filter(isOfQueue), ...all])) {
      // A queue with stored charts has its first seconds under this leader there.
      if (!known.has(name) && listing.charts.lastOf(name) === undefined) groups.begin(name, beforeMs)
      const [view, nowMs] = [listing.group(name), this.#broker.nowMs()]
      if (view === undefined) groups.forget(name)
      else groups.add(name, nowMs, view.counts, (await groupBacklog(view, lags)).lag, clientMeasures?.jobs.of(name))
    }
    const [counts, work] = [new Map<string, GroupView['counts']>(), new LongWork()]
    for (const name of all) {
      if (work.isPauseDue) await work.pause()
      const own = listing.countsOfGroup(name)
      if (own !== undefined) counts.set(name, { ...own })
    }
    this.#attempts.add(this.#broker.nowMs(), counts)
  }

  /** The longest delay since the last call. */
  #takeDelayMs(): number {
    const delayMs = this.#delay.max / 1e6 - DELAY_RESOLUTION_MS
    this.#delay.reset()
    return Math.max(0, Math.round(delayMs))
  }
}

/** Totals since the broker became leader. */
interface Counts {
  readonly publishedMessages: number
  readonly deliveredMessages: number
  readonly receivedBytes: number
  readonly sentBytes: number
  readonly refusals: number
  /** Batches of messages that were acknowledged, and the time that they took. */
  readonly publishes: number
  readonly publishSeconds: number
}

/** The current totals; undefined: the broker does not lead. */
function countsOf(broker: Broker): Counts | undefined {
  const stats = statsOf(broker)
  const { clientMeasures } = broker
  if (clientMeasures === undefined) return undefined
  const { counts, sum } = clientMeasures.publishTimes.seconds
  return {
    publishedMessages: stats.publishedMessages!,
    deliveredMessages: stats.deliveredMessages!,
    receivedBytes: stats.receivedBytes!,
    sentBytes: stats.sentBytes!,
    refusals: sumOf(clientMeasures.refusals.values()),
    publishes: sumOf(counts),
    publishSeconds: sum,
  }
}

/** The growth of the totals since `last`. If a total has fallen, the broker leads again and has counted from 0. */
function growthOf(now: Counts, last: Counts): Counts {
  const isAnew = Object.entries(now).some(([name, count]) => count < last[name as keyof Counts])
  if (isAnew) return now
  return Object.fromEntries(
    Object.entries(now).map(([name, count]) => [name, count - last[name as keyof Counts]]),
  ) as unknown as Counts
}

function sumOf(values: Iterable<number>): number {
  let sum = 0
  for (const value of values) sum += value
  return sum
}
