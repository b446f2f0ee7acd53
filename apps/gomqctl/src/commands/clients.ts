import {
  type ClientEvent,
  type ClientFilter,
  type ClientInfo,
  type ClientOwner,
  type ClientSubscription,
  isDrop,
  type LiveTopicInfo,
  lastValueText,
} from '@gomq/api'
import type { Command } from 'commander'
import { pagesOf } from '../connecting/admin.js'
import { type Columns, lagCell, oldestCell, placeCell, printPages, timeCell } from '../output/lists.js'
import { yesOrNo } from '../output/table.js'
import { addAdminCommand, withListWord } from '../program/command.js'
import type { GlobalOptions } from '../program/options.js'
import { OWNER, SHOWS_OWN, STUCK } from './sessions.js'

/** A client that is connected, or has a history. */
interface Client extends ClientOwner, Partial<Omit<ClientInfo, keyof ClientOwner>> {
  readonly connected: boolean
  readonly history: ClientEvent[]
}

const CLIENT_COLUMNS: Columns<Client> = [
  ['CLIENT', ({ clientId }) => clientId],
  ['CONNECTED', ({ connected }) => yesOrNo(connected)],
  ['PROTOCOL', ({ protocol }) => protocol],
  ['ADDRESS', ({ remote }) => remote],
  ['DROPS', ({ history }) => sumOf(history.filter(isDrop))],
  ['REFUSALS', ({ history }) => sumOf(history.filter(({ kind }) => kind !== 'disconnected'))],
  ['LAST', ({ history }) => timeCell(history[0]?.lastAt)],
  ['REASON', ({ history }) => history[0]?.reason],
  ['UNACKED', ({ unacked }) => unacked, ({ unacked = 0 }, isTable) => isTable && unacked > 0],
  ...STUCK,
  ...OWNER,
]
const HISTORY_COLUMNS: Columns<ClientEvent> = [
  ['CLIENT', ({ clientId }) => clientId],
  ['ADDRESS', ({ remote }) => remote],
  ['LAST', ({ lastAt }) => timeCell(lastAt)],
  ['COUNT', ({ count }) => count],
  ['EVENT', ({ kind }) => kind],
  ['REASON', ({ reason }) => reason],
  ['MESSAGE', ({ message }) => message],
  ...OWNER,
]
const TOPIC_COLUMNS: Columns<LiveTopicInfo> = [
  ['TOPIC', ({ topic }) => topic],
  ['MESSAGES', ({ messages }) => messages],
  ['PER MINUTE', ({ perMinute }) => perMinute],
  ['LAST', ({ lastAt }) => timeCell(lastAt)],
  ['VALUE', lastValueText],
]
const SUBSCRIPTION_COLUMNS: Columns<ClientSubscription> = [
  ['FILTERS', ({ filters }) => filters],
  ['QOS', ({ qos }) => qos],
  ['NAME', ({ name }) => name],
  ['GROUP', ({ group }, isTable) => placeCell(group, isTable)],
  ['LAG', ({ lag, isLagExact = true }) => lag && lagCell({ lag, isLagExact }, true), (_, isTable) => isTable],
  ['UNACKED', ({ unacked }) => unacked, (_, isTable) => isTable],
  ['OLDEST', oldestCell, (_, isTable) => isTable],
  ...STUCK,
  ...OWNER,
]

