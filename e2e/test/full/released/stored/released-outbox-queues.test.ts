import { once } from 'node:events'
import { connect } from '@gomq/client'
import { createOutbox } from '@gomq/postgres'
import { expect, test } from 'vitest'
import { isSince } from '../../../../releases/versions.js'
import { BrokerProcess } from '../../../support/processes/broker-process.js'
import type { Database } from '../../../support/processes/database.js'
import { HostedBroker } from '../../../support/released/hosted-broker.js'
import {
  type AddJob,
  echo,
  echoOf,
  HOUR_MS,
  leaveWaitingJobs,
  SETTINGS,
  VARIANTS,
  workOffWaitingJobs,
} from '../../../support/released/queue-jobs.js'
import { isMissing, pack, Release, unpacked } from '../../../support/released/release.js'
import { sharedDatabase } from '../../../support/released/shared-database.js'
import { releasesWith } from '../../../support/released/stored-files.js'

const emptyDatabase = sharedDatabase()

const ARCHIVE = 'queues-outbox'
/** Too large for the broker that gets it first. */
const LARGE = '.'.repeat(5000)
const VALUES = Object.keys(VARIANTS)

interface LeftOutbox {
  readonly writtenAtMs: number
  readonly sql: string
  /** The rows of each table, as JSON. */
  readonly rows: Readonly<Record<string, string>>
  /** The ids of the jobs of each queue. */
  readonly ids: Readonly<Record<string, string[]>>
}

async function write(version: string, { pool, commit, drained }: Database): Promise<void> {
  using release = new Release(version)
  await using broker = await BrokerProcess.start({ main: release.broker, args: ['--message-bytes-max', '4KiB'] })
  const mq = await (await release.client()).connect(broker.url)
  const outbox = (await release.postgres()).createOutbox()
  await outbox.migrate(pool)
  const ids: Record<string, string[]> = {}
  const add: AddJob = async (queue, value, options) => {
    const job = await commit((tx) => outbox.add(tx, { queue, ...SETTINGS }, value, options))
    ids[queue] = [...(ids[queue] ?? []), job.id]
    return job
  }
  for (const value of VALUES) await add('sent', value, VARIANTS[value])
  await add('refused', LARGE)
  const relay = outbox.relay(pool, mq, { onRefused: () => {} })
  await drained(outbox)
  await relay.close()
  const addForeign = () => mq.queue('foreign').add('foreign', { unique: 'one' })
  await addForeign()
  await add('borrowing', 'parent', { after: [(await add('borrowing', 'own')).id, await addForeign()] })
  await mq.close()
  await broker.stop()
  for (const [i, value] of VALUES.entries()) {
    await add('sent', value, VARIANTS[value])
    const child = await add('unsent', value, VARIANTS[value])
    await add('delayed', value, { ...VARIANTS[value], delayMs: HOUR_MS })
    const { id } = await add('cancelled', value, VARIANTS[value])
    await add('parent', value, { ...VARIANTS[value], after: [ids['sent']![i]!, child.id, id], onChildFailure: 'run' })
    await commit((tx) => outbox.cancel(tx, { queue: 'cancelled', id }))
  }
  await add('limited', 'slow', { attemptTimeoutMs: 20, maxAttempts: 1 })
  const after = [ids['limited']![0]!]
  for (const onChildFailure of ['wait', 'fail'] as const) await add('strict', 'parent', { after, onChildFailure })
  await leaveWaitingJobs('waiting', add)
  const rows: Record<string, string> = {}
  for (const { name } of (await pool.query("select tablename as name from pg_tables where schemaname = 'gomq'")).rows)
    rows[`gomq.${name}`] = (
      await pool.query(`select coalesce(json_agg(t), '[]')::text as r from gomq.${name} t`)
    ).rows[0].r
  await pool.query('drop schema gomq cascade')
  pack(version, ARCHIVE, broker.dataDirectory, { writtenAtMs: Date.now(), sql: outbox.sql, rows, ids })
}

