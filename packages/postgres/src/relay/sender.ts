import type { GomqClient, Queue, Transaction } from '@gomq/client'
import { type BrokerView, type Fence, withJobId } from '@gomq/client/internal'
import { GomqError } from '@gomq/protocol'
import { jobTraitsOf, queueOf } from '@gomq/protocol/internal'
import { pause } from '../database/waiting.js'
import type { Entry, Row, Sending } from '../entry.js'
import { apartFromOthersChildren, type Block, childrenOf, flowsOf, isCancelling, jobOf } from './flow-rows.js'
import type { Sent } from './sent-rows.js'
import { DeniedTopic, topicOf } from './set-aside.js'

/** The errors that are about one message. All others are about the broker, and the row is sent again. */
const REFUSALS = /^(NOT_AUTHORIZED|INVALID_\w+|\w+_TOO_LARGE|LIMIT_EXCEEDED|NO_SUCH_\w+|BAD_RECORD|SCHEMA_\w+)$/

const YEAR_MS = 365 * 86_400_000

/** After this many ms a round begins no further request, so that it ends before its transaction times out. */
const SENDING_MS_MAX = 2000

/** What the broker has answered so far. A row that is in neither table waits for the next round. */
export interface Outcomes {
  readonly sent: Map<Row, Sent>
  /** Of a flow all rows or none. */
  readonly refused: Map<Row, GomqError>
  /** For each job that was a duplicate, as {@link Sent.duplicateOf}. */
  readonly earlierJobs: Map<string, string>
  /** For each job that waits for a right, the topic. */
  readonly deniedJobs: Map<string | undefined, string>
}

