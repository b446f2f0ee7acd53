import { connect } from '@gomq/client'
import { expect, test } from 'vitest'
import { ClusterProcesses } from '../../support/processes/cluster-processes.js'
import { skipWithoutEtcd } from '../../support/processes/etcd-process.js'
import { type Step, shownOutput, startScriptWorker } from '../../support/workers/worker-kinds.js'
import { skipWithoutPython } from '../../support/workers/worker-process.js'

skipWithoutEtcd()
skipWithoutPython()

const JOBS = 200

const pagesOf = (job: number) => [1, 2].map((page) => `${job}.${page}`)

function scriptOf(job: number): Step[] {
  const children = pagesOf(job).map((page): Step[] => [
    ['sleep', 10],
    ['return', page],
  ])
  return [
    ...([['write', `${job}:a`], ['sleep', 20], ['write', 'b'], ['save']] as const),
    ...([
      ['write', 'c'],
      ['sleep', 20],
      ['split', children],
    ] as const),
    ...([['write', 'd'], ['sleep', 20], ['write', 'e'], ['collect']] as const),
  ]
}

test('200 jobs split, stream and wait while children, parents and the leader are killed, and no text is wrong', async () => {
  await using cluster = await ClusterProcesses.start()
  await using mq = await connect(cluster.urls)
  const queue = mq.queue('documents', { maxAttempts: 100, retry: { delaysMs: [0] }, ackTimeoutMs: 3_000 })
  const jobs = await queue.addAll(Array.from({ length: JOBS }, (_, job) => ({ value: scriptOf(job) })))
  const options = { brokers: cluster.brokers, queue: queue.name, processes: 2, concurrency: 3 }
  let worker = startScriptWorker('Python', options)
  let finished = 0
  const ends = Promise.all(
    jobs.map(async (job) => {
      const { text } = await shownOutput(job.output())
      finished++
      return [text, await job.result()]
    }),
  )
  const faults = ['child', 'parent', 'child', 'leader', 'child', 'parent', 'child', 'child']
  for (const fault of faults) {
    // Each fault comes after some more steps, and while a handler sleeps.
    const from = worker.stdout.length
    const sleepers = () => worker.stdout.slice(from).match(/\d+(?=\n)/g) ?? []
    await expect.poll(() => sleepers().length, { interval: 5 }).toBeGreaterThan(60)
    if (fault === 'leader') await (await cluster.leader()).kill()
    else process.kill(fault === 'child' ? Number(sleepers().at(-1)) : worker.pid, 'SIGKILL')
    if (fault !== 'parent') continue
    // The children hold the pipes, so this also shows that they have died with their parent.
    await worker.exitCode
    worker = startScriptWorker('Python', options)
  }
  expect(finished).toBeLessThan(JOBS)
  expect(await ends).toEqual(jobs.map((_, job) => [`${job}:abcde`, pagesOf(job)]))
  expect(await queue.counts()).toMatchObject({ done: 3 * JOBS, dead: 0 })
})
