import { expect, onTestFinished, test, vi } from 'vitest'
import { createOutbox } from '../../src/index.js'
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
  await expect.poll(() => second.errors).toEqual([expect.stringMatching(/another cluster.*its own schema/)])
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

test('add warns of a queue whose log the relay of its schema does not serve', async () => {
  const [video, mail] = [await setUp(), await setUp()]
  const warnings = collectWarnings()
  video.relay()
  await addClip(video)
  expect(warnings).toEqual([])
  await video.commit((tx) => video.outbox.add(tx, mail.mq.queue('emails'), 1))
  expect(warnings).toEqual([expect.stringMatching(/"emails" belongs to a client of another cluster.*own schema/)])
})
