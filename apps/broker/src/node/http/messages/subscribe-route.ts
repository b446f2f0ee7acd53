import type { JsonSchema } from '@gomq/api'
import { type Field, MESSAGE, oneOf, type Parsed, refuse, required, SUBSCRIBE_ENDPOINT, topicFilters } from '@gomq/api'
import { FILTERS_PER_SUBSCRIBE_MAX, type Offset, type StartPosition } from '@gomq/protocol'
import type { Broker } from '../../../broker.js'
import { requesterOf } from '../access/requester.js'
import { parseQuery } from '../fields/query.js'
import type { RequestMemory } from '../fields/request-memory.js'
import type { Route } from '../route.js'
import type { WaitingRequests } from '../waiting-requests.js'
import { EventStream, placeAfter, STREAM_CREDIT } from './event-stream.js'

const from: Field<StartPosition> = {
  schema: {
    type: 'string',
    pattern: '^(new|earliest|[0-9]{1,16})$',
    default: 'new',
    description: '`new`, `earliest`, or the first offset.',
  },
  parse: (value, name) => {
    if (value === 'new' || value === 'earliest') return { kind: value }
    const offset = typeof value === 'string' && /^\d{1,16}$/.test(value) ? Number(value) : Number.NaN
    return Number.isSafeInteger(offset)
      ? { kind: 'offset', offset: offset as Offset }
      : refuse(`the query parameter ${name} is neither 'new', 'earliest' nor an offset`)
  },
}

const QUERY = {
  topic: required(
    topicFilters(
      FILTERS_PER_SUBSCRIBE_MAX,
      'Topic filters; `+` and `#` as in MQTT. A message that several match comes once.',
    ),
  ),
  from,
  retained: oneOf(
    ['0', '1'],
    'Whether the retained messages from below the start come first; by default with `from=new` only.',
  ),
}

const LAST_EVENT_ID: Field<unknown> = {
  schema: {
    type: 'string',
    pattern: '^[0-9]{1,16}(:retained)?$',
    description: 'The id of the last event that the client got: the stream continues after it, whatever `from` says.',
  },
  parse: (value) => placeAfter(String(value)),
}

/** Schema of an event's `data`. */
export const EVENT_DATA_SCHEMA: JsonSchema = {
  ...MESSAGE.schema,
  properties: { topic: { type: 'string' }, ...(MESSAGE.schema['properties'] as JsonSchema) },
  required: ['topic', ...(MESSAGE.schema['required'] as string[])],
}

/** `GET /v1/subscribe?topic=a&topic=b/%23`: messages as server-sent events. */
export function subscribeRoute(broker: Broker, held: RequestMemory, waiting: WaitingRequests): Route {
  return {
    method: 'GET',
    paths: [SUBSCRIBE_ENDPOINT.path],
    permission: 'subscribe',
    summary:
      'Messages as they come, as server-sent events. An event `missed` names offsets that retention removed before they came: `{"from": 12, "to": 40}`, half-open. Ends with an event `end` that holds a problem document.',
    query: QUERY,
    headers: { 'Last-Event-ID': LAST_EVENT_ID },
    answers: {
      200: {
        description: '`message` events. The id is the offset, and the data is the message, as in the schema.',
        contentType: 'text/event-stream',
        schema: EVENT_DATA_SCHEMA,
      },
    },
    problems: [403, 416],
    handle: async (request, reply) => {
      const query = parseQuery(request, QUERY)
      const requester = requesterOf(request)
      for (const filter of query.topic) requester.subscribes(filter)
      const lastEventId = request.headers['last-event-id']
      const start = typeof lastEventId === 'string' ? resumed(lastEventId) : startOf(query)
      waiting.add('watch', requester.user ?? null, reply.raw, request.raw.socket)
      await new Promise<void>((resolve, reject) => {
        const stream = new EventStream({
          broker,
          response: reply.raw,
          held,
          withRetained: start.retained,
          onStarted: (error) => {
            if (error !== undefined) return reject(error)
            reply.hijack()
            resolve()
          },
          onOver: () => stopPolling(),
        })
        const stopPolling = requester.whileKnown((error) => stream.handleEnded(error))
        const { messages: creditMessages, bytes: creditBytes } = STREAM_CREDIT
        const subscription = { filters: query.topic, ...start, creditMessages, creditBytes }
        stream.use(broker.openLocalSubscriber('http stream', subscription, stream, requester.user))
      })
    },
  }
}

function resumed(lastEventId: string): { from: StartPosition; retained: boolean } {
  const { offset, retained } = placeAfter(lastEventId)
  return { from: { kind: 'offset', offset }, retained }
}

function startOf(query: Parsed<typeof QUERY>): { from: StartPosition; retained: boolean } {
  const { from: start = { kind: 'new' }, retained } = query
  return { from: start, retained: retained === undefined ? start.kind === 'new' : retained === '1' }
}
