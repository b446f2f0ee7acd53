import { type CheckedPage, type NewUser, permissionsIn, type TokenInfo, type UserInfo } from '@gomq/api'
import {
  ANONYMOUS,
  type Commands,
  isOidcSecret,
  lockedOut,
  type Role,
  type Token,
  type User,
  type UserChange,
  type Users,
} from '@gomq/engine'
import { GomqError } from '@gomq/protocol'
import type { Broker } from '../../broker.js'
import type { Authentication } from '../../clients/authentication.js'
import { generatedPassword, generatedToken, secretOfGenerated, secretOfToken } from '../users/secrets.js'
import { countUnread, ownerOf } from './clients/client-handlers.js'
import type { Caller, Handlers } from './handler.js'
import { answerPage, nameOf, sortedAbove } from './listing-page.js'
import { countAccessChange } from './plans/access-plan.js'
import { carryOut } from './plans/effect.js'
import { anonymousChange, type Requester } from './requester.js'
import { storedChange } from './stored-change.js'
import { checkUnchanged } from './unchanged-access.js'

const NO_PERMISSIONS = { publish: [], subscribe: [], administer: [] }

type UserOperation =
  | `${'add' | 'change' | 'delete'}User`
  | `${'set' | 'delete'}Role`
  | `${'add' | 'revoke'}Token`
  | 'getOwnRights'
  | `list${'Users' | 'AnonymousClients' | 'Roles' | 'Tokens'}`

