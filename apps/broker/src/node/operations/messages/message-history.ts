import type { DeadLetterInfo, MessageHistory, MessageInGroup } from '@gomq/api'
import {
  type MessageStatus,
  maySeeConsumers,
  maySeeGroup,
  maySeeMessage,
  partsOfSessionKey,
  SCHEDULE_HEADERS,
} from '@gomq/engine'
import {
  Attribute,
  appendTimeMsOf,
  attributesOf,
  baseOffsetOf,
  GomqError,
  inflatedBatchBytesOf,
  isExpired,
  isOfQueue,
  type Offset,
  publishedTopicOf,
  shortTopicOf,
  tenantOf,
  topicOf,
  ttlMsOf,
} from '@gomq/protocol'
import type { Broker } from '../../../broker.js'
import { ownKeys } from '../clients/client-handlers.js'
import { DeadLetters } from '../groups/dead-messages.js'
import { tenantNamed } from '../groups/tenant-handlers.js'
import type { Handlers } from '../handler.js'
import { failureJson, readFailures } from '../jobs/failure-json.js'
import { jobAt } from '../jobs/job-handlers.js'
import { smallestAbove } from '../listing-page.js'
import { LongWork } from '../long-work.js'
import type { Requester } from '../requester.js'
import { delayOutcomeOf } from './delay-outcome.js'
import { messageJson, textOrBase64, withShortValue } from './message-json.js'
import { StoredBatches } from './stored-batches.js'
import { recordAt, storedRecords } from './stored-records.js'

/** Largest number of clients whose durable subscriptions are in one answer. */
const SUBSCRIBERS_MAX = 100

/** Finds what has happened to a message in each consumer group and durable subscription. */
export function messageHistory(broker: Broker): Handlers['getMessageHistory'] {
  return async ({ topic, offset: asked, valueLength }, { requester, hold }) => {
    const offset = asked as Offset
    requester.reads(topic)
    if (offset >= broker.highWatermark)
      throw new GomqError(
        'OFFSET_OUT_OF_RANGE',
        `no message has offset ${offset} yet: the log ends at ${broker.highWatermark}`,
      )
    const { rawKey, deliverable, ...part } = await storedPart(broker, requester, topic, offset)
    const job = await jobAt(broker, requester, offset)
    const stored = { ...part, mayChange: requester.mayPublish(topic), ...(job?.topic === topic && { job }) }
    // Consumers get a delayed message only at its new offset, after it is delivered.
    if (stored.deliverAt !== null || stored.gone === 'delivered' || stored.gone === 'erased')
      return { topic, offset, ...stored, groups: [], subscriptions: [], hasMoreSubscriptions: false }
    const groups = (await groupsOf(broker, requester, topic, offset, rawKey)).map((group) => {
      // A policy spares only the messages that a group has begun.
      const isGone = group.state === 'ahead' ? stored.gone !== null : isPending(group) && deliverable === undefined
      return isGone ? { ...group, isUndeliverable: true } : group
    })
    const history = { topic, offset, ...stored, groups, ...(await subscriptionsOf(broker, requester, topic, offset)) }
    if (stored.gone === null || deliverable === undefined || !groups.some(keepsMessage)) return history
    hold(inflatedBatchBytesOf(deliverable))
    const message = messageJson(deliverable, storedRecords(deliverable), offset - baseOffsetOf(deliverable))
    return { ...history, keptMessage: valueLength === undefined ? message : withShortValue(message, valueLength) }
  }
}

/** Whether the group has begun the message, and is going to deliver it again. */
function isPending({ state }: MessageInGroup): boolean {
  return state === 'waiting' || state === 'returned'
}

function keepsMessage(group: MessageInGroup): boolean {
  return isPending(group) || group.state === 'inWork' || (group.state === 'dead' && !group.isDiscarded)
}

/** What the log says of the message itself. */
type StoredPart = Pick<MessageHistory, 'gone' | keyof typeof NOTHING> & {
  readonly rawKey?: MessageKey
  /** Its batch, unless no group can deliver the message again. */
  readonly deliverable?: Uint8Array
}

type MessageKey = string | Uint8Array | null

const NOTHING = {
  deliverAt: null,
  delayOutcome: null,
  deliveredOffset: null,
  key: null,
  publishedAt: null,
  storedAt: null,
  expiresAt: null,
  user: null,
  clientId: null,
  schedule: null,
}

