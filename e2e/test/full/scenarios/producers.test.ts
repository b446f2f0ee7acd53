import { expect } from 'vitest'
import { gate } from '../../support/clients/job-world.js'
import { backlog, endings, remoteCall, untilStill } from '../../support/scenarios/loads.js'
import { program } from '../../support/scenarios/program.js'

const DAY_MS = 86_400_000

program('a payload with a date, a missing field and an emoji arrives as it was sent', async ({ queue }) => {
  const orders = queue('orders')
  const received: unknown[] = []
  orders.work((job) => void received.push(job.value))

  const order = { placedAt: new Date(), coupon: undefined, note: 'danke 🙂', items: [{ price: 9.9, size: null }] }
  await (await orders.add(order)).result()
  expect(received).toEqual([order])
})

program('a Buffer in a payload can be sent on as base64', async ({ queue }) => {
  const mails = queue<{ attachment: Buffer }>('mails')
  mails.work((job) => job.value.attachment.toString('base64'))

  const mail = await mails.add({ attachment: Buffer.from('%PDF') })
  expect(await mail.result()).toBe('JVBERg==')
})

program('a producer passes on options that its caller has left out', async ({ queue }) => {
  const mails = queue('mails')
  mails.work(() => {})
  const send = (to: string, { delayMs, priority, unique }: { delayMs?: number; priority?: number; unique?: string }) =>
    mails.add({ to }, { delayMs, priority, unique })

  await Promise.all([send('ann', {}), send('bob', {})])
  expect(await endings(mails)).toEqual({ done: 2, dead: 0 })
})

program('a webhook that arrives three times is handled once, also after its job is done', async ({ queue }) => {
  const payments = queue<string>('payments')
  const booked: string[] = []
  payments.work((job) => void booked.push(job.value))
  const receive = (id: string) => payments.add(id, { dedupeId: id })

  await Promise.all([receive('payment-7'), receive('payment-7')])
  await payments.whenEmpty()
  await Promise.all([receive('payment-7'), receive('payment-8')])
  await payments.whenEmpty()
  expect(booked).toEqual(['payment-7', 'payment-8'])
})

program('a reminder whose time has passed runs, and one for tomorrow waits', async ({ queue }) => {
  const reminders = queue<string>('reminders')
  const sent: string[] = []
  reminders.work((job) => void sent.push(job.value))

  await reminders.add('tomorrow', { deliverAt: new Date(Date.now() + DAY_MS) })
  await reminders.add('yesterday', { deliverAt: new Date(Date.now() - DAY_MS) })
  await (await reminders.add('soon', { delayMs: 50 })).result()
  expect(sent).toEqual(['yesterday', 'soon'])
  expect(await reminders.counts()).toMatchObject({ delayed: 1 })
})

program('each job of a bulk with several kinds runs once in one of two workers', async ({ queue, connect }) => {
  const letters = queue<number>('letters')
  const runs = Array<number>(2000).fill(0)
  for (const mq of [await connect(), await connect()])
    mq.queue<number>(letters.name).work((job) => void runs[job.value]!++, { concurrency: 5 })

  await letters.addAll(runs.map((_, value) => ({ value, kind: value % 3 ? 'news' : 'offer' })))
  expect(await endings(letters)).toEqual({ done: 2000, dead: 0 })
  expect(new Set(runs)).toEqual(new Set([1]))
})

program("a producer's single attempt holds although the worker has started first", async ({ queue, connect }) => {
  const charges = queue('charges')
  let charged = 0
  await charges.work(() => {
    if (++charged === 1) throw new Error('the answer of the bank is lost')
  }).ready

  await (await connect()).queue(charges.name, { maxAttempts: 1 }).add({ order: 7 })
  await charges.whenEmpty()
  expect(charged, 'charges').toBe(1)
})

program('the next release of a producer lowers the attempts of its jobs', async ({ queue, connect }) => {
  const charges = queue('charges')
  let charged = 0
  await charges.work((job) => {
    if (job.value === 'second order' && ++charged === 1) throw new Error('the answer of the bank is lost')
  }).ready

  await (await connect()).queue(charges.name, { maxAttempts: 5 }).add('first order')
  await (await connect()).queue(charges.name, { maxAttempts: 1 }).add('second order')
  await charges.whenEmpty()
  expect(charged, 'charges').toBe(1)
})

program(
  'a script that adds a job with one attempt leaves the retries of other jobs alone',
  async ({ queue, connect }) => {
    const hooks = queue('hooks')
    const script = gate()
    await hooks.work(async (job) => {
      await script.opened
      if (job.value !== 'test' && job.attempt === 1) throw new Error('the receiver is down')
    }).ready
    await hooks.addAll(backlog(3))

    await (await connect()).queue(hooks.name, { maxAttempts: 1 }).add('test')
    script.open()
    expect(await endings(hooks)).toEqual({ done: 4, dead: 0 })
  },
)

program(
  'a script that keeps none of its failed jobs leaves the dead jobs of others alone',
  async ({ queue, connect }) => {
    const removeOnFail = { keep: { dead: { count: 0 } } }
    const [invoices, drafts] = [queue('invoices'), queue('drafts', removeOnFail)]
    for (const each of [invoices, drafts]) each.work((job) => (job.value === 'test' ? 'sent' : job.fail('no address')))
    await invoices.addAll(backlog(3))
    await invoices.whenEmpty()

    await (await connect()).queue(invoices.name, removeOnFail).add('test')
    // The broker removes dead jobs in the background. It has done so when a later one is gone.
    await drafts.add('draft')
    await expect.poll(() => endings(drafts)).toEqual({ done: 0, dead: 0 })
    expect((await endings(invoices)).dead, 'dead invoices').toBe(3)
  },
)

program('a plan of five exports a day runs three at once', async ({ queue }) => {
  const exports = queue('exports', { rate: { count: 5, perMs: DAY_MS } })
  let runs = 0
  await exports.work(() => void runs++).ready

  await exports.addAll(backlog(3))
  await untilStill(() => runs, remoteCall(queue))
  expect(runs, 'exports').toBe(3)
})
