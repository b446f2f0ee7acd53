import type { ClientInfo, SessionInfo, SubscriptionInfo } from '@gomq/api/internal'
import type { JSX } from 'preact'
import { brokerNowMs } from '../clock.js'
import { type Column, Heading, Paged, Table } from '../parts.js'
import { countText, momentText } from '../words.js'
import { CLIENT, LAG, TOPICS } from './columns.js'

const CLIENT_COLUMNS: readonly Column<ClientInfo>[] = [
  CLIENT,
  { head: 'User', cell: ({ user }) => user ?? '–' },
  { head: 'Address', cell: ({ remote }) => <code>{remote}</code> },
  { head: 'Connected', cell: ({ connectedAt }) => `since ${momentText(connectedAt, brokerNowMs())}` },
  { head: 'Workers', isNumber: true, cell: ({ consumers = 0 }) => countText(consumers) },
  { head: 'Subscriptions', isNumber: true, cell: ({ subscriptions }) => countText(subscriptions) },
]
const SUBSCRIPTION_COLUMNS: readonly Column<SubscriptionInfo>[] = [
  CLIENT,
  { head: 'Name', cell: ({ name }) => name },
  TOPICS,
  LAG,
  { head: 'Unacknowledged', isNumber: true, cell: ({ unacked }) => countText(unacked) },
  { head: 'Connected', cell: ({ attached }) => (attached ? 'yes' : 'no') },
]
const SESSION_COLUMNS: readonly Column<SessionInfo>[] = [
  CLIENT,
  { head: 'User', cell: ({ user }) => user ?? '–' },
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

/**
 * Connected clients, the progress of durable subscriptions, and the sessions that the broker keeps for absent clients.
 */
export function ClientsPage(): JSX.Element {
  return (
    <>
      <Heading title="Clients" />
      <Paged list="listClients" input={{}}>
        {(clients) => (
          <Table
            label="Connected clients"
            entries={clients}
            keyOf={({ remote }) => remote}
            empty="No client is connected."
            columns={CLIENT_COLUMNS}
          />
        )}
      </Paged>
      <h2>Durable subscriptions</h2>
      <Paged list="listSubscriptions" input={{}}>
        {(subscriptions) => (
          <Table
            label="Durable subscriptions"
            entries={subscriptions}
            keyOf={({ clientId, name }) => `${clientId} ${name}`}
            empty="There are no durable subscriptions."
            columns={SUBSCRIPTION_COLUMNS}
          />
        )}
      </Paged>
      <h2>Sessions</h2>
      <Paged list="listSessions" input={{}}>
        {(sessions) => (
          <Table
            label="Sessions"
            entries={sessions}
            keyOf={({ clientId, user }) => `${clientId} ${user}`}
            empty="There are no persistent sessions."
            columns={SESSION_COLUMNS}
          />
        )}
      </Paged>
    </>
  )
}
