import { connect, sharedClient } from '@gomq/client'
import { expect, onTestFinished, test, vi } from 'vitest'
import { createOutbox } from '../../../src/index.js'
import { RelayClaim } from '../../../src/relay/relay-claim.js'
import { type Setting, usePostgres } from '../harness/setting.js'

const setUp = usePostgres()

/** Starts a relay for the tables of `setting` with an outbox of its own, and collects its errors. */
function relayOf({ schema }: Setting, pool: object, mq: Setting['mq']) {
  const errors: string[] = []
  const relay = createOutbox({ schema }).relay(pool, mq, { pollMs: 20, onError: ({ message }) => errors.push(message) })
  onTestFinished(() => relay.close())
  return { errors, close: () => relay.close() }
}

function collectWarnings(): string[] {
  const warnings: string[] = []
  const spy = vi.spyOn(process, 'emitWarning').mockImplementation((text) => void warnings.push(String(text)))
  onTestFinished(() => spy.mockRestore())
  return warnings
}

const addClip = ({ commit, outbox, mq }: Setting) => commit((tx) => outbox.add(tx, mq.queue('clips'), 1))
const clipsAt = async ({ mq }: Setting) => (await mq.queue('clips').counts()).queued

test('of two relays that start together for two logs, the later one is refused, also with a quicker pool', async () => {
  const [video, mail] = [await setUp(), await setUp()]
  await addClip(video)
  const slowPool = video.poolOf(`${video.server.url}?options=-c%20post_auth_delay%3D1`)
  const first = relayOf(video, slowPool, video.mq)
  const second = relayOf(video, video.pool, mail.mq)
  await expect.poll(() => second.errors).toEqual([expect.stringMatching(/stopped.*another cluster.*schema }\)$/)])
  await video.drained()
  await first.close()
  await addClip(video)
  await video.relayAll()
  expect([await clipsAt(video), await clipsAt(mail), first.errors, second.errors.length]).toEqual([2, 0, [], 1])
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
  const relays = [
    relayOf(video, video.pool, video.mq),
    relayOf(video, video.pool, video.mq),
    relayOf(mail, mail.pool, mail.mq),
    relayOf(video, otherPool, mail.mq),
  ]
  await Promise.all([addClip(video), addClip(mail)])
  await expect.poll(async () => [await clipsAt(video), await clipsAt(mail)]).toEqual([1, 2])
  expect(relays.flatMap(({ errors }) => errors)).toEqual([])
})

test.each(['relay', 'client'])('once the first %s is closed, another log gets the rows, with a hint', async (what) => {
  const [video, mail] = [await setUp(), await setUp()]
  const first = relayOf(video, video.pool, video.mq)
  await addClip(video)
  await video.drained()
  await (what === 'relay' ? first : video.mq).close()
  const warnings = collectWarnings()
  relayOf(video, video.pool, mail.mq)
  await expect.poll(() => clipsAt(mail)).toBe(1)
  expect(warnings).toEqual([expect.stringMatching(/lacks 1 rows.*another cluster.*its own schema/)])
})

test('a relay that cannot reach its database holds up no other', async () => {
  const [video, mail] = [await setUp(), await setUp()]
  relayOf(video, video.poolOf(Object.assign(new URL(video.server.url), { pathname: '/missing' }).href), mail.mq)
  relayOf(video, video.pool, video.mq)
  await addClip(video)
  await expect.poll(() => clipsAt(video)).toBe(1)
})

test('a later relay for another log is refused after a restart of the database', async () => {
  const [video, mail] = [await setUp(), await setUp()]
  for (const pool of [video.pool, mail.pool]) pool.on('error', () => {})
  await addClip(video)
  relayOf(video, video.pool, video.mq)
  await video.drained()
  // Without its broker, the first relay does not look at the database again.
  await video.broker.crash()
  await video.server.restart()
  const second = relayOf(video, video.pool, mail.mq)
  await expect.poll(() => second.errors).toContainEqual(expect.stringContaining('has stopped'))
  expect(await clipsAt(mail)).toBe(0)
})

test('a later relay waits while an earlier one that had such tables does not reach its database', async () => {
  const [video, mail] = [await setUp(), await setUp()]
  for (const pool of [video.pool, mail.pool]) pool.on('error', () => {})
  await video.pool.query('create role earlier superuser login')
  await addClip(video)
  relayOf(video, video.poolOf(Object.assign(new URL(video.server.url), { username: 'earlier' }).href), video.mq)
  await video.drained()
  await video.pool.query('alter role earlier nologin')
  await video.server.restart()
  const second = relayOf(video, video.pool, mail.mq)
  await expect.poll(() => second.errors).toContainEqual(expect.stringContaining('waits until'))
  await video.pool.query('alter role earlier login')
  await expect.poll(() => second.errors).toContainEqual(expect.stringContaining('has stopped'))
  expect(await clipsAt(mail)).toBe(0)
})

test('a later relay waits for an earlier one whose broker is away, and is refused when that is back', async () => {
  const [video, mail] = [await setUp(), await setUp()]
  await addClip(video)
  await video.broker.crash()
  const unconnected = sharedClient(video.broker.url)
  onTestFinished(() => unconnected.close())
  relayOf(video, video.pool, unconnected)
  const second = relayOf(video, video.pool, mail.mq)
  const waits = expect.stringMatching(/waits until an earlier relay.*its own schema/)
  await expect.poll(() => second.errors).toEqual([waits])
  await video.broker.start()
  await expect.poll(() => second.errors).toEqual([waits, expect.stringContaining('has stopped')])
  await video.drained()
  expect([await clipsAt(video), await clipsAt(mail)]).toEqual([1, 0])
})

test('a relay replaces an unclosed one whose client for the same address is dead', async () => {
  const video = await setUp()
  const dead = sharedClient(video.broker.url)
  onTestFinished(() => dead.close())
  vi.spyOn(dead, 'isConnected', 'get').mockReturnValue(false)
  relayOf(video, video.pool, dead)
  await using mq = await connect(video.broker.url)
  const second = relayOf(video, video.pool, mq)
  await addClip(video)
  await video.drained()
  expect([await clipsAt(video), second.errors]).toEqual([1, []])
})

test('add warns of a queue whose log the relay of its schema does not serve', async () => {
  const [video, mail] = [await setUp(), await setUp()]
  const warnings = collectWarnings()
  video.relay()
  await addClip(video)
  expect(warnings).toEqual([])
  await video.commit((tx) => video.outbox.add(tx, mail.mq.queue('emails'), 1))
  expect(warnings).toEqual([expect.stringMatching(/"emails" belongs to a client of another cluster.*own schema/)])
})

test('two relays of one log go on when only one of them has heard that its broker was replaced', () => {
  const runs = { a: 'old', b: 'old' }
  const [first, second] = (['a', 'b'] as const).map((host) => {
    const mq = {
      isConnected: true,
      [Symbol.for('gomq.member.fencePort')]: { connack: () => ({ logRuns: [{ id: runs[host], startOffset: 0 }] }) },
      [Symbol.for('gomq.member.access')]: { addresses: () => [{ host, port: 1 }] },
    }
    const claim = new RelayClaim('replaced', {}, mq as never, { identify: async () => undefined, onWait() {} })
    onTestFinished(() => claim.release())
    return () => claim.handleDatabase({ instance: 'one', lineage: 'one' })
  })
  expect([first!(), second!()]).toEqual([true, true])
  runs.a = 'new'
  expect([first!(), second!()]).toEqual([true, true])
})
