import { admin } from '@gomq/client/admin'
import { expect, test } from 'vitest'
import { allOf } from '../../support/clients/job-world.js'
import { queueWorld } from '../../support/clients/queue-world.js'
import { collectWarnings } from '../../support/clients/warnings.js'

const DAY_MS = 86_400_000
const rate = { count: 1_000, perMs: DAY_MS, burst: 1_000, costPerJob: 10 }

test.for([
  ['the queue', { rate }, 'queues set q'],
  ['tenant acme', { tenants: { rate } }, 'queues set-tenant q acme'],
] as const)(
  'a job says how much of the budget of %s is used, and until when it waits',
  async ([owner, settings, set]) => {
    const { broker, mq } = await queueWorld()
    const queue = mq.queue<number>('q', settings)
    queue.work((job) => job.charge(job.value))
    await (await queue.add(25_000, { tenant: 'acme' })).result()
    const next = await queue.add(1, { tenant: 'acme' })
    const { wait } = await admin(mq).jobs.get(next.id)
    expect(wait).toMatchObject({
      ...{ reason: 'rate', rate, used: 25_000, text: `the budget of ${owner} (25,000 of 1,000 used)` },
      advice: `Wait, or raise the budget: gomqctl ${set} --rate N/1d+N@10`,
    })
    expect(Math.round((wait!.until! - wait!.since) / DAY_MS)).toBe(1)
    broker.moveClock(DAY_MS)
    await next.result()
  },
)

test('the jobs of a batch pay nothing for a pause, and their charges count once through a restart', async () => {
  const { broker, mq } = await queueWorld()
  const queue = mq.queue<number>('q', { tenants: { rate } })
  const jobs = await queue.addAll([1, 2].map((value) => ({ value, tenant: 'acme' })))
  let finish = () => {}
  const finished = new Promise<void>((resolve) => (finish = resolve))
  queue.work(
    async (batch) => {
      for (const job of batch)
        if (job.postponements === 0) await job.postpone(10, { wholeGroup: true })
        else job.charge(300)
      if (batch.some((job) => job.postponements > 0)) await finished
    },
    { batch: { size: 2 }, concurrency: 2 },
  )
  await expect.poll(() => queue.tenants()).toMatchObject([{ used: 600 }])
  await broker.stop().then(() => broker.start())
  finish()
  for (const job of jobs) await job.result()
  expect(await queue.tenants()).toMatchObject([{ used: 600 }])
})

test('a job prepays once through its suspensions and a restart, and its charges add up', async () => {
  const { broker, mq } = await queueWorld()
  const [queue, approvals] = [mq.queue<number[]>('q', { tenants: { rate } }), mq.queue('approvals')]
  queue.work(async (job) => {
    const [cost, ...rest] = job.value
    job.charge(cost!)
    if (rest.length === 0) return
    await job.update({ value: rest })
    const tx = mq.transaction()
    await tx.suspend(job, { after: [tx.add(approvals, null)] }).commit()
  })
  const costs = { none: [0, 0, 0], early: [300, 0, 0], late: [0, 0, 300], small: [4, 4, 4] }
  const jobs = await queue.addAll(Object.entries(costs).map(([tenant, value]) => ({ value, tenant })))
  const used = async () => Object.fromEntries((await queue.tenants()).map(({ name, used }) => [name, used]))
  await expect.poll(() => queue.counts()).toMatchObject({ blocked: 4 })
  expect(await used()).toEqual({ early: 300, small: 4 })
  await broker.stop().then(() => broker.start())
  approvals.work(() => {})
  for (const job of jobs) await job.result()
  expect(await used()).toEqual({ none: 10, early: 300, late: 300, small: 12 })
})

test("a worker's rate inherits costPerJob, and one that is too small for it does not stop the worker", async () => {
  const { mq } = await queueWorld()
  const warnings = collectWarnings()
  const rateAfter = async (own: { count: number; costPerJob?: number }) => {
    const worker = mq.queue('q', { rate: { ...own, perMs: DAY_MS } }).work(() => {})
    await worker.ready
    await worker.close()
    return (await admin(mq).groups.set('$queues/q', {})).rate
  }
  await rateAfter({ count: 100, costPerJob: 10 })
  const inherited = { count: 10, perMs: DAY_MS, burst: 10, costPerJob: 10 }
  expect([await rateAfter({ count: 10 }), warnings]).toEqual([inherited, []])
  expect(await rateAfter({ count: 9 })).toEqual(inherited)
  expect(warnings).toEqual([expect.stringContaining('too small for the costPerJob that it inherits')])
  expect(await rateAfter({ count: 9, costPerJob: 0 })).toEqual({ count: 9, perMs: DAY_MS, burst: 9 })
})

