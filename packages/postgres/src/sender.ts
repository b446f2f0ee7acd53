import type { GomqClient, Queue } from '@gomq/client'
import { withJobId } from '@gomq/client/internal'
import { GomqError } from '@gomq/protocol'
import { jobTraitsOf, queueOf } from '@gomq/protocol/internal'
import type { Entry, Row, Sending } from './entry.js'
import { apartFromOthersChildren, type Block, flowsOf, isCancelling } from './flow-rows.js'

/** The errors that are about one message. All others are about the broker, and the row is sent again. */
const REFUSALS = /^(NOT_AUTHORIZED|INVALID_\w+|\w+_TOO_LARGE|LIMIT_EXCEEDED|NO_SUCH_\w+|BAD_RECORD|SCHEMA_\w+)$/

const YEAR_MS = 365 * 86_400_000

/**
 * Sends rows in their order: all of them cancellations, or none. It may be repeated, because each message has an id.
 *
 * @returns the rows that the broker has refused; of a flow all or none
 */
export async function sendRows(mq: GomqClient, blocks: Block[], dedupeMs: number): Promise<Map<Row, GomqError>> {
  const refused = new Map<Row, GomqError>()
  const send = async (some: readonly Block[]): Promise<void> => {
    const rows = some.flat()
    try {
      await (isCancelling(rows[0]!) ? cancel(mq, rows[0]!.entry as Entry) : publish(mq, rows, dedupeMs))
    } catch (thrown) {
      const error = thrown as GomqError
      // A full table of ids would refuse every row, and empties by itself.
      const isFull = error.code === 'LIMIT_EXCEEDED' && error.message.includes('dedupe-ids-max')
      const parts = some.length > 1 ? some : flowsOf(rows)
      if (!REFUSALS.test(error.code) || !mq.isConnected || (isFull && parts.length === 1)) throw error
      if (parts.length > 1) {
        await send(parts.slice(0, parts.length >> 1))
        return send(parts.slice(parts.length >> 1))
      }
      const whole = `the flow of ${rows.length} jobs is refused as a whole: ${error.message}`
      const reason = rows.length === 1 ? error : new GomqError(error.code, whole, { cause: error })
      for (const row of rows) refused.set(row, reason)
    }
  }
  if (blocks.every(([row]) => isCancelling(row!))) await Promise.all(blocks.map((block) => send([block])))
  else for (const part of apartFromOthersChildren(blocks)) await send(part)
  return refused
}

async function publish(mq: GomqClient, rows: Row[], dedupeMs: number): Promise<void> {
  const transaction = mq.transaction()
  for (const { entry, ageMs, isCancelled } of rows) {
    if (entry instanceof Error) throw entry
    const { id, topic, value, options: given, job, settings = null } = entry as Sending
    const options = {
      ...given,
      ...(given.dedupeId === undefined && given.unique === undefined && { dedupeId: id, dedupeMs }),
      ...(given.delayMs ? { delayMs: Math.max(1, given.delayMs - ageMs) } : {}),
      // It waits for its cancellation. To leave it out would fail those who await the job, or name it in `after`.
      ...(isCancelled && { delayMs: YEAR_MS, deliverAt: undefined, maxWaitMs: undefined }),
    }
    const name = queueOf(topic)
    if (job === null) transaction.publish(topic, value, options)
    else if (name === undefined) transaction.add(job.group, topic, value, withJobId(options, job.id))
    else {
      // A transaction reads only the target of a queue. It has no schema, because the value is checked and encoded.
      const queue = { target: { name, group: job.group, settings } } as unknown as Queue
      transaction.add(queue, value, withJobId({ ...options, ...jobTraitsOf(topic) }, job.id))
    }
  }
  await transaction.commit()
}

async function cancel(mq: GomqClient, entry: Entry): Promise<void> {
  if (entry.kind === 'cancelJob') {
    try {
      await mq.group(entry.group).job(entry.id).cancel()
    } catch (error) {
      if ((error as GomqError).code !== 'NO_SUCH_JOB') throw error
    }
  } else if (entry.kind === 'cancelDelayed') {
    // A duplicate tells the offset of the message with this id. If there is none, the probe itself is cancelled.
    const probe = { dedupeId: entry.dedupeId, dedupeMs: 1, delayMs: YEAR_MS, ttlMs: 1 }
    const { offset } = await mq.publish(entry.topic, '', probe)
    await mq.delayed(entry.topic).cancel(offset)
  }
}
