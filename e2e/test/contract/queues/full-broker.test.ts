import { expect, test } from 'vitest'
import { NO_JOBS, queueWorld } from '../../support/clients/queue-world.js'

test('a job whose follow-up job finds no room in time is postponed without losing an attempt, unless it may run only once', async () => {
  const { mq } = await queueWorld({ options: { 'jobs-max': '10' } })
  const [orders, emails] = [mq.queue('orders', { maxAttempts: 2 }), mq.queue('emails')]
  const [order, once] = await orders.addAll([{ value: 1 }, { value: 2, maxAttempts: 1 }])
  await emails.addAll(Array.from({ length: 8 }, (_, value) => ({ value })))
  orders.work(async ({ attempt }) => {
    await emails.add('thanks', { timeoutMs: 4_000 }).catch((cause) => Promise.reject(new Error('no email', { cause })))
    return attempt
  })
  await expect(once!.result()).rejects.toMatchObject({ code: 'JOB_DEAD' })
  await expect.poll(() => orders.counts()).toEqual({ ...NO_JOBS, delayed: 1, dead: 1 })
  emails.work(() => {})
  expect(await order!.result()).toBe(1)
})

test('a job that throws the error of a job that has died for lack of room dies, too', async () => {
  const { mq } = await queueWorld({ options: { 'jobs-max': '2' } })
  const [parts, wholes] = [mq.queue('parts', { maxAttempts: 1 }), mq.queue('wholes')]
  const [part, whole] = [await parts.add(1), await wholes.add(1, { maxAttempts: 2, retry: { delaysMs: [1] } })]
  parts.work(() => parts.add(2, { key: 'k' }))
  wholes.work(() => part.result())
  await expect(whole.result()).rejects.toThrow('no room for more jobs')
})

test.for(['add', 'addAll'])('a handler can %s jobs to a full queue that its own client floods', async (call) => {
  const { mq } = await queueWorld({ options: { 'jobs-max': '640' } })
  const pages = mq.queue<number>('pages', { maxAttempts: 1 })
  const jobsOf = (length: number) => Array.from({ length }, (_, value) => ({ value }))
  const [first] = await pages.addAll(jobsOf(640))
  const flood = async () => {
    for (;;) await pages.add(1)
  }
  await expect(flood()).rejects.toMatchObject({ code: 'LIMIT_EXCEEDED' })
  let goOn: (() => void) | undefined
  const worker = pages.work(async () => {
    await new Promise<void>((resolve) => (goOn = resolve))
    void worker.close()
    if (call === 'addAll') await pages.addAll(jobsOf(10))
    else for (const { value } of jobsOf(10)) await pages.add(value)
    return 'added'
  })
  await expect.poll(() => goOn).toBeDefined()
  await expect(flood()).rejects.toMatchObject({ code: 'LIMIT_EXCEEDED' })
  goOn!()
  await expect(pages.add(1)).rejects.toMatchObject({ code: 'LIMIT_EXCEEDED' })
  expect(await first!.result()).toBe('added')
})

test.for(['its own', 'another'])(
  'a full queue drains if each job adds three to %s queue, and all run once',
  async (target) => {
    const { mq } = await queueWorld({ options: { 'jobs-max': '320' } })
    const orders = mq.queue<string>('orders')
    const emails = target === 'another' ? mq.queue<string>('emails') : orders
    // The emails of 12 orders exceed the reserve of 20. The jobs behind them only fill the broker.
    await orders.addAll(
      Array.from({ length: 320 }, (_, i) => ({ value: i < 12 ? `${i}` : '', maxAttempts: i < 12 ? 1 : 5 })),
    )
    const sent: string[] = []
    let added = 0
    orders.work(async ({ value }) => {
      if (value === '') return
      if (value.includes('.')) return void sent.push(value)
      for (const [i, options] of [{}, {}, { key: value }].entries()) {
        const adding = emails.add(`${value}.${i}`, options)
        if (++added === 21 && emails !== orders) emails.work((email) => void sent.push(email.value))
        await adding
      }
    })
    await orders.whenEmpty()
    await emails.whenEmpty()
    expect([sent.length, new Set(sent).size]).toEqual([36, 36])
  },
)

test("a handler's jobs wait for room in another queue, and keep their order", async () => {
  const { mq } = await queueWorld({ options: { 'jobs-max': '10' } })
  const [orders, emails] = [mq.queue('orders', { maxAttempts: 1 }), mq.queue<number>('emails')]
  const order = await orders.add(1)
  await emails.addAll(Array.from({ length: 9 }, (_, value) => ({ value, key: 'ann' })))
  const sent: number[] = []
  orders.work(async () => {
    const adding = [9, 10].map((value) => emails.addAll([{ value, key: 'ann' }]))
    await orders.counts()
    emails.work(({ value }) => void sent.push(value))
    await Promise.all(adding)
  })
  await order.result()
  await emails.whenEmpty()
  expect(sent).toEqual([0, 1, 2, 3, 4, 5, 6, 7, 8, 9, 10])
})

test('a job does not take the unique name of an earlier one that waits for room', async () => {
  const { mq } = await queueWorld({ options: { 'jobs-max': '10' } })
  const [orders, emails] = [mq.queue('orders', { maxAttempts: 1 }), mq.queue('emails')]
  const order = await orders.add(1)
  await emails.addAll(Array.from({ length: 8 }, (_, value) => ({ value })))
  orders.work(async () => {
    const named = { unique: 'ann', delayMs: 3_600_000 }
    // Only the second call fits.
    const adding = [
      emails.addAll([{ value: 'first', ...named }, { value: 8 }]),
      emails.addAll([{ value: 'second', ...named }]),
    ]
    await orders.counts()
    emails.work(() => {})
    return (await Promise.all(adding)).map(([job]) => job!.isDuplicate)
  })
  expect(await order.result()).toEqual([false, true])
})
