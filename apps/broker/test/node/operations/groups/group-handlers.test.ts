import { GROUP_DEFAULTS } from '@gomq/protocol'
import { describe, expect, test } from 'vitest'
import { startBroker, temporaryDirectory } from '../../../harness/broker-process.js'
import { GroupConsumer } from '../../../harness/group-consumer.js'
import {
  type Answer,
  allItems,
  call,
  get,
  type HttpTarget,
  itemsOf,
  publish,
  put,
} from '../../../harness/http-client.js'

const putGroup = (broker: HttpTarget, group: unknown): Promise<Answer> => put(broker, '/v1/groups', group)
const groupsOf = (broker: HttpTarget, query = '') => itemsOf(broker, `/v1/groups${query}`)

const NOTHING_DONE = {
  ...{ isPaused: false, members: 0, inWorkSince: null, lag: 0, lagMin: 0, lagSec: 0, isLagExact: true },
  ...{ inWork: 0, waiting: 0, dead: 0, isWindowFull: false, position: expect.any(Number), passedOver: null },
  mayChange: true,
}

describe('/v1/groups', () => {
  test('PUT creates a group, or changes the named settings of an existing one, and GET shows it, also after a restart', async () => {
    const directory = await temporaryDirectory()
    const broker = await startBroker([], directory)
    expect(await putGroup(broker, { name: 'billing' })).toMatchObject({
      status: 404,
      json: { detail: expect.stringContaining('give topic filters') },
    })
    const settings = { filters: ['orders/#'], priorities: [0], deadLetterTopic: 'dead/billing', maxAttempts: 3 }
    const kept = { name: 'billing', ...NOTHING_DONE, ...GROUP_DEFAULTS, ...settings, qos0TtlMs: 3_600_000 }
    expect(await putGroup(broker, { name: 'billing', filters: ['orders/#'], maxAttempts: 3 })).toMatchObject({
      status: 200,
      json: kept,
    })
    const retry = { delaysMs: [1000, 60_000] }
    const changed = {
      ...{ ...kept, retry, isPaused: true, changedAt: expect.any(Number) },
      changedBy: expect.stringContaining('a request over HTTP from 127.0.0.1:'),
      change: 'retry {"firstMs":1000,"maxMs":600000} -> {"delaysMs":[1000,60000]}, paused',
    }
    expect((await putGroup(broker, { name: 'billing', retry, isPaused: true })).json).toEqual(changed)
    await broker.stop()
    const again = await startBroker([], directory)
    expect(await groupsOf(again)).toEqual([changed])
    expect(await groupsOf(again, '?name=billing')).toEqual([{ ...changed, memberList: [] }])
  })

  test('invalid settings are refused, and nothing is changed', async () => {
    const broker = await startBroker()
    const group = { name: 'g', filters: ['a'] }
    const wrong = [
      { ...group, name: 'a/b' },
      { ...group, name: '' },
      { ...group, name: 5 },
      { filters: ['a'] },
      { ...group, filters: [] },
      { ...group, filters: ['a/#/b'] },
      { ...group, filters: 'a' },
      { ...group, priorities: [0, 1] },
      { ...group, maxAttempts: 0 },
      { ...group, maxAttempts: null },
      { ...group, ackTimeoutMs: 'soon' },
      { ...group, retry: { firstMs: 400 * 86_400_000, maxMs: 400 * 86_400_000 } },
      { ...group, retry: 5 },
      { ...group, deadLetterTopic: 'a/#' },
      { ...group, isPaused: 1 },
      { ...group, from: 12 },
      { ...group, from: { offset: -1 } },
      { ...group, from: { offset: 1, time: 1 } },
      { ...group, maxAttempt: 3 },
      [],
      null,
    ]
    for (const each of wrong) expect(await putGroup(broker, each), JSON.stringify(each)).toMatchObject({ status: 400 })
    const huge = '{"name":"g","filters":["a"],"retry":{"firstMs":99999999999999999999,"maxMs":1}}'
    expect(await call(broker, 'PUT', '/v1/groups', huge)).toMatchObject({ status: 400 })
    expect(await putGroup(broker, { ...group, from: { offset: 99_999 } })).toMatchObject({ status: 416 })
    expect(await groupsOf(broker)).toEqual([])
  })

  test('a group begins at the requested position, and its lag counts the messages of its topics', async () => {
    const broker = await startBroker()
    const offsets: number[] = []
    for (const topic of ['jobs/a', 'other', 'jobs/b', 'dead/g'])
      offsets.push((await publish(broker, { topic, body: 'x' })).json['offset'] as number)
    const lagFrom = async (name: string, from: unknown) => {
      const { json } = await putGroup(broker, { name, filters: ['jobs/#', 'dead/#'], deadLetterTopic: 'dead/g', from })
      return [json['lag'], json['isLagExact']]
    }
    expect(await lagFrom('g1', 'earliest')).toEqual([2, true])
    expect(await lagFrom('g2', { offset: offsets[1] })).toEqual([1, true])
    expect(await lagFrom('g3', { time: 0 })).toEqual([2, true])
    expect(await lagFrom('g4', 'new')).toEqual([0, true])
    expect(await lagFrom('g5', undefined)).toEqual([0, true])
  })

  test('GET returns groups page by page, sorted by name', async () => {
    const broker = await startBroker()
    const names = ['b', 'a', 'ü', 'a-1']
    for (const name of names) await putGroup(broker, { name, filters: [name] })
    expect((await allItems(broker, '/v1/groups', 1)).map(({ name }) => name)).toEqual([...names].sort())
  })

  test('a group shows its consumers and the number of their messages, and cannot be removed while it has any', async () => {
    const broker = await startBroker()
    const consumer = await GroupConsumer.join(broker.tcp.port, 'g', { filters: ['jobs'] }, 'c1')
    for (const body of ['1', '2']) await publish(broker, { topic: 'jobs', body })
    const [first] = await consumer.take(2)
    await consumer.settle([first!])
    const [group] = await groupsOf(broker, '?name=g')
    expect(group).toMatchObject({ members: 1, inWork: 1, lag: 0 })
    expect(group!['memberList']).toEqual([
      { clientId: 'c1', remote: expect.stringContaining('127.0.0.1'), inWork: 1, activeAt: expect.any(Number) },
    ])
    const remove = () => call(broker, 'DELETE', '/v1/groups?name=g')
    expect(await remove()).toMatchObject({ status: 409, json: { code: 'SUBSCRIPTION_IN_USE' } })
    consumer.close()
    await expect.poll(async () => (await groupsOf(broker))[0]!['members']).toBe(0)
    expect(await remove()).toMatchObject({ status: 200, json: { name: 'g' } })
    expect(await remove()).toMatchObject({ status: 404, json: { code: 'NO_SUCH_GROUP' } })
    expect(await get(broker, '/v1/groups?name=g')).toMatchObject({ status: 404 })
  })

  test('with priorities, the lag of each topic counts from its own position', async () => {
    const broker = await startBroker()
    const settings = { filters: ['slow', 'fast'], priorities: [0, 9] }
    for (const topic of ['slow', 'slow', 'fast', 'fast']) await publish(broker, { topic, body: topic })
    await putGroup(broker, { name: 'g', ...settings, inWorkMax: 2, from: 'earliest' })
    const consumer = await GroupConsumer.join(broker.tcp.port, 'g')
    expect((await consumer.take(2)).map(({ value }) => value)).toEqual(['fast', 'fast'])
    expect(await groupsOf(broker)).toMatchObject([{ lag: 2, isLagExact: true, inWork: 2 }])
  })
})
