import { countSchema, type JsonSchema, objectSchema, PUBLISH_COPY_ENDPOINT, PUBLISH_ENDPOINT } from '@gomq/api'
import { GomqError, NO_PRODUCER, randomIdentity } from '@gomq/protocol'
import { systemRandom } from '@gomq/protocol/node'
import type { FastifyReply, FastifyRequest } from 'fastify'
import type { Broker } from '../../../broker.js'
import { HTTP } from '../../../measuring/client-measures.js'
import { COPY_FIELDS, parseCopy } from '../../operations/messages/copy-request.js'
import {
  BATCH_FIELDS,
  checkPublisher,
  markPublisher,
  PUBLISH_FIELDS,
  type PublishRequest,
  parseBatch,
  parsePublish,
  toBatch,
} from '../../operations/messages/publish-request.js'
import { requesterOf } from '../access/requester.js'
import type { Route } from '../route.js'
import { IDEMPOTENCY_KEY, producerOfKey, publishOnce } from './idempotency-key.js'
import { withTrace } from './trace-context.js'

const ACCEPTED = '{"accepted":true}'
const PROBLEMS = [403, 409, 413, 415, 422, 507]

const STORED_SCHEMA: JsonSchema = objectSchema(
  {
    offset: countSchema('Offset of the message in the log.'),
    epoch: countSchema('Epoch of the leader that answers.'),
    durability: { enum: ['written', 'synced', 'replicated'], description: 'How safe the message is.' },
    isDuplicate: {
      type: 'boolean',
      description: 'Present for a message with a `dedupeId`: whether the offset is that of an earlier one.',
    },
  },
  ['isDuplicate'],
)

const ACCEPTED_SCHEMA: JsonSchema = objectSchema({ accepted: { const: true } })

const STORED_BATCH_SCHEMA: JsonSchema = {
  ...STORED_SCHEMA,
  properties: {
    ...(STORED_SCHEMA['properties'] as JsonSchema),
    offset: {
      type: 'integer',
      minimum: 0,
      description: 'Offset of the first message in the log; the others follow it.',
    },
    count: { type: 'integer', minimum: 1, description: 'Messages.' },
  },
  required: ['offset', 'count', 'epoch', 'durability'],
}

/** `POST /pub` with `{"topic": "A", "body": "hello", "qos": 1, "retain": false}` */
export function publishRoute(broker: Broker, messageBytesMax: number): Route {
  return {
    method: 'POST',
    paths: ['/pub', PUBLISH_ENDPOINT.path],
    permission: 'publish',
    summary: 'Publishes a message.',
    headers: { 'Idempotency-Key': IDEMPOTENCY_KEY },
    body: PUBLISH_FIELDS,
    answers: {
      200: { description: 'QoS 1 and 2: the message is stored durably.', schema: STORED_SCHEMA },
      202: {
        description: 'QoS 0: the broker has taken the message, but does not promise to deliver it.',
        schema: ACCEPTED_SCHEMA,
      },
    },
    problems: PROBLEMS,
    // A message with an id has no producer by which its key could be recognised.
    storesAnswer: ({ body }) => (body as { dedupeId?: unknown } | null | undefined)?.dedupeId != null,
    handle: async (request, reply) => {
      const publish = parsePublish(request.body, messageBytesMax)
      checkPublisher(requesterOf(request), publish, broker.users)
      return (await store(broker, publish, request, messageBytesMax)) ?? sendAccepted(reply)
    },
  }
}

/**
 * `POST /v1/publish/batch` with `{"topic": "A", "messages": [{"body": "one"}, {"body": "two"}]}`. Publishes all of the
 * messages or none.
 */
export function publishBatchRoute(broker: Broker, messageBytesMax: number): Route {
  return {
    method: 'POST',
    paths: ['/v1/publish/batch'],
    permission: 'publish',
    summary: 'Publishes many messages of one topic, all or none.',
    headers: { 'Idempotency-Key': IDEMPOTENCY_KEY },
    body: BATCH_FIELDS,
    answers: {
      200: { description: 'QoS 1 and 2: the messages are stored durably.', schema: STORED_BATCH_SCHEMA },
      202: {
        description: 'QoS 0: the broker has taken the messages, but does not promise to deliver them.',
        schema: ACCEPTED_SCHEMA,
      },
    },
    problems: PROBLEMS,
    handle: async (request, reply) => {
      const publish = parseBatch(request.body)
      checkPublisher(requesterOf(request), publish, broker.users)
      const stored = await store(broker, publish, request, messageBytesMax)
      return stored === undefined ? sendAccepted(reply) : { ...stored, count: publish.messages.length }
    },
  }
}

