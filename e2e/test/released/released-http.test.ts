import { expect, test } from 'vitest'
import { TESTED } from '../../releases/versions.js'
import { BrokerProcess } from '../support/processes/broker-process.js'
import { expectAsReleased } from '../support/released/accepted-differences.js'
import { Release } from '../support/released/release.js'

/** Method, path, JSON body and additional headers. */
type Request = readonly [method: string, path: string, body?: unknown, headers?: Readonly<Record<string, string>>]

/** Requests to every route with its parameters, in an order in which every route has something to show. */
const REQUESTS: readonly Request[] = [
  ['POST', '/pub', { topic: 'a', body: 'hello' }],
  ['POST', '/pub', { topic: 'a', body: 'live', qos: 0 }],
  ['POST', '/pub', { topic: 'a/r', body: 'kept', qos: 1, retain: 1 }],
  ['POST', '/pub', { topic: 'a/r', body: 'kept', qos: 1, retain: true }],
  [
    'POST',
    '/v1/publish',
    { topic: 'a', body: { n: [1, null, 'x'] }, qos: 2, key: 'k', headers: { h: 'v' }, ttlMs: 1e9 },
  ],
  ['POST', '/v1/publish', { topic: 'a', body: 'AP8=', encoding: 'base64' }],
  ['POST', '/v1/publish', { topic: 'a', body: 'once' }, { 'idempotency-key': 'k1' }],
  ['POST', '/v1/publish', { topic: 'a', body: 'once' }, { 'idempotency-key': 'k1' }],
  ['POST', '/v1/publish', { topic: 'a', body: 'other' }, { 'idempotency-key': 'k1' }],
  ['POST', '/v1/publish/batch', { topic: 'b', messages: [{ body: 1 }, { body: 'x', key: 'k', headers: { h: 'v' } }] }],
  ['GET', '/messages?topic=a'],
  ['GET', '/v1/messages?topic=a&from=0&limit=2'],
  ['GET', '/v1/messages?topic=b'],
  ['GET', '/v1/messages?topic=nothing'],
  ['PUT', '/v1/policies', { filter: 'm/#', maxAgeMs: '7d', maxBytes: '1GiB', maxCount: 5, isAckedRemoved: false }],
  ['PUT', '/v1/policies', { filter: 'k', isCompacted: true, tombstoneMs: '1h' }],
  ['PUT', '/v1/policies?dryRun=true', { filter: 'a', maxCount: 1 }],
  ['GET', '/v1/policies'],
  ['GET', '/v1/policies?filter=k'],
  ['DELETE', '/v1/policies?filter=k'],
  ['DELETE', '/v1/policies?filter=k'],
  ['GET', '/v1/topics'],
  ['GET', '/v1/topics?limit=1'],
  ['GET', '/v1/sessions'],
  ['GET', '/v1/subscriptions'],
  ['GET', '/v1/cluster'],
  ['GET', '/v1/cluster?local=true'],
  ['GET', '/version'],
  ['GET', '/healthz'],
  ['GET', '/readyz'],
  ['HEAD', '/readyz'],
  ['POST', '/pub', { topic: 'a/#', body: 'x' }],
  ['POST', '/pub', { topic: 'a' }],
  ['POST', '/pub', { topic: 'a', body: 'x', unknown: 1 }],
  ['POST', '/pub', { topic: '$SYS/x', body: 'x' }],
  ['POST', '/pub', { topic: 'a', body: 'x'.repeat(4 * 1024 * 1024 + 1) }],
  ['GET', '/v1/messages'],
  ['GET', '/v1/messages?topic=a&from=1000000'],
  ['GET', '/v1/subscribe?topic=a&from=1000000'],
  ['GET', '/nothing'],
  ['GET', '/'],
  ['GET', '/pub'],
  // Requests with mistakes that programs may have.
  ['POST', '/pub', { topic: 'c', body: 'x', qos: 2, ttlMs: 1.5 }],
  ['POST', '/pub', { topic: 'c', body: 'x', qos: '1' }],
  ['POST', '/pub', { topic: 'c', body: 'x', retain: '1' }],
  ['POST', '/pub', { topic: 'c', body: 'x', key: 5 }],
  ['POST', '/pub', { topic: 'c', body: 'x', headers: { a: 5 } }],
  ['POST', '/pub', { topic: 'c', body: 2 ** 60 }],
  ['POST', '/pub', { topic: 'c', body: { n: 2 ** 53, x: 1e300 } }],
  ['GET', '/messages?topic=c'],
  ['GET', '/messages?topic=a&limit=0'],
  ['GET', '/messages?topic=a&x=1'],
  ['GET', '/version', undefined, { authorization: 'Negotiate abc' }],
  ['POST', '/pub', { topic: 'c', body: 'y' }, { authorization: 'Basic !' }],
  ['PUT', '/v1/policies', { filter: 'c', maxAgeMs: '3600000' }],
  ['PUT', '/v1/policies', { filter: 'c', maxCount: '5' }],
  ['PUT', '/v1/policies', { filter: 'c' }],
  ['POST', '/v1/publish/batch', { topic: 'c', messages: [] }],
]