test('a pin and the rate that it covers keep their own units', async () => {
  const { mq } = await queueWorld()
  const ofJobs = { count: 50, perMs: DAY_MS, burst: 1 }
  const queue = mq.queue('q')
  const rates = async () => {
    const { rate, tenants } = await admin(mq).groups.set('$queues/q', {})
    return [rate, tenants!.rate]
  }
  await queue.set({ rate: ofJobs, tenants: { rate: ofJobs } })
  await queue.set({ rate, tenants: { rate }, pin: true })
  expect(await rates()).toEqual([rate, rate])
  await queue.unpin()
  expect(await rates()).toEqual([ofJobs, ofJobs])
})

test('the advice keeps a budget, for tenants that are not named and for one that is only spread out', async () => {
  const { mq } = await queueWorld()
  const waitsOf = async (name: string) =>
    (await allOf(admin(mq).jobs.queues())).find((each) => each.name === name)!.waits
  const many = mq.queue('many', { tenants: { rate } })
  const spread = mq.queue('spread', { tenants: true, rate: { count: 1_000, perMs: DAY_MS, costPerJob: 10 } })
  const tenants = [...'abcdefg'].map((tenant) => ({ value: 1, tenant }))
  for (const [queue, jobs, cost] of [
    [many, tenants, 2_000],
    [spread, tenants.slice(0, 1), 500],
  ] as const) {
    queue.work((job) => job.charge(cost))
    await Promise.all((await queue.addAll(jobs)).map((job) => job.result()))
    await queue.addAll(jobs)
  }
  expect((await waitsOf('many'))!.find(({ others }) => others)).toMatchObject({
    text: 'the budget of other tenants',
    advice: expect.stringContaining('TENANT --rate N/1d+N@10'),
  })
  const [wait] = (await waitsOf('spread'))!
  expect(wait).toMatchObject({
    text: 'the budget of the queue, which is spread over its period (500 of 1,000 used)',
    advice: expect.stringContaining('--rate 1000/1d+N@10'),
  })
  expect((await spread.tenants())[0]!.heldUntil).toBeCloseTo(wait!.until!, -1)
})

test('each job of a batch has its own cost, and a charge in `finally` follows an outcome that is not awaited', async () => {
  const { mq } = await queueWorld()
  const queue = mq.queue<number>('q', { tenants: { rate } })
  const jobs = await queue.addAll([30, 50].map((value) => ({ value, tenant: `t${value}` })))
  queue.work(
    (batch) => {
      for (const job of batch)
        try {
          void job.fail('refused')
        } finally {
          job.charge(job.value)
        }
    },
    { batch: { size: 2 } },
  )
  await Promise.allSettled(jobs.map((job) => job.result()))
  expect(await queue.tenants()).toMatchObject([
    { name: 't50', used: 50 },
    { name: 't30', used: 30 },
  ])
})

test('an odd cost is refused, and a charge that holds nothing back or comes too late is warned of once', async () => {
  const warnings = collectWarnings()
  const { mq } = await queueWorld()
  const queue = mq.queue('uncounted', { rate: { count: 1_000, perMs: 1_000 } })
  const refusals: unknown[] = []
  queue.work(async (job) => {
    for (const cost of [undefined, Number.NaN, -1, Number.POSITIVE_INFINITY, '5', 0, 1e6, 1e6])
      await (async () => job.charge(cost as number))().catch(({ code }) => refusals.push(code))
    await job.ack()
    for (const cost of [1, 2]) job.charge(cost)
  })
  for (const value of [1, 2]) await (await queue.add(value)).result()
  expect(refusals).toEqual(Array(10).fill('INVALID_ARGUMENT'))
  await expect
    .poll(() => warnings)
    .toEqual([
      expect.stringContaining('the queue "uncounted" has no rate with a costPerJob'),
      expect.stringContaining('after its attempt had ended'),
    ])
})

