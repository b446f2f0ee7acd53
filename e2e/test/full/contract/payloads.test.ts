import { EventEmitter, on } from 'node:events'
import { readFileSync } from 'node:fs'
import { isDeepStrictEqual } from 'node:util'
import { connect } from '@gomq/client'
import { admin } from '@gomq/client/admin'
import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { gomqctl } from '../../support/clients/gomqctl.js'
import {
  ARRIVING,
  expectArrivals,
  expectTable,
  HOLLOW,
  type Paths,
  REFUSED,
  type Sample,
} from '../../support/clients/sample-values.js'
import { collectWarnings } from '../../support/clients/warnings.js'
import { embeddedBroker } from '../../support/processes/embedded-broker.js'

const YEARLY = { everyMs: 365 * 86_400_000 }
const REFUSED_ALONE = [undefined, () => {}, Symbol(), new Date(Number.NaN), Promise.resolve(), new Headers()]

test('the samples cover the table in the manual', () => {
  const page = readFileSync(new URL('../../../../docs/reference/topics.md', import.meta.url), 'utf8')
  const rows = page.split('| published |')[1]!.split('\n\n')[0]!.split('\n').slice(2)
  const starts = [...Object.keys(ARRIVING), 'inside a value', 'other typed arrays', 'as the value itself']
  expect(rows).toEqual(starts.map((start) => expect.stringContaining(`| ${start}`)))
})

test('by the calls of the client, a value arrives as the table says, or its sender is told', async () => {
  await using mq = await connect((await embeddedBroker()).url)
  const [messages, queue, answers] = [await mq.subscribe('t'), mq.queue('q'), mq.queue('answers')]
  const next = async () => (await messages.next()).value!.value
  const stored = async ({ id }: { id: string }) => (await queue.job(id).get()).value
  const updated = await queue.add(0)
  let result: unknown
  answers.work(() => result)
  const paths: Paths = {
    publish: (value) => mq.publish('t', value).then(next),
    publishAll: (value) => mq.publishAll('t', [value]).then(next),
    transaction: async (value) => mq.transaction().publish('t', value).commit().then(next),
    add: (value) => queue.add(value).then(stored),
    addAll: async (value) => stored((await queue.addAll([{ value }]))[0]!),
    update: (value) => updated.update({ value }).then(() => stored(updated)),
    result: async (value) => {
      result = value
      return (await answers.add(0)).result()
    },
  }
  await expectTable(paths)
  for (const value of REFUSED_ALONE) await expect(mq.publish('t', value)).rejects.toThrow(/^value is/)
})

test('from a schedule, a value arrives as the table says, or its sender is told', async () => {
  await using mq = await connect((await embeddedBroker()).url)
  const [messages, queue, handled] = [await mq.subscribe('t'), mq.queue('q'), new EventEmitter()]
  const runs = on(handled, 'run')
  queue.work(({ value }) => void handled.emit('run', value))
  await expectTable({
    schedule: async (value) => {
      await mq.schedule('s', YEARLY, 't', value)
      await mq.schedules.run('s')
      return (await messages.next()).value!.value
    },
    scheduleJob: async (value) => {
      await queue.schedule('s', YEARLY, value)
      await mq.schedules.run('q#s')
      return (await runs.next()).value![0]
    },
  })
})

/** The samples that JSON can express. */
const AS_JSON = Object.values(ARRIVING)
  .flat()
  .filter(([sent, arrives]) => typeof sent !== 'bigint' && isDeepStrictEqual(JSON.parse(JSON.stringify(sent)), arrives))
const JSON_LEAVES = fc.oneof(
  fc.double({ min: -1e15, max: 1e15, noNaN: true }).filter((value) => value !== 0),
  fc.string({ unit: 'binary' }),
)

test('JSON arrives the same over HTTP and from gomqctl, with integers of 64 bits', async () => {
  const { url, httpUrl } = await embeddedBroker()
  await using mq = await connect(url)
  const messages = await mq.subscribe('t')
  const next = async () => (await messages.next()).value!.value
  const stored = async (id: string) => (await mq.queue('q').job(id).get()).value
  const request = async (method: string, path: string, fields: object, body: unknown) => {
    const init = { method, headers: { 'content-type': 'application/json' }, body: exactJson({ ...fields, body }) }
    const answer = await fetch(`${httpUrl}${path}`, init)
    if (!answer.ok) throw new Error(await answer.text())
    return (await answer.json()) as { id: string }
  }
  const run = async (args: string[], value: unknown) => {
    const tcp = new URL(url).host
    const { code, stdout, stderr } = await gomqctl({ tcp }, [...args, '--json-value'], { input: exactJson(value) })
    if (code !== 0) throw new Error(stderr)
    return stdout.trim()
  }
  const paths: Paths = {
    pub: (value) => request('POST', '/pub', { topic: 't' }, value).then(next),
    job: async (value) => stored((await request('POST', '/v1/jobs', { queue: 'q' }, value)).id),
    schedule: async (value) => {
      await request('PUT', '/v1/schedules', { name: 's', topic: 't', ...YEARLY }, value)
      return mq.schedules.run('s').then(next)
    },
    'gomqctl pub': (value) => run(['-t', 't', 'pub'], value).then(next),
    'gomqctl jobs add': (value) => run(['jobs', 'add', '--queue', 'q', '-'], value).then(stored),
    'gomqctl jobs add --lines': (value) => run(['jobs', 'add', '--queue', 'q', '--lines'], value).then(stored),
  }
  await expectArrivals(paths, [...AS_JSON, ...ARRIVING['a bigint']!], JSON_LEAVES)
  for (const [name, send] of Object.entries(paths))
    for (const bad of REFUSED.filter((value) => typeof value !== 'object'))
      await expect(send({ bad }), name).rejects.toThrow(/64 bits|surrogate/)
})

