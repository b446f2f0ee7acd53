import type { JobDetails, Queue, QueueJob, StandardSchema } from '@gomq/client'
import { admin } from '@gomq/client/admin'
import { unpackValue } from '@gomq/protocol'
import { expect, test } from 'vitest'
import { nameOf, sql, textOf } from '../../src/database/statement.js'
import { usePostgres } from './harness/setting.js'

const setUp = usePostgres()
const HOUR_MS = 3_600_000

const text: StandardSchema<string, string> = {
  '~standard': {
    version: 1,
    vendor: 'test',
    validate: async (value) => (typeof value === 'string' ? { value } : { issues: [{ message: 'it is no text' }] }),
  },
}

async function jobsOf<Value>(queue: Queue<Value>): Promise<JobDetails<Value>[]> {
  const jobs: JobDetails<Value>[] = []
  for await (const job of queue.jobs()) jobs.push(job)
  return jobs
}

test('the first job makes its queue with the settings, and has its own traits and the id that add returned', async () => {
  const { outbox, commit, relay, drained, mq } = await setUp()
  const emails = mq.queue<{ to: string }>('emails', { maxAttempts: 7, tenants: true })
  const traits = { kind: 'a/b', priority: 3, tenant: 'acme', maxAttempts: 2, retry: { delaysMs: [0] } }
  const { id } = await commit((tx) => outbox.add(tx, emails, { to: 'ann' }, { ...traits, unique: 'ann' }))
  relay()
  await drained()
  expect(await admin(mq).groups.get('$queues/emails')).toMatchObject({ tenants: {} })
  const seen: unknown[] = []
  emails.work(({ id, value, kind, priority, tenant }) => {
    seen.push([id, value.to, kind, priority, tenant])
    throw new Error('no')
  })
  await expect(emails.find('ann').result()).rejects.toThrow()
  expect(seen).toEqual(Array(2).fill([id, 'ann', 'a/b', 3, 'acme']))
})

test('a parent keeps its onChildFailure, and waits for a child that the outbox has cancelled', async () => {
  const { outbox, commit, relay, drained, mq } = await setUp()
  const [child, parent] = await commit(async (tx) => {
    const child = await outbox.add(tx, { queue: 'q' }, 'copy')
    return [
      child,
      await outbox.add(tx, { queue: 'q' }, 'delete', { after: [child.id], onChildFailure: 'wait' }),
    ] as const
  })
  await expect(commit((tx) => outbox.cancel(tx, { ...parent, children: true } as never))).rejects.toThrow('single jobs')
  await commit((tx) => outbox.cancel(tx, child))
  relay()
  await drained()
  expect(await admin(mq).jobs.get(parent.id)).toMatchObject({ state: 'blocked', wait: { heldBy: child.id } })
})

test('a cancelled flow spares the jobs that its children have only duplicated', async () => {
  const { outbox, commit, relayAll, mq } = await setUp()
  const queue = mq.queue<string>('q')
  for (const unique of ['a', 'b', 'c']) await queue.add('foreign', { unique })
  const earlier = await commit((tx) => outbox.add(tx, queue, '', { unique: 'a' }))
  const own = await commit((tx) => outbox.add(tx, queue, 'own'))
  await relayAll()
  const direct = await queue.add('', { unique: 'b' })
  const parent = await commit(async (tx) => {
    const together = await outbox.add(tx, queue, '', { unique: 'c' })
    return outbox.add(tx, queue, 'parent', { after: [earlier.id, own.id, direct, together.id] })
  })
  await relayAll()
  await queue.job(parent.id).cancel({ children: true })
  expect(await queue.counts()).toMatchObject({ queued: 3, cancelled: 2 })
})

test('a program without a client names the queue, and a job stays as long as its queue or its keepMs says', async () => {
  const { outbox, commit, relay, drained, mq, broker } = await setUp()
  await commit(async (tx) => {
    await outbox.add(tx, { queue: 'q', maxAttempts: 7 }, 'a day')
    await outbox.add(tx, { queue: 'q' }, 'a minute', { keepMs: 60_000 })
  })
  relay()
  await drained()
  const queue = mq.queue('q')
  expect(await jobsOf(queue)).toMatchObject([{ maxAttempts: 7 }, { maxAttempts: 10 }])
  queue.work(() => {})
  await expect.poll(() => queue.counts()).toMatchObject({ done: 2 })
  broker.moveClock(2 * HOUR_MS)
  await expect.poll(() => jobsOf(queue)).toMatchObject([{ value: 'a day' }])
})

