import type {
  ClientEvent,
  ClientFilter,
  ClientInfo,
  ClientSubscription,
  SessionInfo,
  SubscriptionInfo,
} from '@gomq/api/internal'
import type { JSX } from 'preact'
import { useState } from 'preact/hooks'
import { brokerNowMs } from '../clock.js'
import { Field } from '../fields.js'
import { type Column, Heading, Moment, Paged, Table } from '../parts.js'
import { useDebounced } from '../use-debounced.js'
import { countText, groupText, groupUrl, momentText } from '../words.js'
import { CLIENT, LAG, OLDEST, TOPICS } from './columns.js'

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
}

/** Rows of the history on one page. More would push the connected clients out of sight. */
const HISTORY_ROWS = 10

const USER: Column<{ readonly user?: string }> = { head: 'User', cell: ({ user }) => user ?? '–' }
const PEER_COLUMNS: readonly Column<ClientInfo | ClientEvent>[] = [
  CLIENT,
  USER,
  { head: 'Protocol', cell: ({ protocol = '–' }) => PROTOCOLS[protocol] ?? protocol },
  { head: 'Address', cell: ({ remote }) => <code class="name">{remote}</code> },
]
const HISTORY_COLUMNS: readonly Column<ClientEvent>[] = [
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
]
const CLIENT_COLUMNS: readonly Column<ClientInfo>[] = [
  ...PEER_COLUMNS,
  { head: 'Connected', cell: ({ connectedAt }) => `since ${momentText(connectedAt, brokerNowMs())}` },
  { head: 'Workers', isNumber: true, cell: ({ consumers = 0 }) => countText(consumers) },
  { head: 'Subscriptions', isNumber: true, cell: ({ subscriptions }) => countText(subscriptions) },
]
const SUBSCRIPTION_COLUMNS: readonly Column<SubscriptionInfo>[] = [
  CLIENT,
  { head: 'Name', cell: ({ name }) => name },
  TOPICS,
  LAG,
  { head: 'Unacked', isNumber: true, cell: ({ unacked }) => countText(unacked) },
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
  {
    head: 'Kept',
    cell: ({ closedAt, expirySec }) =>
      expirySec === 0xffff_ffff
        ? 'until it is deleted'
        : closedAt === null
          ? '–'
          : `until ${momentText(closedAt + 1000 * expirySec, brokerNowMs())}`,
  },
]

/** All clients, connected or absent, with a filter. */
export function ClientsPage(): JSX.Element {
  const [typed, setTyped] = useState('')
  const contains = useDebounced(typed.trim()) || undefined
  return (
    <>
      <Heading title="Clients" />
      <div class="fields">
        <Field label="Filter clients" value={typed} placeholder="id, user or address" onText={setTyped} />
      </div>
      <ClientLists key={contains} contains={contains} />
    </>
  )
}

/** The history, connection, subscriptions and session of one client id. */
export function ClientPage({ clientId }: { readonly clientId: string }): JSX.Element {
  return (
    <>
      <Heading title={`Client ${clientId}`} />
      <ClientLists clientId={clientId} />
    </>
  )
}

function ClientLists({ clientId, contains }: ClientFilter): JSX.Element {
  const filter = { clientId, contains }
  const none = clientId !== undefined ? 'None.' : contains && 'Nothing matches.'
  return (
    <>
      <h2>Recent disconnects and refusals</h2>
      <Paged list="listClientHistory" input={{ ...filter, limit: HISTORY_ROWS }}>
        {(events) => (
          <Table
            label="Recent disconnects and refusals"
            entries={events}
            keyOf={({ clientId, user, kind, reason, code, remote, firstAt }) =>
              [clientId || remote, user, kind, reason, code, firstAt].join()
            }
            empty={none ?? 'None since this broker began to serve clients.'}
            columns={HISTORY_COLUMNS}
          />
        )}
      </Paged>
      <h2>Connections</h2>
      <Paged list="listClients" input={filter}>
        {(clients) => (
          <Table
            label="Connected clients"
            entries={clients}
            keyOf={({ remote }) => remote}
            empty={none ?? 'No client is connected.'}
            columns={CLIENT_COLUMNS}
          />
        )}
      </Paged>
      {clientId !== undefined && (
        <>
          <h2>Subscriptions</h2>
          <Paged list="listClientSubscriptions" input={{ clientId }}>
            {(open) => (
              <Table
                label="Subscriptions"
                entries={open}
                keyOf={(one) => open.indexOf(one)}
                empty={none}
                columns={OPEN_COLUMNS}
              />
            )}
          </Paged>
        </>
      )}
      <h2>Durable subscriptions</h2>
      <Paged list="listSubscriptions" input={filter}>
        {(subscriptions) => (
          <Table
            label="Durable subscriptions"
            entries={subscriptions}
            keyOf={({ clientId, name }) => `${clientId} ${name}`}
            empty={none ?? 'There are no durable subscriptions.'}
            columns={SUBSCRIPTION_COLUMNS}
          />
        )}
      </Paged>
      <h2>Sessions</h2>
      <Paged list="listSessions" input={filter}>
        {(sessions) => (
          <Table
            label="Sessions"
            entries={sessions}
            keyOf={({ clientId, user }) => `${clientId} ${user}`}
            empty={none ?? 'There are no persistent sessions.'}
            columns={SESSION_COLUMNS}
          />
        )}
      </Paged>
    </>
  )
}
