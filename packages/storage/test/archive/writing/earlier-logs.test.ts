import { baseOffsetOf, offset } from '@gomq/protocol'
import { crc32 } from '@gomq/protocol/node'
import { expect, test } from 'vitest'
import { batchesKey } from '../../../src/archive/archive-keys.js'
import { encodeBatches } from '../../../src/archive/batches-object.js'
import { MemoryStore } from '../../../src/archive/memory-store.js'
import type { ArchiveSource } from '../../../src/archive/writing/archive-source.js'
import { earlierLogs } from '../../../src/archive/writing/earlier-logs.js'
import { range } from '../../support/archived-log.js'
import { stampedBatch } from '../../support/stamped-batch.js'

/** Where the first and the second restore go on. */
const [FIRST, SECOND] = [1e10, 3e10]

/** An object: its offsets, and the time of its first batch. Without a time it has no batches. */
type Stored = readonly [from: number, to: number, timeMs?: number]

const past: Stored = [0, 10, 1000]
const restored: Stored[] = [past, [10, FIRST], [FIRST, FIRST + 10, 5000]]

async function found(logs: Record<string, readonly Stored[]>, ownId = 'own') {
  const store = new MemoryStore()
  for (const [logId, objects] of Object.entries(logs))
    for (const [from, to, timeMs] of objects) {
      const batches = (timeMs === undefined ? [] : range(from, to)).map((baseOffset, i) =>
        stampedBatch({ baseOffset, appendTimeMs: timeMs! + i }),
      )
      const lastTimeMs = timeMs === undefined ? 0 : timeMs + baseOffsetOf(batches.at(-1)!) - from
      const name = { from: offset(from), to: offset(to), firstTimeMs: timeMs ?? 0, lastTimeMs }
      const key = batchesKey(logId, { ...name, isThinned: timeMs === undefined })
      await store.put(key, encodeBatches(key, batches, crc32))
    }
  const source = { store, log: { highWatermark: logs[ownId]!.at(-1)![1] } } as unknown as ArchiveSource
  const { logs: earlier, branches, problems } = await earlierLogs(source, { store, logId: ownId, crc32 })
  return [
    ...earlier.map(({ logId }) => `earlier ${logId}`),
    ...branches.map(({ logId }) => `branch ${logId}`),
    ...problems.map((text) => `unknown ${text.split(' ')[2]}`),
  ]
}

test.each<[string, Record<string, readonly Stored[]>, string[]]>([
  ['the one that it was restored from', { own: restored, a: [past, [10, 20, 2000]] }, ['earlier a']],
  ['the original, which has gone on', { own: restored, a: [past, [10, 20, 6000]] }, ['branch a']],
  ['a trial restore', { own: [past, [10, 20, 2000]], a: restored }, ['branch a']],
  ['an unrelated one', { own: restored, a: [[0, 10, 1500]] }, []],
  ['an unrelated one, if nobody was restored', { own: [past], a: [[20, 30, 1000]] }, []],
  [
    'an unrelated one that began in the same millisecond',
    {
      own: restored,
      a: [
        [0, 1, 1000],
        [1, 10, 1500],
      ],
    },
    [],
  ],
  ['one without a common offset', { own: restored, a: [[20, 30, 2000]] }, ['unknown a']],
  [
    'the one before the last, of which retention has left nothing',
    { own: [restored[2]!, [FIRST + 10, SECOND], [SECOND, SECOND + 1, 9000]], a: [past], b: restored },
    ['earlier b', 'earlier a'],
  ],
])('an erasure knows what another log at the address is: %s', async (_, logs, expected) => {
  expect(await found(logs)).toEqual(expected)
})

test('the log of a disk that went back in time is left alone, because its offsets are used again', async () => {
  const logs: Record<string, Stored[]> = { own: [past, [10, 20, 2000]], 'own.2': [past, [10, 20, 3000]] }
  expect(await found(logs, 'own.2')).toEqual(['unknown own'])
})
