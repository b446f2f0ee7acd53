import { type Crc32, FEATURE_LEVEL_WRITTEN_MIN, OffsetRanges, releaseOfLevel } from '@gomq/protocol'
import { pairsOf } from '../../collections/flat-ranges.js'
import type { CommittedState } from '../committed-state.js'
import { type ControlRecord, encodeControlBatch } from '../control-record.js'
import { endOfWait } from '../delays/delays.js'

/** Entries of a list in one record; even, so that no range is split. */
const ENTRIES_PER_RECORD = 1024

/**
 * Control batches for a log that was restored to a moment before some of its messages were erased. They make the state
 * forget what it knows of these messages. The batches have no place in the log yet.
 *
 * @param ranges  the erased offsets, as ascending half-open ranges
 */
export function lateErasureBatches(
  state: CommittedState,
  ranges: readonly number[],
  nowMs: number,
  crc32: Crc32,
): Uint8Array[] {
  const erased = new OffsetRanges()
  for (const [from, to] of pairsOf(ranges)) erased.add(from, to)
  const retained = [...state.retained.entries()].filter(([, offset]) => erased.has(offset))
  const delayed = [...state.delays.offsets()].filter((offset) => erased.has(offset)).sort((a, b) => a - b)
  const records: ControlRecord[] = []
  const level = FEATURE_LEVEL_WRITTEN_MIN
  if (state.featureLevel < level) records.push({ kind: 'featureLevel', level, release: releaseOfLevel(level) })
  for (const some of slicesOf(ranges)) records.push({ kind: 'erasure', ranges: some, retained: [] })
  for (const some of slicesOf(retained)) records.push({ kind: 'erasure', ranges: [], retained: some })
  for (const some of slicesOf(delayed)) records.push(endOfWait(some), ...state.dedupeIds.freeing(some))
  for (const { name, positions, dead, waiting } of state.groups.values())
    for (const some of slicesOf([...dead.keys(), ...waiting.keys()].filter((offset) => erased.has(offset)))) {
      const done = some.sort((a, b) => a - b).flatMap((offset) => [offset, offset + 1])
      records.push({ kind: 'groupProgress', name, positions, opened: [], done, retries: [], dead: [] })
    }
  return records.map((record) => encodeControlBatch([record], nowMs, crc32))
}

function* slicesOf<T>(entries: readonly T[]): Generator<T[]> {
  for (let at = 0; at < entries.length; at += ENTRIES_PER_RECORD) yield entries.slice(at, at + ENTRIES_PER_RECORD)
}
