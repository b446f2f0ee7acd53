import { seedsOf } from '@gomq/test-support/seeds'
import { test } from 'vitest'
import { ClusterProcesses, PATIENT } from '../../support/processes/cluster-processes.js'
import { skipWithoutEtcd } from '../../support/processes/etcd-process.js'
import { drive } from '../../support/step-model/driver.js'

skipWithoutEtcd()

test.for(seedsOf(2))('random programs of steps outlast killed leaders: GOMQ_SEED=%i', async (seed) => {
  await using cluster = await ClusterProcesses.start({ args: PATIENT })
  const changeLeader = async () => {
    await cluster.settled()
    const leader = await cluster.leader()
    await leader.kill()
    await leader.restart()
  }
  await drive(seed, { addresses: cluster.brokers.map(({ tcp }) => tcp), changeLeader })
})
