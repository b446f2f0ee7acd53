import { expect, test } from 'vitest'
import { backlog, remoteCall, start } from '../../support/loads/scenario.js'

test('mails are sent beside 20 watchers that poll by suspending', async () => {
  const { mq } = await start()
  const [tasks, timers] = [mq.queue('tasks'), mq.queue('timers')]
  const look = remoteCall(mq)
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

  await expect.poll(() => sent, { timeout: 100_000 }).toBe(10)
})