/** Fills the tables as if their rows had just been written. */
async function load({ pool }: Database, { sql, rows, writtenAtMs }: LeftOutbox): Promise<void> {
  await pool.query(sql)
  const ageMs = Date.now() - writtenAtMs
  for (const [table, json] of Object.entries(rows)) {
    await pool.query(`delete from ${table}`)
    await pool.query(
      `insert into ${table} overriding system value select * from json_populate_recordset(null::${table}, $1)`,
      [json.replace(/\d{4}-\d\d-\d\dT[^"]+/g, (time) => new Date(Date.parse(time) + ageMs).toISOString())],
    )
  }
  await pool.query("select setval(pg_get_serial_sequence('gomq.gomq_outbox', 'seq'), max(seq)) from gomq.gomq_outbox")
}

test.for(releasesWith('queues-outbox'))(
  'the sent, unsent and refused jobs of queues in an outbox of release %s run once, with their traits',
  async (version, context) => {
    const database = await emptyDatabase(context)
    const { pool, drained } = database
    if (isMissing(version, ARCHIVE)) await write(version, database)
    const { folder: dataDirectory, left } = unpacked<LeftOutbox>(version, ARCHIVE)
    await load(database, left)
    await using broker = await HostedBroker.start(dataDirectory, left)
    await using mq = await connect(broker.url)
    const outbox = createOutbox()
    await outbox.migrate(pool)
    const queues = ['sent', 'refused', 'unsent', 'delayed', 'parent', 'cancelled']
    const jobsIn = (queue: string) => left.ids[queue]!.map((id) => outbox.job(pool, mq, { queue, id }))
    const states = () => Promise.all(queues.map(async (queue) => (await jobsIn(queue)[0]!.status()).state))
    expect(await states()).toEqual(['queued', 'refused', 'unsent', 'unsent', 'unsent', 'cancelled'])

    expect(await outbox.retry(pool)).toBe(1)
    const relay = outbox.relay(pool, mq)
    await drained(outbox)
    await relay.close()
    expect(await outbox.status(pool), 'the sent rows are those of this log').toMatchObject({ withheld: 0 })
    expect(await states()).toEqual(['queued', 'queued', 'queued', 'delayed', 'blocked', 'cancelled'])

    await broker.restart({ writtenAtMs: left.writtenAtMs + 3 * HOUR_MS })
    for (const queue of queues) mq.queue(queue).work(echo)
    await workOffWaitingJobs(mq, 'waiting')
    const ends = queues.map((queue) => Promise.all(jobsIn(queue).map((job) => job.result().catch(({ code }) => code))))
    const echoes = VALUES.map((value) => echoOf(value))
    expect(await Promise.all(ends)).toEqual([
      [...echoes, ...echoes],
      [echoOf(LARGE)],
      echoes,
      echoes,
      VALUES.map((value) => echoOf(value, 1, ['done', 'done', 'cancelled'])),
      VALUES.map(() => 'JOB_CANCELLED'),
    ])
    expect(await mq.queue('sent').counts(), 'two were duplicates').toMatchObject({ done: 4, queued: 0 })
    if (!isSince(version, '0.6.0')) return
    mq.queue('limited').work(({ signal }) => once(signal, 'abort'))
    await expect(jobsIn('limited')[0]!.result()).rejects.toThrow('20 ms')
    if (!isSince(version, '0.7.0')) return
    mq.queue('strict').work(echo)
    const [waiting, failing] = jobsIn('strict')
    await expect(failing!.result()).rejects.toMatchObject({ code: 'JOB_DEAD' })
    expect(await waiting!.status()).toMatchObject({ state: 'blocked' })
    if (!isSince(version, '0.8.0')) return
    const [own, parent] = left.ids['borrowing']!.map((id) => mq.queue('borrowing').job(id))
    await parent!.cancel({ children: true })
    await expect.poll(() => own!.status()).toMatchObject({ state: 'cancelled' })
    expect(await mq.queue('foreign').counts()).toMatchObject({ queued: 1 })
  },
)
