import type { CheckedInputOf } from '@gomq/api'
import { TENANT_BYTES_MAX } from '@gomq/protocol'
import type { Call } from '../action.js'
import { md5, sha256 } from '../digest.js'
import { DELAY_SEC_MAX, MESSAGE_BYTES_MAX } from '../limits.js'
import { type Queue, queueOf } from '../queues/queue.js'
import { invalid, invalidValue, missing, SqsError } from '../sqs-error.js'
import { isAllowedText } from '../wire/characters.js'
import type { Input } from '../wire/input.js'
import { Batch } from './batch.js'
import { headersOf, type Metadata, metadataOf } from './job-headers.js'
import { kindIn } from './job-type.js'
import { attributeBytes, attributesMd5, type MessageAttribute, parseAttributes } from './message-attributes.js'
import { messageIdOf } from './message-id.js'
import { storedJob } from './stored-job.js'

/** For how long a FIFO queue drops duplicates. */
const DEDUPE_MS = 5 * 60_000

/** A checked message. */
interface Message {
  readonly body: string
  readonly attributes: readonly MessageAttribute[]
  readonly systemAttributes: readonly MessageAttribute[]
  readonly bytes: number
  readonly delaySec: number
  readonly group: string | undefined
  /** Undefined in a standard queue. */
  readonly deduplicationId: string | undefined
}

/** Sequence numbers are microseconds since 1970, so that they also rise after a restart. */
let lastSequenceNumber = 0

/** The action `SendMessage`. */
export async function sendMessage(call: Call): Promise<object> {
  const queue = queueOf(call)
  if (queue.isFifo) checkFifoFields(queue, call.input, missing)
  const [result] = await send(call, queue, [parseMessage(queue, call.input)])
  return result!
}

/** The action `SendMessageBatch`. Its valid entries are stored together, or not at all. */
export function sendMessageBatch(call: Call): Promise<object> {
  const [queue, batch] = [queueOf(call), new Batch(call.input)]
  if (queue.isFifo)
    for (const entry of batch.entries) checkFifoFields(queue, entry, (name) => invalid(missing(name).message))
  return batch.run(
    (entry) => parseMessage(queue, entry),
    (messages) => {
      const bytes = messages.reduce((sum, message) => sum + message.bytes, 0)
      if (bytes <= MESSAGE_BYTES_MAX) return send(call, queue, messages)
      throw new SqsError(
        'BatchRequestTooLong',
        `Batch requests cannot be longer than ${MESSAGE_BYTES_MAX} bytes. You have sent ${bytes} bytes.`,
      )
    },
  )
}

async function send(call: Call, queue: Queue, messages: readonly Message[]): Promise<object[]> {
  const allMetadata = messages.map((message) => metadataFor(call, message))
  const jobs = messages.map((message, i) => ({
    ...jobFor(queue, message, allMetadata[i]!),
    kind: kindIn(message.attributes),
  }))
  const added = await call.port.call('addJobs', { queue: queue.name, jobs })
  for (const [i, { id, isDuplicate }] of added.jobs.entries())
    if (isDuplicate) Object.assign(allMetadata[i]!, metadataOf((await storedJob(call.port, id)) ?? {}))
  return messages.map(({ body, attributes, systemAttributes }, i) => ({
    MessageId: messageIdOf(added.jobs[i]!.id),
    MD5OfMessageBody: md5(body),
    MD5OfMessageAttributes: attributesMd5(attributes),
    MD5OfMessageSystemAttributes: attributesMd5(systemAttributes),
    SequenceNumber: allMetadata[i]!.SequenceNumber,
  }))
}

