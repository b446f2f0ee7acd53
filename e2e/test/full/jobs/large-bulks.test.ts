import { connect, type QueueJobOptions } from '@gomq/client'
import { expect, test } from 'vitest'
import { NO_JOBS } from '../../support/clients/queue-world.js'
import { BrokerProcess } from '../../support/processes/broker-process.js'
import { ClusterProcesses, PATIENT } from '../../support/processes/cluster-processes.js'
import { skipWithoutEtcd } from '../../support/processes/etcd-process.js'
import { WAIT_MS } from '../../support/until.js'

const [COUNT, MIB, HOUR_MS] = [20_000, 1024 * 1024, 3_600_000]

function jobsOf(count: number, bytes: number, optionsOf: (i: number) => QueueJobOptions = () => ({})) {
  const value = '.'.repeat(Math.ceil(bytes / count))
  return Array.from({ length: count }, (_, i) => ({ value, ...optionsOf(i) }))
}

skipWithoutEtcd()

test('a cluster stores 20,000 jobs of 32 MiB with all options of their own at once, and the next leader has them', async () => {
  // The leader takes this bulk in one turn. On a busy machine that outlasts the default lease, at each leader again.
  await using cluster = await ClusterProcesses.start({ args: PATIENT })
  await using mq = await connect(cluster.urls, { publishTimeoutMs: WAIT_MS, requestTimeoutMs: WAIT_MS })
  const queue = mq.queue('q')
  const after = [await queue.add('child')]
  const jobs = await queue.addAll(
    jobsOf(COUNT, 32 * MIB, (i) => ({
      ...{
        kind: `k${i}`,
        tenant: `t${i}`,
        priority: i % 10,
        key: `key${i}`,
        dedupeId: `${i}`.padStart(256, '.'),
        after,
      },
      ...{ delayMs: HOUR_MS + i, ttlMs: HOUR_MS + i, keepMs: HOUR_MS + i, dedupeMs: HOUR_MS + i },
      ...{ maxAttempts: 1 + (i % 9), retry: { delaysMs: [i] }, attemptTimeoutMs: 1 + i },
    })),
  )
  await cluster.settled()
  await (await cluster.leader()).stop()
  expect(await queue.counts()).toEqual({ ...NO_JOBS, queued: 1, blocked: COUNT })
  expect(await jobs.at(-1)!.get()).toMatchObject({ kind: 'k19999', tenant: 't19999', priority: 9, key: 'key19999' })
})

test('a bulk is limited by the memory of its broker; beyond the limits nothing is stored', async () => {
  await using broker = await BrokerProcess.start({ args: ['--memory-bytes', '256MiB'] })
  await using mq = await connect(broker.url)
  const queue = mq.queue('q', { tenants: true })
  let right = 0
  await queue.work(({ tenant, kind }) => void (right += Number(tenant !== undefined && tenant === kind)), {
    concurrency: 50,
  }).ready
  for (const jobs of [jobsOf(COUNT + 1, 1), jobsOf(32, 32 * MIB)])
    await expect(queue.addAll(jobs)).rejects.toThrow(/has \d+ jobs of \d+ bytes; .* 20000 jobs and \d+ bytes/)
  expect(await queue.counts()).toEqual(NO_JOBS)
  await queue.addAll(jobsOf(2000, 17 * MIB, (i) => ({ tenant: `t${i % 70}`, kind: `t${i % 70}` })))
  await expect.poll(() => right).toBe(2000)
})
