import * as today from '@gomq/client'
import { seedsOf } from '@gomq/test-support/seeds'
import fc from 'fast-check'
import { expect, test } from 'vitest'
import { z } from 'zod'
import { BrokerProcess } from '../support/processes/broker-process.js'
import { Release } from '../support/released/release.js'

const INVALID = Symbol('invalid')
const ALL = ['null', 'boolean', 'list']

/** Common schemas, each with the types of JSON that it accepts only by coercion. */
const SCHEMAS: Readonly<Record<string, readonly [z.ZodType, coerced?: readonly string[]]>> = {
  number: [z.number()],
  text: [z.string().min(1)],
  boolean: [z.boolean()],
  'boolean as text': [z.stringbool()],
  'nullable object': [z.object({ t: z.number() }).nullable()],
  'object that coerces a field': [z.object({ t: z.coerce.number(), unit: z.string().default('C') })],
  'list that coerces its items': [z.array(z.coerce.number())],
  'boolean to number': [z.boolean().transform(Number)],
  'null to 0': [
    z
      .number()
      .nullable()
      .transform((n) => n ?? 0),
  ],
  'list to sum': [z.array(z.number()).transform((all) => all.reduce((sum, n) => sum + n, 0))],
  'number with a fallback': [z.number().catch(-1)],
  'coerced boolean': [z.coerce.boolean()],
  'coerced number': [z.coerce.number(), ALL],
  'coerced date': [z.coerce.date(), ALL],
  'coerced bigint': [z.coerce.bigint(), ALL],
  'coerced short text': [z.coerce.string().min(1).max(4), ALL],
  'coerced optional number': [z.coerce.number().optional(), ALL],
  'coerced number in an object': [z.coerce.number().transform(async (t) => ({ t })), ALL],
  'preprocessed number': [z.preprocess(Number, z.number()), ALL],
  'coerced nullable date': [z.coerce.date().nullable(), ['boolean', 'list']],
  'coerced number, or 0 for null': [
    z.coerce
      .number()
      .nullable()
      .transform((n) => n ?? 0),
    ['boolean', 'list'],
  ],
  'coerced date or null': [z.union([z.coerce.date(), z.null()]), ALL],
  'boolean or coerced number': [z.union([z.boolean(), z.coerce.number()]), ['null', 'list']],
}

const scalars = fc.oneof(fc.constantFrom(null, true, false, '', '21.5', '2026-01-01'), fc.integer(), fc.string())
const values = fc.oneof(scalars, fc.array(scalars, { maxLength: 2 }), fc.record({ t: scalars }))
const texts = values.map((value) => JSON.stringify(value))
const payloads = fc.oneof(
  values,
  texts,
  texts.map((text) => ` ${text}\r\n`),
  fc.uint8Array({ maxLength: 2 }),
)

/** The type of a payload's second reading. */
function jsonTypeOf(payload: unknown): string {
  if (payload === '' || (payload instanceof Uint8Array && payload.length === 0)) return 'null'
  try {
    const value: unknown = typeof payload === 'string' ? JSON.parse(payload) : undefined
    return value === null ? 'null' : Array.isArray(value) ? 'list' : typeof value
  } catch {
    return 'undefined'
  }
}

/** What a typed subscription makes of the first `count` messages. */
async function readings(mq: today.GomqClient, schema: z.ZodType, count: number): Promise<unknown[]> {
  const all: unknown[] = []
  const note = (value: unknown) => {
    if (all.push(value) === count) void subscription.close()
  }
  const subscription = await mq.topic('sensor', schema).subscribe({ from: 'earliest', onInvalid: () => note(INVALID) })
  for await (const { value } of subscription) note(value)
  return all
}

test.for(seedsOf(1))('typed topics read what 0.9.0 reads, except what only it has coerced (seed %i)', async (seed) => {
  await using broker = await BrokerProcess.start()
  using eight = new Release('0.8.0')
  using nine = new Release('0.9.0')
  await using old = await (await eight.client()).connect(broker.url)
  await using last = await (await nine.client()).connect(broker.url)
  await using mq = await today.connect(broker.url)
  const sent = ['', 'null', 'true', '[]', ...fc.sample(payloads, { seed, numRuns: 400 })]
  await Promise.all(sent.map((payload) => mq.publish('sensor', payload)))
  for (const [name, [schema, coerced = []]] of Object.entries(SCHEMAS)) {
    const [ofOld, ofLast, ofToday] = await Promise.all(
      [old, last, mq].map((each) => readings(each, schema, sent.length)),
    )
    for (const [i, payload] of sent.entries()) {
      const isAsInOld = ofOld![i] !== INVALID || coerced.includes(jsonTypeOf(payload))
      expect(ofToday![i], `${name} of ${JSON.stringify(payload)}`).toEqual((isAsInOld ? ofOld : ofLast)![i])
    }
    if (coerced.length > 0) expect(ofToday, name).not.toEqual(ofLast)
    else expect(ofToday, name).toEqual(ofLast)
  }
})
