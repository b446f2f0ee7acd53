import { flag, required, text } from '../field.js'
import { type Listing, NAME_LENGTH_MAX, PAGE_BY_NAME, page } from '../listing.js'
import type { NoInput, Operation } from '../operation.js'
import { CLIENT_OWNER, type ClientOwner } from '../parts/client-owner.js'
import { IS_STUCK } from '../parts/is-stuck.js'
import { LIVE_TOPIC, type LiveTopicInfo } from '../parts/live-topic.js'
import { type Planned, planned } from '../parts/planned.js'
import { MESSAGE_SHAPES, type MessageJson } from '../parts/stored-message.js'
import { boolean, count, list, literal, nullable, object, optional, string } from '../shape.js'

/** Narrows a list to some clients. */
export interface ClientFilter {
  readonly clientId?: string | undefined
  readonly contains?: string | undefined
}

const PAGE_OF_CLIENTS = {
  ...PAGE_BY_NAME,
  clientId: text(NAME_LENGTH_MAX, 'Only this client id.'),
  contains: text(NAME_LENGTH_MAX, 'Only entries with this text in their client id, user or address, ignoring case.'),
}

/** The input of the lists that are sorted by client id. */
type ByClientId = ClientFilter & { readonly natural?: boolean | undefined }

const PAGE_BY_CLIENT_ID = { ...PAGE_OF_CLIENTS, natural: flag('Puts `till-2` before `till-10`.') }

const PROTOCOL = string('`native`, `mqtt`, or `websocket` for MQTT over WebSocket.')

/** The message that the broker publishes when a client's connection is lost. */
export interface ClientWill extends Pick<MessageJson, 'qos' | 'retain' | 'value' | 'encoding' | 'length'> {
  readonly topic: string
  /** Seconds that the broker waits for the client to return. */
  readonly delaySec: number
}

const WILL = object<ClientWill>(
  {
    topic: string(),
    qos: MESSAGE_SHAPES.qos,
    retain: MESSAGE_SHAPES.retain,
    delaySec: count('Seconds that the broker waits for the client to return.'),
    value: MESSAGE_SHAPES.value,
    encoding: MESSAGE_SHAPES.encoding,
    length: optional(count('Characters of the whole value, if it is truncated.')),
  },
  'With the first 200 characters of its value. Null: there is none. Missing: you may not read its topic.',
)

/** A native or MQTT client that is connected. */
export interface ClientInfo extends ClientOwner {
  /** Its address. */
  readonly remote: string
  /** In milliseconds since 1970. */
  readonly connectedAt: number
  /** Number of its subscriptions, without consumer groups. */
  readonly subscriptions: number
  /** Number of its consumers in groups, such as workers. */
  readonly consumers?: number
  /** `native`, `mqtt`, or `websocket` for MQTT over WebSocket. */
  readonly protocol?: string
  /** The keep-alive that the broker applies. */
  readonly keepAliveSec?: number
  /** Messages and jobs that it has sent on this connection. */
  readonly publishedMessages?: number
  /** Messages and jobs that were delivered to this connection. */
  readonly deliveredMessages?: number
  /** Messages and jobs in flight. Missing: it has no subscription for which that is known. */
  readonly unacked?: number
  /** Set if the client has acknowledged nothing for five minutes while a message waited. */
  readonly isStuck?: boolean
  /** With the first 200 characters of its value. Null: there is none. Missing: you may not read its topic. */
  readonly will?: ClientWill | null
}

