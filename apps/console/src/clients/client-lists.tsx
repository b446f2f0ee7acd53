import type {
  ClientEvent,
  ClientFilter,
  ClientInfo,
  ClientSubscription,
  EntryOf,
  InputOf,
  ListName,
  SessionInfo,
  SubscriptionInfo,
} from '@gomq/api'
import type { ComponentChildren, JSX } from 'preact'
import { brokerNowMs } from '../clock.js'
import { CLIENT, LAG, OLDEST, TOPICS, UNACKED } from '../pages/columns.js'
import { Change } from '../parts/change.js'
import { Moment } from '../parts/moment.js'
import { Paged } from '../parts/paged.js'
import { type Column, Table } from '../parts/table.js'
import { usePermissions } from '../permissions.js'
import { signedInUser } from '../session.js'
import { LIVE_TOPIC_COLUMNS } from '../topics/topic-publishers.js'
import { countText, exactSpanText, groupText, groupUrl, momentText } from '../words.js'

const PROTOCOLS: Readonly<Record<string, string>> = { mqtt: 'MQTT', websocket: 'MQTT/WebSocket' }
const KINDS: Readonly<Record<ClientEvent['kind'], string>> = {
  disconnected: 'Disconnected',
  'connection-refused': 'Connection refused',
  'request-refused': 'Request refused',
}
const REASONS: Readonly<Record<ClientEvent['reason'], string>> = {
  closed: 'closed by the client',
  lost: 'connection lost',
  'keep-alive': 'keep-alive timeout',
  'same-id': 'same id from elsewhere',
  slow: 'reads too slowly',
  password: 'password or certificate',
  permission: 'no permission',
  error: 'error',
  operator: 'by an operator',
  expired: 'token expired',
  'token-key': 'token with a wrong key',
  'token-audience': 'token for another audience',
  'token-role': 'token without its role',
  token: 'invalid token',
}

/** Rows of the history or of topics on one page. More would push the next list out of sight. */
const SHORT_LIST_ROWS = 10

const USER: Column<{ readonly user?: string }> = { head: 'User', cell: ({ user }) => user ?? '–' }
const PEER_COLUMNS: readonly Column<ClientInfo | ClientEvent>[] = [
  USER,
  { head: 'Protocol', cell: protocolText },
  { head: 'Address', cell: ({ remote }) => <code class="name">{remote}</code> },
]
const HISTORY_COLUMNS: readonly Column<ClientEvent>[] = [
  {
    ...CLIENT,
    cell: (event) => (
      <div>
        {CLIENT.cell(event)}
        {event.ids !== undefined && <p class="dim">last of {countText(event.ids)} ids</p>}
      </div>
    ),
  },
  ...PEER_COLUMNS,
  {
    head: 'Reason',
    cell: ({ kind, reason, code, message }) => (
      <div>
        {KINDS[kind]}: {REASONS[reason]}
        {code !== null && <p class="dim">{message}</p>}
      </div>
    ),
  },
  { head: 'Count', isNumber: true, cell: ({ count }) => countText(count) },
  { head: 'First', cell: ({ firstAt }) => <Moment at={firstAt} /> },
  { head: 'Last', cell: ({ lastAt }) => <Moment at={lastAt} /> },
]
const OPEN_COLUMNS: readonly Column<ClientSubscription>[] = [
  TOPICS,
  USER,
  {
    head: 'Delivery',
    cell: ({ qos, group }) =>
      group === null ? `QoS ${qos}` : <a href={groupUrl(group)}>Worker of {groupText(group)}</a>,
  },
  { head: 'Durable name', cell: ({ name }) => name ?? '–' },
  LAG,
  UNACKED,
  OLDEST,
]
const CLIENT_COLUMNS: readonly Column<ClientInfo>[] = [
  CLIENT,
  ...PEER_COLUMNS,
  { head: 'Connected', cell: ({ connectedAt }) => `since ${momentText(connectedAt, brokerNowMs())}` },
  { head: 'Workers', isNumber: true, cell: ({ consumers = 0 }) => countText(consumers) },
  { head: 'Subscriptions', isNumber: true, cell: ({ subscriptions }) => countText(subscriptions) },
  UNACKED,
]
const SUBSCRIPTION_COLUMNS: readonly Column<SubscriptionInfo>[] = [
  CLIENT,
  { head: 'Name', cell: ({ name }) => name },
  TOPICS,
  LAG,
  UNACKED,
  OLDEST,
  { head: 'Connected', cell: ({ attached }) => (attached ? 'yes' : 'no') },
]
const SESSION_COLUMNS: readonly Column<SessionInfo>[] = [
  CLIENT,
  USER,
  {
    head: 'Connected',
    cell: ({ connected, closedAt }) =>
      connected ? 'yes' : closedAt === null ? 'no' : `until ${momentText(closedAt, brokerNowMs())}`,
  },
  { head: 'Kept', cell: keptText },
]

