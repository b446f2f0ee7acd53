import type { Clock } from './clock.js'
import type { ClusterView, Replica } from './cluster-view.js'
import type { Coordinator } from './coordinator.js'
import { copiesMin } from './core/in-sync-set.js'
import { includesReplica, isSameReplica } from './core/same-replica.js'
import { LEAVE_POLL_MS } from './limits.js'

/**
 * Waits until the leader has removed a stopped copy from the in-sync set (R7), or cannot (R6); `timeoutMs` at most.
 *
 * The process must live that long, because its address may go silent with it. If the copy could not revoke its
 * lease, the leader learns of the stop only from the closed port.
 */
export function leftInSyncSet(self: Replica, coordinator: Coordinator, clock: Clock, timeoutMs: number): Promise<void> {
  return new Promise((resolve) => {
    let isOver = false
    const end = () => {
      isOver = true
      timer.cancel()
      resolve()
    }
    const timer = clock.schedule(timeoutMs, end)
    const poll = async () => {
      const view = isOver ? undefined : await coordinator.read().catch(() => undefined)
      if (view !== undefined && !isRemovable(view, self)) end()
      else if (!isOver) clock.schedule(LEAVE_POLL_MS, () => void poll())
    }
    void poll()
  })
}

/** Whether the copy is in the in-sync set, and the other brokers that run are a majority. */
function isRemovable({ cluster, inSync, brokers }: ClusterView, self: Replica): boolean {
  if (cluster === undefined || !includesReplica(inSync?.members ?? [], self)) return false
  return brokers.filter((broker) => !isSameReplica(broker, self)).length >= copiesMin(cluster.replicas)
}
