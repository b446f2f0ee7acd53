import { RETENTION_DEFAULTS } from '@gomq/protocol'
import { pino } from 'pino'
import { describe, expect, onTestFinished, test } from 'vitest'
import type { PolicyDryRun } from '../../../../../src/maintenance/policy-dry-run.js'
import { createHttpServer } from '../../../../../src/node/http/http-server.js'
import { startBroker, temporaryDirectory } from '../../../../harness/broker-process.js'
import { EventSource } from '../../../../harness/event-source.js'
import { type Answer, allItems, call, get, type HttpTarget, publishEach } from '../../../../harness/http-client.js'

const put = (broker: HttpTarget, policy: unknown, query = ''): Promise<Answer> =>
  call(broker, 'PUT', `/v1/policies${query}`, JSON.stringify(policy))
const policies = async (broker: HttpTarget, query = '') => (await get(broker, `/v1/policies${query}`)).json
const one = (filter: string) => `?filter=${encodeURIComponent(filter)}`

describe('/v1/policies', () => {
  test('PUT stores a policy, with durations and sizes as people write them, and GET shows it', async () => {
    const directory = await temporaryDirectory()
    const broker = await startBroker([], directory)
    const policy = { filter: 'orders/#', maxAgeMs: '7d', maxBytes: '1.5GB', maxCount: 5, isCompacted: true }
    expect(await put(broker, policy)).toMatchObject({ status: 400, json: { code: 'INVALID_ARGUMENT' } })
    const kept = {
      ...RETENTION_DEFAULTS,
      filter: 'orders/#',
      maxAgeMs: 604_800_000,
      maxBytes: 1024 ** 3,
      maxCount: 5,
      isCompacted: true,
      before: 0,
    }
    expect(await put(broker, { ...policy, maxBytes: '1GiB' })).toMatchObject({ status: 200, json: kept })
    const listed = { ...kept, mayChange: true }
    expect(await policies(broker)).toEqual({ items: [listed] })
    expect(await policies(broker, one('orders/#'))).toEqual({ items: [listed] })
    await broker.stop()
    const again = await startBroker([], directory)
    expect(await policies(again)).toEqual({ items: [listed] })
  })

  test('a merge keeps what it leaves out, also what another request is just storing', async () => {
    const broker = await startBroker()
    const merge = (fields: object, query = '') => put(broker, { filter: 'a', ifExists: 'merge', ...fields }, query)
    const parts = [{ maxAgeMs: 1000 }, { maxCount: 3 }, { keepAckedMs: 5 }, { isCompactedByTopic: true }]
    await Promise.all(parts.map((part) => merge(part)))
    expect(await policies(broker)).toMatchObject({ items: [Object.assign({}, ...parts)] })
    expect((await merge({ maxBytes: 9 }, '?dryRun=true')).json['policy']).toMatchObject({ maxBytes: 9, maxCount: 3 })

    const { json } = await merge({ isAckedRemoved: true, isCompacted: true, maxCount: null })
    expect(json).toMatchObject({ maxAgeMs: 1000, maxBytes: null, maxCount: null, isAckedRemoved: true })
    expect([json['keepAckedMs'], json['isCompactedByTopic']]).toEqual([undefined, undefined])
  })

  test('PUT accepts plain milliseconds and bytes, and null for no limit', async () => {
    const broker = await startBroker()
    const policy = { filter: 'a', maxAgeMs: 1000, maxBytes: 5, maxCount: null, tombstoneMs: 0 }
    expect((await put(broker, policy)).json).toEqual({ ...RETENTION_DEFAULTS, ...policy, before: 0 })
    const wrong = [
      { filter: 'a/#/b' },
      { filter: 5 },
      {},
      { filter: 'a', maxAgeMs: '7' },
      { filter: 'a', maxAgeMs: 0 },
      { filter: 'a', maxBytes: '1GB' },
      { filter: 'a', maxCount: '5,000' },
      { filter: 'a', maxCount: 1.5 },
      { filter: 'a', isCompacted: 1 },
      { filter: 'a', tombstoneMs: -1 },
      { filter: 'a', before: 3 },
      [],
      null,
    ]
    for (const each of wrong) expect((await put(broker, each)).status, JSON.stringify(each)).toBe(400)
    expect((await put(broker, { filter: 'a' }, '?dryRun=yes')).status).toBe(400)
    expect(((await policies(broker))['items'] as unknown[]).length).toBe(1)
  })

  test('GET returns policies page by page, sorted by filter', async () => {
    const broker = await startBroker()
    const filters = ['b', 'a/#', '+/x', 'ü']
    for (const filter of filters) await put(broker, { filter })
    expect((await allItems(broker, '/v1/policies', 1)).map(({ filter }) => filter)).toEqual([...filters].sort())
  })

  test('DELETE removes a policy once', async () => {
    const broker = await startBroker()
    await put(broker, { filter: 'a/#', maxCount: 1 })
    const remove = () => call(broker, 'DELETE', `/v1/policies${one('a/#')}`)
    expect(await remove()).toMatchObject({ status: 200, json: { filter: 'a/#', maxCount: 1 } })
    expect(await remove()).toMatchObject({ status: 404, json: { code: 'NO_SUCH_POLICY' } })
    expect(await get(broker, `/v1/policies${one('a/#')}`)).toMatchObject({ status: 404 })
    expect((await call(broker, 'DELETE', '/v1/policies')).status).toBe(400)
  })

  test('a page of another site cannot change them', async () => {
    const broker = await startBroker()
    const origin = { origin: 'http://evil.example' }
    expect((await call(broker, 'PUT', '/v1/policies', '{"filter":"a"}', origin)).status).toBe(403)
    expect((await call(broker, 'DELETE', '/v1/policies?filter=a', undefined, origin)).status).toBe(403)
  })

  test('without a survey a dry run answers 501, and a change is made although its survey fails', async () => {
    const broker = await startBroker()
    const ask = async (query: string, how: { dryRun?: PolicyDryRun }) => {
      const log = pino({ level: 'silent' })
      const server = createHttpServer({ broker: broker.broker, messageBytesMax: 1024, httpHosts: [], log, ...how })
      onTestFinished(() => server.close())
      return server.inject({ method: 'PUT', url: `/v1/policies${query}`, payload: { filter: 'a' } })
    }
    const unable = await ask('?dryRun=true', {})
    expect([unable.statusCode, unable.json().code]).toEqual([501, 'UNSUPPORTED_FEATURE'])
    expect(await policies(broker)).toEqual({ items: [] })
    const { effect } = (await ask('', { dryRun: () => Promise.reject(new Error('damaged')) })).json()
    expect(effect).toMatchObject([{ fate: 'removed', count: 0, bound: 'at least' }])
    expect(await policies(broker)).toMatchObject({ items: [{ filter: 'a' }] })
  })

  test('a dry run counts the stored messages, without those that a policy would keep', async () => {
    const broker = await startBroker()
    const offsets = await publishEach(broker, 'a', '1', '2', '3')
    const answer = await put(broker, { filter: 'a', maxCount: 1 }, '?dryRun=true')
    expect(answer).toMatchObject({ status: 200, json: { dryRun: true, before: offsets[1]! + 1 } })
    expect(answer.json['deadBytes']).toBe(2 * (answer.json['liveBytes'] as number))
    expect((await get(broker, '/messages?topic=a')).json['message_list']).toHaveLength(3)
  })

  test('/messages leaves out removed messages, and an event stream reports what it has missed', async () => {
    const broker = await startBroker()
    await put(broker, { filter: 'a' })
    const offsets = await publishEach(broker, 'a', '1', '2', '3')
    const { version } = broker.broker.retentionRules()
    const floors = [{ filter: 'a', before: offsets[2]! as never }]
    await broker.broker.command(({ policies }, nowMs) => policies.handleSurvey(floors, version, nowMs))
    expect((await policies(broker))['items']).toMatchObject([{ before: offsets[2] }])
    const { json } = await get(broker, '/messages?topic=a')
    expect((json['message_list'] as { value: string }[]).map(({ value }) => value)).toEqual(['3'])
    const source = await EventSource.open(broker, `/v1/subscribe?topic=a&from=${offsets[0]}`)
    onTestFinished(() => source.close())
    await expect.poll(() => source.values).toEqual(['3'])
    const missed = source.events.filter(({ event }) => event === 'missed')
    expect(missed.map(({ data }) => JSON.parse(data!))).toEqual([{ from: offsets[0], to: offsets[1]! + 1 }])
    expect(missed[0]?.id).toBe(`${offsets[1]}`)
  })
})