/** `POST /v1/publish/copy` with `{"topic": "B", "fromTopic": "A", "fromOffset": 7}` */
export function publishCopyRoute(broker: Broker, messageBytesMax: number): Route {
  return {
    method: 'POST',
    paths: [PUBLISH_COPY_ENDPOINT.path],
    permission: 'publish',
    summary:
      'Publishes the value, key and headers of a stored message again, byte for byte: with QoS 1, not retained, and without a time to live.',
    headers: { 'Idempotency-Key': IDEMPOTENCY_KEY },
    body: COPY_FIELDS,
    answers: { 200: { description: 'The copy is stored durably.', schema: STORED_SCHEMA } },
    problems: [...PROBLEMS, 416],
    handle: async (request) => {
      const publish = await parseCopy(request.body, broker, requesterOf(request))
      checkPublisher(requesterOf(request), publish, broker.users)
      return store(broker, publish, request, messageBytesMax, false)
    },
  }
}

/** Publishes the batch. Returns undefined at QoS 0, which does not wait for the disk, even for a retained message. */
async function store(
  broker: Broker,
  publish: PublishRequest,
  request: FastifyRequest,
  messageBytesMax: number,
  mayAddTrace: boolean = true,
): Promise<{ offset: number; epoch: number; durability: string } | undefined> {
  const key = request.headers['idempotency-key']
  const { user } = requesterOf(request)
  const batchOf = (producer: Parameters<typeof toBatch>[1]) => {
    const build = (messages: PublishRequest) => toBatch(messages, producer, broker.nowMs(), messageBytesMax)
    // No trace is added with an idempotency key: a repeated request has another trace, so its message would differ from
    // the first one.
    const traced = mayAddTrace && key === undefined ? withTrace(publish, request.headers) : publish
    try {
      return build(traced)
    } catch (error) {
      // If a message is too large only because of the trace, it is published without the trace.
      if (traced === publish) throw error
      return build(publish)
    }
  }
  const { dedupe } = publish
  if (dedupe !== undefined) {
    const call = { ...dedupe, callId: randomIdentity(systemRandom), heldMs: 0, user, batch: batchOf(NO_PRODUCER) }
    markPublisher(broker, call.batch, user)
    const stored = await broker.command(({ deduplicating }, nowMs) => deduplicating.publish(call, undefined, nowMs))
    // This message does not arrive in a client's packet, so it is counted here.
    broker.clientMeasures?.trafficOf(HTTP).handlePublished(call.batch)
    return stored
  }
  if (key === undefined) {
    const batch = batchOf(NO_PRODUCER)
    if (publish.qos === 0) {
      broker.localPublisher.publishUnacknowledged(batch, user)
      return undefined
    }
    markPublisher(broker, batch, user)
    return storedAt(await broker.localPublisher.publish(batch, user))
  }
  const producer = producerOfKey(IDEMPOTENCY_KEY.parse(key, 'Idempotency-Key'), user)
  if (publish.qos === 0 && !publish.retain) {
    throw new GomqError(
      'INVALID_ARGUMENT',
      'QoS 0 without retain is not stored, so an idempotency key cannot be recognised; use QoS 1 or leave the key out',
    )
  }
  const stored = storedAt(await publishOnce(broker, batchOf(producer), user))
  return publish.qos > 0 ? stored : undefined
}

function storedAt({ baseOffset, epoch, durability }: Awaited<ReturnType<Broker['localPublisher']['publish']>>) {
  return { offset: baseOffset, epoch, durability }
}

function sendAccepted(reply: FastifyReply): FastifyReply {
  return reply.code(202).type('application/json; charset=utf-8').send(ACCEPTED)
}
