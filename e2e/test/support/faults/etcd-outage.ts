import { setTimeout as delay } from 'node:timers/promises'
import { connect } from '@gomq/client'
import { expect } from 'vitest'
import type { ClusterProcesses } from '../processes/cluster-processes.js'

/** Takes etcd away for `forMs`, which must exceed the lease, and checks that publishes are then acknowledged (R29). */
export async function expectAcksWithoutEtcd(
  cluster: ClusterProcesses,
  takeAway: () => Promise<unknown>,
  forMs: number,
): Promise<void> {
  await takeAway()
  await delay(forMs)
  for (const { url } of cluster.brokers) {
    await using mq = await connect(url)
    expect(await mq.publish('witness', 'after the lease', { qos: 1 })).toMatchObject({ durability: 'replicated' })
  }
}