describe('a policy and a group without consumers', () => {
  async function withJobs(policy: object) {
    const broker = await startBroker(['--clean-interval-ms', '100'])
    await broker.broker.command(({ groups }, nowMs) => groups.put('g', { filters: ['jobs/#'] }, undefined, nowMs))
    expect((await put(broker, policy)).status).toBe(200)
    const offsets = await publishEach(broker, 'jobs/a', '1', '2', '3', '4')
    const group = async () => ((await get(broker, '/v1/groups?name=g')).json['items'] as object[])[0]
    return { broker, offsets, group }
  }

  test('the group is at risk from half of a limit on, and counts what the limit removes', async () => {
    const { broker, offsets, group } = await withJobs({ filter: 'jobs/#', maxCount: 6 })
    await expect.poll(group).toMatchObject({ isAtRisk: true, lag: 4 })
    expect(await group()).not.toHaveProperty('missed')
    await publishEach(broker, 'jobs/a', '5', '6', '7', '8')
    await expect.poll(group).toMatchObject({ missed: 2, lag: 6 })
    const history = await get(broker, `/v1/messages/history?topic=jobs/a&offset=${offsets[1]}`)
    expect(history.json['groups']).toMatchObject([{ state: 'missed' }])
    await put(broker, { filter: 'jobs/#', maxCount: 100 })
    await expect.poll(group).not.toHaveProperty('isAtRisk')
  })

  test('keepAckedMs removes old jobs only when the group is done with them', async () => {
    const { broker, offsets, group } = await withJobs({ filter: 'jobs/#', keepAckedMs: '1ms' })
    await broker.broker.command(({ groups }, nowMs) => groups.seek('g', offsets[2] as never, nowMs))
    const policy = async () => (await policies(broker))['items']
    await expect.poll(policy).toMatchObject([{ isAckedRemoved: true, keepAckedMs: 1, before: offsets[2] }])
    expect(await group()).toMatchObject({ lag: 2 })
  })
})
