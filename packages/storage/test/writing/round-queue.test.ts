import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { WHOLE_ROUND_BYTES_MAX } from '../../src/limits.js'
import { RoundQueue } from '../../src/writing/round-queue.js'

const KIB = 1024
const ALL = () => true

function queueOf(...sizes: number[]): RoundQueue {
  const queue = new RoundQueue()
  for (const size of sizes) queue.push(new Uint8Array(size))
  return queue
}

function sizesOf(queue: RoundQueue, bytesMax = Number.POSITIVE_INFINITY): number[] {
  const sizes: number[] = []
  for (let round = queue.take(bytesMax, ALL); round !== undefined; round = queue.take(bytesMax, ALL))
    sizes.push(round.bytes / KIB)
  return sizes
}

test('a small queue is written in one round, and of a large one half, so that the other half can grow meanwhile', () => {
  const hundreds = (count: number) => queueOf(...Array<number>(count).fill(128 * KIB))
  expect(sizesOf(hundreds(4))).toEqual([512])
  expect(sizesOf(hundreds(6))).toEqual([512, 256])
  expect(sizesOf(hundreds(32))).toEqual([2048, 1024, 512, 512])
})

test('a round has a limit of bytes after its first batch, which is always in it', () => {
  expect(sizesOf(queueOf(4 * KIB, KIB, KIB), KIB)).toEqual([4, 1, 1])
})

test('a round ends before a batch that does not fit, and is empty if the first one does not', () => {
  const queue = queueOf(KIB, KIB, KIB)
  expect(queue.take(8 * KIB, (_batch, _first, bytes) => bytes < 2 * KIB)?.batches).toHaveLength(2)
  expect(queue.take(8 * KIB, () => false)).toBeUndefined()
  expect(queue.length).toBe(1)
})

test('a queue of rounds behaves like an array, whatever is added, taken, put back and dropped', async () => {
  const step = fc.oneof(
    fc.record({ kind: fc.constant('push' as const), size: fc.integer({ min: 1, max: WHOLE_ROUND_BYTES_MAX }) }),
    fc.record({ kind: fc.constant('take' as const), bytesMax: fc.integer({ min: 1, max: 3 * WHOLE_ROUND_BYTES_MAX }) }),
    fc.record({ kind: fc.constant('fail' as const) }),
    fc.record({ kind: fc.constant('keep' as const), sizeMax: fc.integer({ min: 1, max: WHOLE_ROUND_BYTES_MAX }) }),
  )
  await fc.assert(
    fc.property(fc.array(step, { maxLength: 40 }), (steps) => {
      const queue = new RoundQueue()
      let twin: Uint8Array[] = []
      for (const each of steps) {
        if (each.kind === 'push') {
          const batch = new Uint8Array(each.size)
          queue.push(batch)
          twin.push(batch)
        } else if (each.kind === 'keep') {
          queue.keep(({ byteLength }) => byteLength <= each.sizeMax)
          twin = twin.filter(({ byteLength }) => byteLength <= each.sizeMax)
        } else {
          const bytesMax = each.kind === 'take' ? each.bytesMax : WHOLE_ROUND_BYTES_MAX
          const waiting = twin.reduce((sum, { byteLength }) => sum + byteLength, 0)
          const round = queue.take(bytesMax, ALL)
          // Compares the objects themselves, because comparing their bytes would take minutes.
          const expected = twin.slice(0, round?.batches.length ?? 0)
          expect((round?.batches ?? []).every((batch, i) => batch === expected[i])).toBe(true)
          expect(round === undefined).toBe(twin.length === 0)
          const beforeLast = (round?.bytes ?? 0) - (round?.batches.at(-1)?.byteLength ?? 0)
          expect(beforeLast).toBeLessThan(Math.max(1, Math.min(bytesMax, Math.max(WHOLE_ROUND_BYTES_MAX, waiting / 2))))
          if (round !== undefined && each.kind === 'fail') queue.requeue(round)
          else twin = twin.slice(round?.batches.length ?? 0)
        }
        expect(queue.length).toBe(twin.length)
      }
    }),
    { numRuns: 200 },
  )
})
