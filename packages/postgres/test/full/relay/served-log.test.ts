import { connect } from '@gomq/client'
import { expect, onTestFinished, test, vi } from 'vitest'
import { createOutbox, type RelayOptions } from '../../../src/index.js'
import { type Setting, usePostgres } from '../harness/setting.js'

const setUp = usePostgres()
const REFUSED = expect.stringMatching(
  /^nothing is sent to .* serves another cluster, through a relay to 127.*own schema/,
)

/** Starts a relay for the tables of `setting` with an outbox of its own, and collects its errors. */
function relayOf({ schema, pool: own }: Setting, mq: Setting['mq'], pool: object = own, how: RelayOptions = {}) {
  const errors: string[] = []
  const onError = ({ message }: Error) => errors.push(message)
  const relay = createOutbox({ schema }).relay(pool, mq, { pollMs: 20, onError, ...how })
  onTestFinished(() => relay.close())
  return { errors, close: () => relay.close() }
}

function collectWarnings(): string[] {
  const warnings: string[] = []
  const spy = vi.spyOn(process, 'emitWarning').mockImplementation((text) => void warnings.push(String(text)))
  onTestFinished(() => spy.mockRestore())
  return warnings
}

const addClip = ({ commit, outbox }: Setting) => commit((tx) => outbox.add(tx, { queue: 'clips' }, 1))
const sendClip = (setting: Setting) => addClip(setting).then(setting.drained)
const clipsAt = async ({ mq }: Setting) => (await mq.queue('clips').counts()).queued

/** Waits for two further refusals, so that a whole round has begun since the call. */
async function refusesAgain({ errors }: { readonly errors: string[] }): Promise<void> {
  const count = errors.length
  await expect.poll(() => errors.slice(count)).toEqual(expect.arrayContaining([REFUSED]))
  await expect.poll(() => errors.length).toBeGreaterThan(count + 1)
}

test('an unrelated broker gets the new rows at once, and the sent ones only by resend', async () => {
  const [old, fresh] = [await setUp(), await setUp()]
  const { outbox, pool } = old
  await addClip(old)
  await old.relayAll()
  const warnings = collectWarnings()
  const first = relayOf(old, fresh.mq)
  await sendClip(old)
  await first.close()
  expect(warnings).toEqual([expect.stringMatching(/^1 rows .* another broker.*outbox\.resend\(pool, mq\)/)])
  // The tables name the new log by now, and still know that the row is not its own.
  await fresh.broker.crash()
  await fresh.broker.start()
  const second = relayOf(old, fresh.mq)
  await sendClip(old)
  expect([await clipsAt(fresh), await outbox.status(pool)]).toMatchObject([2, { withheld: 1 }])
  expect(await outbox.metrics(pool)).toMatch(/^gomq_outbox_withheld_rows.* 1$/m)

  expect([await outbox.resend(pool, fresh.mq), await outbox.resend(pool, fresh.mq)]).toEqual([1, 0])
  await old.drained()
  expect([await clipsAt(fresh), await outbox.status(pool), second.errors]).toMatchObject([3, { withheld: 0 }, []])
})

test('a relay to another log sends nothing, and does not take over while the first is being deployed', async () => {
  const [video, mail] = [await setUp(), await setUp()]
  // It renews its lease also between two polls.
  const first = relayOf(video, video.mq, video.pool, { pollMs: 3_600_000 })
  await sendClip(video)
  const stray = relayOf(video, mail.mq)
  const renewal = async () => (await video.pool.query(`select renewed_at::text from ${video.table('leases')}`)).rows
  await refusesAgain(stray)
  await expect.poll(renewal).not.toEqual(await renewal())
  await refusesAgain(stray)
  await expect(video.outbox.resend(video.pool, mail.mq)).rejects.toMatchObject({ message: REFUSED })
  await first.close()
  await addClip(video)
  await refusesAgain(stray)
  const next = relayOf(video, video.mq)
  await video.drained()
  expect([await clipsAt(video), await clipsAt(mail), first.errors, next.errors]).toEqual([2, 0, [], []])
})

test('a relay keeps the tables while its broker is away, and until it is closed', async () => {
  const [video, mail] = [await setUp(), await setUp()]
  const first = relayOf(video, video.mq)
  await sendClip(video)
  await video.broker.crash()
  const leases = async () => (await video.pool.query(`select is_connected from ${video.table('leases')}`)).rows
  await expect.poll(leases).toEqual([{ is_connected: false }])
  await addClip(video)
  await refusesAgain(relayOf(video, mail.mq))
  expect(await clipsAt(mail)).toBe(0)
  await first.close()
  await video.drained()
  expect(await clipsAt(mail)).toBe(1)
})

