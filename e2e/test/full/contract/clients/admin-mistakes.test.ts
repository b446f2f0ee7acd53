import { connect } from '@gomq/client'
import { admin } from '@gomq/client/admin'
import { expect, test } from 'vitest'
import { allOf } from '../../../support/clients/all-of.js'
import { ROOT } from '../../../support/clients/users.js'
import { embeddedBroker } from '../../../support/processes/embedded-broker.js'

const INVALID = { code: 'INVALID_ARGUMENT' }

/** Calls a method as a program in JavaScript may. */
const untyped = async (resource: object, method: string, ...args: unknown[]) =>
  (resource as Record<string, (...args: unknown[]) => unknown>)[method]!(...args)

test('a dry run or a setting in the wrong place is refused, and changes nothing', async () => {
  const { groups, policies } = admin((await embeddedBroker()).url)
  const before = await groups.set('g', { filters: ['jobs'] })

  for (const call of [
    () => untyped(policies, 'set', 'jobs', { maxAgeMs: 1 }, { dryRun: true }),
    () => untyped(policies, 'set', 'jobs', Object.create({ dryRun: true })),
    () => untyped(groups, 'pause', 'g', { maxAttempts: 7 }),
    () => untyped(groups, 'resume', 'other', { filters: ['jobs'] }),
  ])
    await expect(call()).rejects.toMatchObject(INVALID)

  expect(await allOf(policies.list())).toEqual([])
  expect(await allOf(groups.list())).toEqual([before])
})

test('a schedule publishes bytes as they are, and refuses what JSON would change', async () => {
  await using mq = await connect((await embeddedBroker()).url)
  const { schedules, messages } = admin(mq)
  const settings = { topic: 'jobs', everyMs: '1d' }
  await schedules.set('s', { ...settings, body: Buffer.from('hi') })
  const { lastOffset } = await schedules.run('s')
  expect(await allOf(messages.read('jobs'))).toMatchObject([{ offset: lastOffset, value: 'hi' }])
  for (const body of [new Map([['a', 1]]), { nested: Buffer.from('hi') }])
    await expect(schedules.set('s', { ...settings, body })).rejects.toMatchObject(INVALID)
})

test('a seek does not lose a dead letter that retention has removed from its topic', async () => {
  await using mq = await connect((await embeddedBroker({ 'clean-interval-ms': '100' })).url)
  const { groups, policies } = admin(mq)
  const worker = mq.worker('jobs', { group: 'g' }, (job) => job.fail('hopeless'))
  await worker.ready
  const { offset } = await mq.publish('jobs', 'x')
  await expect.poll(() => groups.get('g')).toMatchObject({ dead: 1 })
  await worker.close()
  expect(await groups.seek('g', 'earliest', { dryRun: true })).toMatchObject({ lag: 1 })
  await policies.set('jobs', { maxAgeMs: 1 })
  await expect.poll(async () => (await policies.get('jobs')).before).toBeGreaterThan(offset)

  await expect(groups.seek('g', 'earliest')).rejects.toMatchObject(INVALID)
  await policies.delete('jobs')
  await expect(groups.seek('g', 'earliest')).rejects.toMatchObject(INVALID)

  expect(await groups.redrive('g')).toMatchObject({ redriven: 1 })
  expect(await groups.get('g')).toMatchObject({ lag: 1, waiting: 0, dead: 0 })
  await expect(groups.seek('g', 'earliest')).rejects.toMatchObject(INVALID)
  expect(await groups.seek('g', { offset: offset + 1 })).toMatchObject({ lag: 0 })
})

test("the dry run of a topic's deletion counts its delayed messages", async () => {
  await using mq = await connect((await embeddedBroker()).url)
  await mq.publish('later', 'x'.repeat(500), { delayMs: 3_600_000 })
  expect((await admin(mq).topics.delete('later', { dryRun: true })).deadBytes).toBeGreaterThan(50)
})

test('a user cannot read topics that it only administers as dead letters in a topic of its own', async () => {
  const { url } = await embeddedBroker()
  await admin(url).users.add(ROOT.name, { password: ROOT.password, administer: ['#'] })
  const root = admin(url, { username: ROOT.name, password: ROOT.password })
  const permissions = { administer: ['m/#'], subscribe: ['m/open', 'out'], publish: ['out'] }
  const { password } = await root.users.add('ann', permissions)
  const { groups } = admin(url, { username: 'ann', password: password! })
  const refused = { code: 'NOT_AUTHORIZED' }

  await groups.set('all', { filters: ['m/#'] })
  await expect(groups.set('all', { deadLetterTopic: 'out' })).rejects.toMatchObject(refused)
  await groups.set('some', { filters: ['m/open'], deadLetterTopic: 'out' })
  await expect(groups.set('some', { filters: ['m/#'] })).rejects.toMatchObject(refused)
})
