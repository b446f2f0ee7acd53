import { VirtualClock } from '@gomq/cluster/testing'
import { UserAuthorizer } from '@gomq/engine'
import { SeededRandom } from '@gomq/protocol/testing'
import { SimDisk } from '@gomq/storage/testing'
import { expect, onTestFinished, test, vi } from 'vitest'
import { DeadLetters } from '../../../../src/node/operations/groups/dead-messages.js'
import { DeadTallies } from '../../../../src/node/operations/groups/dead-tallies.js'
import { DeadTally, PART_LETTERS_MAX } from '../../../../src/node/operations/groups/dead-tally.js'
import { Requester } from '../../../../src/node/operations/requester.js'
import { VirtualBroker } from '../../../harness/virtual-broker.js'

const GROUP = { name: 'g', filters: ['a/#'] }

/** A broker with the group `g`. */
async function scene() {
  const random = new SeededRandom(1)
  const broker = await VirtualBroker.open({ disk: new SimDisk(random), clock: new VirtualClock(1e12), random })
  onTestFinished(() => broker.crash())
  await broker.call('setGroup', GROUP)
  /** Lets so many new messages die. @returns their offsets */
  async function kill(count: number, reason: string, topic = 'a/1', more = {}): Promise<number[]> {
    const messages = Array.from({ length: count }, () => ({ body: 'x' }))
    const { offset } = await broker.publish({ topic, messages, ...more })
    await fail(count, reason)
    return messages.map((_, i) => offset + i)
  }
  async function fail(count: number, reason: string): Promise<void> {
    for (let left = count; left > 0;) {
      const { items } = await broker.call('takeMessages', { name: 'g', max: 100, waitMs: 10_000 })
      await broker.call('settleMessages', { items: items.map(({ receipt }) => ({ receipt, outcome: 'dead', reason })) })
      left -= items.length
    }
    await broker.pass(200)
  }
  const tallies = new DeadTallies(broker.broker)
  /** The count of each kind. Checks that a count without memory finds the same. */
  async function counts(requester = new Requester()): Promise<Record<string, number>> {
    expect(await tallies.count('g', requester)).toEqual(await new DeadTallies(broker.broker).count('g', requester))
    const { causes } = await broker.call('getDeadCauses', { name: 'g' }, { requester })
    return Object.fromEntries(causes.map(({ kind, count }) => [kind, count]))
  }
  /** The number of dead letters that the work reads. */
  async function reads(work: () => Promise<unknown> = () => tallies.count('g', new Requester())): Promise<number> {
    using describe = vi.spyOn(DeadLetters.prototype, 'describe')
    await work()
    return describe.mock.calls.length
  }
  return { broker, kill, fail, tallies, counts, reads }
}

test('a repeated count reads only the parts in which a dead letter has come or left', async () => {
  const { broker, kill, fail, tallies, counts, reads } = await scene()
  const offsets = await kill(3 * PART_LETTERS_MAX + 10, 'down')
  const twice = () => Promise.all([1, 2].map(() => tallies.count('g', new Requester())))
  expect([await reads(twice), await reads()]).toEqual([offsets.length, 0])
  await kill(1, 'slow')
  expect(await reads()).toBe(11)
  await broker.call('redrive', { name: 'g', offsets: [offsets[PART_LETTERS_MAX]] })
  await fail(1, 'slow')
  expect(await reads()).toBe(PART_LETTERS_MAX)
  expect(await counts()).toEqual({ down: offsets.length - 1, slow: 2 })
  await broker.call('discard', { name: 'g', offsets: offsets.slice(0, 2 * PART_LETTERS_MAX) })
  expect(await reads()).toBe(0)
  expect(await counts()).toEqual({ down: PART_LETTERS_MAX + 10, slow: 1 })
})

test('the counts follow a seek, and a group that is deleted and created again', async () => {
  const { broker, kill, fail, counts } = await scene()
  await kill(PART_LETTERS_MAX + 1, 'down')
  expect(await counts()).toEqual({ down: PART_LETTERS_MAX + 1 })
  await broker.call('seekGroup', { name: 'g', to: 'earliest' })
  expect(await counts()).toEqual({})
  await fail(PART_LETTERS_MAX + 1, 'slow')
  expect(await counts()).toEqual({ slow: PART_LETTERS_MAX + 1 })
  await broker.call('deleteGroup', { name: 'g' })
  await broker.call('setGroup', GROUP)
  expect(await counts()).toEqual({})
  await kill(1, 'late')
  expect(await counts()).toEqual({ late: 1 })
})

test('the counts follow an erasure and the deletion of the dead letters, and keep no text of an error', async () => {
  const { broker, kill, tallies, counts } = await scene()
  await kill(2, 'down')
  const offsets = await kill(1, 'secret')
  expect(await counts()).toEqual({ down: 2, secret: 1 })
  expect(JSON.stringify([...(await tallies.count('g', new Requester())).kinds])).not.toMatch('secret')
  await broker.call('eraseMessages', { filter: 'a/#', offsets })
  expect(await counts()).toEqual({ down: 2 })
  await broker.call('deleteTopic', { topic: 'dead/g' })
  expect(await counts()).toEqual({ '': 2 })
})

