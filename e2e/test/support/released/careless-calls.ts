import type { GomqClient } from '@gomq/client'
import type { ClientModule } from './client-uses.js'

/** Makes one call, with a topic of its own, and returns its outcome. */
type Call = (mq: GomqClient, topic: string, client: ClientModule, url: string) => Promise<unknown>

class WithoutFields {}

/** Values that programs may publish by mistake. */
const VALUES: Readonly<Record<string, unknown>> = {
  ...{
    text: 'x',
    bytes: new Uint8Array([1, 2]),
    buffer: Buffer.from('x'),
    null: null,
    NaN: Number.NaN,
    'a bigint': 5n,
  },
  ...{ 'large number': 2 ** 60, 'large bigint': 2n ** 60n, 'huge bigint': 2n ** 70n, '-0': -0, date: new Date(1e12) },
  ...{ 'invalid date': new Date(Number.NaN), Map: new Map([['a', 1]]), Set: new Set([1]), undefined: undefined },
  ...{
    'undefined field': { a: undefined, b: 1 },
    'undefined in an array': [undefined, 1],
    nested: { at: new Date(1e12) },
  },
  ...{ 'function field': { a: 1, f: () => 1 }, function: () => 1, 'symbol as a name': { [Symbol('a')]: 1, b: 1 } },
  ...{ Error: new Error('x'), RegExp: /a/, URL: new URL('http://a/'), Float32Array: new Float32Array([1.5]) },
  ...{
    boxed: Object(5),
    'half a surrogate pair': 'x\ud800',
    promise: Promise.resolve(1),
    URLSearchParams: new URLSearchParams(),
  },
  ...{ 'without fields': new WithoutFields(), 'empty in an object': { it: new WeakMap() } },
}

const PUBLISH_OPTIONS: Readonly<Record<string, unknown>> = {
  ...{
    'unknown names': { customer: 1, priority: 5 },
    'shared with subscribe': { qos: 1, name: 'x', from: 'earliest' },
  },
  ...{ 'retain: "true"': { retain: 'true' }, 'retain: "false"': { retain: 'false' }, 'retain: 1': { retain: 1 } },
  ...{
    'timeoutMs: "5000"': { timeoutMs: '5000' },
    'timeoutMs: 0': { timeoutMs: 0 },
    'timeoutMs: NaN': { timeoutMs: Number.NaN },
  },
  ...{ 'qos: "1"': { qos: '1' }, 'qos: 3': { qos: 3 }, 'ttlMs: 0': { ttlMs: 0 }, 'ttlMs: "1000"': { ttlMs: '1000' } },
  ...{ 'timestamp: text': { timestamp: '1000000000000' }, 'timestamp: Date': { timestamp: new Date(1e12) } },
  ...{
    'headers: array': { headers: ['a'] },
    'headers: number': { headers: { a: 5 } },
    'key: half a surrogate pair': { key: 'a\ud800' },
  },
  ...{ 'a number': 1, 'an array': [], text: 'x' },
}

const SUBSCRIBE_OPTIONS: Readonly<Record<string, unknown>> = {
  ...{ none: {}, 'unknown names': { customer: 1 }, 'shared with publish': { qos: 1, retain: true, headers: {} } },
  ...{ 'ack: true': { ack: true }, 'ack: "none"': { ack: 'none' }, 'prefetch: 10': { prefetch: 10 } },
  ...{ 'prefetch: 0': { prefetch: { messages: 0 } }, 'untilEnd: "yes"': { untilEnd: 'yes' }, 'qos: "1"': { qos: '1' } },
  ...{
    'from: text': { from: 'latest' },
    'from: more': { from: { offset: 0, extra: 1 } },
    'from: time': { from: { time: '0' } },
  },
}

const CONNECT_OPTIONS: Readonly<Record<string, unknown>> = {
  ...{
    'unknown names': { host: 'x' },
    'reconnect: false': { reconnect: false },
    'reconnect: "100"': { reconnect: { minMs: '100' } },
  },
  ...{ 'will: more': { will: { topic: 'w', value: 'x', timestamp: 5 } }, 'keepAliveSec: "10"': { keepAliveSec: '10' } },
  ...{
    'connectTimeoutMs: 0': { connectTimeoutMs: 0 },
    'compression: true': { compression: true },
    'password alone': { password: 'x' },
  },
}

const CLOSE_OPTIONS: Readonly<Record<string, unknown>> = {
  ...{
    'timeoutMs: "5"': { timeoutMs: '5' },
    'timeoutMs: -1': { timeoutMs: -1 },
    'unknown names': { force: true },
    text: 'x',
  },
}

/** Incorrect calls of the client, by name. */
export const CARELESS_CALLS: Readonly<Record<string, Call>> = {
  ...each('value', VALUES, async (value, mq, topic) => {
    await mq.publish(topic, value)
    return read(mq, topic, {})
  }),
  ...each('publish', PUBLISH_OPTIONS, async (options, mq, topic) => {
    const { durability } = await mq.publish(topic, 'x', options as never)
    return [durability, await read(mq, topic, {})]
  }),
  ...each('subscribe', SUBSCRIBE_OPTIONS, async (options, mq, topic) => {
    await mq.publishAll(topic, ['a', 'b'])
    return read(mq, topic, options as object)
  }),
  ...each('connect', CONNECT_OPTIONS, async (options, _, topic, client, url) => {
    const mq = await client.connect(url, options as object)
    const { durability } = await mq.publish(topic, 'x')
    await mq.close()
    return durability
  }),
  ...each('close', CLOSE_OPTIONS, async (options, _, topic, client, url) => {
    const mq = await client.connect(url)
    await mq.publish(topic, 'x')
    return mq.close(options as object)
  }),
  'publishAll: rows of a database': async (mq, topic) => {
    const rows = [1, 2].map((id) => ({ topic, value: { id }, id, created_at: new Date(0), key: null }))
    const { count } = await mq.publishAll(rows as never, { qos: 1 } as never)
    return [count, await read(mq, topic, {})]
  },
  'publishAll: rows with names of new options': async (mq, topic) => {
    const { count } = await mq.publishAll([{ topic, value: 1, deliverAt: new Date(Date.now() + 3_600_000) }])
    return [count, await read(mq, topic, {})]
  },
}

function each(
  kind: string,
  inputs: Readonly<Record<string, unknown>>,
  call: (input: unknown, ...rest: Parameters<Call>) => Promise<unknown>,
): Record<string, Call> {
  return Object.fromEntries(
    Object.entries(inputs).map(([name, input]) => [`${kind}: ${name}`, (...rest) => call(input, ...rest)]),
  )
}

/** All messages of a topic, as a program reads them. */
async function read(mq: GomqClient, topic: string, options: object): Promise<unknown[]> {
  const messages: unknown[] = []
  for await (const message of await mq.subscribe(topic, { from: 'earliest', untilEnd: true, ...options })) {
    const { key, headers, qos, timestamp } = message
    messages.push({ key, headers, qos, value: readValue(message), isOld: timestamp < 1e12 + 1 })
  }
  return messages
}

function readValue(message: { readonly value: unknown }): unknown {
  try {
    return message.value
  } catch (error) {
    return (error as { readonly code?: string }).code
  }
}
