import { expect, test } from 'vitest'
import { reaches } from '../../support/clients/job-world.js'
import { start } from '../../support/loads/scenario.js'

test('a job that shares its name while it is suspended lets later jobs run, also after a restart', async () => {
  const { broker, mq } = await start()
  const orders = mq.queue<{ needsApproval?: true }>('orders')
  orders.work(async (job) => {
    const children = [{ queue: 'approvals', value: job.id, delayMs: 3_600_000 }]
    if (job.value.needsApproval) await job.suspend({ children, exclusive: false })
    return 'sent'
  })
  const named = (unique: string) => ({ unique, uniqueWhile: 'waiting' }) as const
  const expectLaterOrdersToRun = async () => {
    for (const name of ['ann', 'bob']) expect(await (await orders.add({}, named(name))).result()).toBe('sent')
  }

  await reaches(await orders.add({ needsApproval: true }, named('ann')), { state: 'blocked' })
  await reaches(await orders.add({ needsApproval: true }, named('bob')), { state: 'blocked' })
  await expectLaterOrdersToRun()
  await broker.stop()
  await broker.restart()
  await expectLaterOrdersToRun()
  expect(await orders.counts()).toMatchObject({ blocked: 2, done: 4 })
})
