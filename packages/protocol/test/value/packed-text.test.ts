import { expect, test } from 'vitest'
import { answerPieces, answerStart, answerText, answerValueOf } from '../../src/node/http/packed-json.js'
import { SeededRandom } from '../../src/testing/seeded-random.js'
import { hasBinaryParts, packedText } from '../../src/value/packed-text.js'
import { jsonOf } from '../../src/value/value-json.js'
import { unpackValue } from '../../src/value/value-reader.js'
import { packValue } from '../../src/value/value-writer.js'

const SCALARS = [null, true, -3, 1.5, 1e300, Number.NaN, 2n ** 60n, '', 'ä"\n$&', new Date(5), Uint8Array.of(1, 2)]

function randomValue(random: SeededRandom, depth: number): unknown {
  if (depth === 0 || random.chance(0.3)) return random.pick(SCALARS)
  const items = Array.from({ length: random.pick([0, 1, 3, 17]) }, () => randomValue(random, depth - 1))
  return random.chance(0.5) ? items : Object.fromEntries(items.map((item, i) => [`"${i}`, item]))
}

/** The dumb twin, which builds the whole value. */
function builtJsonOf(bytes: Uint8Array): unknown {
  try {
    return JSON.parse(JSON.stringify(jsonOf(unpackValue(bytes))))
  } catch {
    return undefined
  }
}

test('the text is the JSON of the decoded value, and damaged bytes have a text only if they decode', () => {
  for (let seed = 1; seed <= 3_000; seed++) {
    const random = new SeededRandom(seed)
    const bytes = packValue(randomValue(random, 3)).slice()
    for (let left = seed % 3; left > 0; left--) bytes[random.below(bytes.length)] = random.below(256)
    const text = packedText(bytes)
    expect(text && JSON.parse(text), `seed ${seed}`).toEqual(builtJsonOf(bytes))
  }
})

test('long arrays and objects have all their items', () => {
  const items = Array.from({ length: 70_000 }, (_, i) => i)
  const value = [items, Object.fromEntries(items.map((i) => [`n${i}`, i]))]
  expect(packedText(packValue(value))).toBe(JSON.stringify(value))
})

test('an answer has its values in their places, with long integers as text or exactly', () => {
  const values = [[2n ** 60n, 2 ** 60, Number.POSITIVE_INFINITY], '$&', null].map((each) =>
    answerValueOf(packValue(each)),
  )
  const answer = { id: '1152921504606846976', values }
  const rest = '"Infinity"],"$&",null]}'
  expect(answerText(answer)).toBe(`{"id":"${answer.id}","values":[["${answer.id}",1152921504606847000,${rest}`)
  expect(answerText(answer, true)).toBe(`{"id":"${answer.id}","values":[[${answer.id},1.152921504606847e+18,${rest}`)
  expect(JSON.stringify(answer)).toBe(answerText(answer))
  expect([values[2], answerValueOf(Uint8Array.of(0xc1))]).toEqual([null, undefined])
})

test('a value that is nested too deeply has no text', () => {
  const nested = (depth: number) => Uint8Array.from([...Array(depth).fill(0x91), 0])
  expect([packedText(nested(2)), packedText(nested(2_000))]).toEqual(['[[0]]', undefined])
})

test('a long answer comes in short pieces that are valid Unicode, and make up its JSON', () => {
  const text = `a${'😀'.repeat(80_000)}${'\0'.repeat(80_000)}`
  const value = { [text]: [text, 2n ** 60n, Array(200_000).fill(false)], bytes: new Uint8Array(90_000), last: text }
  const answerOf = (packed: unknown) => ({ none: undefined, items: [{ packed, text }, undefined, new Date(5)] })
  const answer = answerOf(answerValueOf(packValue(value)))
  const json = JSON.stringify(answerOf(jsonOf(value)))
  const pieces = [...answerPieces(answer)]
  expect(pieces.map((piece) => Buffer.from(piece).toString()).join('') === json).toBe(true)
  expect(Math.max(...pieces.map(({ length }) => length))).toBeLessThan(250_000)
  expect([...answerPieces(answer, true)].join('') === json.replace(`"${2n ** 60n}"`, `${2n ** 60n}`)).toBe(true)
  expect(answerStart(answer, 30)).toEqual({ start: json.slice(0, 30), length: json.length })
  expect(answerValueOf(packValue(value).subarray(0, -1))).toBeUndefined()
})

test('a value has binary parts only if it has bytes, also behind a text with their tag', () => {
  const values = [
    { a: 1 },
    ['Ā', 0xc4],
    ['Ā', { b: [Uint8Array.of(1)] }, 2],
    new Uint8Array(300),
    new Uint8Array(70_000),
  ]
  expect(values.map((value) => hasBinaryParts(packValue(value)))).toEqual([false, false, true, true, true])
})
