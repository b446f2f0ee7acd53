import type { Broker } from '../../../broker.js'
import { LagCounter, type LagCursor, placeOf } from '../../operations/lag-counter.js'
import { LongWork } from '../../operations/long-work.js'

/** Ages in seconds of the oldest messages that wait; 0 if no message waits. */
export interface WorstLags {
  /** For the consumer group that is furthest behind. Paused groups do not count. */
  readonly groupSec: number
  /** For the durable subscription that is furthest behind. Only those of connected clients count. */
  readonly subscriptionSec: number
}

/**
 * Measures how far the slowest consumers are behind; undefined if this broker does not lead. The values are upper
 * bounds if exact ones would cost too much.
 * @throws GomqError NOT_LEADER, NO_LEADER  the broker stops leading meanwhile
 */
export async function worstLags(broker: Broker): Promise<WorstLags | undefined> {
  if (broker.state !== 'serving') return undefined
  const { listing } = broker
  let groupSec = await worst(broker, listing.groupsBehind(), ({ places }) => places)
  const lags = new LagCounter(broker)
  for (const name of [...listing.groupNames()]) {
    if (listing.isPaused(name)) continue
    const lagSec = (await lags.waitsOf(name))?.lagSec ?? (await lags.keyLagSecOf(name))
    groupSec = Math.max(groupSec, lagSec)
  }
  const subscriptionSec = await worst(broker, listing.subscriptionsBehind(), (view) => [placeOf(view)])
  return { groupSec, subscriptionSec }
}

async function worst<Reader>(
  broker: Broker,
  readers: Iterable<Reader>,
  placesOf: (reader: Reader) => readonly LagCursor[],
): Promise<number> {
  const [lags, work] = [new LagCounter(broker), new LongWork()]
  let worstSec = 0
  for (const reader of readers) {
    if (work.isPauseDue) await work.pause()
    // Only a position from before the oldest message so far can have an older one.
    const olderMs = broker.nowMs() - 1000 * (worstSec + 1)
    const places = placesOf(reader).filter(({ position }) => broker.timeBefore(position) <= olderMs)
    worstSec = Math.max(worstSec, await lags.lagSecOf(places))
  }
  return worstSec
}