export const listClients: Listing<ByClientId, ClientInfo> = {
  method: 'GET',
  path: '/v1/clients',
  permission: 'user',
  summary: 'Native and MQTT clients that are connected, by client id: your own, or all for monitors.',
  input: PAGE_BY_CLIENT_ID,
  answer: {
    description: 'A page of clients.',
    shape: page(
      object<ClientInfo>({
        clientId: string(),
        user: optional(string('Missing: the client has no user.')),
        remote: string('Remote address.'),
        connectedAt: count('When it connected, ms since 1970.'),
        subscriptions: count('Subscriptions of the connection, without consumer groups.'),
        consumers: optional(count('Its consumers in groups, such as workers.')),
        protocol: optional(PROTOCOL),
        keepAliveSec: optional(count('The keep-alive that the broker applies.')),
        publishedMessages: optional(count('Messages and jobs that it has sent on this connection.')),
        deliveredMessages: optional(count('Messages and jobs that were delivered to this connection.')),
        unacked: optional(
          count('Messages and jobs in flight. Missing: it has no subscription for which that is known.'),
        ),
        isStuck: IS_STUCK,
        will: optional(nullable(WILL)),
      }),
    ),
  },
}

/** A client with trouble. With `host` it has no id, or a new one for each connection; `clientId` is then the last. */
export interface TroubledClient extends ClientOwner {
  readonly host?: string
}

const TROUBLED = list(
  object<TroubledClient>({
    ...CLIENT_OWNER,
    host: optional(string('Set for a client without an id, or with a new one for each connection.')),
  }),
  'The first ten by client id.',
)

/** How many clients are connected, and which ones need help. */
export interface ClientSummary {
  readonly connected: number
  readonly dropping: readonly TroubledClient[]
  readonly droppingCount: number
  readonly refused: readonly TroubledClient[]
  readonly refusedCount: number
  readonly stuck: readonly ClientOwner[]
  readonly stuckCount: number
}

export const getClientSummary: Operation<NoInput, ClientSummary> = {
  method: 'GET',
  path: '/v1/clients/summary',
  permission: 'user',
  summary:
    'Counts connected clients, and names those that keep dropping, are refused or are stuck: your own, or all for monitors.',
  input: {},
  answer: {
    description: 'The summary.',
    shape: object<ClientSummary>({
      connected: count('Native and MQTT clients that are connected.'),
      dropping: TROUBLED,
      droppingCount: count('Clients that have lost three connections in the last 15 minutes.'),
      refused: TROUBLED,
      refusedCount: count('Clients with a `request-refused` in their history of the last 15 minutes.'),
      stuck: list(object<ClientOwner>(CLIENT_OWNER), 'The first ten by client id.'),
      stuckCount: count('Connected clients that have acknowledged nothing for five minutes while a message waited.'),
    }),
  },
}

const EVENT_KINDS = ['disconnected', 'connection-refused', 'request-refused'] as const
const EVENT_REASONS = [
  'closed',
  'lost',
  'keep-alive',
  'same-id',
  'slow',
  'password',
  'permission',
  'error',
  'operator',
  'expired',
  'token-key',
  'token-audience',
  'token-role',
  'token',
] as const

/** The disconnects or refusals of one client for one reason. Address, protocol and message are those of the last. */
export interface ClientEvent extends ClientOwner {
  readonly protocol: string
  readonly remote: string
  readonly kind: (typeof EVENT_KINDS)[number]
  readonly reason: (typeof EVENT_REASONS)[number]
  readonly code: string | null
  readonly message: string
  readonly count: number
  /** Number of client ids, if the entry sums several. */
  readonly ids?: number
  readonly firstAt: number
  readonly lastAt: number
}

export const listClientHistory: Listing<ClientFilter & { readonly grouped?: boolean | undefined }, ClientEvent> = {
  method: 'GET',
  path: '/v1/clients/history',
  permission: 'user',
  summary:
    'Recent disconnects and refusals, the newest first and normal disconnects last: those of your own clients, or all for monitors. The leader keeps them in memory.',
  input: {
    ...PAGE_OF_CLIENTS,
    grouped: flag('Sums the clients that take a new id for each connection, by user and host.'),
  },
  answer: {
    description: 'A page with one entry for each client and reason.',
    shape: page(
      object<ClientEvent>({
        clientId: string('Empty: the client gave none.'),
        user: optional(string('Missing: the client named no user that exists.')),
        protocol: PROTOCOL,
        remote: string('The last remote address.'),
        kind: literal(EVENT_KINDS),
        reason: literal(EVENT_REASONS),
        code: nullable(string('The error code; null: there was none.')),
        message: string('What happened the last time.'),
        count: count('How often it happened.'),
        ids: optional(count('With `grouped`: the number of ids, if there are several. `clientId` is the last.')),
        firstAt: count('The first time, ms since 1970.'),
        lastAt: count('The last time, ms since 1970.'),
      }),
    ),
  },
}

