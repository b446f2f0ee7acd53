import { GomqError } from '@gomq/protocol'
import { checkRealTimers } from '@gomq/protocol/node'
import type { GomqClient } from '../client.js'
import { CONNECT_RULES, resolveTls, type TlsOptions } from '../connecting/connect-options.js'
import { addressesOf, withCredentials } from '../connecting/given-addresses.js'
import * as internal from '../member-keys.js'
import { checkOptions, type RulesOf, refuse, refuseOthers, warnOnce } from '../options/option-rules.js'
import { parseAdminAddress } from './admin-address.js'
import { AdminCalls, optionsOf, refuseExtraArguments } from './admin-calls.js'
import { AdminTransport, type AdminTransportOptions } from './admin-transport.js'
import { ClientsAdmin, SessionsAdmin, SubscriptionsAdmin } from './resources/clients.js'
import { ClusterAdmin } from './resources/cluster.js'
import { GroupsAdmin } from './resources/groups.js'
import { JobsAdmin } from './resources/jobs.js'
import { MessagesAdmin } from './resources/messages.js'
import { DelayedAdmin, SchedulesAdmin } from './resources/schedules.js'
import { PoliciesAdmin, TopicsAdmin } from './resources/topics.js'
import { RolesAdmin, TokensAdmin, UsersAdmin } from './resources/users.js'

/** Options of {@link admin}. With a client only `timeoutMs` is allowed. */
export interface AdminOptions {
  /** The user name, for a broker with users. It may also be given in the address: `gomq://ann:secret@host:9000`. */
  readonly username?: string | undefined
  /** The user's password. */
  readonly password?: string | undefined
  /** A token, in place of user name and password. It is not enough to change users or roles, or to make tokens. */
  readonly token?: string | undefined
  /** Certificates for `gomqs://` and `https://`, if the defaults of Node.js are not enough. */
  readonly tls?: TlsOptions | undefined
  /** Milliseconds that a call, or a page of a list, may take with all its attempts; 30,000 by default. */
  readonly timeoutMs?: number | undefined
}

/**
 * Administers a broker or a cluster. It has no connection between calls, so there is nothing to close.
 *
 * A change resolves when it is stored. After a lost answer, a restart or an election a call is sent again, and a change
 * is made only once. If that cannot be known, the call throws `OUTCOME_UNKNOWN`. Lists fetch their own pages.
 */
export interface Admin {
  /** Consumer groups, their counts and their dead letters. */
  readonly groups: GroupsAdmin
  /** Retention policies. */
  readonly policies: PoliciesAdmin
  /** Topics that have stored messages. */
  readonly topics: TopicsAdmin
  /** Stored messages, and what has happened to them. */
  readonly messages: MessagesAdmin
  /** Jobs. */
  readonly jobs: JobsAdmin
  /** Schedules. */
  readonly schedules: SchedulesAdmin
  /** Delayed messages. */
  readonly delayed: DelayedAdmin
  /** Users. */
  readonly users: UsersAdmin
  /** Roles. */
  readonly roles: RolesAdmin
  /** Tokens. */
  readonly tokens: TokensAdmin
  /** Connected clients. */
  readonly clients: ClientsAdmin
  /** Sessions. */
  readonly sessions: SessionsAdmin
  /** Durable subscriptions. */
  readonly subscriptions: SubscriptionsAdmin
  /** The cluster, or the single broker. */
  readonly cluster: ClusterAdmin
}

const RULES: RulesOf<AdminOptions> = {
  username: CONNECT_RULES.username,
  password: CONNECT_RULES.password,
  token: {
    expected: 'text without spaces',
    accepts: (value) => typeof value === 'string' && /^[!-~]+$/.test(value),
    isSecret: true,
  },
  tls: CONNECT_RULES.tls,
  timeoutMs: CONNECT_RULES.requestTimeoutMs,
}

/**
 * Returns the admin API of the brokers that a client is connected to, with the client's login and certificates. Without
 * a client, give an address.
 *
 *     const { lag, dead } = await admin(mq).groups.get('billing')
 *     await admin('gomq://127.0.0.1:9000').policies.set('jobs/#', { maxAgeMs: '7d' })
 *
 * @param broker  a client; or `gomq://`, `gomqs://`, `http://` or `https://` with host and port, for a cluster one for
 *   each broker
 * @throws GomqError INVALID_ARGUMENT  an address or an option is invalid; the error names it
 */
export function admin(broker: GomqClient | string | readonly string[], options?: AdminOptions): Admin {
  checkRealTimers()
  const isAddress = typeof broker === 'string' || Array.isArray(broker)
  refuseOthers(Object.keys(optionsOf(options)), isAddress ? Object.keys(RULES) : ['timeoutMs'])
  const checked = checkOptions(optionsOf(options), RULES)
  const access = isAddress ? accessAt(broker, checked) : accessOf(broker as GomqClient)
  const onWarning = (text: string) => warnOnce(text, text)
  const calls = new AdminCalls(new AdminTransport({ ...access, timeoutMs: checked.timeoutMs, onWarning }))
  const resources: Admin = {
    groups: new GroupsAdmin(calls),
    policies: new PoliciesAdmin(calls),
    topics: new TopicsAdmin(calls),
    messages: new MessagesAdmin(calls),
    jobs: new JobsAdmin(calls),
    schedules: new SchedulesAdmin(calls),
    delayed: new DelayedAdmin(calls),
    users: new UsersAdmin(calls),
    roles: new RolesAdmin(calls),
    tokens: new TokensAdmin(calls),
    clients: new ClientsAdmin(calls),
    sessions: new SessionsAdmin(calls),
    subscriptions: new SubscriptionsAdmin(calls),
    cluster: new ClusterAdmin(calls),
  }
  for (const resource of Object.values(resources)) refuseExtraArguments(resource)
  return resources
}

function accessOf(client: GomqClient): AdminTransportOptions {
  // Not `instanceof`: the client may come from another copy of this package, such as the one for `require`.
  const access =
    client?.[internal.access] ??
    refuse(
      'the first argument',
      client,
      "a client that connect() has resolved with, or an address such as 'gomq://127.0.0.1:9000'",
    )
  return { ...access, isReached: true }
}

function accessAt(urls: string | readonly string[], options: AdminOptions): AdminTransportOptions {
  const addresses = addressesOf('admin', urls, options, parseAdminAddress)
  const { username, password, token, tls } = withCredentials(options, addresses)
  if (username == null && password != null) throw new GomqError('INVALID_ARGUMENT', 'a password needs a username')
  if (username != null && token != null)
    throw new GomqError('INVALID_ARGUMENT', 'a user name and a token are given; give only one of them')
  const login = username != null ? { username, password: password ?? '' } : token != null ? { token } : undefined
  return { addresses: () => addresses, credentials: resolveTls(tls ?? {}), login }
}
