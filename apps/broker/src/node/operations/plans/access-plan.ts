import { type Consequence, NO_LONGER_DENIED } from '@gomq/api'
import type { Role, User, UserChange, Users } from '@gomq/engine'
import { commonFilter } from '@gomq/protocol'
import type { Broker } from '../../../broker.js'
import { LongWork } from '../long-work.js'
import { NAMED_MAX } from './effect.js'

/** The words for the rules of each permission. */
const PERMISSIONS = { publish: 'publish to', subscribe: 'subscribe to', administer: 'administer' } as const

type Rules = ReturnType<Users['permissionsOf']>
type AccessChange = readonly [fate: 'allowed' | 'denied', reason: string]

/**
 * The stored users who gain or lose access by the records of a change, and what goes with a user or its password.
 * @throws GomqError  the change is not possible
 */
export async function countAccessChange(
  broker: Broker,
  users: Users,
  change: UserChange,
  isDry: boolean | undefined,
): Promise<Consequence[]> {
  const [record] = await broker.command((commands, nowMs) => commands.users.plan(change, nowMs, isDry === true))
  const byChange = new Map<string, { readonly change: AccessChange; readonly names: string[] }>()
  const compare = (before: User, after: User, roleOf?: (name: string) => Role | undefined) => {
    const changes = accessChanges(users.permissionsOf(before), users.permissionsOf(after, roleOf))
    for (const [fate, had, has] of [
      ['allowed', before, after],
      ['denied', after, before],
    ] as const)
      for (const role of has.roles)
        if (!had.roles.includes(role) && hasOwnPermissions(broker, role)) changes.push([fate, `the role ${role}`])
    for (const each of changes)
      if (!byChange.get(String(each))?.names.push(before.name))
        byChange.set(String(each), { change: each, names: [before.name] })
  }
  const gone: Consequence[] = []
  if (record?.kind === 'role' || record?.kind === 'removeRole') {
    const [name, role] = record.kind === 'role' ? [record.role.name, record.role] : [record.name]
    const work = new LongWork()
    for (const user of users.values()) {
      if (user.roles.includes(name)) compare(user, user, (each) => (each === name ? role : users.role(each)))
      if (work.isPauseDue) await work.pause()
    }
  } else if (record?.kind === 'user' || record?.kind === 'removeUser') {
    const [name, after] = record.kind === 'user' ? [record.user.name, record.user] : [record.name]
    const before = users.get(name)
    if (before && after) compare(before, after)
    if (after === undefined) gone.push({ fate: 'removed', noun: 'user', count: 1, names: [name] })
    const tokens = after?.secret === before?.secret ? [] : [...users.tokens()].filter(({ user }) => user === name)
    gone.push({ fate: 'removed', noun: 'token', count: tokens.length, of: 'user', owner: name })
  }
  const changed = [...byChange.values()].map(({ change: [fate, reason], names }): Consequence => {
    return { fate, noun: 'user', count: names.length, names: names.sort().slice(0, NAMED_MAX), reason }
  })
  return [...changed, ...gone]
}

/** Whether a role gives more than its rules do: it is built in, or owns a group. */
function hasOwnPermissions({ listing }: Broker, role: string): boolean {
  return role === 'monitor' || [...listing.groupNames()].some((name) => listing.settingsOf(name)!.owner === role)
}

/** A rule counts as new or as gone unless one rule of the other side covers it. */
function accessChanges(before: Rules, after: Rules): AccessChange[] {
  const changes: AccessChange[] = []
  const add = (
    fate: AccessChange[0],
    some: readonly string[] = [],
    others: readonly string[] = [],
    words: (filters: string) => string,
  ) => {
    const known = new Set(others)
    const filters = [...new Set(some)].filter(
      (filter) => !known.has(filter) && !others.some((other) => commonFilter(other, filter) === filter),
    )
    if (filters.length > 0) changes.push([fate, words(filters.join(', '))])
  }
  add('allowed', before.deny, after.deny, (filters) => `${NO_LONGER_DENIED} ${filters}`)
  add('denied', after.deny, before.deny, (filters) => `denied ${filters}`)
  for (const [permission, verb] of Object.entries(PERMISSIONS) as [keyof typeof PERMISSIONS, string][]) {
    add('allowed', after[permission], before[permission], (filters) => `${verb} ${filters}`)
    add('denied', before[permission], after[permission], (filters) => `${verb} ${filters}`)
  }
  return changes
}
