import * as fc from 'fast-check'
import * as v from 'valibot'
import { expect, test } from 'vitest'
import { z } from 'zod'
import { updatedPayloadOf } from '../../../../src/node/payload-updates/updated-payload.js'
import { objectsIn, ValueHistory } from '../../../../src/node/payload-updates/value-history.js'
import { asArriving } from '../../../../src/node/typed/arriving-value.js'
import type { StandardSchema } from '../../../../src/node/typed/standard-schema.js'

const toCents = (euros: number) => euros * 100
const cents = z.number().transform(toCents)
const parse = async (schema: StandardSchema, payload: unknown) =>
  ((await schema['~standard'].validate(asArriving(payload))) as { value: Record<string, unknown> }).value

/** @param wanted  the handler's value, or a function that makes it of the received one */
async function save(schema: StandardSchema, input: unknown, wanted: unknown) {
  const value = await parse(schema, input)
  const history = new ValueHistory()
  history.addReceived(undefined as never, value)
  const given = typeof wanted === 'function' ? wanted(value) : wanted
  return updatedPayloadOf(schema, {
    queue: 'payouts',
    versions: history.versions(() => input, false),
    origins: history.originsOf(objectsIn(given)),
    wanted: asArriving(given),
  })
}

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
    fc.property(jobs, fc.array(fc.boolean(), { minLength: 1 }), async ([schema, sent], changes) => {
      const { value: first } = (await schema['~standard'].validate(sent)) as { value: object }
      let [job, step] = [{ payload: sent, value: first as unknown }, 0]
      for (const isChanged of changes) {
        job = await save(schema, job.payload, isChanged ? { ...job.value!, step: ++step } : job.value)
        expect(job.payload).toMatchObject({ ...sent!, step })
        expect(job.value).toEqual({ ...first, step })
      }
    }),
  )
})

const items = z.array(z.object({ amount: cents, paid: z.boolean().optional() }))
const [a, b, c] = [1, 2, 3].map((amount) => ({ amount, ref: `r${amount}` }))
const seenA = items.element.parse(a)
const paid = (amount: number) => ({ amount, paid: true })
/** A handler that makes a list of new items and, by their indexes, of those that it has received. */
const pick =
  (...all: (number | object)[]) =>
  (received: object[]) =>
    all.map((each) => (typeof each === 'number' ? received[each] : each))
/** A handler that changes the received object at `path` in place. */
const edit =
  (change: object, ...path: (string | number)[]) =>
  (value: object) => {
    Object.assign(
      path.reduce((part, name) => Reflect.get(part, name), value),
      change,
    )
    return value
  }
class Entity {}
const payNext = ({ later: [next, ...later] }: { later: object[] }) => ({ next, later })
const prices = z.array(
  z
    .object({ yen: z.boolean(), amount: z.number(), paid: z.boolean().optional() })
    .transform((row) => ({ ...row, amount: row.yen ? row.amount : toCents(row.amount) })),
)
const steps = z.union([z.object({ amount: z.number(), paid: z.literal(true) }), z.object({ amount: cents })])
const likeA = { ...a, ref: 'another' }
const payouts = z.object({ next: items.element, later: items })
const renamed = z.array(
  z.object({ to_name: z.string(), n: z.number().optional() }).transform(({ to_name, n }) => ({ to: to_name, n })),
)