/** A subscription of a connected client, or its consumers in a group. */
export interface ClientSubscription extends ClientOwner {
  readonly filters: readonly string[]
  readonly qos: number | null
  readonly name: string | null
  readonly group: string | null
  readonly lag?: number
  readonly lagSec?: number
  readonly isLagExact?: boolean
  readonly unacked?: number | null
  readonly unackedSec?: number
  readonly isStuck?: boolean
}

export const listClientSubscriptions: Listing<{ readonly clientId: string }, ClientSubscription> = {
  method: 'GET',
  path: '/v1/clients/subscriptions',
  permission: 'user',
  summary: 'The subscriptions and groups of a connected client: one of your own, or any for monitors.',
  input: { ...PAGE_BY_NAME, clientId: required(text(NAME_LENGTH_MAX, 'The client id.')) },
  answer: {
    description: 'A page of subscriptions; empty if the client is not connected.',
    shape: page(
      object<ClientSubscription>({
        ...CLIENT_OWNER,
        filters: list(string()),
        qos: nullable(count('Null for a group.')),
        name: nullable(string('The name of a durable subscription.')),
        group: nullable(string('The group in which the client consumes.')),
        lag: optional(count('Messages that are still to come. Missing for a group, or if you may not see the topics.')),
        lagSec: optional(count('Age of the oldest message in `lag`.')),
        isLagExact: optional(boolean('False: `lag` and `lagSec` are upper bounds.')),
        unacked: optional(nullable(count('Messages in flight, as in `GET /v1/topics/why`.'))),
        unackedSec: optional(count('Age of the oldest message in `unacked`. Missing for a group.')),
        isStuck: IS_STUCK,
      }),
    ),
  },
}

export const listClientTopics: Listing<{ readonly clientId: string }, LiveTopicInfo> = {
  method: 'GET',
  path: '/v1/clients/topics',
  permission: 'user',
  summary: 'The live topics that have a client among their last publishers: one of your own, or any for monitors.',
  input: { ...PAGE_BY_NAME, clientId: required(text(NAME_LENGTH_MAX, 'The client id.')) },
  answer: {
    description: 'A page of the topics that you may read. Their numbers and values are those of all publishers.',
    shape: page(object<LiveTopicInfo>(LIVE_TOPIC)),
  },
}

/** The state that the broker keeps for a client id. */
export interface SessionInfo extends ClientOwner {
  readonly connected: boolean
  /** Seconds that the session outlives its connection. 4,294,967,295: until it is deleted. */
  readonly expirySec: number
  /**
   * When the last connection ended, in milliseconds since 1970; null while connected. With a native durable
   * subscription the broker's downtime is added.
   */
  readonly closedAt: number | null
  /** Number of its durable subscriptions. */
  readonly subscriptions: number
  readonly hasWill: boolean
}

export const listSessions: Listing<ByClientId & { readonly absent?: boolean | undefined }, SessionInfo> = {
  method: 'GET',
  path: '/v1/sessions',
  permission: 'user',
  summary: 'Sessions that the broker keeps, by client id.',
  input: { ...PAGE_BY_CLIENT_ID, absent: flag('Only those whose client is not connected.') },
  answer: {
    description: 'A page of sessions.',
    shape: page(
      object<SessionInfo>({
        ...CLIENT_OWNER,
        connected: boolean(),
        expirySec: count('Seconds that the session outlives its connection; from 4294967294: no time limit.'),
        closedAt: nullable(
          count(
            "When the last connection ended, ms since 1970; null while connected. With a native durable subscription the broker's downtime is added.",
          ),
        ),
        subscriptions: count('Durable subscriptions.'),
        hasWill: boolean('Whether the broker publishes a will if the connection of the client is lost.'),
      }),
    ),
  },
}

