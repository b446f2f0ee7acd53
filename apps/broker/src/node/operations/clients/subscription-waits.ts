import { countOf, routingOf, type SubscriptionProgress } from '@gomq/engine/internal'
import type { Offset } from '@gomq/protocol'
import type { Broker } from '../../../broker.js'
import { LagCounter } from '../lag-counter.js'
import { LongWork } from '../long-work.js'

/** A subscription is behind when a message has waited longer. Groups have the same limit. */
export const BEHIND_SEC = 300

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
  for (const progress of routingOf(broker.listing).attached()) {
    if (work.isPauseDue) await work.pause()
    const { clientId, user, name, filters, wants, lag, attachedMs, earlierWaitMs = 0 } = progress
    const [position, unacked] = [progress.position as Offset, countOf(progress.unacked)]
    if (name === null || unacked + lag === 0) continue
    waits.unacked += unacked
    const sinceMs = Math.max(
      attachedMs! - earlierWaitMs,
      broker.timeBefore((progress.unacked[0] ?? position) as Offset),
    )
    const boundSec = Math.floor((broker.nowMs() - sinceMs) / 1000)
    // The log is searched only if the result can matter.
    if (boundSec <= Math.min(waits.waitSecMax, BEHIND_SEC)) continue
    const ageSec = (await lags.unackedSecOf(progress)) || (await lags.lagSecOf([{ position, filters, wants }]))
    const waitSec = Math.min(boundSec, ageSec)
    waits.waitSecMax = Math.max(waits.waitSecMax, waitSec)
    if (waitSec > BEHIND_SEC) waits.behind.push({ clientId, user, name, filters, unacked, waitSec })
  }
  return waits
}
