import { PacketType } from '@gomq/protocol'
import { nativeConnectPacket } from '@gomq/protocol/testing'
import { Ajv2020 } from 'ajv/dist/2020.js'
import type { FastifyInstance } from 'fastify'
import { pino } from 'pino'
import { describe, expect, onTestFinished, test } from 'vitest'
import type { BrokerProcess } from '../../../../src/node/broker-process.js'
import { createHttpServer } from '../../../../src/node/http/http-server.js'
import { startBroker } from '../../../harness/broker-process.js'
import { EventSource } from '../../../harness/event-source.js'
import { GroupConsumer } from '../../../harness/group-consumer.js'
import { call, get, publish } from '../../../harness/http-client.js'
import { batchOf } from '../../../harness/packets.js'
import { TcpClient } from '../../../harness/tcp-client.js'

interface Operation {
  parameters?: { name: string; in: string; description: string; schema: object }[]
  requestBody?: { content: { 'application/json': { schema: object } } }
  responses: Record<string, { $ref?: string; content?: Record<string, { schema: object }> }>
}

interface Document {
  openapi: string
  paths: Record<string, Record<string, Operation>>
  components: { schemas: { Problem: object } }
}

function serverOf({ broker }: BrokerProcess): FastifyInstance {
  const server = createHttpServer({ broker, messageBytesMax: 1024, httpHosts: [], log: pino({ level: 'silent' }) })
  onTestFinished(() => server.close())
  return server
}

async function documentOf(broker: BrokerProcess): Promise<Document> {
  return (await get(broker, '/v1/openapi.json')).json as unknown as Document
}

/**
 * The routes in the tree that Fastify prints, each as `GET /path`. A path in the tree continues the path of its parent.
 */
function routesIn(tree: string): string[] {
  const above: { depth: number; path: string }[] = []
  return tree.split('\n').flatMap((line) => {
    const match = /^(.*── )(\S+)(?: \(([A-Z, ]+)\))?/.exec(line)
    if (match === null) return []
    const [, indent, part, methods = ''] = match
    while (above.length > 0 && above.at(-1)!.depth >= indent!.length) above.pop()
    const path = (above.at(-1)?.path ?? '') + part
    above.push({ depth: indent!.length, path })
    return methods
      .split(', ')
      .filter((method) => method !== '' && method !== 'HEAD')
      .map((method) => `${method} ${path}`)
  })
}

/** Fails if the value does not match the schema, and lists the errors. */
function expectValid(schema: object, value: unknown, what: string): void {
  const ajv = new Ajv2020({ strict: true, allowUnionTypes: true, allErrors: true })
  ajv.validate(schema, value)
  expect(ajv.errors ?? [], `${what}: ${JSON.stringify(value)}`).toEqual([])
}

