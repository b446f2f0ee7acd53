import { setTimeout as delay } from 'node:timers/promises'
import { connect } from '@gomq/client'
import { expect } from 'vitest'
import type { BrokerProcess } from '../processes/broker-process.js'
import { type ClusterProcesses, statusOf } from '../processes/cluster-processes.js'

/** A leader trusts its lease of 5 s for 4 s after it asked for the last renewal. */
const TRUSTED_MS = 4_000

/**
 * Takes etcd away for at least `forMs`, and checks that the leader commits and acknowledges nothing after its lease.
 *
 * The time at which an acknowledgement arrives says nothing: the leader may have sent it during its lease, and a slow
 * machine reads it later. So the check looks at the leader's high watermark, and at a message that is published after
 * the lease has certainly ended.
 */
export async function expectNoAcksWithoutEtcd(
  cluster: ClusterProcesses,
  takeAway: () => Promise<unknown>,
  forMs: number,
): Promise<void> {
  const leader = await cluster.leader()
  const witness = await connect(leader.url)
  await takeAway()
  await delay(TRUSTED_MS)
  let isAcked = false
  witness.publish('witness', 'after the lease', { qos: 1, timeoutMs: forMs }).then(
    () => (isAcked = true),
    () => undefined,
  )
  const committed = await highWatermarkOf(leader)
  await delay(forMs - TRUSTED_MS)
  expect(await highWatermarkOf(leader), 'nothing commits without etcd').toBe(committed)
  expect(isAcked, 'nothing is acknowledged without etcd').toBe(false)
  await witness.close({ timeoutMs: 1 }).catch(() => undefined)
}

async function highWatermarkOf(broker: BrokerProcess): Promise<number> {
  for (; ; await delay(50)) {
    const status = await statusOf(broker)
    if (status !== undefined) return status.highWatermark
  }
}
