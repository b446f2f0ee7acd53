import {
  BULK_BYTES_MAX,
  bytesOfWaitingSteps,
  frameBytesMaxFor,
  GomqError,
  isBulk,
  type SuspensionTerms,
  TRANSACTION_BATCHES_MAX,
  TRANSACTION_CHILDREN_MAX,
  type TransactPacket,
} from '@gomq/protocol'
import type { EngineOptions } from '../engine-options.js'
import { bytesOfResult, RESULT_OVERHEAD_BYTES } from '../job-table/job-results.js'
import { loggedBytesOf } from '../job-table/pending-outputs.js'
import { checkUnitBytes } from '../log/commit-queue.js'

/** The largest bulk as a share of the budget. While it is received and written, it is in memory about three times. */
const BULK_SHARE = 0.3

/** The most bytes of a transaction whose messages are all jobs of queues. */
export function bulkBytesMaxOf({
  messageBytesMax,
  budgetBytes = Number.POSITIVE_INFINITY,
}: EngineOptions['limits']): number {
  return Math.max(frameBytesMaxFor(messageBytesMax), Math.min(BULK_BYTES_MAX, Math.floor(BULK_SHARE * budgetBytes)))
}

/** @throws GomqError LIMIT_EXCEEDED  the transaction is too large for one atomic unit, or for this broker */
export function checkTransactionSize(
  given: readonly { readonly batch: Uint8Array; readonly topic: string }[],
  {
    jobs,
    results,
    suspensions,
  }: Pick<TransactPacket, 'jobs' | 'results'> & {
    readonly suspensions?: readonly SuspensionTerms[] | null | undefined
  },
  limits: EngineOptions['limits'],
): void {
  const parts = [
    ...given.map(({ batch }) => batch),
    ...(results ?? []).map((result) => ({ byteLength: bytesOfResult(result) })),
    ...(jobs ?? []).flatMap((each) => (each?.steps ? { byteLength: loggedBytesOf(each.steps) } : [])),
    ...(suspensions ?? []).map(({ checkpoint, steps }) => ({
      byteLength: RESULT_OVERHEAD_BYTES + (checkpoint?.length ?? 0) + bytesOfWaitingSteps(steps),
    })),
  ]
  const children = suspensions?.reduce((sum, { after }) => sum + after.length, 0) ?? 0
  if (children > TRANSACTION_CHILDREN_MAX)
    refuse(`the suspended jobs have ${children} children; the limit is ${TRANSACTION_CHILDREN_MAX}`)
  const frameBytesMax = frameBytesMaxFor(limits.messageBytesMax)
  if (
    given.some(({ batch }) => batch.byteLength > frameBytesMax) ||
    results?.some(({ value }) => (value?.byteLength ?? 0) > frameBytesMax)
  )
    refuse(`a batch or a result has at most ${frameBytesMax} bytes`)
  if (!isBulk(jobs)) {
    if (given.length > TRANSACTION_BATCHES_MAX)
      refuse(`the transaction has ${given.length} batches; the limit is ${TRANSACTION_BATCHES_MAX}`)
    if (given.length > 0 || parts.length > 1) checkUnitBytes(parts)
    return
  }
  // If all jobs are duplicates, the results are an ordinary unit.
  checkUnitBytes(parts.slice(given.length))
  // The record of a batch's jobs repeats its topic.
  const topicsBytes = given.reduce((sum, { topic }) => sum + topic.length, 0)
  const bytes = parts.reduce((sum, { byteLength }) => sum + byteLength, topicsBytes)
  const count = jobs!.reduce((sum, each) => sum + each!.ids.length, 0)
  if (bytes > BULK_BYTES_MAX)
    refuse(
      `the transaction has ${count} jobs of ${bytes} bytes; the limit is ${BULK_BYTES_MAX} bytes; add them in parts`,
    )
}

function refuse(message: string): never {
  throw new GomqError('LIMIT_EXCEEDED', message)
}