describe('GET /v1/openapi.json', () => {
  test('documents exactly the existing routes', async () => {
    const broker = await startBroker()
    const { openapi, paths } = await documentOf(broker)
    expect(openapi).toBe('3.1.0')
    const documented = Object.entries(paths).flatMap(([path, operations]) =>
      Object.keys(operations).map((method) => `${method.toUpperCase()} ${path}`),
    )
    const server = serverOf(broker)
    const existing = routesIn(server.printRoutes({ commonPrefix: false }))
    expect(documented.sort()).toEqual(existing.sort())
    expect(documented).toContain('POST /v1/publish')
  })

  test('has only valid schemas of JSON Schema 2020-12', async () => {
    const { paths, components } = await documentOf(await startBroker())
    const ajv = new Ajv2020({ strict: true, allowUnionTypes: true })
    ajv.compile(components.schemas.Problem)
    let count = 0
    for (const operation of Object.values(paths).flatMap((operations) => Object.values(operations))) {
      const { parameters = [], requestBody, responses } = operation
      const contents = Object.values(responses).flatMap(({ content = {} }) => Object.values(content))
      for (const { schema } of [...parameters, ...contents]) {
        ajv.compile(schema)
        count++
      }
      if (requestBody !== undefined) ajv.compile(requestBody.content['application/json'].schema)
    }
    expect(count).toBeGreaterThan(20)
  })

  test('describes the real answers', async () => {
    const broker = await startBroker()
    const { paths, components } = await documentOf(broker)
    // The next client takes over this id, which leaves an entry in the history.
    await TcpClient.connect(broker.tcp.port, 'c')
    const client = await TcpClient.open(broker.tcp.port)
    client.send(nativeConnectPacket({ clientId: 'c', will: batchOf('w', ['x']) }))
    await client.queue.take(PacketType.CONNACK)
    await client.publish(1, batchOf('A/near', ['x']))
    await client.subscribe({ name: 'n' })
    await publish(broker, { topic: 'A', body: { n: [1] }, retain: true, key: 'k', headers: { a: 'b' }, ttlMs: 1e6 })
    const { json: stored } = await publish(broker, { topic: 'A', body: '/w==', encoding: 'base64' })
    await publish(broker, { topic: 'A', body: 'later', delayMs: 1e6 })
    const consumer = await GroupConsumer.join(broker.tcp.port, 'dying', { filters: ['A'], maxAttempts: 1 })
    await consumer.settle((await consumer.take(2)).slice(0, 1), 'retry')
    await expect.poll(() => broker.broker.listing.group('dying')!.dead).toBe(1)
    const requests: [string, string, string?][] = [
      ['GET', '/version'],
      ['GET', '/healthz'],
      ['GET', '/readyz'],
      ['GET', '/v1/cluster'],
      ['PUT', '/v1/cluster', '{"replicas":1}'],
      ['GET', '/messages?topic=A&limit=1'],
      ['GET', '/v1/messages?topic=A'],
      ['GET', `/v1/messages/history?topic=A&offset=${stored['offset']}`],
      ['GET', '/v1/messages/search?limit=1'],
      ['GET', '/v1/delayed?topic=A'],
      ['GET', '/v1/topics?limit=1'],
      ['GET', '/v1/topics/why?topic=A'],
      ['GET', '/v1/topics/tree?numbers=true&live=true'],
      ['GET', '/v1/clients/topics?clientId=c'],
      ['GET', '/v1/disk'],
      ['GET', '/v1/clients'],
      ['GET', '/v1/clients/summary'],
      ['GET', '/v1/clients/history'],
      ['GET', '/v1/clients/subscriptions?clientId=c'],
      ['GET', '/v1/sessions'],
      ['GET', '/v1/subscriptions'],
      ['PUT', '/v1/policies', '{"filter":"A","maxAgeMs":"7d","maxBytes":null}'],
      ['GET', '/v1/policies'],
      ['GET', '/v1/policies?filter=A'],
      ['DELETE', '/v1/policies?filter=A'],
      ['PUT', '/v1/schedules', '{"name":"s","everyMs":"1d","topic":"A","body":"x"}'],
      ['GET', '/v1/schedules'],
      ['GET', '/v1/schedules?name=s&message=true'],
      ['PUT', '/v1/schedules/edit', '{"name":"s","body":1}'],
      ['PUT', '/v1/groups', '{"name":"g","filters":["A"],"retry":{"delaysMs":[5]},"from":"earliest"}'],
      ['GET', '/v1/groups'],
      ['GET', '/v1/groups?name=g'],
      ['GET', '/v1/groups/stats?name=g'],
      ['PUT', '/v1/groups/seek?dryRun=true', '{"name":"g","to":{"offset":1}}'],
      ['PUT', '/v1/groups/seek', '{"name":"g","to":"earliest"}'],
      ['PUT', '/v1/groups/purge', '{"name":"g"}'],
      ['GET', '/v1/groups/in-work?name=dying'],
      ['PUT', '/v1/groups/retry', '{"name":"dying"}'],
      ['PUT', '/v1/groups/cancel?dryRun=true', '{"name":"dying"}'],
      ['GET', '/v1/groups/dead?name=dying'],
      ['PUT', '/v1/groups/discard?dryRun=true', '{"name":"dying"}'],
      ['PUT', '/v1/groups/discard', '{"name":"dying","offsets":[0]}'],
      ['PUT', '/v1/groups/redrive?dryRun=true', '{"name":"dying"}'],
      ['PUT', '/v1/groups/redrive', '{"name":"dying"}'],
      ['DELETE', '/v1/groups?name=g'],
      ['POST', '/v1/publish/copy', `{"topic":"B","fromTopic":"A","fromOffset":${stored['offset']}}`],
      ['GET', '/v1/openapi.json'],
      ['POST', '/pub', '{"topic":"A","body":"x"}'],
      ['POST', '/v1/publish', '{"topic":"A","body":"x","qos":0}'],
    ]
    for (const [method, path, body] of requests) {
      const { status, json } = await call(broker, method, path, body)
      const operation = paths[path.split('?')[0]!]![method.toLowerCase()]!
      const { schema } = operation.responses[status]!.content!['application/json']!
      expectValid(schema, json, path)
      expect(json['items'], path).not.toEqual([])
    }
    const refusals: [string, string, string?][] = [
      ['GET', '/messages?topic=%23'],
      ['GET', '/messages?topic=a&from=999'],
      ['GET', '/v1/topics?limit=0'],
      ['GET', '/v1/subscribe'],
      ['GET', '/v1/policies?filter=none'],
      ['PUT', '/v1/policies?dryRun=true', '{"filter":"A/#/b"}'],
      ['PUT', '/v1/policies', '{"filter":"A/#/b"}'],
      ['DELETE', '/v1/policies?filter=none'],
      ['PUT', '/v1/groups', '{"name":"a/b"}'],
      ['DELETE', '/v1/groups?name=none'],
      ['PUT', '/v1/groups/seek', '{"name":"dying","to":{"offset":9999}}'],
      ['POST', '/pub', '{"topic":"$SYS","body":"x"}'],
      ['POST', '/pub', '{'],
    ]
    for (const [method, path, body] of refusals) {
      const { status, type, json } = await call(broker, method, path, body)
      expect(type).toContain('application/problem+json')
      expectValid(components.schemas.Problem, json, path)
      const operation = paths[path.split('?')[0]!]![method.toLowerCase()]!
      expect(operation.responses[status]?.$ref, path).toBe('#/components/responses/Problem')
    }
    const source = await EventSource.open(broker, '/v1/subscribe?topic=A&from=earliest')
    await expect.poll(() => source.messages.length).toBeGreaterThan(2)
    source.close()
    client.close()
    consumer.close()
    const { schema } = paths['/v1/subscribe']!['get']!.responses['200']!.content!['text/event-stream']!
    for (const message of source.messages) expectValid(schema, message, 'event')
  })

  test('has a schema for publishes that accepts the same requests as the broker', async () => {
    const broker = await startBroker()
    const { paths } = await documentOf(broker)
    const { schema } = paths['/pub']!['post']!.requestBody!.content['application/json']
    const validate = new Ajv2020({ strict: true, allowUnionTypes: true }).compile(schema)
    const values: unknown[] = [
      undefined,
      null,
      '',
      'x',
      0,
      1,
      2,
      3,
      -1,
      1.5,
      true,
      false,
      [],
      {},
      { a: 'b' },
      { a: 1 },
      2 ** 53,
    ]
    for (const field of ['qos', 'retain', 'key', 'headers', 'ttlMs', 'topic', 'body', 'extra', 'encoding']) {
      for (const value of values) {
        const request = { topic: 'a', body: 'abcd', [field]: value }
        const { status } = await call(broker, 'POST', '/pub', request)
        expect({ field, value, isTaken: status < 400 }).toEqual({
          field,
          value,
          isTaken: validate(JSON.parse(JSON.stringify(request))),
        })
      }
    }
  })
})
