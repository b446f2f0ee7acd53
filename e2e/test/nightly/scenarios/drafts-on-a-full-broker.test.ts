import { expect, test } from 'vitest'
import { backlog, start, untilStill } from '../../support/loads/scenario.js'

const BATCH = 15_000

for (const [when, drafts, tenants, restarts] of [
  ['with 300 tenants', 180_000, 300, 0],
  ['after three restarts', 195_000, 1, 3],
] as const)
  test(`drafts that wait for approvals leave capacity for another queue ${when}`, async () => {
    const { broker, mq } = await start({ args: ['--memory-bytes', '192MiB'] })
    const turns = mq.queue('turns', { tenants: true })
    const batch = backlog(BATCH).map(({ value }) => ({ value, tenant: `t${Math.floor((value * tenants) / BATCH)}` }))
    for (let added = 0; added < drafts; added += BATCH) await turns.addAll(batch)

    let runs = 0
    const worker = turns.work(
      async (job) => {
        runs++
        for (let i = 0; i < 1000; i++) await job.write('word')
        const approval = { queue: 'approvals', value: job.id, delayMs: 3 * 86_400_000 }
        await job.suspend({ children: [approval], checkpoint: 'asked' })
      },
      { concurrency: 10 },
    )
    worker.on('failed', () => {})
    await expect.poll(() => runs).toBeGreaterThan(0)
    await untilStill(turns, () => runs, 60)
    for (let i = 0; i < restarts; i++) {
      await broker.stop()
      await broker.restart()
      await untilStill(turns, () => runs, 60)
    }

    expect(runs - (await turns.counts()).blocked, 'drafts that were started and refused').toBeLessThanOrEqual(100)
    expect(await mq.queue('mails').addAll(backlog(500))).toHaveLength(500)
  })
