import * as fc from 'fast-check'
import { expect } from 'vitest'
import { collectWarnings } from './warnings.js'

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

/** A value as it is sent, and as it arrives. */
export type Sample = readonly [sent: unknown, arrives: unknown]
const same = (...values: unknown[]) => values.map((value): Sample => [value, value])

/** By the beginning of their row in the manual. */
export const ARRIVING: Record<string, readonly Sample[]> = {
  'text,': same('é🎉', true, null),
  '`Uint8Array`': [Buffer.of(1), Uint8Array.of(1), Uint8Array.of(1).buffer].map((bytes) => [bytes, Buffer.of(1)]),
  'a number': same(65, -0, 0.5, Number.NaN),
  'a bigint': [[7n, 7], ...same(2n ** 60n + 1n)],
  'a `Date`': same(new Date(1_800_000_000_123)),
  'an object, ': [new Point(), { x: 1, y: undefined, f() {} }].map((object) => [object, { x: 1 }]),
  'an array': [[new Set([1, undefined]), [1, null]]],
  'a `Map`': [[new Map([[1, 'a']]), { 1: 'a' }]],
  'an `Error`': [[new TypeError('no'), { name: 'TypeError', message: 'no' }]],
  'an object with `toJSON`': [[new URL('https://example.com'), 'https://example.com/']],
}
/** Inside a value, these would arrive without some of their data, and are refused. */
export const HOLLOW: readonly unknown[] = [Promise.resolve(1), new Headers({ a: 'b' }), /a/, new Money()]
/** These are refused anywhere in a value. */
export const REFUSED: readonly unknown[] = [Float32Array.of(1), 2n ** 64n + 1n, '🎉'.slice(1)]

/** Ways to send a value, by name. Each resolves with what has arrived. */
export type Paths = Record<string, (value: unknown) => Promise<unknown>>

/** Checks that these samples arrive, alone and in random nestings with the `others`, which arrive unchanged. */
export async function expectArrivals(
  paths: Paths,
  samples: readonly Sample[],
  others: fc.Arbitrary<unknown>,
): Promise<void> {
  const { tree } = fc.letrec<{ tree: Sample }>((tie) => ({
    tree: fc.oneof(
      { maxDepth: 3 },
      fc.constantFrom(...samples),
      others.map((value): Sample => [value, value]),
      fc.array(tie('tree'), { maxLength: 4 }).map((all): Sample => [all.map(([a]) => a), all.map(([, b]) => b)]),
      tie('tree').map(([sent, arrives]): Sample => [{ in: sent }, { in: arrives }]),
    ),
  }))
  const examples = samples.map((sample): [Sample] => [sample])
  for (const [name, send] of Object.entries(paths)) {
    const arrives = async ([sent, expected]: Sample) => void expect(await send([sent]), name).toEqual([expected])
    await fc.assert(fc.property(tree, arrives), { numRuns: examples.length + 20, examples })
  }
}

/** Checks that values arrive as the table in the manual says, or that their sender is notified. */
export async function expectTable(paths: Paths): Promise<void> {
  const warnings = collectWarnings()
  await expectArrivals(paths, Object.values(ARRIVING).flat(), fc.oneof(fc.double(), fc.string({ unit: 'binary' })))
  expect(warnings).toEqual([])
  for (const [name, send] of Object.entries(paths)) {
    for (const value of [...REFUSED, ...HOLLOW])
      if (name === 'result' && typeof value === 'string') expect(await send({ value })).toEqual({ value: '\ufffd' })
      else await expect(send({ bad: value }), name).rejects.toThrow('.bad ')
  }
}