function metadataFor(
  { request, port }: Call,
  { systemAttributes, delaySec, group, deduplicationId }: Message,
): Metadata {
  const metadata: Metadata = {}
  const trace = systemAttributes[0]?.value ?? request.headers['x-amzn-trace-id']
  if (trace !== undefined) metadata.AWSTraceHeader = String(trace)
  if (delaySec > 0) metadata.SentTimestamp = String(Math.floor(port.nowMs()))
  if (deduplicationId !== undefined) {
    lastSequenceNumber = Math.max(lastSequenceNumber + 1, 1000 * Math.floor(port.nowMs()))
    metadata.SequenceNumber = String(lastSequenceNumber)
    metadata.MessageDeduplicationId = deduplicationId
  } else if (group !== tenantOf(group)) metadata.MessageGroupId = group
  return metadata
}

function jobFor(queue: Queue, message: Message, metadata: Metadata): CheckedInputOf<'addJobs'>['jobs'][number] {
  const { body, attributes, delaySec, group, deduplicationId: id } = message
  const [headers, ttlMs, delayMs] = [headersOf(attributes, metadata), queue.ttlMs, 1000 * delaySec || undefined]
  if (id === undefined) return { body, headers, ttlMs, delayMs, tenant: tenantOf(group) }
  const dedupeId = queue.attributes['DeduplicationScope'] === 'queue' ? id : sha256(`${group} ${id}`)
  return { body, headers, ttlMs, delayMs, key: group, dedupeId, dedupeMs: DEDUPE_MS }
}

function tenantOf(group: string | undefined): string | undefined {
  return group?.replace(/[/+#]/g, encodeURIComponent).slice(0, TENANT_BYTES_MAX)
}

/** These faults refuse a whole batch. There SQS has another error for a missing group. */
function checkFifoFields({ attributes }: Queue, input: Input, ifMissing: typeof missing): void {
  if (input.text('MessageGroupId') === undefined) throw ifMissing('MessageGroupId')
  if (input.text('MessageDeduplicationId') === undefined && attributes['ContentBasedDeduplication'] !== 'true')
    throw invalid(
      'The queue should either have ContentBasedDeduplication enabled or MessageDeduplicationId provided explicitly',
    )
}

function parseMessage({ isFifo, attributes: { MaximumMessageSize, DelaySeconds } }: Queue, input: Input): Message {
  const body = input.required('MessageBody')
  const attributes = parseAttributes(input.part('MessageAttributes'))
  const bytes = Buffer.byteLength(body) + attributeBytes(attributes)
  if (bytes > Number(MaximumMessageSize))
    throw invalid(
      `One or more parameters are invalid. Reason: Message must be shorter than ${MaximumMessageSize} bytes.`,
    )
  if (!isAllowedText(body))
    throw new SqsError('InvalidMessageContents', 'The body has a character that XML does not allow. Send it in base64.')
  const systemAttributes = parseAttributes(input.part('MessageSystemAttributes'))
  if (systemAttributes.some(({ name, type }) => name !== 'AWSTraceHeader' || type !== 'String'))
    throw invalid('The only message system attribute is AWSTraceHeader, of the type String.')
  const ownDelaySec = input.integer('DelaySeconds', 0, DELAY_SEC_MAX)
  const [group, id] = [identifier(input, 'MessageGroupId'), identifier(input, 'MessageDeduplicationId')]
  if (isFifo && ownDelaySec) throw ofOtherType('DelaySeconds', ownDelaySec)
  if (!isFifo && id !== undefined) throw ofOtherType('MessageDeduplicationId', id)
  const delaySec = (isFifo ? undefined : ownDelaySec) ?? Number(DelaySeconds)
  const deduplicationId = isFifo ? (id ?? sha256(body)) : undefined
  return { body, attributes, systemAttributes, bytes, delaySec, group, deduplicationId }
}

function identifier(input: Input, name: string): string | undefined {
  const text = input.text(name)
  if (text === undefined || /^[!-~]{1,128}$/.test(text)) return text
  throw invalidValue(name, text, `${name} can only include alphanumeric and punctuation characters. 1 to 128 in length`)
}

function ofOtherType(name: string, value: string | number): SqsError {
  return invalidValue(name, value, 'The request include parameter that is not valid for this queue type')
}
