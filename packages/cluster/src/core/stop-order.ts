import type { ClusterView, RegisteredBroker } from '../cluster-view.js'
import { copiesMin } from './in-sync-set.js'
import { includesReplica } from './same-replica.js'

/** The running brokers that have announced their stop, first in line first. Those of earlier processes do not count. */
export function stopLine({ brokers, stopping = [] }: ClusterView): RegisteredBroker[] {
  return stopping.flatMap(({ id, startedAtMs }) =>
    brokers.filter((broker) => broker.id === id && broker.startedAtMs === startedAtMs),
  )
}

/**
 * The brokers that keep the log when the broker `id` has stopped: they run, are in sync, and are not ahead of it in the
 * line. Those behind it count, because they do not count on `id` in turn. So of two brokers only the first may stop.
 */
export function stayingBrokers(view: ClusterView, id: string): RegisteredBroker[] {
  const line = stopLine(view)
  const place = line.findIndex((broker) => broker.id === id)
  const ahead = place < 0 ? line : line.slice(0, place)
  return view.brokers.filter(
    (broker) => broker.id !== id && !ahead.includes(broker) && includesReplica(view.inSync?.members ?? [], broker),
  )
}

/** Whether a cluster of this size can commit while one of its brokers is stopped. */
export function canSpareOne(replicas: number): boolean {
  return replicas - 1 >= copiesMin(replicas)
}