test('a message that stands in for its deleted dead letter no longer names its topic when it has expired', async () => {
  const { broker, kill } = await scene()
  await kill(1, 'down', 'a/1', { ttlMs: 60_000 })
  await broker.call('deleteTopic', { topic: 'dead/g' })
  const topicsOf = async () => (await broker.call('getDeadCauses', { name: 'g' })).causes.map(({ topics }) => topics)
  expect(await topicsOf()).toEqual([['a/1']])
  await broker.pass(60_000)
  expect(await topicsOf()).toEqual([[]])
})

test('each user has the counts that its current permissions allow', async () => {
  const { broker, kill, counts } = await scene()
  await kill(2, 'down')
  await kill(1, 'secret', 'a/2')
  await broker.call('setGroup', { name: 'g', filters: ['a/1'] })
  await broker.call('addUser', { name: 'root', subscribe: ['#'], administer: ['#'] })
  await broker.call('addUser', { name: 'ann', subscribe: ['a/1', 'dead/#'] })
  const authorizer = new UserAuthorizer(broker.broker.users!)
  const as = (name: string) => new Requester(authorizer, authorizer.identify(name, null))
  expect(await counts(as('root'))).toEqual({ down: 2, secret: 1 })
  expect(await counts(as('ann'))).toEqual({ down: 2, '': 1 })
  await broker.call('changeUser', { name: 'ann', subscribe: ['#'] })
  expect(await counts(as('ann'))).toEqual({ down: 2, secret: 1 })
})

test('a new term as leader begins a new tally, and ends the watch of the old one', async () => {
  const { broker, kill, reads } = await scene()
  await kill(2, 'down')
  const { listing } = broker.broker
  const close = vi.fn()
  vi.spyOn(listing, 'watchDead').mockReturnValue(close)
  await reads()
  vi.spyOn(broker.broker, 'listing', 'get').mockReturnValue(new Proxy<typeof listing>(listing, { get: boundMember }))
  expect([await reads(), close.mock.calls.length]).toEqual([2, 1])
})

function boundMember(target: object, name: string | symbol): unknown {
  const member = Reflect.get(target, name)
  return typeof member === 'function' ? member.bind(target) : member
}

test('tallies that are too large together are forgotten, the one that was used longest ago first', async () => {
  const { kill, tallies, reads } = await scene()
  await kill(2, 'down')
  using _ = vi.spyOn(DeadTally.prototype, 'bytes', 'get').mockReturnValue(12 * 1024 * 1024)
  const readsOf = (user: string) => reads(() => tallies.count('g', new Requester(undefined, { user })))
  const found: number[] = []
  for (const user of 'abacab') found.push(await readsOf(user))
  expect(found).toEqual([2, 2, 0, 2, 0, 2])
})

test('a part is read again if it has not fitted, or had a dead letter that was too new', async () => {
  const { broker, kill, reads } = await scene()
  await kill(2, 'down')
  const tally = new DeadTally(broker.broker.listing, 'g')
  const newReader = () => new DeadLetters(broker.broker, new Requester())
  const countOf = async (before: number, fits: boolean) =>
    (await tally.count({ before, nowMs: 1, newReader, mayKeep: () => fits })).count
  const { bytes } = tally
  expect([await countOf(0, true), await countOf(1000, false), tally.bytes]).toEqual([0, 2, bytes])
  expect([await reads(() => countOf(1000, true)), await reads(() => countOf(1000, true))]).toEqual([2, 0])
  expect(tally.bytes).toBeGreaterThan(bytes)
})

test('a kind is listed although its first messages have left since the count', async () => {
  const { broker, kill } = await scene()
  const last = (await kill(101, 'down')).at(-1)
  await broker.call('getDeadCauses', { name: 'g' })
  const { listing } = broker.broker
  const deadAt = listing.deadAt.bind(listing)
  vi.spyOn(listing, 'deadAt').mockImplementation((name, offset) => (offset === last ? deadAt(name, offset) : undefined))
  const { causes } = await broker.call('getDeadCauses', { name: 'g' })
  expect(causes).toMatchObject([{ kind: 'down', messages: [{ offset: last }] }])
})

test('a part that changes while it is read is read again', async () => {
  const { broker, kill, reads } = await scene()
  await kill(2, 'down')
  const watch = vi.spyOn(broker.broker.listing, 'watchDead')
  const tally = new DeadTally(broker.broker.listing, 'g')
  const newReader = () => {
    watch.mock.lastCall![1](0, 1)
    return new DeadLetters(broker.broker, new Requester())
  }
  const count = () => tally.count({ before: 1000, nowMs: 1, newReader, mayKeep: () => true })
  expect([await reads(count), await reads(count)]).toEqual([2, 2])
})