/** What {@link sendRows} works with. */
export interface Sender {
  readonly mq: GomqClient
  readonly fence: Fence
  /** From the time of fencing. Undefined with a broker before 0.5.0. */
  readonly view: BrokerView | undefined
  /** The window for the id of a row. */
  readonly dedupeMs: number
  readonly outcomes: Outcomes
}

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
    try {
      await (isCancelling(rows[0]!) ? cancel(sender, rows[0]!) : publish(sender, rows))
    } catch (thrown) {
      const error = thrown as GomqError
      // A broker before 0.5.0 tells a full table only by its text.
      const isFull = error.code === 'TABLE_FULL' || (!sender.view && /dedupe-ids-max/.test(error.message))
      const parts = some.length > 1 ? some : flowsOf(rows)
      if (!sender.mq.isConnected || !(isFull ? parts.length > 1 : REFUSALS.test(error.code))) throw error
      if (parts.length === 1) return refuse(sender, rows, error)
      await send(parts.slice(0, parts.length >> 1))
      await send(parts.slice(parts.length >> 1))
    }
  }
  try {
    const allowed = withoutDenied(sender, blocks)
    if (allowed.every(([row]) => isCancelling(row!)))
      await cancelAll(
        sender,
        allowed.map((block) => send([block])),
      )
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
  if (!view?.denied.size) return [...blocks]
  for (const flow of blocks.flatMap(flowsOf)) {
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

/** @throws GomqError  the right was taken a moment ago, so the next round decides about all rows of the topic */
async function refuse({ fence, outcomes }: Sender, rows: readonly Row[], error: GomqError): Promise<void> {
  const topics = rows.flatMap((row) => topicOf(row) ?? [])
  if (error.code === 'NOT_AUTHORIZED' && (await fence.look(topics))?.denied.size) throw error
  const whole = `the flow of ${rows.length} jobs is refused as a whole: ${error.message}`
  const reason = rows.length === 1 ? error : new GomqError(error.code, whole, { cause: error })
  for (const row of rows) outcomes.refused.set(row, reason)
}

/** @param isNameless  whether jobs that the broker has stored before go without their `unique` names */
async function publish(sender: Sender, rows: readonly Row[], isNameless = false): Promise<void> {
  const { fence, view, outcomes } = sender
  const { earlierJobs } = outcomes
  const fresh = rows.filter(({ repeats }) => repeats === undefined)
  for (const row of rows) if (row.repeats !== undefined && jobOf(row)) earlierJobs.set(jobOf(row)!.job!.id, row.repeats)
  const fill = (transaction: Transaction) => {
    for (const row of fresh) add(sender, transaction, row, isNameless && row.wasStored)
  }
  const ack = fresh.length === 0 ? undefined : await fence.commit(fill)
  const earlierOf = (row: Row) => {
    const id = jobOf(row)?.job?.id
    const earlier = id === undefined ? undefined : (row.repeats ?? ack!.earlierJobs.get(id))
    return earlier === id ? undefined : earlier
  }
  // A restored broker gets at once jobs that once followed each other under one name. None of them may be dropped.
  const isDropped = (row: Row) => row.wasStored && !row.isCancelled && jobOf(row)?.options.unique && earlierOf(row)
  const again = new Set(
    isNameless || !rows.some(isDropped)
      ? []
      : flowsOf(rows)
          .filter((flow) => flow.some(isDropped))
          .flat(),
  )
  const cancelled = fresh.flatMap((row) => (jobOf(row)?.isCancelled ? jobOf(row)!.job! : []))
  await Promise.all(cancelled.map(({ group, id }) => fence.cancel({ group, id, name: null })))
  const end = cancelled.length > 0 ? await endOf(sender) : view?.end
  const position = end && { run: end.run, offset: Math.max(end.offset, ack?.offset ?? -1) }
  const stored = storedIds(fresh, ack?.duplicateIds ?? [])
  for (const row of rows) {
    if (again.has(row)) continue
    const duplicateOf = earlierOf(row)
    if (duplicateOf !== undefined) earlierJobs.set(jobOf(row)!.job!.id, duplicateOf)
    const holdsId = duplicateOf === undefined && stored.has((row.entry as Sending).options.dedupeId)
    outcomes.sent.set(row, { position, duplicateOf, holdsId })
  }
  if (again.size > 0) await publish(sender, [...again], true)
}

/** The ids under which the broker has stored a message of these rows. */
function storedIds(rows: readonly Row[], duplicateIds: readonly string[]): Set<string | undefined> {
  const counts = new Map<string | undefined, number>()
  const count = (id: string | undefined, by: number) => counts.set(id, (counts.get(id) ?? 0) + by)
  for (const { entry } of rows) count((entry as Sending).options.dedupeId, 1)
  for (const id of duplicateIds) count(id, -1)
  return new Set([...counts].flatMap(([id, left]) => (left > 0 ? [id] : [])))
}

function add({ dedupeMs, outcomes }: Sender, transaction: Transaction, row: Row, isNameless: boolean): void {
  const { entry, createdMs, readMs } = row
  if (entry instanceof Error) throw entry
  const { id, topic, value, options: all, job, settings = null, isCancelled = row.isCancelled } = entry as Sending
  const given = isNameless ? { ...all, unique: undefined, uniqueWhile: undefined } : all
  const options = {
    ...given,
    ...(given.dedupeId === undefined && given.unique === undefined && { dedupeId: id, dedupeMs }),
    ...(given.delayMs ? { delayMs: Math.max(1, given.delayMs - Math.max(0, Math.floor(readMs - createdMs))) } : {}),
    ...(given.after && { after: (given.after as string[]).map((child) => outcomes.earlierJobs.get(child) || child) }),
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

async function cancel({ mq, fence, view, outcomes }: Sender, row: Row): Promise<void> {
  const entry = row.entry as Entry
  if (entry.kind === 'cancelNamed' && row.cancelledJob === undefined)
    await fence.cancel({ group: entry.group, id: null, name: entry.unique })
  else if (entry.kind === 'cancelNamed')
    await fence.cancel({ group: entry.group, id: row.cancelledJob!.id, name: null })
  else if (entry.kind === 'cancelJob')
    await fence.cancel({ group: entry.group, id: row.cancelledJob?.id ?? entry.id, name: null })
  else if (entry.kind === 'cancelDelayed')
    await mq.delayed(entry.topic).cancel(await fence.probe(entry.topic, entry.dedupeId, YEAR_MS))
  outcomes.sent.set(row, { position: view?.end })
}

/** Waits for all cancellations. Their answers have no offsets, so they get the position that the log has afterwards. */
async function cancelAll(sender: Sender, cancelling: readonly Promise<void>[]): Promise<void> {
  const failure = (await Promise.allSettled(cancelling)).find((each) => each.status === 'rejected')
  const { sent } = sender.outcomes
  const rows = [...sent.keys()]
  // Without a position they count as not sent.
  sent.clear()
  const position = rows.length > 0 ? await endOf(sender) : undefined
  for (const row of rows) sent.set(row, { position })
  if (failure !== undefined) throw failure.reason
}

/** The position of the newest record. @throws GomqError CONNECTION_LOST  it may be that of another log */
async function endOf({ fence, view }: Sender): Promise<Sent['position']> {
  const now = await fence.look()
  if (view?.isCurrent() === false)
    throw new GomqError('CONNECTION_LOST', 'the connection to the broker was lost; the rows are sent again')
  return now?.end
}
