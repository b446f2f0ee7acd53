import { readFileSync } from 'node:fs'
import { connect } from '@gomq/client'
import { admin } from '@gomq/client/admin'
import fc from 'fast-check'
import { expect, test } from 'vitest'
import { collectWarnings } from '../../support/clients/warnings.js'
import { embeddedBroker } from '../../support/processes/embedded-broker.js'

class Money {
  readonly currency = 'EUR'
  readonly #cents = 5
  get cents(): number {
    return this.#cents
  }
}

class Point {
  readonly x = 1
}

type Sample = readonly [sent: unknown, arrives: unknown]
const same = (...values: unknown[]) => values.map((value): Sample => [value, value])

/** By the beginning of their row in the manual. */
const ARRIVING: Record<string, readonly Sample[]> = {
  'text,': same('é🎉', true, null),
  '`Uint8Array`': [Buffer.of(1), Uint8Array.of(1).buffer].map((bytes) => [bytes, Uint8Array.of(1)]),
  'a number': same(65, -0, 0.5, Number.NaN),
  'a bigint': [[7n, 7], ...same(2n ** 60n)],
  'a `Date`': same(new Date(1_800_000_000_123)),
  'an object, ': [new Point(), { x: 1, y: undefined, f() {} }].map((object) => [object, { x: 1 }]),
  'an array': [[new Set([1, undefined]), [1, null]]],
  'a `Map`': [[new Map([[1, 'a']]), { 1: 'a' }]],
  'an `Error`': [[new TypeError('no'), { name: 'TypeError', message: 'no' }]],
  'an object with `toJSON`': [[new URL('https://example.com'), 'https://example.com/']],
}
const WARNED = [Promise.resolve(1), new Headers({ a: 'b' }), /a/, new Money()]
const REFUSED = [Float32Array.of(1), 2n ** 64n, '🎉'.slice(1)]
const REFUSED_ALONE = [undefined, () => {}, Symbol(), new Date(Number.NaN), Promise.resolve(), new Headers()]

test('the samples cover the table in the manual', () => {
  const page = readFileSync(new URL('../../../../docs/reference/topics.md', import.meta.url), 'utf8')
  const rows = page.split('| published |')[1]!.split('\n\n')[0]!.split('\n').slice(2)
  const starts = [...Object.keys(ARRIVING), 'inside a value', 'other typed arrays', 'as the value itself']
  expect(rows).toEqual(starts.map((start) => expect.stringContaining(`| ${start}`)))
})

test('by every path, a value arrives as the table says, or its sender is told', async () => {
  await using mq = await connect((await embeddedBroker()).url)
  const warnings = collectWarnings()
  const [messages, queue, answers] = [await mq.subscribe('t'), mq.queue('q'), mq.queue('answers')]
  const next = async () => (await messages.next()).value!.value
  const stored = async ({ id }: { id: string }) => (await queue.job(id).get()).value
  const updated = await queue.add(0)
  let result: unknown
  answers.work(() => result)
  const paths: Record<string, (value: unknown) => Promise<unknown>> = {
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
  const { tree } = fc.letrec<{ tree: Sample }>((tie) => ({
    tree: fc.oneof(
      { maxDepth: 3 },
      fc.constantFrom(...Object.values(ARRIVING).flat()),
      fc.oneof(fc.double(), fc.string({ unit: 'binary' })).map((value): Sample => [value, value]),
      fc.array(tie('tree'), { maxLength: 4 }).map((all): Sample => [all.map(([a]) => a), all.map(([, b]) => b)]),
      tie('tree').map(([sent, arrives]): Sample => [{ in: sent }, { in: arrives }]),
    ),
  }))
  for (const [name, send] of Object.entries(paths)) {
    const arrives = async ([sent, expected]: Sample) => void expect(await send([sent]), name).toEqual([expected])
    const examples = Object.values(ARRIVING).flatMap((row) => row.map((sample): [Sample] => [sample]))
    await fc.assert(fc.asyncProperty(tree, arrives), { numRuns: examples.length + 20, examples })
    expect(warnings).toEqual([])
    for (const value of WARNED) {
      await send({ [name]: [value, value] })
      expect(warnings.splice(0)).toEqual([expect.stringContaining(`.${name}[0] is a`)])
    }
    for (const value of REFUSED)
      if (name === 'result' && typeof value === 'string') expect(await send({ value })).toEqual({ value: '\ufffd' })
      else await expect(send({ bad: value }), name).rejects.toThrow('.bad ')
  }
  for (const value of REFUSED_ALONE) await expect(mq.publish('t', value)).rejects.toThrow(/^value is/)
})

test('the text of a number or an object is its JSON', async () => {
  await using mq = await connect((await embeddedBroker()).url)
  await mq.publishAll('t', [65, { a: [1] }, 'A', Uint8Array.of(65)])
  const texts: string[] = []
  for await (const { text } of await mq.subscribe('t', { from: 'earliest', untilEnd: true })) texts.push(text)
  expect(texts).toEqual(['65', '{"a":[1]}', 'A', 'A'])
})

test('a schema checks the value that will arrive', async () => {
  await using mq = await connect((await embeddedBroker()).url)
  const schemaOf = (type: string) => {
    const validate = (value: unknown) => (typeof value === type ? { value } : { issues: [{ message: `no ${type}` }] })
    return { '~standard': { version: 1, vendor: 'test', validate } } as const
  }
  await expect(mq.queue('a', { schema: schemaOf('bigint') }).add(7n)).rejects.toThrow('as it will arrive')
  await expect(mq.topic('t', schemaOf('bigint')).publish(7n)).rejects.toThrow('no bigint')
  await mq.queue('b', { schema: schemaOf('number') }).add(7n)
})

test('a time in seconds is refused, and a filter that removes warns of undefined', async () => {
  const { url } = await embeddedBroker()
  await using mq = await connect(url)
  const [queue, warnings, time, states] = [mq.queue('q'), collectWarnings(), 1_800_000_000, ['queued'] as const]
  await queue.add(1)
  for (const call of [
    () => queue.remove({ states, since: time }),
    () => queue.counts({ until: new Date(time) }),
    () => mq.subscribe('t', { from: { time } }),
    () => mq.subscribe('t', { group: 'g', from: { time } }),
    () => admin(url).jobs.removeAll({ queue: 'q', states, since: time }),
    () => admin(url).groups.seek('g', { time }),
  ])
    await expect(call()).rejects.toThrow('seems to be in seconds')
  expect(await queue.remove({ states, since: 1, tenant: undefined })).toBe(1)
  await admin(url).jobs.removeAll({ queue: 'q', states, kind: undefined })
  expect(warnings).toEqual(['tenant: undefined', 'kind: undefined'].map((text) => expect.stringContaining(text)))
})
