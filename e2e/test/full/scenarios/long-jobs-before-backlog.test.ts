import { setTimeout as sleep } from 'node:timers/promises'
import { expect, test } from 'vitest'
import { backlog, remoteCall, start } from '../../support/loads/scenario.js'

test('jobs of 30 and 60 steps finish before a tenth of the backlog behind them', async () => {
  const { mq } = await start()
  const [turns, tools] = [mq.queue<number, number>('turns'), mq.queue('tools')]
  const askModel = remoteCall(mq)
  await tools.work(() => 'found', { concurrency: 6 }).ready
  const agents = await turns.addAll([30, 30, 30, 60, 60, 60].map((value) => ({ value, kind: 'agent' })))
  await turns.addAll(backlog(10_000))

  let plainJobs = 0
  turns.work(async (job) => {
    // A resumed job waits behind the prefetched ones, and the quicker the handler is, the more are prefetched.
    await Promise.all([askModel(), sleep(25)])
    if (job.kind !== 'agent') return ++plainJobs
    const step = Number(job.checkpoint ?? 0)
    if (step < job.value) await job.suspend({ children: [{ queue: 'tools', value: step }], checkpoint: step + 1 })
    return plainJobs
  })

  for (const agent of agents) expect(await agent.result(), 'plain jobs before its end').toBeLessThan(1000)
})
