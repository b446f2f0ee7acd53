/// <reference lib="esnext.temporal" />
import type { GroupMessage } from '@gomq/client'
import { admin } from '@gomq/client/admin'
import pg from 'pg'
import { expect, test } from 'vitest'
import { createOutbox, type Outbox, type OutboxJob, provideOutbox, type RefusedMessage } from '../../src/index.js'
import { usePostgres } from './harness/setting.js'

const setUp = usePostgres()
const range = (length: number) => Array.from({ length }, (_, i) => i)

test('a transaction that began earlier and commits later is not missed, and no slot is used', async () => {
  const { outbox, begin, commit, relay, drained, values, pool } = await setUp()
  relay()
  const early = await begin()
  await outbox.publish(early, 't/a', 'early')
  await commit((client) => outbox.publish(client, 't/a', 'late'))
  await drained()
  await early.query('commit')
  expect(await values()).toEqual(['late', 'early'])
  expect((await pool.query('select from pg_replication_slots')).rowCount).toBe(0)
})

test('a row stores the times and durations of Temporal as any relay reads them', async () => {
  const { outbox, commit, relay, mq } = await setUp()
  const messages = await mq.subscribe('t/a')
  const soon = Temporal.Duration.from({ milliseconds: 1 })
  await commit(async (client) => {
    await outbox.publish(client, 't/a', 'timed', { deliverAt: Temporal.Now.zonedDateTimeISO('Asia/Tokyo') })
    await outbox.publish(client, 't/a', 'delayed', { delayMs: soon, ttlMs: soon.add({ hours: 1 }) })
  })
  const hour = Temporal.Duration.from({ hours: 1 })
  relay({ pollMs: soon.add({ milliseconds: 50 }), dedupeMs: hour, keepSentMs: hour })
  const values = [await messages.next(), await messages.next()].map(({ value }) => value!.value)
  expect(values.toSorted()).toEqual(['delayed', 'timed'])
})

test('a commit wakes the relay', async () => {
  const { outbox, commit, relay, drained, values } = await setUp()
  await commit((client) => outbox.publish(client, 'other', ''))
  relay({ pollMs: 1e9 })
  await drained()
  for (const i of range(3)) await commit((client) => outbox.publish(client, 't/a', i))
  expect(await values()).toEqual(range(3))
})

test('several relays behind PgBouncer keep the order', async () => {
  const { server, poolOf, outbox, commit, relay, values } = await setUp()
  const url = await server.startBouncer()
  for (const _ of range(3)) relay({}, poolOf(url))
  for (const i of range(20))
    await commit(async (client) => {
      for (const j of range(10)) await outbox.publish(client, `t/${j % 3}`, i * 10 + j)
    })
  expect(await values()).toEqual(range(200))
})

test('values, keys and headers arrive as with publish, and with the headers of hooks', async () => {
  const hooks = [{ publish: ({ headers }: { headers: Record<string, unknown> }) => void (headers['trace'] = 'x') }]
  const { outbox, mq, commit, relay, messages } = await setUp({ hooks })
  const given = ['a\0b', '', Uint8Array.of(0, 255), null, { at: new Date(5), big: 2n ** 60n, nul: '\0' }]
  const options = { key: Uint8Array.of(0), headers: { h: '\0' }, timestamp: 1_700_000_000_000 }
  for (const value of given) await mq.publish('t/a', value, options)
  for (const value of given) await commit((client) => outbox.publish(client, 't/a', value, options))
  relay()
  const all = await messages()
  const seen = all.map(({ value, key, headers, timestamp }) => [value, key, headers?.['h'], timestamp])
  expect(seen.slice(given.length)).toEqual(seen.slice(0, given.length))
  expect(all.at(-1)!.headers?.['trace']).toBe('x')
})

test('a message of a wrong form is refused in the transaction, and so is a pool', async () => {
  const { outbox, begin, pool } = await setUp()
  const client = await begin()
  await expect(outbox.publish(client, 't/#', 1)).rejects.toMatchObject({ code: 'INVALID_TOPIC' })
  await expect(outbox.publish(client, 't/a', 1, { qos: 0 })).rejects.toThrow('must be stored')
  await expect(outbox.publish(client, 't/a', 1, { delayMs: -1 })).rejects.toThrow('delayMs')
  await expect(outbox.publish(client, 't/a', 1, { dedupeId: '' })).rejects.toThrow('dedupeId')
  await expect(outbox.publish(pool, 't/a', 1)).rejects.toThrow('this is a pool')
  await expect(outbox.migrate(client)).rejects.toThrow('pass the pool')
})