test.for<[string, z.ZodType, unknown, unknown, unknown]>([
  ['drops an item', items, [a, b, c], pick(1, 2), [b, c]],
  [
    'edits a record in place',
    payouts,
    { next: a, later: [b] },
    edit({ paid: true }, 'next'),
    { next: { ...a, paid: true }, later: [b] },
  ],
  [
    'edits an item in place, and moves it',
    items,
    [a, likeA],
    (all: object[]) => edit({ paid: true }, 0)(all.reverse()),
    [{ ...likeA, paid: true }, a],
  ],
  [
    'edits a renamed field in place',
    renamed,
    [{ to_name: 'a', ref: 1 }],
    edit({ to: 'b' }, 0),
    [{ to_name: 'b', to: 'b', ref: 1 }],
  ],
  [
    'edits a field in place that happens to equal a stripped one',
    z.array(z.object({ status: z.string() })),
    [{ status: 'new', first: 'new' }],
    edit({ status: 'paid' }, 0),
    [{ status: 'paid', first: 'new' }],
  ],
  [
    'edits a record inside an instance in place',
    payouts.transform((value) => Object.assign(new Entity(), value)),
    { next: a, later: [] },
    edit({ paid: true }, 'next'),
    { next: { ...a, paid: true }, later: [] },
  ],
  ['moves items', items, [a, b, c], pick(2, 0, 1), [c, a, b]],
  [
    'drops an item, and edits one with a renamed field',
    renamed,
    [{ to_name: 'a' }, { to_name: 'b' }],
    [{ to: 'b', n: 1 }],
    [{ to_name: 'b', to: 'b', n: 1 }],
  ],
  [
    'moves an item inside an edited object',
    z.object({ all: payouts }),
    { all: { next: a, later: [b] } },
    ({ all }: never) => ({ all: payNext(all) }),
    { all: { next: b, later: [] } },
  ],
  [
    'saves a copy of an unchanged field',
    payouts,
    { next: a, later: [b] },
    { next: seenA, later: [] },
    { next: a, later: [] },
  ],
  [
    'edits an item whose output equals the input of another',
    prices,
    [
      { yen: true, amount: 500 },
      { yen: false, amount: 5 },
    ],
    [{ yen: false, ...paid(500) }],
    [{ yen: false, ...paid(5) }],
  ],
  [
    'takes one item to a step that converts nothing',
    z.array(steps),
    [{ amount: 1 }, b],
    pick(paid(100), 1),
    [paid(100), b],
  ],
  [
    'saves an old payload in its new form',
    z.union([z.object({ old: z.number() }).transform(({ old }) => ({ page: old })), z.object({ page: z.number() })]),
    { old: 1, ref: 7 },
    { page: 2 },
    { page: 2, ref: 7 },
  ],
  [
    'keeps a default beside one that the schema refuses as input',
    z.object({ mail: z.object({ cc: z.email().default(''), tries: z.number().default(3) }).prefault({}) }),
    {},
    { mail: { cc: '', tries: 3 } },
    { mail: { tries: 3 } },
  ],
  ['adds an item', items, [a], pick({ amount: 0 }, 0), [{ amount: 0 }, a]],
  ['removes a field', items.element, { ...a, paid: true }, seenA, a],
  ['drops one of two items that look alike', items, [a, likeA], pick(1), [likeA]],
  ['adds to items that look alike', items, [a, likeA], pick(0, 1, { amount: 0 }), [a, likeA, { amount: 0 }]],
  ['moves an item to a field', payouts, { next: a, later: [likeA] }, payNext, { next: likeA, later: [] }],
  [
    'edits an item with a renamed field',
    renamed,
    [{ to_name: 'a' }],
    [{ to: 'a', n: 1 }],
    [{ to_name: 'a', to: 'a', n: 1 }],
  ],
  ['keeps a field that is tidied up', z.object({ to: z.string().trim() }), { to: ' a' }, { to: 'a' }, { to: ' a' }],
  [
    'keeps a plain default, a converted one, and computed fields that the schema refuses as input',
    z
      .strictObject({ size: z.number().default(5), fee: cents.prefault(1) })
      .transform((value) => ({ ...value, x: 1, y: 2 })),
    {},
    { size: 5, fee: 100, x: 1, y: 2 },
    { size: 5 },
  ],
  [
    'keeps a default on whose output the schema throws',
    z.object({
      list: z
        .any()
        .default('[]')
        .transform((text) => JSON.parse(text)),
    }),
    {},
    { list: [] },
    {},
  ],
  [
    'leaves out a computed field that cannot be published',
    z.object({ amount: cents }).transform((value) => ({ ...value, huge: 2n ** 70n })),
    a,
    seenA,
    a,
  ],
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

test.for<[string, z.ZodType, unknown, unknown, unknown]>([
  ['edits an item', items, [a, b], pick(0, paid(200)), [a, paid(2)]],
  ['edits one of two equal items', items, [a, a], pick(paid(100), 1), [paid(1), a]],
  ['drops an item and edits the next', items, [a, b, c], pick(paid(200), 2), [paid(2), c]],
  ['drops an item whose input equals the edited output', items, [{ amount: 200 }, b], [paid(200)], [paid(2)]],
  ['moves an item and edits it', items, [a, b], pick(1, paid(100)), [b, paid(1)]],
  ['keeps a copy of one of two items that look alike', items, [a, likeA], [seenA], [{ amount: 1 }]],
  [
    'edits a copy of a record',
    payouts,
    { next: { amount: 0, ref: 0 }, later: [] },
    (value: { next: object }) => ({ ...value, next: { ...value.next, paid: true } }),
    { next: paid(0), later: [] },
  ],
  [
    'edits a renaming item',
    renamed,
    [{ to_name: 'a', ref: 1 }],
    [{ to: 'a', n: 1 }],
    [{ to_name: 'a', to: 'a', n: 1 }],
  ],
  [
    'drops an item of a list that the schema reorders',
    z.array(z.object({ amount: z.number() })).transform((all) => all.toReversed()),
    [a, b],
    [{ amount: 1 }],
    [{ amount: 1 }],
  ],
  [
    'goes to a step that refuses unknown fields',
    z.union([z.object({ step: z.literal(0) }), z.strictObject({ step: z.literal(1) })]),
    { step: 0, ref: 1 },
    { step: 1 },
    { step: 1 },
  ],
])('a save that would drop a stripped field is refused if a handler %s', async ([, schema, stored, wanted]) => {
  await expect(save(schema, stored, wanted)).rejects.toThrow(
    /\.ref, and job.update drops it.*nothing was saved; add the field/,
  )
})

test('the next attempt gets the saved value, under defaults, unions, and computed and stripped fields', () => {
  let clock = 0
  /** Each deployment has other defaults. */
  const schemaOf = (size: number) => {
    const bank = z.object({ country: z.string() })
    const payee = z.object({ id: z.number(), amount: cents, tries: z.number().default(size), bank })
    const shared = { next: payee, later: z.array(payee), fee: cents.prefault(3) }
    return z
      .discriminatedUnion('step', [
        z.object({ ...shared, step: z.literal('charge'), size: z.number().default(size), total: cents }),
        z.object({ ...shared, step: z.literal('receipt'), size: z.number(), total: z.number() }),
      ])
      .transform((value) => ({ ...value, now: clock++ }))
  }
  const schemas: ReturnType<typeof schemaOf>[] = []
  const deployed = (size: number) => (schemas[size] ??= schemaOf(size))
  type Value = z.output<ReturnType<typeof deployed>>
  const changes: ((value: Value) => object)[] = [
    () => ({}),
    () => ({ step: 'receipt' }),
    ({ size }) => ({ size: size + 1 }),
    ({ later }) => ({ later: later.toReversed() }),
    edit({ country: 'FR' }, 'next', 'bank'),
    ({ next, later }) => ({ next: later[0] ?? next, later: later.slice(1) }),
    ({ next }) => ({ next: { ...next, id: next.id + 100, bank: { country: 'DE' } } }),
    ({ later }) => ({ later: later.slice(1).map((each, i) => (i > 0 ? each : { ...each, tries: each.tries + 1 })) }),
  ]
  const amounts = fc.array(fc.nat(2), { minLength: 1, maxLength: 5 })
  return fc.assert(
    fc.property(amounts, fc.array(fc.constantFrom(...changes)), async (all, steps) => {
      const [next, ...later] = all.map((amount, id) => ({ id, amount, ref: id, bank: { country: 'DE', iban: id } }))
      let payload = { step: 'charge', total: 12.5, trace: 7, next: next!, later }
      for (const [i, change] of steps.entries()) {
        let wanted: object | undefined
        const saving = save(deployed(i), payload, (value: Value) => (wanted = { ...value, ...change(value) }))
        const saved = await saving.catch((error: Error) => {
          // The last two changes copy a record.
          expect(changes.slice(-2)).toContain(change)
          expect(error.message).toContain('job.update drops it')
        })
        if (saved === undefined) continue
        payload = saved.payload as typeof payload
        expect(await parse(deployed(i + 1), payload)).toEqual({ ...wanted, now: clock - 1 })
        expect(payload.trace).toBe(7)
        for (const payee of [payload.next, ...payload.later]) {
          const own = payee.id < 100 ? payee.id : undefined
          expect([payee.ref, payee.bank.iban]).toEqual([own, own])
        }
      }
    }),
  )
})

test.for<[string, z.ZodType, unknown, unknown]>([
  ['[1].amount', items, [a, b], [seenA, { amount: 150 }]],
  ['[1]', z.array(cents), [1, 2, 3], [100, 3]],
  ['[0]', z.array(cents).transform((all) => all.toSorted()), [2, 1], [200]],
  [
    '[0].cents',
    z.array(z.object({ euros: cents, n: z.number().optional() }).transform(({ euros, n }) => ({ cents: euros, n }))),
    [{ euros: 1 }, { euros: 2 }],
    [{ cents: 200, n: 1 }],
  ],
  ['value.to', renamed.element, { to_name: 'a', to: 'a' }, { to: 'b' }],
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
  await expect(save(schema, stored, wanted)).rejects.toThrow('nothing was saved; keep the progress in')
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
  ['converts value.part', z.object({ part: z.number().transform(Math.round).default(0) }), {}, { part: 0.3 }],
  ['converts value.amount', steps, paid(3), { amount: 3 }],
  ['converts value,', z.array(z.number()).transform((all) => all.toReversed()), [1, 2, 3], [2, 1]],
  ['strips value.extra', z.object({}), {}, { extra: 1 }],
])('a save is refused if the schema %s', async ([text, schema, stored, wanted]) => {
  await expect(save(schema, stored, wanted)).rejects.toThrow(text)
})
