import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { JobOutputs, type OutputPart } from '../../../src/state/jobs/job-outputs.js'
import { ENDED_JOB_BYTES } from '../../../src/state/jobs/job-usage.js'

const WRITER = { member: 9, dispatchId: 2, sequence: 5 }
const ROW_IDS = [1, 2]

type Chunk = { readonly offset: number; readonly size: number }

function partOf(rowId: number, from: number, chunks: readonly Chunk[]): OutputPart {
  return { ...WRITER, rowId, from, offsets: chunks.map(({ offset }) => offset), sizes: chunks.map(({ size }) => size) }
}

/** {@link JobOutputs.after} on a plain array. */
function pageOf(all: readonly Chunk[], last: number, countMax: number, bytesMax: number) {
  const index = all.findIndex(({ offset }) => offset === last)
  const offsets: number[] = []
  for (let i = index + 1, bytes = 0; i < all.length && bytes < bytesMax && offsets.length < countMax; i++) {
    offsets.push(all[i]!.offset)
    bytes += all[i]!.size
  }
  return { isReset: index < 0 && last !== 0, offsets }
}

const step = fc.record({
  does: fc.constantFrom('write', 'write', 'write', 'rewind', 'rewind', 'forget'),
  key: fc.constantFrom(...ROW_IDS),
  count: fc.constantFrom(1, 2, 255, 256, 600),
  gap: fc.constantFrom(1, 127, 128, 20_000, 2 ** 36),
  size: fc.constantFrom(64, 69, 191, 192, 2 ** 24),
  /** Chooses a chunk, often at the end of a block. */
  index: fc.oneof(fc.constantFrom(0, 255, 256, 257, 512), fc.nat(2_000)),
  beside: fc.constantFrom(-1, 0, 0, 1),
})

test('packed outputs answer as plain arrays do, and their rows restore them', async () => {
  const property = fc.property(fc.array(step, { maxLength: 12 }), (steps) => {
    const [outputs, twin] = [new JobOutputs(), new Map<number, Chunk[]>()]
    let end = 10
    for (const { does, key, count, gap, size, index, beside } of steps) {
      const before = twin.get(key) ?? []
      const chosen = (before[index % before.length]?.offset ?? 1) + beside
      if (does === 'forget') {
        outputs.forget(key)
        twin.delete(key)
      } else {
        const added = Array.from({ length: does === 'write' ? count : 0 }, () => ({ offset: (end += gap), size }))
        const from = added[0]?.offset ?? chosen
        outputs.apply(partOf(key, from, added))
        twin.set(key, [...before.filter(({ offset }) => offset < from), ...added])
      }
      const all = twin.get(key) ?? []
      for (const last of [0, chosen, all.at(-1)?.offset ?? 0])
        expect(outputs.after(key, last, 300, 64 * count)).toEqual(pageOf(all, last, 300, 64 * count))
      expect(outputs.after(key, 0, 300, 2 ** 40)).toEqual(pageOf(all, 0, 300, 2 ** 40))
      expect(outputs.of(key)?.bytes ?? 0).toBe(all.reduce((sum, chunk) => sum + chunk.size, 0))
      expect(outputs.of(key)?.last ?? -1).toBe(all.at(-1)?.offset ?? -1)
    }
    const restored = new JobOutputs()
    for (const [rowId, , , , offsets, sizes] of outputs.rows() as Iterable<[number, 0, 0, 0, number[], number[]]>) {
      expect(offsets.length).toBeLessThanOrEqual(256)
      restored.apply({ ...WRITER, rowId, from: offsets[0] ?? 0, offsets, sizes })
    }
    const valid = ROW_IDS.map((rowId) => (twin.get(rowId) ?? []).map(({ offset }) => offset))
    for (const each of [outputs, restored]) {
      expect(ROW_IDS.map((rowId) => each.offsetsOf(rowId).join())).toEqual(valid.map(String))
      expect(Float64Array.from(each.pinned).sort().join()).toBe(Float64Array.from(valid.flat()).sort().join())
    }
    const factsOf = (each: JobOutputs) => ROW_IDS.map((rowId) => [each.memoryBytesOf(rowId), each.of(rowId)?.bytes])
    expect(factsOf(restored)).toEqual(factsOf(outputs))
  })
  await fc.assert(property, { numRuns: 50 })
})

test('a kept answer of 1,000 small chunks counts at most 5 KB, also if 200 jobs wrote in turn', () => {
  const outputs = new JobOutputs()
  for (let offset = 2 ** 47, i = 0; i < 1_000; i++, offset += 400)
    outputs.apply(partOf(1, offset, [{ offset, size: 64 + 100 }]))
  expect(outputs.memoryBytesOf(1)).toBeGreaterThan(4_000)
  expect(outputs.memoryBytesOf(1) + 135 + ENDED_JOB_BYTES).toBeLessThanOrEqual(5_000)
})