test('a row that the broker refuses is set aside, and blocks no other', async () => {
  const { outbox, pool, commit, relay, values } = await setUp({}, { 'message-bytes-max': '1KiB' })
  await commit(async (client) => {
    await outbox.publish(client, 't/a', 1)
    await outbox.publish(client, 't/big', 'x'.repeat(2000))
    await outbox.add(client, 'g', 't/orphan', 0, { after: ['0'.repeat(24)] })
    await outbox.publish(client, 't/a', 2)
  })
  const refused: RefusedMessage[] = []
  relay({ onRefused: (each) => refused.push(each) })
  expect(await values()).toEqual([1, 2])
  await expect.poll(() => refused.map(({ error }) => error.code)).toEqual(['MESSAGE_TOO_LARGE', 'NO_SUCH_JOB'])
  expect(await outbox.status(pool)).toEqual({ waiting: 0, oldestMs: 0, refused: 2, withheld: 0 })
})

test('a rollback publishes nothing, also to a savepoint', async () => {
  const { outbox, begin, commit, relay, values } = await setUp()
  relay()
  const undone = await begin()
  await outbox.publish(undone, 't/a', 1)
  await undone.query('rollback')
  await commit(async (client) => {
    await client.query('savepoint s')
    await outbox.publish(client, 't/a', 2)
    await client.query('rollback to s')
    await outbox.publish(client, 't/a', 3)
  })
  expect(await values()).toEqual([3])
})

test('ten migrate at once, and a user without the permission to create works with the tables', async () => {
  const { pool, server, poolOf, mq } = await setUp()
  const outbox = createOutbox()
  await Promise.all(range(10).map(() => outbox.migrate(pool)))
  await pool.query(outbox.sql)
  await pool.query(`create user shop; grant usage on schema gomq to shop;
    grant select, insert, update, delete on all tables in schema gomq to shop`)
  const limited = poolOf(server.url.replace('postgres@', 'shop@'))
  const provided = await provideOutbox({ pool: 'pool', client: 'client' }).useFactory(limited, mq)
  const client = await limited.connect()
  await client.query('begin')
  await provided.publish(client, 't/a', 1)
  await client.query('commit')
  client.release()
  Object(provided).onApplicationBootstrap()
  await expect.poll(async () => (await outbox.status(limited)).waiting).toBe(0)
  await Object(provided).onModuleDestroy()
})

test('the application goes on without the broker, and the relay catches up, also after a crash of the database', async () => {
  const { outbox, pool, broker, server, commit, relay, values } = await setUp()
  relay()
  await broker.crash()
  await commit(async (client) => {
    for (const i of range(1200)) await outbox.publish(client, 't/a', [i, 'x'.repeat(i < 5 ? 400_000 : 0)])
  })
  const status = await outbox.status(pool)
  expect(status.waiting).toBe(1200)
  expect(status.oldestMs).toBeGreaterThan(0)
  await server.restart()
  await broker.start()
  expect((await values()).map((value) => (value as number[])[0])).toEqual(range(1200))
})

test('rows that are sent again are stored once', async () => {
  const { outbox, pool, schema, commit, relay, values, drained } = await setUp()
  const table = `${pg.escapeIdentifier(schema)}.gomq_outbox`
  await commit(async (client) => {
    await outbox.publish(client, 't/a', 1)
    await outbox.add(client, 'g', 't/a', 2)
    await outbox.add(client, 'g', 't/a', 3, { unique: 'u' })
  })
  await pool.query(`create table copied as select * from ${table}`)
  relay()
  await drained()
  await pool.query(`insert into ${table} (target, entry) select target, entry from copied`)
  expect(await values()).toEqual([1, 2, 3])
})

test('delayMs counts from the insert', async () => {
  const { outbox, pool, schema, mq, commit, relay, drained } = await setUp()
  await commit((client) => outbox.publish(client, 't/a', 1, { delayMs: 5 * 3_600_000 }))
  await pool.query(`update ${pg.escapeIdentifier(schema)}.gomq_outbox set created_at = created_at - interval '3 hours'`)
  relay()
  await drained()
  const [delayed] = await mq.delayed('t/a').list()
  expect(Math.round((Number(delayed!.deliverAt) - Date.now()) / 3_600_000)).toBe(2)
})

