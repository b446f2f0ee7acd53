import type { GroupStats } from '@gomq/api'
import { connect } from '@gomq/client'
import { expect, test } from 'vitest'
import { ClusterProcesses } from '../../support/processes/cluster-processes.js'
import { skipWithoutEtcd } from '../../support/processes/etcd-process.js'

skipWithoutEtcd()

test('a new leader has the charts of a queue', async () => {
  await using cluster = await ClusterProcesses.start()
  await using mq = await connect(cluster.urls)
  await mq.queue<number>('mails').add(1)
  await (await cluster.leader()).stop()
  const addedPerSec = async () => {
    const answer = await fetch(`${(await cluster.leader()).httpUrl}/v1/groups/stats?name=$queues/mails&last=7d`)
    return ((await answer.json()) as GroupStats).series.addedPerSec[0]
  }
  await expect.poll(addedPerSec).toBeGreaterThan(0)
})