function keptText({ closedAt, expirySec }: SessionInfo): string {
  if (expirySec >= 0xffff_fffe) return 'without a time limit'
  if (closedAt !== null) return `until ${momentText(closedAt + 1000 * expirySec, brokerNowMs())}`
  return expirySec === 0 ? 'while it is connected' : `for ${exactSpanText(expirySec)} after a disconnect`
}

/** The name of a client's protocol. */
export function protocolText({ protocol = '–' }: Pick<ClientInfo, 'protocol'>): string {
  return PROTOCOLS[protocol] ?? protocol
}

/** Recent disconnects and refusals. */
export function ClientHistory(filter: ClientFilter): JSX.Element {
  return (
    <Section
      title="Recent disconnects and refusals"
      list="listClientHistory"
      input={{ ...filter, grouped: true, limit: SHORT_LIST_ROWS }}
      keyOf={({ clientId, user, kind, reason, code, remote, firstAt }) =>
        [clientId || remote, user, kind, reason, code, firstAt].join()
      }
      empty="None since this broker began to serve clients."
      columns={HISTORY_COLUMNS}
    />
  )
}

/** The clients that are connected. */
export function Connections(filter: ClientFilter): JSX.Element {
  return (
    <Section
      title="Connected clients"
      list="listClients"
      input={{ ...filter, natural: true }}
      keyOf={({ remote }) => remote}
      empty="No client is connected."
      columns={CLIENT_COLUMNS}
    />
  )
}

/** What a connected client reads. */
export function OpenSubscriptions({ clientId }: { readonly clientId: string }): JSX.Element {
  return <Section title="Subscriptions" list="listClientSubscriptions" input={{ clientId }} columns={OPEN_COLUMNS} />
}

/** The live topics to which a client has published. */
export function PublishedTopics({ clientId }: { readonly clientId: string }): JSX.Element {
  return (
    <Section
      title="Recently published to"
      list="listClientTopics"
      input={{ clientId, limit: SHORT_LIST_ROWS }}
      columns={LIVE_TOPIC_COLUMNS}
    />
  )
}

/** Durable subscriptions and sessions. Among all clients, a connected one is not listed again for its session. */
export function KeptState(filter: ClientFilter): JSX.Element {
  const isOfOne = filter.clientId !== undefined
  const { mayAdminister } = usePermissions('#')
  const mayDelete = (user: string | undefined) => mayAdminister || (user !== undefined && user === signedInUser())
  return (
    <>
      <Section
        title="Durable subscriptions"
        list="listSubscriptions"
        input={{ ...filter, natural: true }}
        keyOf={({ clientId, user, name }) => `${clientId} ${user} ${name}`}
        empty="There are no durable subscriptions."
        columns={SUBSCRIPTION_COLUMNS}
        button={({ clientId, user, name, attached }) =>
          !attached &&
          mayDelete(user) && (
            <Change
              label="Delete"
              about={`${name} of ${clientId}`}
              confirmation={`Delete the subscription ${name} of ${clientId}?`}
              operation="deleteSubscription"
              input={{ clientId, user, name }}
              done={() => `The subscription ${name} is deleted.`}
            />
          )
        }
      />
      <Section
        title={isOfOne ? 'Sessions' : 'Sessions of absent clients'}
        list="listSessions"
        input={{ ...filter, natural: true, absent: !isOfOne }}
        keyOf={({ clientId, user }) => `${clientId} ${user}`}
        empty="No absent client has a session."
        columns={SESSION_COLUMNS}
        button={({ clientId, user, connected }) =>
          !connected &&
          mayDelete(user) && (
            <Change
              label="Delete"
              about={`session of ${clientId}`}
              confirmation={`Delete the session of ${clientId}, with its subscriptions?`}
              operation="deleteSession"
              input={{ clientId, user }}
              done={() => `The session of ${clientId} is deleted.`}
            />
          )
        }
      />
    </>
  )
}

/** A list with its heading. The list of one client is left out while it is empty, and does not repeat the id. */
function Section<Name extends ListName>(props: {
  readonly title: string
  readonly list: Name
  readonly input: NoInfer<InputOf<Name>> & ClientFilter
  readonly columns: readonly Column<EntryOf<Name>>[]
  /** By default the position of the entry. */
  readonly keyOf?: (entry: EntryOf<Name>) => string
  readonly empty?: string
  /** Stands at the end of a row. */
  readonly button?: (entry: EntryOf<Name>) => ComponentChildren
}): JSX.Element {
  const { title, list, input, columns, keyOf, empty, button } = props
  const isOfOne = input.clientId !== undefined
  return (
    <Paged list={list} input={input}>
      {(entries) =>
        (entries.length > 0 || !isOfOne) && (
          <>
            <h2>{title}</h2>
            <Table
              label={title}
              entries={entries}
              keyOf={keyOf ?? ((entry) => entries.indexOf(entry))}
              empty={input.contains ? 'Nothing matches.' : empty}
              columns={[
                ...columns.filter(({ head }) => !isOfOne || head !== CLIENT.head),
                ...(button ? [{ head: '', cell: button }] : []),
              ]}
            />
          </>
        )
      }
    </Paged>
  )
}