test('a wrong queue, option or value is refused at once, and writes no row', async () => {
  const { outbox, commit, mq, pool } = await setUp()
  const names = mq.queue('names', { schema: text })
  await commit(async (tx) => {
    await expect(outbox.add(tx, names, 1 as never)).rejects.toThrow('it is no text')
    await expect(outbox.add(tx, { queue: 'names', schema: text }, 1 as never)).rejects.toThrow('it is no text')
    await expect(outbox.add(tx, names, 'a', { attempts: 2 } as never)).rejects.toThrow('write maxAttempts')
    await expect(outbox.add(tx, { queue: 'a/#' }, 'a')).rejects.toThrow('the queue name')
    await expect(outbox.add(tx, mq.group('names') as never, 'a' as never)).rejects.toThrow("{ queue: 'emails' }")
    await outbox.add(tx, names, 'ann')
  })
  expect(await outbox.status(pool)).toMatchObject({ waiting: 1 })
})

test('the jobs of a queue keep their order over kinds and tenants, and a dedupeId holds over them', async () => {
  const { outbox, commit, relay, drained, mq } = await setUp()
  const queue = mq.queue<number>('q')
  const values = Array.from({ length: 30 }, (_, i) => i)
  await commit(async (tx) => {
    for (const i of values) await outbox.add(tx, queue, i, { kind: `k${i % 3}`, tenant: `t${i % 2}`, dedupeId: `${i}` })
    await outbox.add(tx, queue, -1, { kind: 'other', dedupeId: '0' })
  })
  relay()
  await drained()
  expect((await jobsOf(queue)).map(({ value }) => value)).toEqual(values)
})

test('a job waits for jobs of another queue, a repeated flow is dropped, and a cancellation holds', async () => {
  const { outbox, commit, relay, drained, mq } = await setUp()
  const [pages, books] = [mq.queue<number>('pages'), mq.queue<string>('books')]
  const addFlow = () =>
    commit(async (tx) => {
      const after = [(await outbox.add(tx, pages, 1)).id, (await outbox.add(tx, pages, 2, { kind: 'cover' })).id]
      return outbox.add(tx, books, 'book', { after, unique: 'book' })
    })
  const book = await addFlow()
  await addFlow()
  await commit(async (tx) => outbox.cancel(tx, await outbox.add(tx, pages, 3)))
  relay()
  await drained()
  expect(await pages.counts()).toMatchObject({ queued: 2, cancelled: 1 })
  pages.work(({ value }) => value * 10)
  books.work(async (job) => {
    const results: unknown[] = []
    for await (const { result } of job.results()) results.push(result)
    return results
  })
  expect(await books.job(book.id).result()).toEqual([10, 20])
})

test('a cancellation frees a dedupeId for a job of another kind in a flow that is still being read', async () => {
  const { outbox, commit, relay, drained, mq } = await setUp()
  const queue = mq.queue<string>('q')
  await commit(async (tx) => {
    const child = await outbox.add(tx, queue, 'child')
    await outbox.cancel(tx, await outbox.add(tx, queue, 'old', { kind: 'a', dedupeId: 'x', delayMs: HOUR_MS }))
    await outbox.add(tx, queue, 'new', { kind: 'b', dedupeId: 'x', delayMs: HOUR_MS })
    await outbox.add(tx, queue, 'parent', { after: [child.id], unique: 'parent' })
  })
  relay()
  await drained()
  expect((await jobsOf(queue)).filter(({ state }) => state === 'delayed')).toMatchObject([{ value: 'new' }])
})

test('with unique and replace the waiting job gets the last payload', async () => {
  const { outbox, commit, relay, drained, mq } = await setUp()
  const queue = mq.queue('q')
  relay()
  for (const value of ['a', 'b', 'c'])
    await commit((tx) => outbox.add(tx, queue, value, { unique: 'n', replace: true }))
  await drained()
  expect((await queue.page()).jobs).toMatchObject([{ value: 'c', key: 'n' }])
})

