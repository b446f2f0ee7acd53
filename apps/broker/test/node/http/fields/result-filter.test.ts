import { expect, test } from 'vitest'
import { ResultFilter } from '../../../../src/node/http/fields/result-filter.js'

function filtered(text: string, chunkBytes: number): unknown {
  const [filter, sent, kept] = [new ResultFilter(60, 1_000_000), Buffer.from(text), [] as number[]]
  const body = { append: (bytes: Uint8Array) => kept.push(...bytes), drop: (count: number) => (kept.length -= count) }
  for (let at = 0; at < sent.length; at += chunkBytes) filter.handleChunk(sent.subarray(at, at + chunkBytes), body)
  return JSON.parse(Buffer.from(kept).toString())
}

test.for([1, 2, 7, 50, 10_000])('only the results that are too large are replaced, in chunks of %i bytes', (bytes) => {
  const long = '"},{\\é'.repeat(20)
  const kept = [{ result: [1, { result: 2 }] }, { log: ['result', long], results: long, reason: 'result', stack: long }]
  const items = [{ result: long, receipt: 'a' }, ...kept, { receipt: 'b', result: [{ long }, [1, 2]] }]
  const lacking = { code: 'MESSAGE_TOO_LARGE', resultError: expect.stringContaining('too large') }
  const expected = { items: [{ ...lacking, receipt: 'a' }, ...kept, { ...lacking, receipt: 'b' }] }
  for (const indent of [0, 1]) expect(filtered(JSON.stringify({ items }, null, indent), bytes)).toEqual(expected)
})
