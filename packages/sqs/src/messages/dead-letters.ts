import type { CheckedInputOf, TakenItem } from '@gomq/api/internal'
import { CONTENT_TYPE_HEADER, GomqError } from '@gomq/protocol'
import type { QueuePort } from '../queue-port.js'
import { arnOf } from '../queues/addresses.js'
import { type Queue, queueNamed } from '../queues/queue.js'
import type { RedrivePolicy } from '../queues/redrive-policy.js'
import { sqsErrorOf } from '../sqs-error.js'
import { NOTE_HEADER, type Note, noteOf } from './job-headers.js'
import { messageIdOf } from './message-id.js'

/** For how long a second copy is dropped: twice the longest lease, after which a crashed move is repeated. */
const DEDUPE_MS = 24 * 3_600_000

/** Moves the jobs that were received too often to the dead-letter queue. @returns the other jobs */
export async function withoutDeadLetters(
  port: QueuePort,
  source: string,
  policy: RedrivePolicy,
  items: readonly TakenItem[],
): Promise<TakenItem[]> {
  const isDead = ({ attempt }: TakenItem) => attempt > policy.maxReceiveCount
  await Promise.all(items.filter(isDead).map((item) => move(port, source, policy, item)))
  return items.filter((item) => !isDead(item))
}

/** Stores the copy before the original ends, so that a crash between the two steps loses nothing. */
async function move(port: QueuePort, source: string, policy: RedrivePolicy, item: TakenItem): Promise<void> {
  const { target, maxReceiveCount } = policy
  let fate = `copied to the queue ${target}`
  try {
    const copy = copyOf(item, source, queueNamed(port, target))
    const once = { ...copy, dedupeId: `dead ${item.id ?? item.offset}`, dedupeMs: DEDUPE_MS }
    const { jobs } = await port.call('addJobs', { queue: target, jobs: [once] })
    if (jobs[0]!.isDuplicate) {
      // The first attempt over the limit repeats no move. So the dead job was retried, and has failed again.
      if (item.attempt === maxReceiveCount + 1) await port.call('addJobs', { queue: target, jobs: [copy] })
      else fate = `${fate} earlier`
    }
  } catch (error) {
    if (!(error instanceof GomqError)) throw error
    // A full broker must still deliver the other messages. This one comes back when its lease ends.
    if (sqsErrorOf(error).fault === 'Receiver') return
    fate = `not ${fate}: ${error.message}`
  }
  const reason = `received more often than maxReceiveCount allows, and ${fate}`
  await port.call('settleMessages', { items: [{ receipt: item.receipt, outcome: 'dead', reason }] })
}

function copyOf(item: TakenItem, source: string, target: Queue): CheckedInputOf<'addJobs'>['jobs'][number] {
  const [known, id] = [noteOf(item), messageIdOf(item.id ?? String(item.offset))]
  const note: Note = {
    MessageId: id,
    SentTimestamp: String(item.timestamp),
    ...known,
    DeadLetterQueueSourceArn: arnOf(source),
    earlierReceives: String((Number(known.earlierReceives) || 0) + item.attempt - 1),
  }
  const headers: Record<string, string> = { ...item.headers, [NOTE_HEADER]: JSON.stringify(note) }
  // A JSON value gets its content type again when it is stored.
  if (item.encoding === 'json') delete headers[CONTENT_TYPE_HEADER]
  return {
    body: item.value,
    encoding: item.encoding === 'base64' ? 'base64' : undefined,
    headers,
    key: item.key,
    kind: item.kind,
    tenant: item.tenant || undefined,
    ttlMs: target.retentionMs,
  }
}
