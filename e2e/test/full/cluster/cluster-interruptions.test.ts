import { connect } from '@gomq/client'
import { expect, test } from 'vitest'
import { deployFiveTimes } from '../../support/clients/deployments.js'
import { ClusterProcesses } from '../../support/processes/cluster-processes.js'
import { skipWithoutEtcd } from '../../support/processes/etcd-process.js'

skipWithoutEtcd()

test('a worker hears from the next leader of a job that was interrupted too often', async () => {
  await using cluster = await ClusterProcesses.start()
  await cluster.settled()
  const leader = await cluster.leader()
  const [member] = cluster.others(leader)
  await using mq = await connect(member!.url)
  const queue = mq.queue('q', { maxAttempts: 1, maxInterruptions: 1 })
  const job = await queue.add('import')
  const take = {
    method: 'POST',
    headers: { 'content-type': 'application/json' },
    body: JSON.stringify({ queue: 'q', waitMs: 20_000, leaseMs: 100 }),
  }
  for (const _ of [1, 2]) expect(await (await fetch(`${member!.httpUrl}/v1/groups/take`, take)).text()).toMatch(job.id)
  await expect(job.result()).rejects.toMatchObject({ code: 'JOB_DEAD' })
  await leader.kill()
  await using worker = queue.work(() => {})
  const heard = new Promise((resolve) => worker.on('dead', ({ message }) => resolve([message.jobId, message.attempt])))
  expect(await heard).toEqual([job.id, 2])
})

test('five deployments and a failover repeat no step of ten long jobs', async () => {
  await using cluster = await ClusterProcesses.start()
  await cluster.settled()
  const leader = await cluster.leader()
  await using mq = await connect(cluster.others(leader)[0]!.url)
  await deployFiveTimes(mq, (round) => round === 2 && leader.kill())
})