/** Adds `clients`. */
export function addClients(program: Command): void {
  const clients = addAdminCommand(program, 'clients', {
    operation: 'listClients',
    description: 'print the connected clients, and those that were recently disconnected or refused',
    summary: 'list clients, and why they were disconnected',
    permissionRemark: SHOWS_OWN,
    help: `
Examples:
  gomqctl clients
  gomqctl clients --contains till-

DROPS: connections that neither a normal DISCONNECT of the client nor an operator has ended.
LAST and REASON: the first entry of 'gomqctl clients history'.
UNACKED: messages in flight. STUCK: none acknowledged for five minutes. Only a terminal gets
these two columns (JSON: unacked, isStuck).
`,
    action: ({ globals }, { contains }: ClientFilter) =>
      printPages(
        clientsOf(globals, { contains }),
        { columns: CLIENT_COLUMNS, emptyHint: 'no client was found' },
        globals,
      ),
  }).option('--contains <text>', 'only clients with this text in their id, user or address')
  withListWord(clients)
  addAdminCommand(clients, 'history', {
    operation: 'listClientHistory',
    description: 'print recent disconnects and refusals, the newest first and normal disconnects last',
    permissionRemark: SHOWS_OWN,
    help: `
Example:
  gomqctl clients history till-77

The history is empty after a restart or a change of the leader.
`,
    action: ({ globals }, clientId: string | undefined) =>
      printPages(
        pagesOf(globals, 'listClientHistory', { clientId, contains: clients.opts<ClientFilter>().contains }),
        { columns: HISTORY_COLUMNS, emptyHint: 'no recent disconnect or refusal was found' },
        globals,
      ),
  }).argument('[client-id]')
  addAdminCommand(clients, 'topics', {
    operation: 'listClientTopics',
    description: 'print the topics to which a client has recently published',
    permissionRemark: SHOWS_OWN,
    help: `
Example:
  gomqctl clients topics till-77

Lists the topics that you may read and that have the client among their last four publishers. The
numbers and values are those of all publishers, and begin anew with each leader.
`,
    action: ({ globals }, clientId: string) =>
      printPages(
        pagesOf(globals, 'listClientTopics', { clientId }),
        { columns: TOPIC_COLUMNS, emptyHint: `no recent publish of ${clientId} was found` },
        globals,
      ),
  }).argument('<client-id>')
  addAdminCommand(clients, 'subscriptions', {
    operation: 'listClientSubscriptions',
    description: 'print the subscriptions and groups of a connected client',
    permissionRemark: SHOWS_OWN,
    help: `
Example:
  gomqctl clients subscriptions till-77
`,
    action: ({ globals }, clientId: string) =>
      printPages(
        pagesOf(globals, 'listClientSubscriptions', { clientId }),
        { columns: SUBSCRIPTION_COLUMNS, emptyHint: `${clientId} is not connected, or has no subscription` },
        globals,
      ),
  }).argument('<client-id>')
  addAdminCommand(clients, 'disconnect', {
    operation: 'disconnectClient',
    description: "end a client's connection as if it were lost",
    permissionRemark: "only an administrator may disconnect another user's",
    help: `
Example:
  gomqctl clients disconnect till-77

Its will is due, and a persistent session stays. Most clients connect again by themselves.
`,
    action: async ({ call, report }, clientId: string, { owner }: { owner?: string }) =>
      report(`${clientId} is disconnected`, await call({ clientId, user: owner })),
  })
    .argument('<client-id>')
    .option('--owner <user>', 'the user of the client, if several users have its id')
}

/** One page: the connected clients by id, then the absent ones in the order of the history. */
async function* clientsOf(globals: GlobalOptions, filter: ClientFilter): AsyncGenerator<Client[]> {
  const clients = new Map<string, Client>()
  const keyOf = ({ clientId, user, remote }: ClientInfo | ClientEvent) => JSON.stringify([user, clientId || remote])
  for await (const page of pagesOf(globals, 'listClients', filter))
    for (const client of page) clients.set(keyOf(client), { ...client, connected: true, history: [] })
  for await (const page of pagesOf(globals, 'listClientHistory', filter))
    for (const event of page) {
      const { clientId, user, protocol, remote } = event
      const client = clients.get(keyOf(event))
      if (client !== undefined) client.history.push(event)
      else
        clients.set(keyOf(event), {
          clientId,
          ...(user && { user }),
          protocol,
          remote,
          connected: false,
          history: [event],
        })
    }
  yield [...clients.values()]
}

function sumOf(events: readonly ClientEvent[]): number {
  return events.reduce((sum, { count }) => sum + count, 0)
}
