import fc from 'fast-check'
import * as v from 'valibot'
import { afterEach, expect, test, vi } from 'vitest'
import { z } from 'zod'
import { checkpointOf } from '../../../src/node/queues/checkpoint.js'
import type { StandardSchema } from '../../../src/node/typed/standard-schema.js'
import { asArriving } from '../../../src/session/value-codec.js'

afterEach(() => void vi.restoreAllMocks())

const toCents = (euros: number) => euros * 100
const cents = z.number().transform(toCents)
const save = async (schema: StandardSchema, stored: unknown, wanted: unknown) =>
  checkpointOf(schema, { queue: 'payouts', stored, wanted: asArriving(wanted) })

/** The same schema in both libraries, and its inputs. */
interface Shape {
  readonly zod: z.ZodType
  readonly valibot: v.GenericSchema
  readonly inputs: fc.Arbitrary<unknown>
}

const converting = <T>(inputs: fc.Arbitrary<T>, convert: (input: T) => unknown): Shape => ({
  zod: z.any().transform(convert),
  valibot: v.pipe(v.any(), v.transform(convert)),
  inputs,
})

const LEAVES: Shape[] = [
  converting(fc.nat(9), toCents),
  converting(fc.nat(), BigInt),
  converting(fc.nat(), (ms) => new Date(ms)),
  converting(fc.string(), (text) => `${text.trim()}!`),
  converting(fc.string(), (text) => new Set(text)),
  converting(fc.array(fc.nat(9)), (all) => all.toReversed()),
  converting(fc.record({ euros: fc.nat() }), ({ euros }) => ({ cents: toCents(euros) })),
]

const objectOf = ([one, other]: [Shape, Shape]): Shape => ({
  zod: z.object({ one: one.zod, other: other.zod, step: z.number().default(0) }),
  valibot: v.object({ one: one.valibot, other: other.valibot, step: v.optional(v.number(), 0) }),
  inputs: fc.record({ one: one.inputs, other: other.inputs, stripped: fc.nat() }),
})

const { object: objects } = fc.letrec<Record<'any' | 'array' | 'object', Shape>>((tie) => ({
  any: fc.oneof({ maxDepth: 2 }, fc.constantFrom(...LEAVES), tie('array'), tie('object')),
  array: tie('any').map(({ zod, valibot, inputs }) => ({
    zod: z.array(zod),
    valibot: v.array(valibot),
    inputs: fc.array(inputs, { maxLength: 3 }),
  })),
  object: fc.tuple(tie('any'), tie('any')).map(objectOf),
}))

test.for(['zod', 'valibot'] as const)('under any %s schema, saves change only what the handler changes', (library) => {
  const jobs = objects.chain((shape) => shape.inputs.map((input) => [shape[library], asArriving(input)] as const))
  return fc.assert(
    fc.asyncProperty(jobs, fc.array(fc.boolean(), { minLength: 1 }), async ([schema, sent], changes) => {
      const { value: first } = (await schema['~standard'].validate(sent)) as { value: object }
      let [job, step] = [{ payload: sent, value: first as unknown }, 0]
      for (const isChanged of changes) {
        job = await save(schema, job.payload, isChanged ? { ...job.value!, step: ++step } : job.value)
        expect(job).toEqual({ payload: { ...sent!, ...(step > 0 && { step }) }, value: { ...first, step } })
      }
    }),
  )
})

const items = z.array(z.object({ amount: cents, paid: z.boolean().optional() }))
const [a, b, c] = [1, 2, 3].map((amount) => ({ amount, ref: `r${amount}` }))
const [seenA, seenB, seenC] = items.parse([a, b, c])

