import { expect, test } from 'vitest'
import { backlog, start } from '../../support/loads/scenario.js'
import { until } from '../../support/until.js'

const [AGENTS, ROUNDS] = [300, 16]
/** The shortest wait of a job whose handler was refused for lack of memory. */
const REFUSED_WAIT_MS = 2000

test('agents that together need more memory than is left do not all get stuck', async () => {
  const { mq } = await start({ args: ['--memory-bytes', '192MiB'] })
  const [turns, thumbnails] = [mq.queue('turns'), mq.queue('thumbnails')]
  await turns.addAll(backlog(AGENTS))
  for (const count of [5000, 500]) {
    const fill = async () => {
      for (;;) await thumbnails.addAll(backlog(count))
    }
    await expect(fill()).rejects.toMatchObject({ code: 'LIMIT_EXCEEDED' })
  }

  mq.queue('tools').work(() => 'found', { concurrency: 20 })
  const startMs = performance.now()
  let [runs, refusals] = [0, 0]
  const worker = turns.work(
    async (job) => {
      runs++
      const round = Number(job.checkpoint ?? 0)
      // The first round only makes a plan, so every agent begins while it still looks small.
      for (let i = 0; i < (round === 0 ? 1 : 1000); i++) await job.write('word')
      const tool = { queue: 'tools', value: round, delayMs: 2000 }
      if (round < ROUNDS) await job.suspend({ children: [tool], checkpoint: round + 1 })
    },
    { concurrency: 20 },
  )
  worker.on('failed', () => refusals++)

  await until('an agent is done', async () => (await turns.counts()).done > 0, 600_000)
  expect(runs - refusals, 'no more than all agents need').toBeLessThanOrEqual(AGENTS * (ROUNDS + 1))
  // The others are refused until that agent is done. How long this takes differs from run to run.
  const waits = Math.ceil((performance.now() - startMs) / REFUSED_WAIT_MS)
  expect(refusals, 'a refused agent waits before it runs again').toBeLessThanOrEqual(AGENTS * waits)
})
