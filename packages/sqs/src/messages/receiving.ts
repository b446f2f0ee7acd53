import type { TakenItem } from '@gomq/api'
import type { LongText } from '@gomq/protocol/node'
import type { Call } from '../action.js'
import { md5 } from '../digest.js'
import { BATCH_ENTRIES_MAX, VISIBILITY_SEC_MAX, WAIT_SEC_MAX } from '../limits.js'
import type { QueuePort } from '../queue-port.js'
import { ACCOUNT } from '../queues/addresses.js'
import { type Queue, queueOf } from '../queues/queue.js'
import { leaseMsOf } from '../queues/queue-attributes.js'
import { isAllowedText, jsonText } from '../wire/characters.js'
import { attributesIn, type Metadata, metadataOf } from './job-headers.js'
import { attributesJson, attributesMd5, chosenAttributes } from './message-attributes.js'
import { messageIdOf } from './message-id.js'
import { handleOf, releaseOf } from './receipts.js'
import { storedJob } from './stored-job.js'

/** The action `ReceiveMessage`. */
export async function receiveMessage(call: Call): Promise<object> {
  const [queue, { input, port, request }] = [queueOf(call), call]
  const { ReceiveMessageWaitTimeSeconds, VisibilityTimeout } = queue.attributes
  const max = input.integer('MaxNumberOfMessages', 1, BATCH_ENTRIES_MAX) ?? 1
  const waitSec = input.integer('WaitTimeSeconds', 0, WAIT_SEC_MAX) ?? Number(ReceiveMessageWaitTimeSeconds)
  const visibilitySec = input.integer('VisibilityTimeout', 0, VISIBILITY_SEC_MAX) ?? Number(VisibilityTimeout)
  const systemNames = [...input.texts('AttributeNames'), ...input.texts('MessageSystemAttributeNames')]
  const filters = input.texts('MessageAttributeNames')

  // SQS reads the parameter only for a FIFO queue. An SDK sends the same invocation id with each retry of a call.
  const attemptId = queue.isFifo ? input.text('ReceiveRequestAttemptId') : undefined
  const key = attemptId || request.headers['amz-sdk-invocation-id']?.toString()
  const items = await port.take(queue.name, max, 1000 * waitSec, leaseMsOf(visibilitySec || 1), key)
  if (items.length === 0) return {}
  if (visibilitySec === 0) await port.call('settleMessages', { items: items.map(({ receipt }) => releaseOf(receipt)) })

  const wantsFirst = systemNames.includes('All') || systemNames.includes('ApproximateFirstReceiveTimestamp')
  const firstMs = wantsFirst ? await Promise.all(items.map((item) => firstReceiveMsOf(port, item))) : []
  const Messages = items.map((item, i) => {
    const [metadata, Body] = [metadataOf(item), bodyOf(item)]
    const attributes = filters.length === 0 ? [] : chosenAttributes(attributesIn(item, metadata), filters)
    return {
      MessageId: metadata.MessageId ?? messageIdOf(item.id ?? String(item.offset)),
      ReceiptHandle: handleOf(queue, item.receipt),
      Body,
      MD5OfBody: md5(Body),
      Attributes:
        systemNames.length === 0 ? undefined : only(systemNames, systemAttributesOf(queue, item, metadata, firstMs[i])),
      MessageAttributes: attributesJson(attributes),
      MD5OfMessageAttributes: attributesMd5(attributes),
    }
  })
  return { Messages }
}

/** A job from Node.js may have any value. What is no text for SQS arrives in base64. */
function bodyOf({ value, encoding }: TakenItem): string | LongText {
  if (encoding === 'json') return jsonText(value ?? null)
  const text = String(value)
  return isAllowedText(text) ? text : Buffer.from(text).toString('base64')
}

/** Undefined if the broker cannot tell. */
async function firstReceiveMsOf(port: QueuePort, { id, attempt }: TakenItem): Promise<number | undefined> {
  if (attempt === 1) return port.nowMs()
  return (await storedJob(port, id))?.failures?.find((failure) => failure.attempt === 1)?.startedAt
}

function systemAttributesOf(
  { isFifo }: Queue,
  item: TakenItem,
  metadata: Metadata,
  firstMs: number | undefined,
): object {
  const SentTimestamp = metadata.SentTimestamp ?? String(item.timestamp)
  const receives = item.attempt + (Number(metadata.earlierReceives) || 0)
  return {
    SenderId: ACCOUNT,
    SentTimestamp,
    ApproximateReceiveCount: String(receives),
    ApproximateFirstReceiveTimestamp: firstMs === undefined ? SentTimestamp : String(Math.floor(firstMs)),
    MessageGroupId: metadata.MessageGroupId ?? (isFifo ? item.key : item.tenant || undefined),
    MessageDeduplicationId: metadata.MessageDeduplicationId,
    SequenceNumber: metadata.SequenceNumber,
    AWSTraceHeader: metadata.AWSTraceHeader,
    DeadLetterQueueSourceArn: metadata.DeadLetterQueueSourceArn,
  }
}

function only(names: readonly string[], attributes: object): object | undefined {
  const isAll = names.includes('All')
  const chosen = Object.entries(attributes).filter(
    ([name, value]) => value !== undefined && (isAll || names.includes(name)),
  )
  return chosen.length === 0 ? undefined : Object.fromEntries(chosen)
}