test("with uniqueWhile 'waiting' a job is stored while its namesake runs, in a queue and in a group", async () => {
  const { outbox, commit, relay, drained, mq } = await setUp()
  const [queue, options] = [mq.queue('q'), { unique: 'sync', uniqueWhile: 'waiting' } as const]
  let end!: () => void
  const ended = new Promise<void>((resolve) => (end = resolve))
  let started = 0
  const handle = ({ text }: { text: string }) => ++started && ended.then(() => text)
  queue.work(handle)
  mq.worker('t/a', { group: 'g' }, handle)
  const add = (value: string) =>
    commit(async (tx) => [
      await outbox.add(tx, queue, value, options),
      await outbox.add(tx, 'g', 't/a', value, options),
    ])
  relay()
  await add('first')
  await expect.poll(() => started).toBe(2)
  const jobs = await add('second')
  await drained().finally(end)
  expect(await Promise.all(jobs.map(({ group, id }) => mq.group(group).job(id).result()))).toEqual(['second', 'second'])
})

test('rows that a relay of release 0.4.0 would get wrong have a kind that it sets aside', async () => {
  const { outbox, commit, pool, schema } = await setUp()
  await commit(async (tx) => {
    await outbox.add(tx, 'g', 't/a', 1, { unique: 'a', uniqueWhile: 'open' })
    await outbox.add(tx, 'g', 't/a', 1, { unique: 'a', uniqueWhile: 'waiting' })
    await outbox.add(tx, { queue: 'q' }, 1, { tenant: 'acme' })
  })
  const { rows } = await pool.query(
    textOf(sql`select target, entry from ${nameOf(schema, 'gomq_outbox')} order by seq`),
  )
  expect(rows.map(({ target, entry }) => [target, Object(unpackValue(entry)).kind])).toEqual([
    ['t/a', 'send'],
    ['t/a', 'send2'],
    ['$queues/q', 'send2'],
  ])
})

test('once knows a job over its attempts and a retry after its death, with and without the outbox', async () => {
  const { outbox, commit, relay, mq } = await setUp()
  const queue = mq.queue('q', { schema: text, maxAttempts: 2, retry: { delaysMs: [0] } })
  const firsts: Record<string, boolean[]> = { outbox: [], direct: [] }
  queue.work(async (job: QueueJob<string>) => {
    const isFirst = await commit((tx) => outbox.once(tx, job))
    if (firsts[job.value]!.push(isFirst) < 3) throw new Error('after the commit')
  })
  relay()
  const jobs = [await commit((tx) => outbox.add(tx, queue, 'outbox')), await queue.add('direct', { delayMs: 1 })]
  await expect.poll(() => queue.counts()).toMatchObject({ dead: 2 })
  for (const { id } of jobs) await queue.job(id).retry()
  await expect.poll(() => queue.counts()).toMatchObject({ done: 2 })
  expect(firsts).toEqual({ outbox: [true, false, false], direct: [true, false, false] })
})

test.for([
  ['outbox', true],
  ['outbox', false],
  ['direct', true],
  ['direct', false],
] as const)(
  'once guards each step of a job, and refuses a second one without a name: %s, with a child: %s',
  async ([how, waits]) => {
    const { outbox, commit, relay, mq } = await setUp()
    const [queue, children] = [mq.queue('q', { retry: { delaysMs: [0] } }), mq.queue('children')]
    const seen: string[] = []
    children.work(() => {})
    const worker = queue.work(async (job: QueueJob<unknown, number>) => {
      const run = job.checkpoint ?? 0
      const firsts: unknown[] = []
      // The first run has no call without a step.
      // The transaction commits even after a refusal.
      for (const step of [`step ${run}`, 'any', ...Array(run === 0 ? 0 : 2)])
        firsts.push(await commit((tx) => outbox.once(tx, job, { step }).then(Number, () => '!')))
      seen.push(firsts.join(''))
      if (job.attempt === 1) throw new Error('after the commit')
      if (run === 3) return
      const tx = mq.transaction()
      await tx.suspend(job, { after: waits ? [tx.add(children, 1)] : [], checkpoint: run + 1 }).commit()
    })
    worker.on('failed', () => {})
    relay()
    await (how === 'outbox' ? commit((tx) => outbox.add(tx, queue, 1)) : queue.add(1))
    await expect.poll(() => queue.counts()).toMatchObject({ done: 1 })
    expect(seen).toEqual(['11', '00', '101!', '000!', '10!!', '00!!', '10!!', '00!!'])
  },
)

