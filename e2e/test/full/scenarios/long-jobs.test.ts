import { setTimeout as sleep } from 'node:timers/promises'
import { expect } from 'vitest'
import { backlog, remoteCall } from '../../support/scenarios/loads.js'
import { program } from '../../support/scenarios/program.js'

program(
  'jobs of 30 and 60 steps finish before a tenth of the backlog behind them',
  { isCostly: true },
  async ({ queue }) => {
    const [turns, tools] = [queue<number, number>('turns'), queue('tools')]
    const askModel = remoteCall(queue)
    await tools.work(() => 'found', { concurrency: 6 }).ready
    const agents = await turns.addAll([30, 30, 30, 60, 60, 60].map((value) => ({ value, kind: 'agent' })))
    await turns.addAll(backlog(10_000))

    let plainJobs = 0
    turns.work(async (job) => {
      // A resumed job waits behind the prefetched ones, and the quicker the handler is, the more are prefetched.
      await Promise.all([askModel(), sleep(25)])
      if (job.kind !== 'agent') return ++plainJobs
      const step = Number(job.checkpoint ?? 0)
      if (step < job.value) await job.suspend({ children: [{ queue: tools.name, value: step }], checkpoint: step + 1 })
      return plainJobs
    })

    for (const agent of agents) expect(await agent.result(), 'plain jobs before its end').toBeLessThan(1000)
  },
)

for (const steps of [30, 60])
  program(
    `a backlog of jobs with ${steps} steps has fewer than ${steps} under way`,
    { isCostly: true },
    async ({ queue }) => {
      const [turns, tools] = [queue('turns', { inWorkMax: 4 }), queue('tools')]
      await tools.work(() => 'found', { concurrency: 50 }).ready
      await turns.addAll(backlog(1000))

      let [started, done, most] = [0, 0, 0]
      turns.work(
        async (job) => {
          const step = Number(job.checkpoint ?? 0)
          if (step === 0) most = Math.max(most, ++started - done)
          // The model is slower than the tools. While these lag, the broker fills its free slots with new jobs.
          while ((await turns.counts()).blocked > 0);
          if (step === steps) return void done++
          await job.suspend({ children: [{ queue: tools.name, value: step }], checkpoint: step + 1 })
        },
        { concurrency: 4 },
      )

      await expect.poll(() => done >= 10 || most >= steps).toBe(true)
      expect(most).toBeLessThan(steps)
    },
  )

program('mails are sent beside 20 watchers that poll by suspending', { isCostly: true }, async ({ mq, queue }) => {
  const [tasks, timers] = [queue('tasks'), queue('timers')]
  const look = remoteCall(queue)
  await timers.work(() => {}, { concurrency: 20 }).ready
  await tasks.addAll(backlog(20, { kind: 'watch' }))

  let [looks, sent] = [0, 0]
  tasks.work(async (job) => {
    if (job.kind === 'mail') return void sent++
    looks++
    await look()
    const tx = mq.transaction()
    await tx.suspend(job, { after: [tx.add(timers, null, { delayMs: 1 })] }).commit()
  })
  await expect.poll(() => looks).toBeGreaterThanOrEqual(20)
  await tasks.addAll(backlog(10, { kind: 'mail' }))

  await expect.poll(() => sent).toBe(10)
})