test('a relay whose client is closed releases the tables', async () => {
  const [video, mail] = [await setUp(), await setUp()]
  relayOf(video, video.mq)
  await sendClip(video)
  await video.mq.close()
  relayOf(video, mail.mq)
  await sendClip(video)
  expect(await clipsAt(mail)).toBe(1)
})

test.each([
  ['connection has ended', `0, now() + interval '1 hour'`],
  ['time is over', `pg_backend_pid(), now() - interval '16 s'`],
])('the lease of a killed relay holds up no other if its %s', async (_, lease) => {
  const [video, mail] = [await setUp(), await setUp()]
  await addClip(video)
  await video.relayAll()
  const columns = '(relay, address, backend_pid, renewed_at)'
  await video.commit((tx) => tx.query(`insert into ${video.table('leases')} ${columns} values ('r', 'a', ${lease})`))
  const { errors } = relayOf(video, mail.mq)
  await sendClip(video)
  expect([await clipsAt(mail), errors]).toEqual([1, []])
})

test('a relay that has lost its lease sends nothing once the tables serve another log', async () => {
  const [video, mail] = [await setUp(), await setUp()]
  const first = relayOf(video, video.mq)
  await sendClip(video)
  await video.commit(async (tx) => {
    await tx.query(`update ${video.table('log')} set runs = '{other}'`)
    await tx.query(`insert into ${video.table('leases')} (relay, address, renewed_at)
      values ('r', '127.0.0.9:1', now() + interval '1 hour')`)
    await video.outbox.add(tx, { queue: 'clips' }, 1)
  })
  await refusesAgain(first)
  expect([await clipsAt(video), await clipsAt(mail)]).toEqual([1, 0])
})

test('relays may share a log, or use another schema, or the same schema of another database', async () => {
  const [video, mail] = [await setUp(), await setUp()]
  await video.pool.query('create database other')
  const otherPool = video.poolOf(Object.assign(new URL(video.server.url), { pathname: '/other' }).href)
  await video.outbox.migrate(otherPool)
  const client = await otherPool.connect()
  await client.query('begin')
  await video.outbox.add(client, mail.mq.queue('clips'), 1)
  await client.query('commit')
  client.release()
  await using second = await connect(video.broker.url)
  const relays = [
    relayOf(video, video.mq),
    relayOf(video, second),
    relayOf(mail, mail.mq),
    relayOf(video, mail.mq, otherPool),
  ]
  await Promise.all([addClip(video), addClip(mail)])
  await expect.poll(async () => [await clipsAt(video), await clipsAt(mail)]).toEqual([1, 2])
  expect(relays.flatMap(({ errors }) => errors)).toEqual([])
})

test('a running relay withholds the rows of a copy that replaces its tables of release 0.13.0', async () => {
  const setting = await setUp()
  const { pool, table, mq } = setting
  await pool.query(`drop table ${table('log')}, ${table('leases')}`)
  const warnings = collectWarnings()
  const { errors } = relayOf(setting, mq)
  await sendClip(setting)
  await pool.query(`alter table ${table('outbox')} rename entry to away`)
  await expect.poll(() => errors).not.toEqual([])
  await pool.query(`update ${table('sent')} set log_run = 'other'; alter table ${table('outbox')} rename away to entry`)
  await sendClip(setting)
  expect(warnings.slice(1)).toEqual([expect.stringContaining('were sent to another broker')])
})

test.each([true, false])('tables of release 0.13.0 withhold their rows too; migrated: %s', async (isMigrated) => {
  const [old, fresh] = [await setUp(), await setUp()]
  const { outbox, pool, table } = old
  await addClip(old)
  await old.relayAll()
  await pool.query(`drop table ${table('log')}, ${table('leases')}`)
  // An open transaction of a writer does not hold up the upgrade.
  const writer = await old.begin()
  await outbox.publish(writer, 't/a', 1)
  if (isMigrated) await outbox.migrate(pool)
  await writer.query('rollback')
  const warnings = collectWarnings()
  for (const count of [1, 2]) {
    const relay = relayOf(old, fresh.mq)
    await sendClip(old)
    await relay.close()
    expect([await clipsAt(fresh), relay.errors]).toEqual([count, []])
  }
  expect(warnings.some((text) => text.includes('run outbox.migrate'))).toBe(!isMigrated)
  expect(await outbox.resend(pool, fresh.mq)).toBe(1)
})