test('a job has its id before the commit, and jobs and delayed messages can be cancelled', async () => {
  const { outbox, pool, mq, commit, relay, drained } = await setUp()
  const later = { delayMs: 3_600_000 }
  const [job, message] = await commit(async (client) => {
    await outbox.publish(client, 't/a', 'stays', later)
    return [await outbox.add(client, 'g', 'j', 1), await outbox.publish(client, 't/a', 2, later)] as const
  })
  await commit(async (client) => {
    for (const each of [job, message, { topic: 't/a', dedupeId: 'unknown' }]) await outbox.cancel(client, each)
  })
  relay()
  await drained()
  expect(await mq.group('g').job(job.id).status()).toMatchObject({ state: 'cancelled' })
  expect(await mq.delayed('t/a').list()).toHaveLength(1)
  expect((await outbox.status(pool)).refused).toBe(0)
})

test('what is cancelled in time never runs, however late the relay is', async () => {
  const { outbox, schema, pool, mq, commit, relay, drained } = await setUp()
  const soon = { delayMs: 60_000, dedupeId: 'd' }
  const job = await commit(async (client) => {
    const job = await outbox.add(client, 'g', 't/job', 'cancelled job')
    const old = await outbox.publish(client, 't/a', 'old', soon)
    const dated = await outbox.publish(client, 't/a', 'dated', { deliverAt: new Date(Date.now() + 60_000) })
    const due = await outbox.publish(client, 't/b', 'due before its cancellation', { delayMs: 1 })
    await client.query('select pg_sleep(0.01)')
    await outbox.add(client, 'g', 't/job', 'parent', { after: [job.id], onChildFailure: 'run' })
    await outbox.add(client, 'g', 't/job', 'parent that fails', { after: [job.id] })
    // More than a round, so that the cancellations are not read with their targets.
    for (let i = 0; i < 1000; i++) await outbox.publish(client, 'other', i)
    for (const each of [job, old, dated, due]) await outbox.cancel(client, each)
    await outbox.publish(client, 't/a', 'new', soon)
    return job
  })
  const table = `"${schema.replaceAll('"', '""')}".gomq_outbox`
  await pool.query(`update ${table} set created_at = created_at - interval '1 hour'`)
  const texts: string[] = []
  mq.worker('t/#', { group: 'g', from: 'earliest' }, ({ text }) => void texts.push(text))
  relay()
  await drained()
  await expect.poll(() => texts.toSorted()).toEqual(['due before its cancellation', 'new', 'parent'])
  expect(await mq.group('g').job(job.id).status()).toMatchObject({ state: 'cancelled', attempt: 0 })
  expect(await mq.delayed('t/a').list()).toEqual([])
})

test.each(['commit', 'rollback'])('of two overlapping attempts, one has the effect: %s', async (end) => {
  const { outbox, mq, begin, commit, pool } = await setUp()
  await mq.publish('t/a', 1)
  const message = (await (await mq.subscribe('t/a', { group: 'g', from: 'earliest' })).next()).value!
  const [first, second] = [await begin(), await begin()]
  expect(await outbox.once(first, message)).toBe(true)
  const { headers, offset, timestamp } = message
  const waiting = outbox.once(second, { headers, offset, timestamp }, { group: 'g' })
  await expect.poll(async () => (await pool.query('select from pg_locks where not granted')).rowCount).toBe(1)
  await first.query(end)
  expect(await waiting).toBe(end === 'rollback')
  expect(await commit((client) => outbox.once(client, message, { group: 'other' }))).toBe(true)
  await message.ack()
})

test('a redriven message keeps its identity, and one with passed-on headers has its own', async () => {
  const { outbox, mq, commit, relay } = await setUp()
  const once = (message: GroupMessage) => commit((client) => outbox.once(client, message))
  const group = await mq.subscribe('t/a', { group: 'g', from: 'earliest' })
  const next = async () => (await group.next()).value as GroupMessage
  await commit((client) => outbox.publish(client, 't/a', 1, { timestamp: 1_700_000_000_000 }))
  relay()
  for (const _ of range(2)) {
    const first = await next()
    expect(await once(first)).toBe(true)
    await first.fail('no')
    await admin(mq).groups.redrive('g')
    const again = await next()
    expect(await once(again)).toBe(false)
    await again.ack()
    await mq.publish('t/a', 2, { headers: first.headers })
  }
})

test('once forgets the old messages of its own group', async () => {
  const { outbox, pool, schema, commit } = await setUp()
  const table = `${pg.escapeIdentifier(schema)}.gomq_handled`
  await pool.query(
    `insert into ${table} values ('g', 'old', now() - interval '31 days'), ('g', 'new', now() - interval '29 days'),
      ('other', 'of another program', now() - interval '31 days')`,
  )
  await commit((client) =>
    outbox.once(client, { offset: 1, timestamp: 2, headers: null } as GroupMessage, { group: 'g' }),
  )
  expect((await pool.query(`select message from ${table} order by 1`)).rows.map((row) => row.message)).toEqual([
    '1@2',
    'new',
    'of another program',
  ])
})