test('an HTTP worker hears of a cost that is odd, is for several jobs, or holds nothing back', async () => {
  const { broker, mq } = await queueWorld({ http: true })
  await mq.queue('q').add(1)
  const post = async (path: string, fields: object) => {
    const request = { method: 'POST', headers: { 'content-type': 'application/json' }, body: JSON.stringify(fields) }
    const answer = await fetch(`${broker.httpUrl}/v1/groups/${path}`, request)
    return (await answer.json()) as { items: { receipt: string }[]; detail?: string; warning?: string }
  }
  const { receipt } = (await post('take', { queue: 'q' })).items[0]!
  for (const cost of [-1, '5'])
    expect((await post('extend', { receipts: [receipt], cost })).detail).toContain('cost is not a number from 0 up')
  expect((await post('extend', { receipts: [receipt, receipt], cost: 1 })).detail).toContain('with one receipt')
  const warned = { warning: expect.stringContaining('has no rate with a costPerJob'), items: [{ ok: true }] }
  expect(await post('extend', { receipts: [receipt], cost: 1 })).toMatchObject(warned)
  expect(await post('settle', { items: [{ receipt, outcome: 'done', cost: 2.5 }] })).toMatchObject(warned)
  const metrics = await (await fetch(`${broker.httpUrl}/metrics`)).text()
  expect(metrics).toContain('gomq_group_cost_total{group="$queues/q"} 2.5')
})

test.for([
  ['acme', { tenants: { rate } }],
  [null, { rate }],
] as const)('a reset of what %s has used lets the next job start', async ([tenant, settings]) => {
  const { mq } = await queueWorld()
  const queue = mq.queue<number>('q', settings)
  queue.work((job) => job.charge(job.value))
  await (await queue.add(25_000, { tenant: 'acme' })).result()
  const second = await queue.add(2_000, { tenant: 'acme' })
  expect(await queue.resetUsed(tenant)).toBe(25_000)
  await second.result()
  const third = await queue.add(1, { tenant: 'acme' })
  expect(await admin(mq).groups.resetUsed('$queues/q', tenant)).toEqual({ cleared: 2_000 })
  await third.result()
})

test('a reset refuses a tenant that is undefined, or of a queue without tenants', async () => {
  const { mq } = await queueWorld()
  const queue = mq.queue('q', { rate })
  await expect(queue.resetUsed(null)).rejects.toMatchObject({ code: 'NO_SUCH_GROUP' })
  await queue.add(1)
  for (const tenant of [undefined as never, 'acme']) {
    await expect(queue.resetUsed(tenant)).rejects.toMatchObject({ code: 'INVALID_ARGUMENT' })
    await expect(admin(mq).groups.resetUsed('$queues/q', tenant)).rejects.toMatchObject({ code: 'INVALID_ARGUMENT' })
  }
})

test('a new rate inherits costPerJob, unless it has 0', async () => {
  const { mq } = await queueWorld()
  const warnings = collectWarnings()
  const queue = mq.queue('plans', { rate, tenants: { rate } })
  const { groups } = admin(mq)
  const plan = (count: number) => ({ count, perMs: DAY_MS })
  const whole = (count: number) => ({ ...plan(count), burst: count })
  const rateAfter = async (tenant: string, change: object) =>
    (await groups.setTenant('$queues/plans', tenant, change)).rate
  await queue.setTenant('acme', { rate: plan(100) })
  expect(await rateAfter('acme', { inWorkMax: 2 })).toEqual({ ...whole(100), costPerJob: 10 })
  await expect(queue.setTenant('acme', { rate: plan(1) })).rejects.toThrow('costPerJob is 10')
  await queue.setTenant('own', { rate: { ...rate, costPerJob: 5 } })
  expect(await rateAfter('own', { rate: plan(200) })).toEqual({ ...whole(200), costPerJob: 5 })
  expect(await rateAfter('own', { rate: { ...plan(2), costPerJob: 0 } })).toEqual(whole(2))
  await queue.set({ rate: plan(300) })
  await expect(queue.set({ rate: plan(3) })).rejects.toThrow('costPerJob is 10')
  await expect(queue.set({ tenants: { rate: plan(4) } })).rejects.toThrow('costPerJob is 10')
  expect(await groups.set('$queues/plans', { tenants: { by: 'key', rate: plan(400) } })).toMatchObject({
    rate: { ...plan(300), costPerJob: 10 },
    tenants: { rate: { ...plan(400), costPerJob: 10 } },
  })
  expect(warnings).toEqual([])
  expect((await groups.set('$queues/plans', { rate: { ...plan(500), burst: 9 } })).rate).toMatchObject(plan(300))
  expect(warnings.splice(0)).toEqual([expect.stringContaining('rate is not changed, because its costPerJob is 10')])
  await mq.queue('plans').set({ rate: { ...plan(3), costPerJob: 0 } })
  const after = await groups.set('$queues/plans', { tenants: { by: 'key', rate: { ...plan(4), costPerJob: 0 } } })
  expect([after.rate, after.tenants!.rate, warnings]).toEqual([whole(3), whole(4), []])
  expect(await rateAfter('new', { rate: plan(5) })).toEqual(whole(5))
})
