import type { Replication } from '@gomq/cluster'
import { GomqError } from '@gomq/protocol'
import type { Log } from '@gomq/storage'
import { HANDOVER_TIMEOUT_MS } from '../limits.js'
import { atMost, monotonicMsOf, type Scheduler } from '../scheduler.js'
import type { LeaderRole } from './leader-role.js'

/**
 * Ends the leader role of a broker that stops. The broker stops reading from clients, and waits until everything that
 * they sent has committed and is acknowledged. Then it disconnects them, hands leadership over, and waits until the
 * wires have closed. In a cluster the waits for commits share one time limit, since the cluster may have no majority,
 * or already have another leader.
 *
 * @throws GomqError  without a cluster: the data that clients have sent cannot be stored
 */
export async function endLeaderRole(
  leader: LeaderRole,
  replication: Replication,
  log: Log,
  scheduler: Scheduler,
  isAlone: boolean,
): Promise<void> {
  const { driver } = leader
  let leftMs = HANDOVER_TIMEOUT_MS
  const committed = async (): Promise<void> => {
    const all = leader.committed(log.logEndOffset)
    if (isAlone) return all
    const endMs = monotonicMsOf(scheduler) + leftMs
    await atMost(scheduler, leftMs, all)
    leftMs = Math.max(0, endMs - monotonicMsOf(scheduler))
  }
  driver.stopReading()
  leader.stopTaking()
  await committed()
  driver.step(() => driver.engine.shutdown(scheduler.nowMs()))
  leader.closeLocalPublisher()
  if (!isAlone) {
    // The engine has just written the positions of durable subscriptions.
    await committed()
    await replication.resign(HANDOVER_TIMEOUT_MS)
    // Disconnects the clients that could not be notified before, because the broker had no lease.
    leader.end(new GomqError('SHUTTING_DOWN', 'the broker is stopping; connect to another broker of its cluster'), null)
  }
  await driver.wiresClosed()
  await committed()
}
