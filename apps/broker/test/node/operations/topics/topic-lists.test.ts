import { VirtualClock } from '@gomq/cluster/testing'
import { SeededRandom } from '@gomq/protocol/testing'
import { SimDisk } from '@gomq/storage/testing'
import { expect, onTestFinished, test, vi } from 'vitest'
import { startBroker } from '../../../harness/broker-process.js'
import { allItems, type HttpTarget, publish } from '../../../harness/http-client.js'
import { VirtualBroker } from '../../../harness/virtual-broker.js'

/** Names of the levels below a prefix: `eu` for a topic, `eu/` for one with topics below, `eu|eu/` for both. */
async function levels(broker: HttpTarget, under: string, limit: number): Promise<string[]> {
  const items = await allItems(broker, `/v1/topics/tree?under=${encodeURIComponent(under)}`, limit)
  return items.map(({ name, topic, isTopic, hasLevels }) => {
    expect(topic).toBe(under + name)
    return [isTopic ? name : [], hasLevels ? `${name}/` : []].flat().join('|')
  })
}

test('topics form a tree, whose levels are returned page by page', async () => {
  const broker = await startBroker()
  const topics = [
    'orders',
    'orders/eu',
    'orders/eu/paid',
    'orders/eu-x',
    'orders/us/paid',
    'orders//odd',
    '/slash',
    'z',
  ]
  for (const topic of topics) await publish(broker, { topic, body: 'x' })
  for (const limit of [1, 2, 100]) {
    expect(await levels(broker, '', limit)).toEqual(['/', 'orders|orders/', 'z'])
    expect(await levels(broker, 'orders/', limit)).toEqual(['/', 'eu|eu/', 'eu-x', 'us/'])
    expect(await levels(broker, 'orders//', limit)).toEqual(['odd'])
    expect(await levels(broker, 'nothing/', limit)).toEqual([])
  }
})

/** A broker with a retained message in each of these topics. */
async function retaining(topics: readonly string[]): Promise<VirtualBroker> {
  const random = new SeededRandom(1)
  const broker = await VirtualBroker.open({ disk: new SimDisk(random), clock: new VirtualClock(1e12), random })
  onTestFinished(() => broker.crash())
  for (const topic of topics) await broker.publish({ topic, body: 'x', retain: true })
  return broker
}

test('a page checks only the topics that add a level to it, and leaves the retained ones below a known level', async () => {
  const broker = await retaining(Array.from({ length: 200 }, (_, i) => `devices/${i}/state`))
  const { listing } = broker.broker
  const checks = vi.spyOn(listing, 'ownFloorOf')
  const retained = listing.retained.bind(listing)
  let walked = 0
  vi.spyOn(listing, 'retained').mockImplementation(function* (wantsMore) {
    for (const entry of retained(wantsMore)) {
      walked++
      yield entry
    }
  })
  expect((await broker.call('listTopicLevels', { limit: '1' })).items).toMatchObject([{ name: 'devices' }])
  expect((await broker.call('listTopicLevels', { under: 'dead/mqtt/' })).items).toEqual([])
  expect([checks.mock.calls.length, walked]).toEqual([0, 2])
})

test('the retained topics alone give all levels', async () => {
  const broker = await retaining(['a/x/1', 'a/x/2', 'a/b/1/p', 'a/b/1/q', 'a/b/1', 'a/b/2/p', 'a/b', 'a/', 'b/1'])
  vi.spyOn(broker.broker, 'knownTopics').mockReturnValue([])
  const namesOf = async (query: object) =>
    (await broker.call('listTopicLevels', query)).items.map(
      ({ name, isTopic, hasLevels }) => `${name}${isTopic ? '.' : ''}${hasLevels ? '/' : ''}`,
    )
  expect(await namesOf({})).toEqual(['a/', 'b/'])
  expect(await namesOf({ under: 'a/' })).toEqual(['.', 'b./', 'x/'])
  expect(await namesOf({ under: 'a/b/' })).toEqual(['1./', '2/'])
  expect(await namesOf({ under: 'a/b/1/' })).toEqual(['p.', 'q.'])
  expect(await namesOf({ under: 'a/b/', prefix: '2' })).toEqual(['2/'])
})