/** The operations on users, roles and tokens. */
export function userHandlers(
  broker: Broker,
  authentication: Authentication | undefined,
  sqsSecret: string | undefined,
): Pick<Handlers, UserOperation> {
  /** Comes right before each change, because permissions can change during a request, and a first user can come. */
  const checkChanger = (requester: Requester): void => {
    requester.askAgain()
    const users = usersOf(broker)
    if (users.get(requester.user ?? ANONYMOUS.name)?.secret === ANONYMOUS.secret) throw anonymousChange()
  }
  /** The engine refuses a change of a user, role or token that does not exist. @param check  runs in the same step */
  const change = async (requester: Requester, wanted: UserChange, check?: (users: Commands['users']) => void) => {
    checkChanger(requester)
    await broker.command(({ users }, nowMs) => {
      check?.(users)
      users.change(wanted, nowMs, requester.user)
    })
  }
  const plan = (wanted: UserChange, isDry: boolean | undefined) =>
    countAccessChange(broker, usersOf(broker), wanted, isDry)
  /** @param changeOf  is asked again at the change, because another request may have changed the role meanwhile */
  const changeRole = async (
    { requester, memory }: Caller,
    name: string,
    changeOf: (old: Role | undefined) => UserChange,
    isDry: boolean | undefined,
  ) =>
    carryOut(isDry, {
      effect: await plan(changeOf(usersOf(broker).role(name)), isDry),
      commit: async (answerWith) => {
        checkChanger(requester)
        let role: Role | undefined
        const outcomeOf = (_: undefined) => ({ answer: answerWith(role!) })
        const { answer } = await storedChange(broker, memory, outcomeOf, ({ users }, nowMs, reply) => {
          const old = users.latestRole(name)
          const wanted = changeOf(old)
          role = wanted.kind === 'putRole' ? wanted.role : old
          users.change(wanted, nowMs, requester.user, reply)
        })
        return answer
      },
    })
  const list =
    <Entry>(entriesOf: (requester: Requester) => Iterable<Entry>, placeOf: (entry: NoInfer<Entry>) => string) =>
    ({ after, limit }: CheckedPage, { requester, hold }: Caller) =>
      answerPage(limit, hold, placeOf, () => sortedAbove(entriesOf(requester), after, placeOf))
  return {
    getOwnRights: ({ topic }, { requester }) => ({
      ...permissionsOf(usersOf(broker), requester, topic),
      mayMonitor: requester.isMonitor,
    }),
    listUsers: list((requester) => usersFor(broker, requester), nameOf),
    listAnonymousClients: list(() => broker.listing.anonymousClients(), remoteOf),
    listRoles: list((requester) => rolesFor(usersOf(broker), requester), nameOf),
    listTokens: list((requester) => tokensFor(usersOf(broker), requester), cursorOfToken),

    addUser: async (fields, { requester, isOnThisMachine }) => {
      if (usersOf(broker).count === 0 && !isOnThisMachine)
        throw new GomqError(
          'NOT_AUTHORIZED',
          "the first user can only be added on the machine of the broker that leads; run 'gomqctl users add' there",
        )
      const { secret, made } = await newSecret(fields, authentication)
      const user: User = {
        ...NO_PERMISSIONS,
        ...permissionsIn(fields),
        name: fields.name,
        secret,
        roles: fields.roles ?? [],
      }
      await change(requester, { kind: 'addUser', user, keepsAnonymous: fields.keepAnonymous === true })
      return { ...userJson(user, broker), ...made }
    },

    changeUser: async (fields, { requester }) => {
      const { name, roles, ifUnchanged } = fields
      const changes = { ...permissionsIn(fields), ...(roles && { roles }) }
      if (Object.keys(changes).length > 0) requester.administers()
      else requester.managesUser(name)
      if (fields.login === 'certificate' && !requester.isAdministrator)
        throw new GomqError(
          'NOT_AUTHORIZED',
          'without a certificate with your name you could not log in any more; ask an administrator for that login',
        )
      const checkRead = (stored: User | undefined) =>
        checkUnchanged('user', stored, ifUnchanged, { ...ifUnchanged, ...changes, name })
      checkRead(usersOf(broker).get(name))
      const hasLogin = fields.login !== undefined || fields.password !== undefined
      if (hasLogin) checkUnlocked(usersOf(broker), name)
      const { secret, made } = hasLogin ? await newSecret(fields, authentication) : {}
      const wanted: UserChange = {
        kind: 'changeUser',
        name,
        fields: { ...changes, ...(secret !== undefined && { secret }) },
        ...(fields.keepOldFor != null && { oldUntilMs: broker.nowMs() + fields.keepOldFor }),
      }
      return carryOut(fields.dryRun, {
        effect: await plan(wanted, fields.dryRun),
        commit: async (answerWith) => {
          await change(requester, wanted, (users) => checkRead(users.latestUser(name)))
          return answerWith({ ...userJson(usersOf(broker).get(name)!, broker), ...made })
        },
      })
    },

    deleteUser: async ({ name, dryRun }, { requester }) => {
      const user = usersOf(broker).get(name)
      const wanted: UserChange = { kind: 'removeUser', name }
      const sessions = [...broker.listing.subscriberIds()].filter((key) => ownerOf(key).user === name)
      return carryOut(dryRun, {
        effect: [...(await plan(wanted, dryRun)), ...(await countUnread(broker, requester, sessions))],
        commit: async (answerWith) => {
          await change(requester, wanted)
          return answerWith(userJson(user!, broker))
        },
      })
    },

    setRole: ({ name, ifExists, ifUnchanged, dryRun, ...given }, caller) => {
      const changeOf = (old: Role | undefined): UserChange => {
        const kept = ifExists === 'merge' ? old : old?.deny && { deny: old.deny }
        const role = { ...NO_PERMISSIONS, ...kept, ...permissionsIn(given), name }
        checkUnchanged('role', old, ifUnchanged, role)
        return { kind: 'putRole', role }
      }
      return changeRole(caller, name, changeOf, dryRun)
    },

    deleteRole: ({ name, dryRun }, caller) => changeRole(caller, name, () => ({ kind: 'removeRole', name }), dryRun),

    addToken: async ({ name, lifetimeMs, user: named, sqs }, { requester }) => {
      const user = named ?? requester.user
      requester.managesUser(user ?? null)
      checkUnlocked(usersOf(broker), user ?? '')
      const expiresAtMs = lifetimeMs == null ? null : broker.nowMs() + lifetimeMs
      const token = generatedToken()
      const added: Token = { user: user ?? '', name, secret: secretOfToken(token), expiresAtMs }
      const forSqs = sqs && { accessKeyId: await accessKeyIdOf(token, sqsSecret) }
      await change(requester, { kind: 'addToken', token: added })
      return { ...tokenJson(added), token, ...forSqs }
    },

    revokeToken: async ({ name, user: named }, { requester }) => {
      const user = named ?? requester.user ?? ''
      requester.managesUser(user)
      const token = usersOf(broker).token(user, name)
      await change(requester, { kind: 'revokeToken', user, name })
      return tokenJson(token!)
    },
  }
}

/** @throws GomqError INVALID_ARGUMENT */
async function accessKeyIdOf(token: string, secret: string | undefined): Promise<string> {
  if (secret === undefined)
    throw new GomqError(
      'INVALID_ARGUMENT',
      'the broker has no secret for access keys; start every broker with --sqs on and the same --sqs-secret',
    )
  const { AccessKeys } = await import('@gomq/sqs')
  return new AccessKeys(secret).idOf(token)
}

/** A new password or token of a locked user would not work. @throws GomqError INVALID_ARGUMENT */
function checkUnlocked(users: Users, name: string): void {
  if (users.isLocked(name))
    throw new GomqError('INVALID_ARGUMENT', `${lockedOut(name).message}, or remove the user and add it again`)
}