/** @throws GomqError INVALID_ARGUMENT  the message at this offset has another topic */
async function storedPart(broker: Broker, requester: Requester, topic: string, offset: Offset): Promise<StoredPart> {
  const batches = new StoredBatches(broker)
  const batch = await batches.storedAt(offset)
  if (batch === undefined) return { gone: broker.isErased(offset) ? 'erased' : 'unknown', ...NOTHING }
  const found = topicOf(batch)
  const published = publishedTopicOf(batch)
  const isDelayed = found !== topic && found !== published
  // The row of a job has its long topic, and may be forgotten.
  const own =
    broker.listing.jobAt(offset)?.topic ?? (isOfQueue(topic) && shortTopicOf(topic) === published ? topic : published)
  if (found !== topic && own !== topic) {
    const hint = requester.maySee(found) ? `, but one of ${JSON.stringify(found)}` : ''
    throw new GomqError('INVALID_ARGUMENT', `no message of ${JSON.stringify(topic)} has offset ${offset}${hint}`)
  }
  if (requester.isDeniedLetter(batch, offset))
    throw new GomqError('NOT_AUTHORIZED', `offset ${offset} is the dead letter of a message that is denied to you`)
  const records = storedRecords(batch)
  // The record exists: `storedAt` returns no batch for a removed message.
  const { key, timestampDeltaMs, headers } = recordAt(batch, records, offset)!
  const { user, clientId } = broker.listing.publisherOf(batch)
  const isExpiring = (attributesOf(batch) & Attribute.EXPIRING) !== 0 && !isDelayed
  const deliverAt = broker.listing.delayedUntil(offset) ?? null
  const isDelivered = isDelayed && deliverAt === null
  return {
    gone: isDelivered ? 'delivered' : isDelayed ? null : goneOf(broker, topic, batch),
    deliverAt,
    ...(isDelivered ? await delayOutcomeOf(broker, batch, offset) : { delayOutcome: null, deliveredOffset: null }),
    rawKey: key,
    ...((await batches.thatCanComeAgain([offset])).length > 0 && { deliverable: batch }),
    key: key === null ? null : textOrBase64(key),
    publishedAt: records.baseTimestampMs + timestampDeltaMs,
    storedAt: appendTimeMsOf(batch),
    expiresAt: isExpiring ? appendTimeMsOf(batch) + ttlMsOf(batch) : null,
    user,
    clientId: requester.isMonitor ? clientId : null,
    // Any client can set the schedule header. So it counts only if the message has no known publisher.
    schedule: user === null && clientId === null ? textIn(headers?.[SCHEDULE_HEADERS.name]) : null,
  }
}

function textIn(header: string | Uint8Array | undefined): string | null {
  return typeof header === 'string' ? header : null
}

function goneOf(broker: Broker, topic: string, batch: Uint8Array): 'expired' | 'removed' | null {
  if (isExpired(batch, broker.nowMs())) return 'expired'
  return broker.listing.isDead(topic, batch) ? 'removed' : null
}

/** @param key  undefined: the log has not confirmed that the message at `offset` belongs to `topic` */
async function groupsOf(
  broker: Broker,
  requester: Requester,
  topic: string,
  offset: Offset,
  key: MessageKey | undefined,
): Promise<MessageInGroup[]> {
  const isStored = key !== undefined
  const { listing } = broker
  const letters = new DeadLetters(broker, requester)
  const found: MessageInGroup[] = []
  const work = new LongWork()
  for (const name of [...listing.groupNames()].sort()) {
    if (work.isPauseDue) await work.pause()
    const status = listing.statusIn(name, topic, offset, key)
    const view = status && listing.group(name)
    if (view === undefined || !maySeeGroup(requester, view.settings.filters)) continue
    const { isPaused, members } = view
    const mayChange = requester.mayManage(view.settings.filters)
    const common = { group: name, state: status!.state, isPaused, members: members.length, mayChange }
    const isShown = maySeeConsumers(requester, view)
    const [dead] = status!.state === 'dead' && !('isDiscarded' in status!) ? listing.deadOf(name, offset, 1) : []
    const letter = dead && (await letters.describe(dead))
    const seesErrors = maySeeMessage(requester, isStored ? topic : (letter?.topic ?? undefined))
    const failures = (seesErrors ? await readFailures(broker, name, offset) : []).map((each) =>
      failureJson(each, isShown, true),
    )
    const details = detailsOf(status!, letter, isShown, seesErrors)
    const by = view.settings.tenants?.by
    const isQueued = isStored && (status!.state === 'ahead' || status!.state === 'returned')
    const tenant =
      by && isQueued && (await tenantNamed(broker, name, tenantOf(by, listing.topicAt(offset, topic), key)))
    const waits = {
      ...(tenant && { tenant }),
      ...(view.pausedUntilMs !== undefined && { pausedUntil: view.pausedUntilMs }),
    }
    found.push({ ...common, ...details, ...waits, ...(failures.length > 0 && { failures }) })
  }
  return found
}

function detailsOf(
  status: MessageStatus,
  letter: DeadLetterInfo | undefined,
  isShown: boolean,
  seesErrors: boolean,
): Partial<MessageInGroup> {
  switch (status.state) {
    case 'inWork':
      return { attempts: status.attempt, since: status.sinceMs, clientId: (isShown && status.clientId) || null }
    case 'waiting':
      return { attempts: status.attempts, dueAt: status.dueMs, error: seesErrors ? status.error : null }
    case 'dead': {
      if ('isDiscarded' in status) return { attempts: status.attempts, since: status.atMs, isDiscarded: true }
      const { attempts = null, cause = null, diedAt = null } = letter ?? {}
      return { attempts, since: diedAt, error: cause }
    }
    case 'ahead':
    case 'returned':
      if (status.waitsForJob !== undefined) return { waitsForJob: status.waitsForJob }
      return status.waitsFor === undefined ? {} : { waitsFor: status.waitsFor }
    case 'cancelled':
      return { since: status.atMs }
    default:
      return {}
  }
}

async function subscriptionsOf(broker: Broker, requester: Requester, topic: string, offset: Offset) {
  const { listing } = broker
  const keys = await smallestAbove(ownKeys(listing.subscribersTo(topic), requester), undefined, SUBSCRIBERS_MAX + 1)
  const subscriptions = keys.slice(0, SUBSCRIBERS_MAX).flatMap((key) => {
    const { user, clientId } = partsOfSessionKey(key)
    return listing.statusesOf(key, topic, offset).map(({ name, state, isAttached }) => ({
      clientId,
      ...(user !== null && { user }),
      name,
      state,
      attached: isAttached,
    }))
  })
  return { subscriptions, hasMoreSubscriptions: keys.length > SUBSCRIBERS_MAX }
}