/** A client id. `user` is needed only where several users have that id. */
interface ClientInput {
  readonly clientId: string
  readonly user?: string | undefined
}

const CLIENT_ID = required(text(NAME_LENGTH_MAX, 'The client id of the session.'))
const USER = text(1024, 'The user that the client id belongs to; needed only where several users have it.')

export const disconnectClient: Operation<ClientInput, { readonly clientId: string }> = {
  method: 'DELETE',
  path: '/v1/clients',
  permission: 'user',
  summary:
    "Ends a client's connection as if it were lost: one of your own, or any for administrators. The client may connect again.",
  input: { clientId: CLIENT_ID, user: USER },
  answer: { description: 'The connection has ended.', shape: object({ clientId: string() }) },
  problems: [404],
}

export const deleteSession: Planned<ClientInput, { readonly clientId: string }> = planned<
  ClientInput,
  { readonly clientId: string }
>({
  method: 'DELETE',
  path: '/v1/sessions',
  permission: 'user',
  summary: 'Removes the state of a client that is not connected: its session and durable subscriptions.',
  input: { clientId: CLIENT_ID, user: USER },
  answer: { description: 'The session is removed.', shape: object({ clientId: string() }) },
  problems: [404, 409, 507],
})

/** A durable subscription. */
export interface SubscriptionInfo extends ClientOwner {
  readonly name: string
  readonly filters: readonly string[]
  readonly qos: number
  /** First offset that it has not read yet. */
  readonly position: number
  /** Number of messages below the position that are not acknowledged. */
  readonly unacked: number
  /** Number of messages of its topics from the position on; an upper bound if `isLagExact` is false. */
  readonly lag: number
  readonly isLagExact: boolean
  /** Age of the oldest message in `lag`. */
  readonly lagSec?: number
  /** Age of the oldest message in `unacked`. */
  readonly unackedSec?: number
  /** Whether a connection has it. */
  readonly attached: boolean
  /** Set if the client has acknowledged nothing for five minutes while a message waited. */
  readonly isStuck?: boolean
}

export const listSubscriptions: Listing<ByClientId, SubscriptionInfo> = {
  method: 'GET',
  path: '/v1/subscriptions',
  permission: 'user',
  summary: 'Durable subscriptions, by client id and name.',
  input: PAGE_BY_CLIENT_ID,
  answer: {
    description: 'A page of subscriptions.',
    shape: page(
      object<SubscriptionInfo>({
        ...CLIENT_OWNER,
        name: string(),
        filters: list(string()),
        qos: literal<number>([0, 1, 2]),
        position: count('First offset that the subscription has not read yet.'),
        unacked: count('Messages below the position that are not acknowledged.'),
        lag: count(
          'Messages of its topics from the position to the end of what is committed; an upper bound if `isLagExact` is false.',
        ),
        isLagExact: boolean(
          'False: `lag` is an upper bound, as counting would cost too much; it counts the offsets of all topics. It is 0 then if you may no longer read the topics.',
        ),
        lagSec: optional(count('Age of the oldest message in `lag`; an upper bound if `isLagExact` is false.')),
        unackedSec: optional(count('Age of the oldest message in `unacked`.')),
        attached: boolean('Whether a client is attached.'),
        isStuck: IS_STUCK,
      }),
    ),
  },
}

export const deleteSubscription: Planned<
  ClientInput & { readonly name: string },
  { readonly clientId: string; readonly name: string }
> = planned<ClientInput & { readonly name: string }, { readonly clientId: string; readonly name: string }>({
  method: 'DELETE',
  path: '/v1/subscriptions',
  permission: 'user',
  summary: 'Removes a durable subscription that has no client attached.',
  input: {
    clientId: CLIENT_ID,
    name: required(text(NAME_LENGTH_MAX, 'Name of the durable subscription.')),
    user: USER,
  },
  answer: { description: 'The subscription is removed.', shape: object({ clientId: string(), name: string() }) },
  problems: [404, 409, 507],
})