/** @throws GomqError UNAVAILABLE  the broker has not loaded its state yet */
function usersOf(broker: Broker): Users {
  const { users } = broker
  if (users === undefined) throw new GomqError('UNAVAILABLE', 'the broker still reads the log; try again in a moment')
  return users
}

function permissionsOf(users: Users, requester: Requester, topic: string | undefined) {
  if (topic !== undefined)
    return {
      mayPublish: requester.mayPublish(topic),
      mayAdminister: topic === '#' ? requester.isAdministrator : requester.mayManage([topic]),
    }
  const user = users.get(requester.user ?? 'anonymous')
  const may = (permission: 'publish' | 'administer') => user === undefined || hasAny(users, user, permission)
  return { mayPublish: may('publish'), mayAdminister: may('administer') }
}

/** Whether a user has the permission for some topic, directly or through a role. */
function hasAny(users: Users, user: User, permission: 'publish' | 'administer'): boolean {
  return user[permission].length > 0 || user.roles.some((role) => users.role(role)?.[permission].length)
}

function* usersFor(broker: Broker, requester: Requester) {
  const users = usersOf(broker)
  const mayChange = requester.isAdministrator
  for (const user of users.values())
    if (mayChange || user.name === requester.user)
      yield { ...userJson(user, broker), mayChange, isManager: hasAny(users, user, 'administer') }
}

function* rolesFor(users: Users, requester: Requester) {
  const own = requester.user === undefined ? undefined : users.get(requester.user)?.roles
  for (const role of users.roles()) if (requester.isAdministrator || own?.includes(role.name)) yield role
}

function* tokensFor(users: Users, requester: Requester) {
  for (const token of users.tokens())
    if (requester.isAdministrator || token.user === requester.user) yield tokenJson(token)
}

const remoteOf = ({ remote }: { readonly remote: string }): string => remote
const cursorOfToken = ({ user, name }: { readonly user: string; readonly name: string }): string => `${user}/${name}`

/** A user without its password hash. */
function userJson({ name, secret, roles, publish, subscribe, administer, deny, old }: User, broker: Broker): UserInfo {
  const until = old !== undefined && broker.nowMs() < old.untilMs ? { oldPasswordUntil: old.untilMs } : {}
  const locked = usersOf(broker).isLocked(name) && { isLocked: true }
  return {
    name,
    login: loginOf(secret),
    ...locked,
    roles,
    publish,
    subscribe,
    administer,
    ...(deny && { deny }),
    ...until,
  }
}

function loginOf(secret: string | null): UserInfo['login'] {
  if (secret === null) return 'certificate'
  if (secret === ANONYMOUS.secret) return 'none'
  if (isOidcSecret(secret)) return 'oidc'
  return secret.startsWith('sha256$') ? 'generated' : 'password'
}

function tokenJson({ user, name, expiresAtMs }: Token): TokenInfo {
  return { user, name, expiresAt: expiresAtMs }
}

/**
 * The hash to store, and the password if the broker has generated it.
 * @throws GomqError INVALID_ARGUMENT
 */
async function newSecret(
  { login, password, mosquittoHash }: Pick<NewUser, 'login' | 'password' | 'mosquittoHash'>,
  authentication: Authentication | undefined,
): Promise<{ readonly secret: string | null; readonly made?: { readonly password: string } }> {
  if (mosquittoHash !== undefined) {
    if (login !== undefined || password !== undefined)
      throw new GomqError('INVALID_ARGUMENT', 'a user with a mosquittoHash has that password; leave out the other')
    const secret = await knowsPasswords(authentication).secretOfMosquittoHash?.(mosquittoHash)
    if (secret !== undefined) return { secret }
    throw new GomqError(
      'UNSUPPORTED_FEATURE',
      "this broker's authentication reads no hashes of Mosquitto; give a password",
    )
  }
  const kind = login ?? (password === undefined ? 'generated' : 'password')
  if ((kind === 'password') !== (password !== undefined))
    throw new GomqError(
      'INVALID_ARGUMENT',
      kind === 'password'
        ? 'the password is missing'
        : `a user with the login '${kind}' has no password of its own; leave it out`,
    )
  if (kind === 'certificate') return { secret: null }
  if (password === undefined) {
    const made = generatedPassword()
    return { secret: secretOfGenerated(made), made: { password: made } }
  }
  return { secret: await knowsPasswords(authentication).secretOf(password) }
}

/** @throws GomqError UNSUPPORTED_FEATURE */
function knowsPasswords(authentication: Authentication | undefined): Authentication {
  if (authentication !== undefined) return authentication
  throw new GomqError('UNSUPPORTED_FEATURE', 'this broker does not support passwords')
}
