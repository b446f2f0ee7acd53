import type { PublishCall, PublishOutcome, QueueJobOptions, StandardSchema } from '@gomq/client'
import { unpackValue } from '@gomq/protocol'
import type pg from 'pg'
import { expect, test } from 'vitest'
import { usePostgres } from './harness/setting.js'

const setUp = usePostgres()
const HOUR_MS = 3_600_000

const jobsOf = <Value>(...values: Value[]) => values.map((value) => ({ value }))

function schemaOf(validate: StandardSchema['~standard']['validate']): StandardSchema {
  return { '~standard': { version: 1, vendor: 'test', validate } }
}

/** A transaction that notes the number of parameters of each statement. */
function watched(client: pg.Client, counts: number[]) {
  return (text: string, values: string[]) => {
    counts.push(values.length)
    return client.query(text, values)
  }
}

test('addAll writes the rows that calls of add write', async () => {
  const { outbox, commit, pool, table } = await setUp()
  const queue = { queue: 'q', maxAttempts: 7, tenants: true }
  const child = await commit((tx) => outbox.add(tx, queue, 'child'))
  const all: QueueJobOptions[] = [
    { dedupeId: 'a "b", \\ c' },
    {},
    { unique: 'u', kind: 'k', priority: 3, tenant: 't' },
    { ttlMs: HOUR_MS, headers: { h: 'x' } },
    { after: [child.id], key: 'k' },
    { delayMs: HOUR_MS },
  ]
  const jobs = all.map((options, value) => ({ value, timestamp: 1000, ...options }))
  const added = await commit(async (tx) => {
    const single = []
    for (const { value, ...options } of jobs) single.push(await outbox.add(tx, queue, value, options))
    return [...single, ...(await outbox.addAll(tx, queue, jobs.values()))]
  })
  const { rows } = await pool.query(`select * from ${table('outbox')} order by seq offset 1`)
  expect(rows.map((row) => ({ group: row.target, id: row.job_id }))).toEqual(added)
  const facts = rows.map(({ entry, name, cancels, committed_at }) => {
    const { id: _, job, options, ...rest } = Object(unpackValue(entry))
    return { ...rest, ...options, headers: options.headers.h, name, cancels, isTimed: committed_at !== null }
  })
  expect(facts.slice(all.length)).toEqual(facts.slice(0, all.length))
  expect(
    facts.slice(all.length).map(({ name, cancels, isTimed }) => [name?.[0], /^(\w+) \d+$/.exec(cancels)?.[1], isTimed]),
  ).toEqual([
    ['i', 'row', true],
    [undefined, 'row', false],
    ['u', 'row', false],
    [undefined, 'row', true],
    [undefined, 'parent', false],
    [undefined, 'row', false],
  ])
})

test('20,000 jobs with their own options take one statement, and reach the broker in order', async () => {
  const { outbox, commit, relayAll, mq, pool } = await setUp()
  const queue = mq.queue<number>('q')
  const jobs = Array.from({ length: 20_000 }, (_, value) => ({ value, unique: `u${value}`, key: `k${value}` }))
  const counts: number[] = []
  const added = await commit(async (client) => {
    const tx = watched(client, counts)
    await expect(outbox.addAll(tx, queue, [...jobs, { value: 0 }])).rejects.toMatchObject({ code: 'LIMIT_EXCEEDED' })
    expect(await outbox.addAll(tx, queue, [])).toEqual([])
    return outbox.addAll(tx, queue, jobs)
  })
  expect(counts).toEqual([6])
  expect(await outbox.job(pool, mq, { queue: 'q', unique: 'u777' }).status()).toMatchObject({ id: added[777]!.id })
  await relayAll()
  expect(await Array.fromAsync(queue.jobs(), ({ id, value }) => `${value} ${id}`)).toEqual(
    added.map(({ id }, value) => `${value} ${id}`),
  )
})

test('addAll adds no job if one is invalid, or if the transaction rolls back', async () => {
  const { outbox, commit, begin, pool } = await setUp()
  const misfit = { issues: [{ message: 'it is odd' }] }
  // Values below 3 are checked asynchronously.
  const schema = schemaOf((value) => {
    const result = value === 1 || value === 3 ? misfit : { value }
    return typeof value === 'number' && value < 3 ? Promise.resolve(result) : result
  })
  const queue = { queue: 'q', schema }
  await commit(async (tx) => {
    const add = (jobs: unknown) => expect(outbox.addAll(tx, queue, jobs as never)).rejects
    for (const values of [
      [0, 1],
      [0, 3],
      [1, 3],
    ])
      await add(jobsOf(...values)).toThrow('it is odd')
    await add([{ value: 0 }, { value: 0, attempts: 2 }]).toThrow('write maxAttempts')
    await add([{ value: 0 }, 0]).toThrow('the job at index 1')
    await add({ value: 0 }).toThrow('an array of jobs')
    await add(jobsOf<unknown>(0, new Uint8Array(5 << 20))).toMatchObject({ code: 'MESSAGE_TOO_LARGE' })
    await add(Array(33).fill({ value: new Uint8Array(4 << 20) })).toThrow('the first 32 jobs')
    await expect(outbox.addAll(tx, { queue: 'a/#' }, [])).rejects.toThrow('the queue name')
  })
  const client = await begin()
  await outbox.addAll(client, queue, jobsOf(0, 2))
  await client.query('rollback')
  expect(await outbox.status(pool)).toMatchObject({ waiting: 0 })
})

