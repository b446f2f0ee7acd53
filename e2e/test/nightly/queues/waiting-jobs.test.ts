import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { connect } from '@gomq/client'
import { expect, onTestFinished, test } from 'vitest'
import { NO_JOBS, queueWorld } from '../../support/clients/queue-world.js'
import { raceApprovals } from '../../support/clients/waiting-jobs.js'
import { ClusterProcesses } from '../../support/processes/cluster-processes.js'
import { skipWithoutEtcd } from '../../support/processes/etcd-process.js'

skipWithoutEtcd()

const [DOCUMENTS, PAGES] = [200, 50]

/** Documents and their pages share four slots. */
const WORKER = `
  import { setTimeout } from 'node:timers/promises'
  import { connect } from '@gomq/client'
  const mq = await connect(process.argv.slice(1))
  const queue = mq.queue('documents')
  const worker = queue.work(async (job) => {
    if (job.kind === 'page') return setTimeout(1, job.value)
    if (job.checkpoint === undefined) {
      const tx = mq.transaction()
      const add = (_, page) => tx.add(queue, job.value + '.' + page, { kind: 'page', priority: 1 })
      return tx.suspend(job, { after: Array.from({ length: ${PAGES} }, add), checkpoint: 'split' }).commit()
    }
    const texts = []
    for await (const { result } of job.results()) texts.push(result)
    return texts.join()
  }, { concurrency: 4 })
  process.on('SIGTERM', () => worker.close().then(() => mq.close()))`

test('each document is split once, under deployments and kill -9 of workers and of the leader', async () => {
  await using cluster = await ClusterProcesses.start()
  await using mq = await connect(cluster.urls, { requestTimeoutMs: 120_000 })
  const queue = mq.queue('documents', { maxAttempts: 20, keep: { done: { count: 100_000 } } })
  const jobs = await queue.addAll(Array.from({ length: DOCUMENTS }, (_, value) => ({ value })))
  const options = { cwd: new URL('.', import.meta.url), stdio: 'inherit' } as const
  const start = () => spawn(process.execPath, ['--input-type=module', '-e', WORKER, ...cluster.urls], options)
  let worker = start()
  onTestFinished(() => void worker.kill('SIGKILL'))
  for (const fault of ['SIGTERM', 'SIGKILL', 'leader', 'SIGTERM', 'SIGKILL'] as const) {
    const { done } = await queue.counts()
    await expect.poll(async () => (await queue.counts()).done).toBeGreaterThan(done + 500)
    if (fault === 'leader') await (await cluster.leader()).kill()
    else {
      await Promise.all([once(worker, 'exit'), worker.kill(fault)])
      worker = start()
    }
  }
  const textOf = (_: unknown, number: number) => Array.from({ length: PAGES }, (_, page) => `${number}.${page}`).join()
  expect(await Promise.all(jobs.map((job) => job.result()))).toEqual(jobs.map(textOf))
  expect(await queue.counts()).toEqual({ ...NO_JOBS, done: DOCUMENTS * (PAGES + 1) })
})

test('each of 1,000 approvals ends one way, and its parent sees that one', async () => {
  const { mq, other } = await queueWorld()
  await raceApprovals(mq, other, 1_000)
})
