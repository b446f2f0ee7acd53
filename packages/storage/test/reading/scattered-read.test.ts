import { baseOffsetOf, nextOffsetOf, type Offset } from '@gomq/protocol'
import fc from 'fast-check'
import { expect, test } from 'vitest'
import { appendBatches, commitAll } from '../support/log-contents.js'
import { openSimLog, simDisk } from '../support/open-sim-log.js'

test('a read of single offsets finds the batch of each, in memory and on disk, whatever is between them', () =>
  fc.assert(
    fc.asyncProperty(
      fc.array(fc.integer({ min: 1, max: 20 }), { minLength: 1, maxLength: 60 }),
      fc.uniqueArray(fc.nat(400), { minLength: 1, maxLength: 20 }),
      fc.constantFrom(1, 20_000, 1_000_000),
      fc.constantFrom(0, 20_000, 10_000_000),
      async (sizes, chosen, bytesMax, tailCacheBytes) => {
        const { log } = await openSimLog(simDisk(), { tailCacheBytes, segmentBytes: 100_000 })
        // Unwanted batches of these sizes make some gaps too large for one read to span.
        for (const size of sizes) appendBatches(log, 1, { records: size, valueBytes: size * 200 })
        await commitAll(log)
        const offsets = [...new Set(chosen.map((offset) => offset % log.highWatermark))].sort((a, b) => a - b)
        const found = new Set<number>()
        let left = offsets as Offset[]
        while (left.length > 0) {
          const { batches, nextOffset } = await log.read({ from: left[0]!, bytesMax, offsets: left })
          for (const batch of batches)
            for (const offset of left)
              if (offset >= baseOffsetOf(batch) && offset < nextOffsetOf(batch)) found.add(offset)
          expect(nextOffset).toBeGreaterThan(left[0]!)
          left = left.filter((offset) => offset >= nextOffset)
        }
        expect([...found]).toEqual(offsets)
        await log.close()
      },
    ),
    { numRuns: 100 },
  ))
