import type { TopicReader } from '@gomq/api'
import { countOf, type SubscriptionProgress } from '@gomq/engine'
import type { Offset } from '@gomq/protocol'
import type { Broker } from '../../../broker.js'
import { LagCounter } from '../lag-counter.js'
import { LongWork } from '../long-work.js'

/** A subscription is behind when a message has waited longer. Groups have the same limit. */
export const BEHIND_SEC = 300

type InFlight = Pick<TopicReader, 'unacked' | 'unackedSec' | 'isStuck'>

/** A durable subscription for which a message waits. */
export interface SubscriptionWait extends Pick<SubscriptionProgress, 'clientId' | 'user' | 'filters'> {
  readonly name: string
  readonly unacked: number
  /**
   * How long a message has waited for its delivery or acknowledgement. Time without a connection does not count,
   * so a device that wakes up has time to catch up.
   */
  readonly waitSec: number
}

/** The measures of the durable subscriptions that clients have open. */
export interface SubscriptionWaits {
  /** In the order of their connections. */
  readonly behind: readonly SubscriptionWait[]
  readonly waitSecMax: number
  /** The sum of all. */
  readonly unacked: number
}

/** Measures subscriptions for metrics and alerts. @throws GomqError NOT_LEADER, NO_LEADER */
export async function subscriptionWaits(broker: Broker): Promise<SubscriptionWaits> {
  const [lags, work] = [new LagCounter(broker), new LongWork()]
  const waits = { behind: [] as SubscriptionWait[], waitSecMax: 0, unacked: 0 }
  for (const progress of broker.listing.routing.attachedDurables()) {
    if (work.isPauseDue) await work.pause()
    const { clientId, user, name, filters, lag } = progress
    const unacked = countOf(progress.unacked)
    if (unacked + lag === 0) continue
    waits.unacked += unacked
    const waitSec = await waitSecOf(broker, lags, progress, Math.min(waits.waitSecMax, BEHIND_SEC))
    waits.waitSecMax = Math.max(waits.waitSecMax, waitSec)
    if (waitSec > BEHIND_SEC) waits.behind.push({ clientId, user, name: name!, filters, unacked, waitSec })
  }
  return waits
}

/** Whether a time is over {@link BEHIND_SEC} ago. */
export function isLongAgo(broker: Broker, atMs: number | undefined): boolean {
  return atMs !== undefined && broker.nowMs() - atMs > 1000 * BEHIND_SEC
}

/**
 * Whether a message has waited for a connected client for over {@link BEHIND_SEC}, in any kind of subscription, and the
 * client has acknowledged nothing in that time. One that acknowledges is only behind.
 */
export async function isStuck(broker: Broker, lags: LagCounter, progress: SubscriptionProgress): Promise<boolean> {
  const { attachedMs, exhaustedMs, ackedMs = 0, unacked, lag } = progress
  if (!isLongAgo(broker, ackedMs)) return false
  // Messages of QoS 0 leave no lag.
  if (isLongAgo(broker, exhaustedMs)) return true
  if (attachedMs === undefined || unacked.length + lag === 0) return false
  return (await waitSecOf(broker, lags, progress, BEHIND_SEC)) > BEHIND_SEC
}

/** What a subscription has in flight, and whether it is stuck. */
export async function inFlightOf(broker: Broker, lags: LagCounter, progress: SubscriptionProgress): Promise<InFlight> {
  const { inFlight, exhaustedMs } = progress
  let unackedSec = 0
  if (exhaustedMs !== undefined) unackedSec = Math.max(0, Math.floor((broker.nowMs() - exhaustedMs) / 1000))
  else if (inFlight !== null) unackedSec = await lags.unackedSecOf(progress)
  return { unacked: inFlight, unackedSec, ...((await isStuck(broker, lags, progress)) && { isStuck: true }) }
}

/**
 * See {@link SubscriptionWait.waitSec}.
 * @param ignoredSec  a wait that cannot be longer counts as 0, which saves a search of the log
 */
async function waitSecOf(
  broker: Broker,
  lags: LagCounter,
  progress: SubscriptionProgress,
  ignoredSec: number,
): Promise<number> {
  const { filters, wants, unacked, attachedMs, earlierWaitMs = 0 } = progress
  const position = progress.position as Offset
  const sinceMs = Math.max(attachedMs! - earlierWaitMs, broker.timeBefore((unacked[0] ?? position) as Offset))
  const boundSec = Math.floor((broker.nowMs() - sinceMs) / 1000)
  if (boundSec <= ignoredSec) return 0
  const ageSec = (await lags.unackedSecOf(progress)) || (await lags.lagSecOf([{ position, filters, wants }]))
  return Math.min(boundSec, ageSec)
}
