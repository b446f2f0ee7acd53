import { setTimeout as sleep } from 'node:timers/promises'
import { connect, type QueueJob } from '@gomq/client'
import { freePort } from '@gomq/test-support'
import { expect, test } from 'vitest'
import { ClusterProcesses, PATIENT } from '../../support/processes/cluster-processes.js'
import { skipWithoutEtcd } from '../../support/processes/etcd-process.js'
import { until } from '../../support/until.js'

skipWithoutEtcd()

test('readers behind a follower get the exact output of jobs that stream while the leader is killed', async () => {
  // Nothing listens at the advertised address, so followers forward their clients.
  const args = ['--advertise-tcp', `127.0.0.1:${await freePort()}`, ...PATIENT]
  await using cluster = await ClusterProcesses.start({ args })
  const leader = await cluster.leader()
  const [first, second] = cluster.others(leader)
  await using worker = await connect(first!.url)
  await using mq = await connect(second!.url)
  let isWriting = true
  worker.queue('answers', { maxAttempts: 100, retry: { delaysMs: [0] } }).work(
    async (job: QueueJob<unknown, unknown, number>) => {
      let count = 0
      for (; isWriting; await sleep(20)) await job.write(count++)
      return count
    },
    { concurrency: 10 },
  )
  const jobs = await mq.queue('answers').addAll(Array.from({ length: 10 }, (_, value) => ({ value })))
  const outputs = jobs.map((): number[] => [])
  const reading = jobs.map(async (job, i) => {
    for await (const item of job.output<number>())
      if (item.type === 'reset') outputs[i] = []
      else outputs[i]!.push(item.value)
  })
  const streams = () => {
    const before = outputs.map(({ length }) => length)
    return until('each reader gets chunks', async () => outputs.every(({ length }, i) => length > before[i]! + 10))
  }
  await streams()
  await leader.kill()
  await streams()
  isWriting = false
  await Promise.all(reading)
  const counts = await Promise.all(jobs.map((job) => job.result()))
  expect(outputs).toEqual(counts.map((length) => Array.from({ length: Number(length) }, (_, i) => i)))
})
