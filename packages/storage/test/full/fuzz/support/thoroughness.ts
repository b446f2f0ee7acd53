import { expect } from 'vitest'
import type { CleaningRules } from '../../../../src/cleaning/rules.js'
import type { LogTwin } from './log-twin.js'
import type { Machine } from './machine.js'

/**
 * Checks the result of cleanings without limits of bytes and memory: compacted topics contain exactly the records that
 * must stay, no cleanable segment consists mostly of removable data, and the first segment contains something that must
 * stay.
 */
export async function checkThorough(
  machine: Machine,
  twin: LogTwin,
  rules: CleaningRules,
  turn: () => Promise<void>,
): Promise<void> {
  const { retention } = twin
  const { log } = machine
  const end = log.sealedSegments.findLast(({ endOffset }) => endOffset <= rules.cleanableTo)?.endOffset ?? 0
  const before = twin.present
  const removable = retention.removable(before, rules, end)
  const { valueRemovals } = log.tombstones.holds
  await turn()
  const records = new Map(retention.records.map((record) => [record.offset, record]))
  for (const offset of removable) {
    const record = records.get(offset)!
    if (!retention.isCompacted(record, rules)) continue
    // A tombstone's time counts from the removal of older values. `cleaner-twin` checks these times.
    const [, sinceMs] = valueRemovals.findLast(([from]) => from <= offset) ?? [0, 0]
    const heldToMs = (sinceMs ?? rules.nowMs) + retention.policyOf(record.topic, rules)!.policy.tombstoneMs
    const isHeld = record.isTombstone && !retention.isOver(record, rules) && rules.nowMs < heldToMs
    if (!isHeld) expect(twin.isGone(offset), `${offset} is gone`).toBe(true)
  }
  // The next cleaning removes the segments that compaction has emptied.
  await turn()
  const found = await machine.contents(log.highWatermark)
  for (const [i, { baseOffset, endOffset }] of log.sealedSegments.entries()) {
    if (endOffset > rules.cleanableTo) continue
    let live = 0
    let dead = 0
    for (const { base, bytes, records: inBatch } of found) {
      if (base < baseOffset || base >= endOffset) continue
      const over = inBatch.filter(([offset]) => retention.isOver(records.get(offset)!, rules)).length
      dead += (bytes * over) / inBatch.length
      live += (bytes * (inBatch.length - over)) / inBatch.length
    }
    expect(dead, `what is dead in the segment at ${baseOffset}`).toBeLessThanOrEqual(live)
    if (i === 0) expect(live, 'the first segment holds something that lives').toBeGreaterThan(0)
  }
}
