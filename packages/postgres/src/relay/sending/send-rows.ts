import { GomqError } from '@gomq/protocol'
import { pause } from '../../database/waiting.js'
import type { Row } from '../../entry.js'
import {
  apartFromOthersChildren,
  type Block,
  childrenOf,
  isCancelling,
  jobOf,
  repeatableFlowsOf,
} from '../flow-rows.js'
import { DeniedTopic, topicOf } from '../set-aside.js'
import { cancelAll } from './cancelling.js'
import { publish } from './publishing.js'
import type { Outcomes, Sender } from './sender.js'

/** The errors that are about one message. All others are about the broker, and the row is sent again. */
const REFUSALS = /^(NOT_AUTHORIZED|INVALID_\w+|\w+_TOO_LARGE|LIMIT_EXCEEDED|NO_SUCH_\w+|BAD_RECORD|SCHEMA_\w+)$/

/** After this many ms a round begins no further request, so that it ends before its transaction times out. */
const SENDING_MS_MAX = 2000

/**
 * Sends rows in their order: all of them cancellations, or none. It may be repeated, because each message has an id.
 *
 * @returns the error that has stopped it, if any
 */
export async function sendRows(sender: Sender, blocks: readonly Block[]): Promise<Error | undefined> {
  const endMs = performance.now() + SENDING_MS_MAX
  const send = async (some: readonly Block[]): Promise<void> => {
    const rows = some.flat()
    if (rows.length === 0 || (performance.now() > endMs && hasProgress(sender.outcomes))) return
    await publish(sender, rows).catch((error) => handleFailure(some, error))
  }
  /** Finds the rows that the broker refuses, by halving. */
  const handleFailure = async (some: readonly Block[], thrown: unknown): Promise<void> => {
    const error = thrown as GomqError
    const isFull = error.code === 'TABLE_FULL'
    const parts = some.length > 1 ? some : repeatableFlowsOf(some.flat())
    if (!sender.mq.isConnected || !(isFull ? parts.length > 1 : REFUSALS.test(error.code))) throw error
    if (parts.length === 1) return refuse(sender, some.flat(), error)
    await send(parts.slice(0, parts.length >> 1))
    await send(parts.slice(parts.length >> 1))
  }
  try {
    const allowed = withoutDenied(sender, blocks)
    if (allowed.every(([row]) => isCancelling(row!)))
      await cancelAll(sender, allowed.flat(), (row, error) => handleFailure([[row]], error))
    else
      for (const part of apartFromOthersChildren(allowed).flatMap(apartFromDue)) {
        if (part[0]!.some(({ followsDue }) => followsDue)) await pause(2)
        await send(part)
      }
    return undefined
  } catch (error) {
    return error as Error
  }
}

function hasProgress({ sent, refused }: Outcomes): boolean {
  return sent.size + refused.size > 0
}

/** Refuses the flows with a topic that is denied, and the parents of their jobs. */
function withoutDenied({ view, outcomes }: Sender, blocks: readonly Block[]): Block[] {
  if (view.denied.size === 0) return [...blocks]
  for (const flow of blocks.flatMap(repeatableFlowsOf)) {
    const ofChildren = flow.flatMap(childrenOf).map((id) => outcomes.deniedJobs.get(id))
    const topic = [...flow.map(topicOf), ...ofChildren].find((each) => view.denied.has(each ?? ''))
    if (topic === undefined) continue
    const error = new DeniedTopic(topic)
    for (const row of flow) {
      outcomes.refused.set(row, error)
      outcomes.deniedJobs.set(jobOf(row)?.job?.id, topic)
    }
  }
  return blocks.map((block) => block.filter((row) => !outcomes.refused.has(row))).filter(({ length }) => length > 0)
}

/** Divides blocks before each row that must find the earlier message with its id delivered. */
function apartFromDue(blocks: readonly Block[]): Block[][] {
  const parts: Block[][] = []
  for (const block of blocks)
    if (parts.length === 0 || block.some(({ followsDue }) => followsDue)) parts.push([block])
    else parts.at(-1)!.push(block)
  return parts
}

/** @throws GomqError  the permission was taken a moment ago, so the next round decides about all rows of the topic */
async function refuse({ fence, outcomes }: Sender, rows: readonly Row[], error: GomqError): Promise<void> {
  const topics = rows.flatMap((row) => topicOf(row) ?? [])
  if (error.code === 'NOT_AUTHORIZED' && (await fence.look(topics)).denied.size > 0) throw error
  const whole = `the flow of ${rows.length} jobs is refused as a whole: ${error.message}`
  const reason = rows.length === 1 ? error : new GomqError(error.code, whole, { cause: error })
  for (const row of rows) outcomes.refused.set(row, reason)
}