test('addAll adds no job if its transaction ends while a schema checks the last value', async () => {
  const { outbox, pool, begin } = await setUp()
  const client = await begin()
  const schema = schemaOf(async (value) => {
    await Promise.resolve().then(() => client.query(value as string))
    return { value }
  })
  const add = (...values: string[]) => outbox.addAll(client, { queue: 'q', schema }, jobsOf(...values))
  await add('select', 'select')
  await expect(add('select', 'commit')).rejects.toThrow('the transaction has ended')
  expect(await outbox.status(pool)).toMatchObject({ waiting: 2 })
})

test('addAll adds the jobs of a group, which can be cancelled and be children', async () => {
  const { outbox, commit, relayAll, mq } = await setUp()
  const topic = 't/"a", \\ {b}'
  const jobs = await commit(async (tx) => {
    const children = await outbox.addAll(tx, 'g', topic, jobsOf('a', 'b'))
    await outbox.cancel(tx, children[1]!)
    return [...children, ...(await outbox.addAll(tx, 'g', topic, [{ value: 'c', after: [children[0]!.id] }]))]
  })
  await relayAll()
  const states = jobs.map(async ({ group, id }) => (await mq.group(group).job(id).status()).state)
  expect(await Promise.all(states)).toEqual(['queued', 'cancelled', 'blocked'])
})

test('a hook sees each job of addAll, and its outcome', async () => {
  const seen: unknown[][] = []
  const publish = ({ jobId, headers }: PublishCall) => {
    if (headers['refused']) throw new Error('by the hook')
    headers['job'] = jobId!
    return ({ count, error }: PublishOutcome) => void seen.push([jobId, count, Object(error).message])
  }
  const { outbox, commit, relayAll, mq } = await setUp({ hooks: [{ publish }] })
  const queue = mq.queue<number>('q')
  const added = await commit((tx) => outbox.addAll(tx, queue, jobsOf(1, 2)))
  expect(seen.splice(0)).toEqual(added.map(({ id }) => [id, 1, undefined]))
  const refused = [...jobsOf(3, 4), { value: 5, headers: { refused: 'yes' } }]
  await expect(commit((tx) => outbox.addAll(tx, queue, refused))).rejects.toThrow('by the hook')
  expect(seen).toEqual(Array(2).fill([expect.any(String), 0, 'by the hook']))
  await relayAll()
  expect(await Array.fromAsync(queue.jobs(), ({ headers }) => headers?.['job'])).toEqual(added.map(({ id }) => id))
})

test('addAll refuses options for the whole call, as queue.addAll does', async () => {
  const { outbox, commit, pool, mq } = await setUp()
  const [jobs, options] = [jobsOf(1), { delayMs: HOUR_MS }]
  const refusal = await Reflect.apply(mq.queue('q').addAll, mq.queue('q'), [jobs, options]).catch(Object)
  const error = { code: 'INVALID_ARGUMENT', message: refusal.message.replace('queue.addAll', 'outbox.addAll') }
  await commit(async (tx) => {
    for (const to of [[{ queue: 'q' }], ['g', 't']])
      await expect(Reflect.apply(outbox.addAll, outbox, [tx, ...to, jobs, options])).rejects.toMatchObject(error)
  })
  expect(await outbox.status(pool)).toMatchObject({ waiting: 0 })
})

test('addAll gives the error of add, with the index of the job', async () => {
  const { outbox, commit } = await setUp()
  const misfit = { issues: [{ message: 'it does not fit' }] }
  const schema = schemaOf((value) => {
    if (value === 'throws') throw new Error('by the schema')
    return value === 'sync' ? misfit : value === 'async' ? Promise.resolve(misfit) : { value }
  })
  const queue = { queue: 'q', schema }
  const invalid = [
    { value: 1, delay: 5 },
    { value: 1, priority: 99 },
    ...jobsOf<unknown>(undefined, 'x'.repeat(5 << 20), 'sync', 'async'),
  ]
  await commit(async (tx) => {
    for (const { value, ...options } of invalid) {
      const { code, message, issues } = await outbox.add(tx, queue, value, options).catch(Object)
      expect(message).not.toContain('index')
      const error = await outbox.addAll(tx, queue, [{ value: 0 }, { value, ...options }]).catch(Object)
      expect([error.code, error.message, error.issues]).toEqual([code, `the job at index 1: ${message}`, issues])
      expect(error.stack).toContain(error.message)
    }
    await expect(outbox.addAll(tx, 'g', 't', jobsOf(0, 1, undefined))).rejects.toThrow('the job at index 2: value is')
    await expect(outbox.addAll(tx, queue, jobsOf('throws'))).rejects.toThrow(/^by the schema$/)
  })
})