/** Like `JSON.stringify`, with bigints as numbers. */
function exactJson(value: unknown): string {
  const marked = JSON.stringify(value, (_, each) => (typeof each === 'bigint' ? `bigint ${each}` : each))
  return marked.replace(/"bigint (\d+)"/g, '$1')
}

test('the admin client sends JSON, and refuses what that would lose', async () => {
  await using mq = await connect((await embeddedBroker()).url)
  const warnings = collectWarnings()
  const add = async (body: unknown) => {
    const { id } = await admin(mq).jobs.addToQueue({ queue: 'q', body })
    return (await mq.queue('q').job(id).get()).value
  }
  const plain: Sample[] = [
    [Object.create(null), {}],
    [Object(1), 1],
  ]
  await expectArrivals({ add }, [...AS_JSON, ...plain], JSON_LEAVES)
  expect(warnings).toEqual([])
  const error = Object.assign(new Error('no'), { code: 7 })
  for (const value of [...HOLLOW, error, new ArrayBuffer(1), Number.POSITIVE_INFINITY])
    await expect(add({ in: [value, value] })).rejects.toThrow('body.in[0] is ')
  expect(await add([2 ** 60, '1152921504606847000'])).toEqual([2 ** 60, '1152921504606847000'])
})

test('the text of a number or an object is its JSON', async () => {
  await using mq = await connect((await embeddedBroker()).url)
  await mq.publishAll('t', [65, { a: [1] }, 'A', Uint8Array.of(65)])
  const texts: string[] = []
  for await (const { text } of await mq.subscribe('t', { from: 'earliest', untilEnd: true })) texts.push(text)
  expect(texts).toEqual(['65', '{"a":[1]}', 'A', 'A'])
})

test('a sender accepts a payload that fits its schema as given or as it arrives, and warns of the former', async () => {
  await using mq = await connect((await embeddedBroker()).url)
  const warnings = collectWarnings()
  const schemaOf = (type: string) => {
    const validate = (value: unknown) => (typeof value === type ? { value } : { issues: [{ message: `no ${type}` }] })
    return { '~standard': { version: 1, vendor: 'test', validate } } as const
  }
  await mq.queue('numbers', { schema: schemaOf('number') }).add(7n)
  await expect(mq.topic('texts', schemaOf('string')).publish(7n)).rejects.toThrow('no string')
  expect(warnings).toEqual([])
  const job = await mq.queue('bigints', { schema: schemaOf('bigint') }).add(7n)
  await job.update({ value: 8n })
  await mq.topic('big/ints', schemaOf('bigint')).publish(7n, { qos: 1 })
  expect(warnings).toEqual([expect.stringMatching(/"bigints".*no bigint/), expect.stringContaining('"big/ints"')])
})

test('every call refuses a time in seconds or microseconds', async () => {
  const { url, httpUrl } = await embeddedBroker()
  await using mq = await connect(url)
  const [queue, time, states] = [mq.queue('q'), 1_800_000_000, ['queued'] as const]
  await queue.add(1)
  for (const call of [
    () => queue.remove({ states, since: time }),
    () => queue.retry({ until: new Date(time) }),
    () => queue.counts({ until: new Date(time) }),
    () => mq.subscribe('t', { from: { time } }),
    () => mq.subscribe('t', { group: 'g', from: { time: new Date(time) } }),
    () => mq.publish('t', 1, { timestamp: time }),
    () => admin(url).jobs.counts({ queue: 'q', since: time }),
    () => admin(url).jobs.removeAll({ queue: 'q', states, since: time }),
    () => admin(url).groups.set('h', { filters: ['t'], from: { time } }),
    () => admin(url).groups.seek('g', { time }),
  ])
    await expect(call()).rejects.toThrow('seems to be in seconds')
  expect((await fetch(`${httpUrl}/v1/jobs/list?queue=q&since=${time}`)).status).toBe(400)
  await expect(queue.remove({ states, until: time * 1e6 })).rejects.toThrow('seems to be in microseconds')
  await expect(queue.add(1, { deliverAt: Date.UTC(2000, 5) })).rejects.toThrow('a moment of 2000')
  expect(await queue.remove({ states, since: 1, until: Number.MAX_SAFE_INTEGER })).toBe(1)
})