/** Fields whose values differ between brokers or between moments, and texts for people, which may be reworded. */
const MOMENT =
  /^(jobsMax|connections|offset|retainedOffset|next|position|lag|timestamp|closedAt|before|epoch|highWatermark|storeId|startedAtMs|logEndOffset|version|featureLevelMax|gomq|gomqctl|title|detail|.*Bytes|memoryFill|scrubbedAsOfSeconds|disk.*|log.*)$/

test.each(TESTED)('every route answers as in release %s, except for additional fields', async (version) => {
  using release = new Release(version)
  await using itsOwn = await BrokerProcess.start({ main: release.broker })
  await using ours = await BrokerProcess.start()
  for (const request of REQUESTS) {
    const [expected, actual] = [await answerOf(itsOwn, request), await answerOf(ours, request)]
    expectAsReleased(version, JSON.stringify(request).slice(0, 200), expected, actual)
  }
  expect(await eventsOf(ours, 6)).toEqual(await eventsOf(itsOwn, 6))

  const metricsOf = async ({ httpUrl }: BrokerProcess) =>
    [...(await (await fetch(`${httpUrl}/metrics`)).text()).matchAll(/^# TYPE (gomq_.*)$/gm)].map(([, name]) => name)
  expect(await metricsOf(ours)).toEqual(expect.arrayContaining(await metricsOf(itsOwn)))
  expect(await operationsOf(ours)).toEqual(expect.arrayContaining(await operationsOf(itsOwn)))
})

async function answerOf(broker: BrokerProcess, [method, path, body, more]: Request): Promise<object> {
  const headers = { ...(body !== undefined && { 'content-type': 'application/json' }), ...more }
  const answer = await fetch(broker.httpUrl + path, {
    ...{ method, headers },
    ...(body !== undefined && { body: JSON.stringify(body) }),
  })
  const text = await answer.text()
  const type = answer.headers.get('content-type')
  const isJson = text !== '' && type?.includes('json')
  const outcome = { status: answer.status, type, body: isJson ? JSON.parse(text, withoutMoment) : text }
  return answer.ok ? outcome : { refused: outcome, isOfInput: answer.status === 400 || answer.status === 401 }
}

/** Replaces a value that may differ by its type. */
function withoutMoment(name: string, value: unknown): unknown {
  return MOMENT.test(name) && value !== null ? typeof value : value
}

/** The first events from the stream of all topics. */
async function eventsOf(broker: BrokerProcess, count: number): Promise<unknown[]> {
  const answer = await fetch(`${broker.httpUrl}/v1/subscribe?topic=%23&from=earliest&retained=1`)
  let text = ''
  for await (const chunk of answer.body!) {
    text += Buffer.from(chunk).toString()
    const events = [...text.matchAll(/^event: (.*)\ndata: (.*)\n\n/gm)]
    if (events.length >= count)
      return events.slice(0, count).map(([, event, data]) => [event, JSON.parse(data!, withoutMoment)])
  }
  throw new Error(`the stream ended: ${text}`)
}

/** Every method and path in the broker's OpenAPI document, with the names of its parameters. */
async function operationsOf(broker: BrokerProcess): Promise<string[]> {
  const document = (await (await fetch(`${broker.httpUrl}/v1/openapi.json`)).json()) as {
    paths: Record<string, Record<string, { parameters?: { name: string }[] }>>
  }
  return Object.entries(document.paths).flatMap(([path, operations]) =>
    Object.entries(operations).flatMap(([method, { parameters = [] }]) => [
      `${method} ${path}`,
      ...parameters.map(({ name }) => `${method} ${path} ${name}`),
    ]),
  )
}
