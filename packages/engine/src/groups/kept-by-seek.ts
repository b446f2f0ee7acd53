import { OffsetRanges } from '@gomq/protocol'
import { pairsOf } from '../collections/flat-ranges.js'
import type { EngineContext } from '../context/engine-context.js'
import type { GroupProgress } from '../state/groups/group-records.js'
import { deleteOffsets, type Group } from '../state/groups/groups.js'
import { storedWaitOf } from '../state/groups/stored-wait.js'
import { isLease, packedWait, type Wait, waitFrom } from '../state/groups/waits.js'
import { PendingProgress } from './messages/pending-progress.js'

/**
 * The unfinished messages below `position`, as the progress that must follow the record of a seek back. That record
 * drops all unfinished messages in every release, so this one lists them again. Retries keep their counts and due
 * times. Members lose their messages, so leases end, and their attempts do not count.
 *
 * All progress of the group must be in records, which may be pending.
 * @param levels  the number of the group's priority levels
 */
export function keptBySeek(
  context: EngineContext,
  group: Group,
  position: number,
  levels: number,
  nowMs: number,
): GroupProgress {
  const { open, waits } = unfinishedBelow(context, group, position, nowMs)
  const kept = new PendingProgress()
  for (const [from, to] of pairsOf(open.within(0, position))) kept.open(from, to)
  for (const [offset, wait] of waits) {
    const failures = wait.failures - Number(wait.reason === 'running')
    if (!isLease(wait.reason)) kept.wait(offset, wait)
    else if (failures === 0) kept.open(offset, offset + 1)
    else kept.wait(offset, { ...wait, reason: 'requeued', failures, dueMs: nowMs })
  }
  return kept.take(Array<number>(levels).fill(position))
}

/** The unfinished messages when all pending records have committed, without the cancelled ones. */
function unfinishedBelow({ state, queue }: EngineContext, group: Group, position: number, nowMs: number) {
  const open = new OffsetRanges()
  const waits = new Map<number, Wait>()
  const remove = (from: number, to: number) => {
    open.remove(from, to)
    deleteOffsets(waits, from, to)
  }
  for (const [from, to] of pairsOf(group.open.within(0, position))) open.add(from, to)
  for (const [offset] of group.waiting.ascendingFrom(0)) {
    if (offset >= position) break
    waits.set(offset, storedWaitOf(state, group, offset, nowMs)!)
  }
  const cancelled = [...(state.cancelled.of(group.name)?.within(0, position) ?? [])]
  for (const record of queue.records.named(group.name)) {
    if (record.kind === 'seekGroup' || record.kind === 'forgetGroup') remove(0, Number.POSITIVE_INFINITY)
    if (record.kind === 'cancelled') for (const offset of record.offsets) cancelled.push(offset, offset + 1)
    if (record.kind !== 'groupProgress') continue
    const { opened, done, retries, reasons, dead } = record
    for (const [from, to] of pairsOf(opened)) open.add(from, to)
    for (const [from, to] of pairsOf(done)) remove(from, to)
    for (let i = 0; i < retries.length; i += 3) {
      const offset = retries[i]!
      remove(offset, offset + 1)
      if (offset < position) waits.set(offset, waitFrom(packedWait(retries[i + 1]!, retries[i + 2]!), reasons![i / 3]!))
    }
    for (const [offset] of pairsOf(dead)) remove(offset, offset + 1)
  }
  // The group keeps a cancelled job only while it runs: see `MessageTakeover.adopt`.
  for (const [from, to] of pairsOf(cancelled)) remove(from, to)
  return { open, waits }
}