test.for<[string, z.ZodType, unknown, unknown, unknown]>([
  ['drops an item', items, [a, b, c], [seenB, seenC], [b, c]],
  ['moves items', items, [a, b, c], [seenC, seenA, seenB], [c, a, b]],
  ['edits an item', items, [a, b], [seenA, { ...seenB, paid: true }], [a, { ...b, paid: true }]],
  [
    'edits one of two equal items',
    items,
    [a, { amount: 1 }],
    [{ ...seenA, paid: true }, seenA],
    [{ ...a, paid: true }, { amount: 1 }],
  ],
  ['drops an item and edits the next', items, [a, b, c], [{ ...seenB, paid: true }, seenC], [{ ...b, paid: true }, c]],
  [
    'drops an item whose input equals the output of the edited one',
    items,
    [{ amount: 200 }, b],
    [{ ...seenB, paid: true }],
    [{ ...b, paid: true }],
  ],
  ['moves an item and edits it', items, [a, b], [seenB, { ...seenA, paid: true }], [b, { ...a, paid: true }]],
  ['adds an item', items, [a], [{ amount: 0 }, seenA], [{ amount: 0 }, a]],
  ['removes a field', items, [{ ...a, paid: true }], [seenA], [a]],
  ['edits a sorted array', z.array(z.number()).transform((all) => all.toSorted()), [2, 1], [1, 3], [1, 3]],
  [
    'changes the source of a derived field',
    z.object({ n: z.number() }).transform(({ n }) => ({ n, twice: 2 * n })),
    { n: 1 },
    { n: 2, twice: 2 },
    { n: 2 },
  ],
])('a handler %s', async ([, schema, stored, wanted, payload]) => {
  expect((await save(schema, stored, wanted)).payload).toEqual(payload)
})

test.for<[string, z.ZodType, unknown, unknown]>([
  ['[1].amount', items, [a, b], [seenA, { amount: 150 }]],
  ['[1]', z.array(cents), [1, 2, 3], [100, 3]],
  ['cursor', z.object({}).transform(() => ({ cursor: null })), {}, { cursor: 'a' }],
  ['left', z.object({ left: z.number().transform((n) => Math.floor(n / 100)) }), { left: 500 }, { left: 4 }],
  ['path', z.object({ path: z.string().transform((path) => `in/${path}`) }), { path: 'a' }, { path: 'in/b' }],
  ['at', z.object({ at: z.string().transform((at) => new Date(at)) }), { at: '2026-01-01' }, { at: new Date(0) }],
  [
    'toName',
    z.object({ to_name: z.string() }).transform((row) => ({ toName: row.to_name })),
    { to_name: 'a' },
    { toName: 'b' },
  ],
])('a change of %s that the schema would not give back is refused', async ([field, schema, stored, wanted]) => {
  await expect(save(schema, stored, wanted)).rejects.toThrow(field)
  await expect(save(schema, stored, wanted)).rejects.toThrow('nothing was saved; keep the checkpoint in')
})

test.for<[string, z.ZodType, object, object]>([
  ['converts value.euros', z.object({ euros: cents }), { euros: 12.5 }, { euros: 12.5 }],
  ['converts value.open', z.object({ open: z.array(cents) }), { open: [1, 2, 3] }, { open: [2, 3] }],
  ['converts value.page', z.object({ page: z.string().transform(Number) }), { page: '1' }, { page: '2' }],
  ['converts value.name', z.object({ name: z.string().trim() }), { name: 'a' }, { name: ' b' }],
  [
    'converts value.done[0]',
    z.object({ done: z.array(z.number().transform(Math.round)) }),
    { done: [5] },
    { done: [0.3] },
  ],
  ['strips value.extra', z.object({}), {}, { extra: 1 }],
])('a save that worked in 0.7.0 gets a warning if the schema %s', async ([text, schema, stored, wanted]) => {
  const warn = vi.spyOn(process, 'emitWarning').mockReturnValue()
  expect((await save(schema, stored, wanted)).payload).toEqual(wanted)
  expect(warn.mock.calls).toEqual([[expect.stringContaining(text), 'GomqWarning']])
  expect(() => checkpointOf(schema, { queue: 'payouts', stored, wanted, isStrict: true })).toThrow(text)
})
