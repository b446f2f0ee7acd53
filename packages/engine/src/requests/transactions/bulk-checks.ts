import { checkBatch, GomqError, type TransactPacket } from '@gomq/protocol'
import type { EngineOptions } from '../../engine-options.js'
import { checkForm } from '../../jobs/adding/job-batch.js'
import { BULK_CHECKS_PER_TURN } from '../../limits.js'

/** So many ids of jobs, or bytes of a batch, take about as long to check as one topic. */
const [IDS_PER_CHECK, BYTES_PER_CHECK] = [32, 16_384]

/** Whether a transaction of jobs has more to check than fits into one turn. */
export function needsTurns(packet: TransactPacket): boolean {
  if (packet.jobs == null) return false
  return packet.batches.reduce((sum, _, index) => sum + checksOf(packet, index), 0) > BULK_CHECKS_PER_TURN
}

/**
 * Runs the checks of a transaction that need no state, and yields after the share of each turn. It stops at an invalid
 * batch, which the transaction then refuses as usual.
 * @param passed  gets each valid batch with its topic
 */
export function* checkInTurns(
  packet: TransactPacket,
  { limits, crc32 }: EngineOptions,
  passed: WeakMap<Uint8Array, string>,
  nowMs: number,
): Generator<void> {
  let checks = 0
  try {
    for (const [index, batch] of packet.batches.entries()) {
      const [topic, jobs] = [checkBatch(batch, limits, crc32), packet.jobs?.[index]]
      if (jobs != null) checkForm({ batch, topic, jobs, ids: packet.ids?.[index] ?? null }, nowMs)
      passed.set(batch, topic)
      checks += checksOf(packet, index)
      if (checks < BULK_CHECKS_PER_TURN) continue
      checks = 0
      yield
    }
  } catch (error) {
    if (!(error instanceof GomqError)) throw error
  }
}

function checksOf({ batches, jobs }: TransactPacket, index: number): number {
  const own = jobs?.[index]
  const topics = own?.columns?.topics[0].length ?? 1
  return topics + (own?.ids.length ?? 0) / IDS_PER_CHECK + batches[index]!.byteLength / BYTES_PER_CHECK
}