test('a repeated flow is dropped as a whole, also at the end of a round, but a child of another transaction stays', async () => {
  const { outbox, commit, relay, values } = await setUp()
  const flow = (name: string, others: string[] = []) =>
    commit(async (client) => {
      const after = [...others]
      for (const i of range(3)) after.push((await outbox.add(client, 'g', 't/child', `${name} ${i}`)).id)
      await outbox.add(client, 'g', 'parents', name, { after, unique: 'n' })
    })
  await flow('first')
  // A round has 1,000 rows, so it would end among the next children.
  await commit((client) => Promise.all(range(994).map((i) => outbox.publish(client, 'other', i))))
  await flow('second')
  const own = await commit((client) => outbox.add(client, 'g', 't/child', 'own'))
  await flow('third', [own.id])
  relay()
  expect(await values()).toEqual(['first 0', 'first 1', 'first 2', 'own'])
})

/** Adds children with this value, and a parent with the name `n`. `between` runs after each child. */
async function addFlow(
  outbox: Outbox,
  client: pg.Client,
  values: readonly unknown[],
  between: (i: number) => unknown = () => {},
): Promise<void> {
  const after: string[] = []
  for (const [i, value] of values.entries()) {
    after.push((await outbox.add(client, 'g', 't/child', value)).id)
    await between(i)
  }
  await outbox.add(client, 'g', 'parents', '', { after, unique: 'n' })
}

test.each([
  ['more rows than a round', range(2100), false],
  ['more bytes than a round', range(4).map((i) => `${i}`.repeat(200_000)), false],
  ['more rows than a round, written without marks as by release 0.4.0', range(2100), true],
])('a repeated flow is dropped as a whole with %s', async (_, children, isUnmarked) => {
  const { outbox, schema, commit, relay, values } = await setUp()
  for (const _ of range(2))
    await commit(async (client) => {
      await addFlow(outbox, client, children)
      const unmark = `update ${pg.escapeIdentifier(schema)}.gomq_outbox set cancels = null where cancels is not null`
      if (isUnmarked) await client.query(unmark)
    })
  relay()
  expect(await values()).toEqual(children)
})

test('a repeated flow is dropped as a whole with savepoints, cancellations and other transactions between its jobs', async () => {
  const { outbox, mq, commit, relay, values } = await setUp()
  const old = await mq.group('g').add('old', '')
  await commit((client) => addFlow(outbox, client, ['a', 'b', 'c']))
  await commit((client) =>
    addFlow(outbox, client, ['x', 'y', 'z'], async (i) => {
      await client.query('savepoint s')
      await outbox.publish(client, 't/own', i)
      await outbox.cancel(client, i === 0 ? { group: 'g', id: old.id } : await outbox.add(client, 'g', 'own', ''))
      await commit(async (other) => {
        for (const j of range(1100)) await outbox.publish(other, 'other', j)
      })
    }),
  )
  relay()
  expect(await values()).toEqual(['a', 'b', 'c', 0, 1, 2])
  expect(await old.status()).toMatchObject({ state: 'cancelled' })
})

test('a cancellation inside a repeated flow does not hit the next message with its id', async () => {
  const { outbox, mq, commit, relay, values } = await setUp()
  const later = { delayMs: 3_600_000, dedupeId: 'd' }
  for (const child of ['a', 'b'])
    await commit((client) =>
      addFlow(outbox, client, [child], async () => {
        await outbox.cancel(client, await outbox.publish(client, 'reminders', 'old', later))
        await outbox.publish(client, 'reminders', 'new', later)
      }),
    )
  relay()
  expect(await values()).toEqual(['a'])
  expect(await mq.delayed('reminders').list()).toHaveLength(1)
})

test.each(['a message', 'a job', 'a child'])(
  'a repeated flow is dropped as a whole if %s with a name is cancelled between its jobs',
  async (what) => {
    const { outbox, pool, mq, commit, relay, values } = await setUp()
    await commit((client) => addFlow(outbox, client, ['first']))
    await commit(async (client) => {
      const add = (value: string, options = {}) => outbox.add(client, 'g', 't/child', value, options)
      const after = [(await add('repeated')).id]
      const named =
        what === 'a message'
          ? await outbox.publish(client, 'reminders', '', { delayMs: 3_600_000, dedupeId: 'd' })
          : await add('cancelled', { unique: 'u' })
      if (what === 'a child') after.push((named as OutboxJob).id)
      await outbox.cancel(client, named)
      await outbox.add(client, 'g', 'parents', '', { after, unique: 'n' })
    })
    relay()
    expect(await values()).toEqual(['first'])
    expect([await mq.delayed('reminders').list(), await mq.delayed('t/child').list()]).toEqual([[], []])
    expect(await outbox.status(pool)).toMatchObject({ refused: 0 })
  },
)

