import * as v from 'valibot'
import { expect, test } from 'vitest'
import { z } from 'zod'
import { readValue } from '../../../src/node/typed/read-value.js'
import type { StandardSchema } from '../../../src/node/typed/standard-schema.js'

const read = (schema: StandardSchema, text: string) =>
  readValue(schema, { topic: 'sensor', value: text, bytes: Buffer.from(text) } as never)

const toNumber = v.pipe(v.unknown(), v.transform(Number), v.number())
let clock = 0

test.for<[string, StandardSchema, string[]]>([
  ['a number', z.coerce.number(), ['null', 'true', 'false', '[]', '[5]', '["5"]']],
  ['a number of valibot', toNumber, ['null', 'true', '[5]']],
  ['a date', z.coerce.date(), ['', 'null', 'true']],
  ['a date that comes before null in a union', z.union([z.coerce.date(), z.null()]), ['', 'null']],
  ['text', z.coerce.string().min(1), ['']],
  ['a number that may be null', z.coerce.number().nullable(), ['true', '[]']],
  ['a number with a time', z.coerce.number().transform(async (n) => ({ n, at: clock++ })), ['null']],
])('null, a boolean or a list is not coerced into %s', async ([, schema, texts]) => {
  for (const text of texts) expect((await read(schema, text)).issues, text).toHaveLength(1)
})

test.for<[StandardSchema, string, unknown]>([
  [z.coerce.number(), '"21.5"', 21.5],
  [z.coerce.date(), '1700000000000', new Date(1_700_000_000_000)],
  [v.nullable(toNumber), 'null', null],
  [v.nullable(toNumber, -1), 'null', -1],
  [v.pipe(v.boolean(), v.transform(Number)), 'true', 1],
  [v.pipe(v.array(v.number()), v.transform(String)), '[1,2]', '1,2'],
  [
    z.coerce
      .number()
      .nullable()
      .transform((n) => n ?? 0),
    'null',
    0,
  ],
  [
    z.coerce
      .date()
      .nullable()
      .transform((at) => at ?? new Date(0)),
    '',
    new Date(0),
  ],
  [z.union([z.boolean().transform(Number), z.coerce.number()]), 'true', 1],
  [z.preprocess((raw) => (typeof raw === 'string' ? raw : 0), z.number()), 'null', 0],
  [z.preprocess((raw: number[]) => raw.at(0), z.number()), '[5]', 5],
])('a schema still converts what it expects (%#)', async ([schema, text, value]) => {
  expect(await read(schema, text)).toMatchObject({ value })
})
