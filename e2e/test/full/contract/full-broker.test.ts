import { writeFileSync } from 'node:fs'
import { createRequire } from 'node:module'
import { join } from 'node:path'
import { pathToFileURL } from 'node:url'
import { expect, test } from 'vitest'
import { NO_JOBS, queueWorld } from '../../support/clients/queue-world.js'
import { temporaryDirectory } from '../../support/temporary-directory.js'

/** Writes a module that can call `connect`. @returns its path */
function handlerFile(code: string): string {
  const file = join(temporaryDirectory(), 'handler.mjs')
  const client = pathToFileURL(createRequire(import.meta.url).resolve('@gomq/client'))
  writeFileSync(file, `import { connect } from '${client}'\n${code}`)
  return file
}

test('a job whose follow-up job finds no capacity in time is postponed without losing an attempt, unless it may run only once', async () => {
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

test('a job that throws the error of a job that has died for lack of capacity dies, too', async () => {
  const { mq } = await queueWorld({ options: { 'jobs-max': '2' } })
  const [parts, wholes] = [mq.queue('parts', { maxAttempts: 1 }), mq.queue('wholes')]
  const [part, whole] = [await parts.add(1), await wholes.add(1, { maxAttempts: 2, retry: { delaysMs: [1] } })]
  parts.work(() => mq.queue('idle').add(2, { timeoutMs: 4_000 }))
  wholes.work(() => part.result())
  await expect(whole.result()).rejects.toThrow('no room for more jobs')
})

test.for(['handler', 'batch', 'thread', 'nack'])(
  'in a full broker, a refusal or a quote of it postpones a job: %s',
  async (door) => {
    const { mq, broker } = await queueWorld({ options: { 'jobs-max': '2' } })
    const alerts = mq.queue<string>('alerts', { maxAttempts: 2, retry: { delaysMs: [1] } })
    const [refused, quoting] = await alerts.addAll([{ value: 'refused' }, { value: 'quoting' }])
    const file = handlerFile(`const mq = await connect('${broker.url}')
    const cause = await mq.queue('alerts').addAll([{ value: 1 }, { value: 2 }]).catch((error) => error)
    await mq.close()
    export default async ({ value }) => {
      throw value === 'refused' ? new Error('no alert', { cause }) : new Error(cause.message)
    }`)
    const { default: handle } = await import(file)
    if (door === 'batch') alerts.work(([job]) => handle(job), { batch: { size: 1 } })
    else if (door === 'nack') alerts.work((job) => handle(job).catch((reason: Error) => job.nack({ reason })))
    else alerts.work(door === 'thread' ? file : handle)
    for (const job of [refused!, quoting!]) await expect.poll(() => job.get()).toMatchObject({ state: 'delayed' })
  },
)

test.for(['handler', 'thread'])(
  'a quoted refusal postpones the last attempt of a %s, until there is capacity',
  async (door) => {
    const { mq } = await queueWorld({ options: { 'jobs-max': '32' } })
    const [alerts, idle] = [mq.queue('alerts', { maxAttempts: 2, retry: { delaysMs: [1] } }), mq.queue('idle')]
    const job = await alerts.add(1)
    await idle.addAll(Array(31).fill({ value: 0 }))
    const file = handlerFile(`export default ({ attempt }) => {
    throw new Error(attempt === 1 ? 'no network' : 'site 7: there is no room for more jobs now')
  }`)
    let starts = 0
    alerts.work(door === 'thread' ? file : (await import(file)).default).on('active', () => void starts++)
    await expect.poll(() => starts).toBeGreaterThan(2)
    await idle.remove({ states: ['queued'] })
    await expect(job.result()).rejects.toThrow('site 7')
  },
)

test('a quoted refusal postpones a last attempt during which the broker has filled up', async () => {
  const { mq } = await queueWorld({ options: { 'jobs-max': '32' } })
  const [alerts, idle] = [mq.queue('alerts', { maxAttempts: 2, retry: { delaysMs: [1] } }), mq.queue('idle')]
  const job = await alerts.add(1)
  let starts = 0
  alerts.work(async () => {
    if (++starts === 1) throw new Error('no network')
    if (starts === 3) return 'sent'
    const add = () => idle.addAll(Array(30).fill({ value: 0, timeoutMs: 4_000 }))
    return add()
      .then(add)
      .catch((error) => Promise.reject(new Error(`site 7: ${error.message}`)))
  })
  expect(await job.result()).toBe('sent')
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
  await expect(pages.add(1)).rejects.toMatchObject({ code: 'LIMIT_EXCEEDED', subcode: 'JOBS_FULL' })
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

test("a handler's jobs wait for capacity in another queue, and keep their order", async () => {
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

test('a job does not take the unique name of an earlier one that waits for capacity', async () => {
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

test('a queue whose keyed jobs outgrow the broker says so, and runs each once and in order with more capacity', async () => {
  const options = { 'jobs-max': '320' }
  const { mq, broker } = await queueWorld({ options, http: true })
  const steps = mq.queue<number>('steps', { maxAttempts: 2 })
  const jobsOf = (from: number, length: number) => Array.from({ length }, (_, i) => ({ value: from + i, key: 'ann' }))
  await steps.addAll([...jobsOf(0, 2), ...Array(318).fill({ value: -1, delayMs: 3_600_000 })])
  const done: number[] = []
  steps.work(async ({ value }) => {
    if (value === 0) await steps.addAll(jobsOf(2, 150))
    done.push(value)
  })
  await expect.poll(async () => (await fetch(`${broker.httpUrl}/v1/queues`)).text()).toContain('"reason":"memory"')
  await broker.stop()
  options['jobs-max'] = '470'
  await broker.start()
  await expect.poll(() => done).toEqual(jobsOf(0, 152).map(({ value }) => value))
})

/**
 * A full queue in which only one job is due. That is the root of a tree with 216 leaves, and there is capacity for 115.
 */
async function treeWorld(maxAttempts = 1) {
  const world = await queueWorld({ http: true, options: { 'jobs-max': '640' } })
  const tree = world.mq.queue<number>('tree', { maxAttempts })
  await tree.addAll([{ value: 3 }, ...Array.from({ length: 639 }, () => ({ value: 0, delayMs: 3_600_000 }))])
  const post = async (path: string, body: object) => {
    const init = { method: 'POST', headers: { 'content-type': 'application/json' }, body: JSON.stringify(body) }
    const answer = await fetch(`${world.broker.httpUrl}/v1/${path}`, init)
    return (await answer.json()) as { id: string; items: { id: string; receipt: string; value: number }[] }
  }
  const take = async () => (await post('groups/take', { queue: 'tree', max: 1, waitMs: 0, leaseMs: 600_000 })).items[0]
  return { ...world, tree, post, take }
}

test.for(['its client', 'another client', 'a thread'])('a tree of jobs runs in a full queue, from %s', async (door) => {
  const { broker, other, tree } = await treeWorld()
  const file = handlerFile(
    `const tree = (await connect('${broker.url}')).queue('tree')
    export default async ({ value }) => void (value > 0 && (await tree.addAll(Array(6).fill({ value: value - 1 }))))`,
  )
  const target = door === 'its client' ? tree : other.queue('tree')
  const handler = async ({ value }: { value: number }) => {
    if (value > 0) await target.addAll(Array(6).fill({ value: value - 1 }))
  }
  const worker = door === 'a thread' ? tree.work(file) : tree.work(handler)
  let left = 1 + 6 + 36 + 216
  await new Promise((resolve, reject) => {
    worker.on('completed', () => --left === 0 && resolve(0))
    worker.on('dead', ({ error }) => reject(error))
  })
  await expect.poll(() => tree.counts()).toMatchObject({ queued: 0, inWork: 0, delayed: 639, dead: 0 })
})

test.for(['handlers', 'a batch', 'a thread', 'HTTP'])('a full broker keeps the children of %s', async (door) => {
  const { mq, broker } = await queueWorld({ http: true, options: { 'jobs-max': '32' } })
  const [books, pages] = [mq.queue<number>('books', { maxAttempts: 1 }), mq.queue<number>('pages')]
  await pages.addAll(Array(26).fill({ value: 0, delayMs: 3_600_000 }))
  const added = await books.addAll([{ value: 0 }, { value: 2_000 }])
  // The first handler shares transactions with the second, and ends early.
  const file = handlerFile(`let own
    export default async (job) => run(job, (own ??= await connect('${broker.url}')).queue('pages'))
    const post = async (body) => (await fetch('${broker.httpUrl}/v1/jobs', {
      method: 'POST', headers: { 'content-type': 'application/json' }, body: JSON.stringify(body) })).json()
    export async function run({ id, value: waitMs }, pages) {
      const add = ${door === 'HTTP'} ? () => post({ queue: 'pages', body: 1, followUpOf: id }) : () => pages.add(1)
      const children = []
      while (children.length < 10) {
        children.push(pages.job((await add()).id))
        await children.at(-1).result()
      }
      await new Promise((resolve) => setTimeout(resolve, waitMs))
      return Promise.all(children.map((child) => child.result()))
    }`)
  const { run } = await import(file)
  const handle = (job: unknown) => run(job, pages)
  pages.work(({ value }) => value)
  if (door !== 'a batch') books.work(door === 'a thread' ? file : handle, { concurrency: 2 })
  else
    books.work((jobs) => Promise.all(jobs.map(async (job) => job.ack({ result: await handle(job) }))), {
      batch: { size: 2 },
    })
  for (const book of added) expect(await book.result()).toEqual(Array(10).fill(1))
})

test('a tree of jobs runs in a full queue over HTTP', async () => {
  const { post, take } = await treeWorld()
  let count = 0
  for (let job = await take(); job !== undefined; job = await take(), count++) {
    const jobs = Array(6).fill({ body: job.value - 1, followUpOf: job.id })
    if (job.value > 0) expect(await post('jobs/add-all', { queue: 'tree', jobs })).not.toHaveProperty('code')
    await post('groups/settle', { items: [{ receipt: job.receipt, outcome: 'done' }] })
  }
  expect(count).toBe(1 + 6 + 36 + 216)
})

test('the children of a suspension over HTTP are follow-up jobs, and pass the backlog of a full queue', async () => {
  const { tree, post, take } = await treeWorld()
  const children = Array(20).fill({ queue: 'tree', body: 0 })
  expect(await post('jobs/suspend', { receipt: (await take())!.receipt, children })).toEqual({ isChanged: true })
  expect(await tree.job((await take())!.id).get()).toMatchObject({ value: 0, priority: 1 })
})

test('the finished children of a handler take no capacity from its next ones', async () => {
  const { post, take } = await treeWorld()
  const jobs = Array(20).fill({ body: 0, followUpOf: (await take())!.id })
  for (let round = 0; round < 6; round++) {
    expect(await post('jobs/add-all', { queue: 'tree', jobs })).not.toHaveProperty('code')
    for (const _ of jobs)
      await post('groups/settle', { items: [{ receipt: (await take())!.receipt, outcome: 'done' }] })
  }
})

test.for([true, false])('an HTTP worker says whether its job lacks capacity: %s', async (lacksRoom) => {
  const { tree, post, take } = await treeWorld(2)
  const { id, receipt } = (await take())!
  const reason = lacksRoom ? 'status 429' : 'there is no room for more jobs now'
  await post('groups/settle', { items: [{ receipt, outcome: 'retry', reason, lacksRoom }] })
  expect((await tree.job(id).get()).state === 'retrying').toBe(!lacksRoom)
})

test.for([1, 2])('a refusal costs an HTTP worker its last attempt only with maxAttempts 1: %i', async (maxAttempts) => {
  const { tree, post, take } = await treeWorld(maxAttempts)
  let { id, receipt } = (await take())!
  for (let attempt = 1; attempt < maxAttempts; attempt++) {
    await post('groups/settle', { items: [{ receipt, outcome: 'retry', delayMs: 0 }] })
    ;({ id, receipt } = (await take())!)
  }
  await post('groups/settle', { items: [{ receipt, outcome: 'retry', lacksRoom: true }] })
  expect(await tree.job(id).get()).toMatchObject({ state: maxAttempts === 1 ? 'dead' : 'retrying' })
})

test('only a running job has follow-up jobs, and a promotion keeps keys and higher priorities', async () => {
  const { tree, post, take } = await treeWorld()
  const { id } = (await take())!
  const add = (fields: object) => post('jobs', { queue: 'tree', body: 0, followUpOf: id, ...fields })
  const added = []
  for (const fields of [...Array(16).fill({}), { key: 'k' }, { priority: 5 }]) added.push((await add(fields)).id)
  const priorities = await Promise.all(added.map(async (each) => (await tree.job(each).get()).priority))
  expect(priorities).toEqual([...Array(15).fill(0), 1, 0, 5])
  expect(await add({ followUpOf: added[0] })).toMatchObject({ code: 'LIMIT_EXCEEDED', subcode: 'JOBS_FULL' })
  expect(await add({ followUpOf: 'receipt' })).toMatchObject({ code: 'INVALID_ARGUMENT' })
})
