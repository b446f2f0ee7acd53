import { type ClientOwner, oldestSecOf } from '@gomq/api'
import { SESSION_UNTIL_EVICTED } from '@gomq/protocol'
import type { Command } from 'commander'
import { type Columns, lagCell, oldestCell, timeCell } from '../output/lists.js'
import { yesOrNo } from '../output/table.js'
import { addAdminCommand, addListedNoun } from '../program/command.js'
import { makeChange } from '../program/planned-change.js'

/** Left out for brokers without users, because scripts count the columns. */
export const OWNER: Columns<ClientOwner> = [['USER', ({ user }) => user, ({ user }) => user !== undefined]]

/** Only for a terminal, and only if an entry is stuck. */
export const STUCK: Columns<{ readonly isStuck?: boolean }> = [
  ['STUCK', ({ isStuck = false }) => yesOrNo(isStuck), ({ isStuck = false }, isTable) => isTable && isStuck],
]

/** What the help says about the permission to list clients. */
export const SHOWS_OWN = 'only monitors and administrators see those of other users'
const REMOVES_OWN = "only an administrator may remove another user's"

/** Younger messages are usual, and not worth a column. */
const OLD_SEC = 60

/** Adds `sessions`. */
export function addSessions(program: Command): void {
  const sessions = addListedNoun(program, {
    noun: 'sessions',
    operation: 'listSessions',
    description: 'print the sessions that the broker keeps for client ids',
    summary: 'list or delete the sessions of clients',
    permissionRemark: SHOWS_OWN,
    help: `
Examples:
  gomqctl sessions
  gomqctl sessions --json | jq -r 'select(.connected | not) | .clientId'
`,
    columns: [
      ['CLIENT', ({ clientId }) => clientId],
      ['CONNECTED', ({ connected }) => yesOrNo(connected)],
      ['CLOSED', ({ closedAt }) => timeCell(closedAt)],
      ['EXPIRY', ({ expirySec }) => (expirySec >= SESSION_UNTIL_EVICTED ? 'never' : `${expirySec}s`)],
      ['SUBSCRIPTIONS', ({ subscriptions }) => subscriptions],
      ['WILL', ({ hasWill }) => yesOrNo(hasWill)],
      ...OWNER,
    ],
  })
  addAdminCommand(sessions, 'delete', {
    operation: 'deleteSession',
    aliases: ['rm', 'remove'],
    description: 'remove the session and the durable subscriptions of a client that is not connected',
    permissionRemark: REMOVES_OWN,
    help: `
Example:
  gomqctl sessions delete billing-1

Stop the client first. If its will was not published yet, the broker publishes it now.
`,
    previews: true,
    action: (run, clientId: string, { owner }: { owner?: string }) =>
      makeChange(
        run,
        'deleteSession',
        { clientId, user: owner },
        { done: () => `the session and the durable subscriptions of ${clientId} are removed` },
      ),
  })
    .argument('<client-id>')
    .option('--owner <user>', 'the user of the client, if several users have its id')
}

/** Adds `subscriptions`: the durable subscriptions of the sessions. */
export function addSubscriptions(program: Command): void {
  const subscriptions = addListedNoun(program, {
    noun: 'subscriptions',
    operation: 'listSubscriptions',
    description: 'print the durable subscriptions and their lag',
    summary: 'list or delete durable subscriptions',
    permissionRemark: SHOWS_OWN,
    help: `
Examples:
  gomqctl subscriptions                                   all, with their lag
  gomqctl subscriptions --json | jq 'select(.lag > 1000)'

LAG: messages of its topics that are still to come. 'up to' (JSON: isLagExact is false) marks an
upper bound, which counts the messages of all topics: an exact count would cost too much.
UNACKED: messages delivered and not yet acknowledged.
OLDEST: the age of the first of all these messages (JSON: lagSec, unackedSec). Only a terminal
gets this column, once a message is a minute old.
`,
    columns: [
      ['CLIENT', ({ clientId }) => clientId],
      ['NAME', ({ name }) => name],
      ['FILTERS', ({ filters }) => filters],
      ['QOS', ({ qos }) => qos],
      ['POSITION', ({ position }) => position],
      ['LAG', lagCell],
      ['UNACKED', ({ unacked }) => unacked],
      ['OLDEST', oldestCell, (entry, isTable) => isTable && (oldestSecOf(entry) ?? 0) >= OLD_SEC],
      ['ATTACHED', ({ attached }) => yesOrNo(attached)],
      ...STUCK,
      ...OWNER,
    ],
  })
  addAdminCommand(subscriptions, 'delete', {
    operation: 'deleteSubscription',
    aliases: ['rm', 'remove'],
    description: 'remove a durable subscription that no client has open',
    permissionRemark: REMOVES_OWN,
    help: `
Example:
  gomqctl subscriptions delete billing-1 billing          client id and name, as in the list
`,
    previews: true,
    action: (run, clientId: string, name: string, { owner }: { owner?: string }) =>
      makeChange(
        run,
        'deleteSubscription',
        { clientId, name, user: owner },
        { done: () => `the subscription ${name} of ${clientId} is removed` },
      ),
  })
    .argument('<client-id>')
    .argument('<name>')
    .option('--owner <user>', 'the user of the client, if several users have its id')
}
