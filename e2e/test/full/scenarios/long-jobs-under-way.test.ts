import { expect, test } from 'vitest'
import { backlog, start } from '../../support/loads/scenario.js'

for (const steps of [30, 60])
  test(`a backlog of jobs with ${steps} steps has fewer than ${steps} under way`, async () => {
    const { mq } = await start()
    const turns = mq.queue('turns', { inWorkMax: 4 })
    await mq.queue('tools').work(() => 'found', { concurrency: 50 }).ready
    await turns.addAll(backlog(10_000))

    let [started, done, most] = [0, 0, 0]
    turns.work(
      async (job) => {
        const step = Number(job.checkpoint ?? 0)
        if (step === 0) most = Math.max(most, ++started - done)
        // The model is slower than the tools. While these lag, the broker fills its free slots with new jobs.
        while ((await turns.counts()).blocked > 0);
        if (step === steps) return void done++
        await job.suspend({ children: [{ queue: 'tools', value: step }], checkpoint: step + 1 })
      },
      { concurrency: 4 },
    )

    await expect.poll(() => done >= 10 || most >= steps).toBe(true)
    expect(most).toBeLessThan(steps)
  })
