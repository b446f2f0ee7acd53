import { randomInteger } from '@gomq/protocol'
import { SeededRandom } from '@gomq/protocol/testing'
import { expect, test } from 'vitest'
import { PRODUCER_WINDOW_BATCHES } from '../../../../src/limits.js'
import { ProducerWindow } from '../../../../src/state/producers/producer-window.js'

type Range = [first: number, base: number, end: number]

/** Joins the batches that follow each other in the log. */
function rangesOf(batches: readonly Range[]): Range[] {
  const ranges: Range[] = []
  for (const batch of batches) {
    if (ranges.at(-1)?.[2] === batch[1]) ranges.at(-1)![2] = batch[2]
    else ranges.push([...batch])
  }
  return ranges
}

test('the window gives the same answers as a list of all batches, for random sequences of batches', () => {
  for (let seed = 1; seed <= 30; seed++) {
    const random = new SeededRandom(seed)
    const window = new ProducerWindow()
    let batches: Range[] = []
    let sequence = 2 ** 32 - 500
    let offset = 5
    let highWatermark = 0
    for (let step = 0; step < 2_000; step++) {
      const what = random.next()
      if (what < 0.9 || batches.length < 2) {
        const count = randomInteger(random, 1, 4)
        offset += randomInteger(random, 0, 3)
        window.push(sequence, offset, offset + count)
        batches.push([sequence, offset, offset + count])
        sequence = (sequence + count) >>> 0
        offset += count
      } else if (what < 0.98) highWatermark = Math.max(highWatermark, random.pick(batches.slice(-30))[2])
      else {
        offset = Math.max(highWatermark, random.pick(batches.slice(-8))[2])
        window.truncate(offset)
        batches = batches.filter(([, , end]) => end <= offset)
        const [first, base, end] = batches.at(-1)!
        sequence = (first + end - base) >>> 0
        expect(window.nextSequence).toBe(sequence)
      }
      window.trim(highWatermark)
      if (step % 50 > 0) continue
      const committed = batches.filter(([, , end]) => end <= highWatermark)
      const from = rangesOf(committed).at(-PRODUCER_WINDOW_BATCHES)?.[1] ?? 0
      const older = rangesOf(committed.slice(0, -PRODUCER_WINDOW_BATCHES).filter(([, base]) => base >= from))
      const stored = [...older, ...committed.slice(-PRODUCER_WINDOW_BATCHES)]
      const kept = [...stored, ...batches.slice(committed.length)]
      expect(window.length).toBe(kept.length)
      expect(kept.map((_, i) => [window.firstSequence(i), window.baseOffset(i), window.endOffset(i)])).toEqual(kept)
      const [first, base, end] = random.pick(batches)
      expect(window.offsetOf(first, end - base)).toBe(base >= from ? base : undefined)
      expect(window.offsetOf((sequence - 1) >>> 0, 2)).toBeUndefined()
      expect(window.committed(highWatermark)).toEqual(stored.flat())
    }
  }
})

test('a gap in the sequence ends a range, and so do the end of a snapshot and of the log', () => {
  const window = new ProducerWindow()
  for (let i = 0; i < 2 * PRODUCER_WINDOW_BATCHES; i++) window.push(i < 3 ? i : i + 2, 10 + i, 11 + i)
  window.trim(Number.POSITIVE_INFINITY)
  expect(window.committed(20)).toEqual([0, 10, 13, 5, 13, 20])
  window.truncate(15)
  expect(window.nextSequence).toBe(7)
})