test('a child that is cancelled inside its flow frees its name for the next child', async () => {
  const { outbox, pool, mq, commit, relay, values } = await setUp()
  const flow = () =>
    commit(async (client) => {
      const add = (value: string, options = {}) => outbox.add(client, 'g', 't/child', value, options)
      const children = [await add('a'), await add('old', { unique: 'u' })]
      await outbox.cancel(client, children[1]!)
      children.push(await add('new', { unique: 'u' }))
      return outbox.add(client, 'g', 'parents', 'parent', {
        after: children.map(({ id }) => id),
        unique: 'n',
        onChildFailure: 'run',
      })
    })
  const parent = await flow()
  relay()
  expect(await values()).toEqual(['a', 'new'])
  expect(await outbox.status(pool)).toMatchObject({ refused: 0 })
  mq.worker(['t/child', 'parents'], { group: 'g' }, ({ text }) => text)
  expect(await mq.group('g').job(parent.id).result()).toBe('parent')
})

test('a flow that is cancelled inside another frees its name, and takes its children along', async () => {
  const { outbox, pool, mq, commit, relay, values } = await setUp()
  const jobs = await commit(async (client) => {
    const add = async (value: string, options = {}) => (await outbox.add(client, 'g', 't/job', value, options)).id
    const [a, b] = [await add('a'), await add('b')]
    const old = await add('old', { after: [a], unique: 'n' })
    await outbox.cancel(client, { group: 'g', id: old })
    return [old, await add('new', { after: [b], unique: 'n' })]
  })
  relay()
  expect(await values()).toEqual(['a', 'b'])
  expect(await outbox.status(pool)).toMatchObject({ refused: 0 })
  const states = jobs.map(async (id) => (await mq.group('g').job(id).status()).state)
  expect(await Promise.all(states)).toEqual(['cancelled', 'blocked'])
})

test('rows of release 0.4.0 keep their order over savepoints, so no parent passes its child', async () => {
  const { outbox, schema, pool, mq, commit, relay, values } = await setUp()
  await pool.query(`create function unmark() returns trigger language plpgsql
    as 'begin new.cancels = null; return new; end'`)
  await pool.query(`create trigger unmark before insert on ${pg.escapeIdentifier(schema)}.gomq_outbox
    for each row execute function unmark()`)
  const top = await commit(async (client) => {
    const child = await outbox.add(client, 'g', 't/child', 'child')
    await outbox.publish(client, 't/own', 1)
    await client.query('savepoint s')
    await outbox.publish(client, 't/own', 2)
    const middle = await outbox.add(client, 'g', 'parents', 'middle', { after: [child.id] })
    await client.query('release s')
    return outbox.add(client, 'g', 'parents', 'top', { after: [child.id, middle.id], unique: 'n' })
  })
  relay()
  expect.soft(await values()).toEqual(['child', 1, 2])
  expect(await outbox.status(pool)).toMatchObject({ refused: 0 })
  mq.worker(['t/child', 'parents'], { group: 'g' }, ({ text }) => text)
  expect(await mq.group('g').job(top.id).result()).toBe('top')
})

test.each([
  ['the broker takes', 12, /^the flow of 13 jobs is refused as a whole: the transaction has 13 jobs of \d+ bytes/],
  ['the relay reads', 72, /^the flow of this job is spread over more than 128000 rows or 64 MiB/],
])('a flow that is larger than %s is set aside as a whole, and the rows among it go on', async (_, count, message) => {
  const { outbox, pool, commit, relay, values } = await setUp()
  const children = range(count).map(() => 'x'.repeat(1_000_000))
  await commit((client) => addFlow(outbox, client, children, (i) => outbox.publish(client, 't/own', i)))
  const refused: RefusedMessage[] = []
  relay({ onRefused: (each) => refused.push(each) })
  expect(await values()).toEqual(range(count))
  expect(await outbox.status(pool)).toMatchObject({ refused: count + 1 })
  expect(refused[0]!.error).toMatchObject({ code: 'LIMIT_EXCEEDED', message: expect.stringMatching(message) })
})