test('once takes any short text as a step, and refuses other values before it writes', async () => {
  const { outbox, commit } = await setUp()
  const job = { topic: '$queues/q/$0', headers: {}, offset: 7, timestamp: 1 } as never
  const once = (step: unknown) => commit((tx) => outbox.once(tx, job, { step: step as string }))
  const steps = ['a', 'A', ' ', '7@1', '"\'\\{},', '\0', '\ud800', '\ud801', '\u0001'.repeat(200), undefined]
  for (const isFirst of [true, false]) for (const step of steps) expect(await once(step), step).toBe(isFirst)
  for (const step of ['', null, 0, 1, true, {}, ['a'], Symbol(), 'a'.repeat(201)])
    await expect(once(step)).rejects.toMatchObject({ code: 'INVALID_ARGUMENT' })
})

test('once needs no group for a job in a thread, which has only its topic', async () => {
  const { outbox, commit } = await setUp()
  const job = { topic: '$queues/q/$0/acme', headers: {}, offset: 7, timestamp: 1 } as never
  expect(await commit((tx) => outbox.once(tx, job))).toBe(true)
  expect(await commit((tx) => outbox.once(tx, job, { group: '$queues/q' }))).toBe(false)
})

test('a job is not added if its transaction ends while an asynchronous schema checks the value', async () => {
  const { outbox, pool, begin } = await setUp()
  const client = await begin()
  const add = (check: () => Promise<unknown>) => {
    const validate = async (value: unknown) => {
      await Promise.resolve().then(check)
      return { value }
    }
    return outbox.add(client, { queue: 'q', schema: { '~standard': { version: 1, vendor: 'test', validate } } }, '')
  }
  await add(() => client.query('select'))
  await expect(add(() => client.query('commit'))).rejects.toThrow('the transaction has ended')
  expect(await outbox.status(pool)).toMatchObject({ waiting: 1 })
})

test('a row that has replaced a payload does not do so again after a newer one', async () => {
  const { outbox, pool, mq, table, commit, relayAll } = await setUp()
  const [queue, options] = [mq.queue('q'), { unique: 'n', replace: true }]
  const job = await queue.add('first', options)
  await commit((client) => outbox.add(client, queue, 'second', options))
  const { rows } = await pool.query(`select json_agg(o)::text as copy from ${table('outbox')} o`)
  await relayAll()
  await queue.add('third', options)
  const copied = `select * from json_populate_recordset(null::${table('outbox')}, $1)`
  await pool.query(`insert into ${table('outbox')} overriding system value ${copied}`, [rows[0].copy])
  await pool.query(`delete from ${table('sent')}`)
  await relayAll()
  expect((await queue.page()).jobs).toMatchObject([{ id: job.id, value: 'third' }])
})

test('a removed job is not added again when its row is sent again, and its names are free', async () => {
  const { outbox, pool, mq, table, commit, relayAll } = await setUp()
  const queue = mq.queue('q')
  const later = { delayMs: 3_600_000 }
  const kinds = [{}, later, { dedupeId: 'd' }, { unique: 'u' }, { ...later, dedupeId: 'r', replace: true }]
  const addAll = () =>
    commit(async (client) => {
      const after: string[] = []
      for (const options of kinds) after.push((await outbox.add(client, queue, '', options)).id)
      await outbox.add(client, queue, '', { after })
    })
  await addAll()
  const { rows } = await pool.query(`select json_agg(o)::text as copy from ${table('outbox')} o`)
  await relayAll()
  expect(await queue.remove({ states: ['queued', 'delayed', 'blocked'] })).toBe(6)
  const copied = `select * from json_populate_recordset(null::${table('outbox')}, $1)`
  await pool.query(`insert into ${table('outbox')} overriding system value ${copied}`, [rows[0].copy])
  await pool.query(`delete from ${table('sent')}`)
  await relayAll()
  expect(await queue.counts()).toMatchObject({ queued: 0, delayed: 0, blocked: 0 })
  expect(await outbox.status(pool)).toMatchObject({ waiting: 0, refused: 0 })
  await addAll()
  await relayAll()
  expect(await queue.counts()).toMatchObject({ queued: 3, delayed: 2, blocked: 1 })
})
