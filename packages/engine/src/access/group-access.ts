import {
  deadLetterTopicOf,
  differingSetting,
  GomqError,
  type GroupSettings,
  isOfQueue,
  namedGroup,
  nounsOf,
  plainName,
  queueOf,
  topicOf,
} from '@gomq/protocol'
import { hasDefault } from '../state/groups/group-defaults.js'
import { type GroupHistory, type KnownGroup, withoutFormerFilters } from '../state/groups/group-history.js'
import type { Group } from '../state/groups/groups.js'
import type { Reader } from '../state/retention/retention-reasons.js'
import type { Principal } from './principal.js'

/** The part of a group that decides who may see and change it. */
export interface GuardedGroup {
  readonly name: string
  readonly settings: { readonly filters: readonly string[]; readonly owner?: string | undefined }
}

/** Whether the user may see the settings and counts of a group: as a monitor, or by permissions to all its topics. */
export function maySeeGroup(principal: Principal, filters: readonly string[]): boolean {
  return principal.isMonitor || filters.every((filter) => principal.maySee(filter))
}

/** Whether the user may see a group, or a durable subscription. Only monitors see the subscriptions of other users. */
export function maySeeReader(principal: Principal, { filters, owner }: Pick<Reader, 'filters' | 'owner'>): boolean {
  const isOwn = owner === undefined || owner.user === (principal.user ?? null)
  return (isOwn || principal.isMonitor) && maySeeGroup(principal, filters)
}

/** Whether the user may see the client ids, users and addresses of a group's consumers, and who changed the group. */
export function maySeeConsumers(principal: Principal, { settings }: GuardedGroup): boolean {
  return principal.isMonitor || principal.mayManage(settings.filters)
}

/**
 * Whether the user may see the topic, key and errors of a message in a group. Permissions to the group are not enough,
 * because the group may have had other topics when it got the message.
 * @param topic  undefined: not known, so it may be any topic
 */
export function maySeeMessage(principal: Principal, topic: string | undefined): boolean {
  return principal.maySee(topic ?? '#')
}

/** Like {@link maySeeMessage}, for the record at this offset. It may be the dead letter of a denied message. */
export function maySeeStored(principal: Principal, batch: Uint8Array, offset: number): boolean {
  return principal.maySee(topicOf(batch)) && !principal.isDeniedLetter(batch, offset)
}

/**
 * Whether a user who may read a group may see the name of each tenant. A name is a part of a message, which may have a
 * former topic of the group, or be a dead letter with the key of a denied message.
 */
export function maySeeAllTenants(principal: Principal, { settings, periods, formerTopics }: Group): boolean {
  if (settings.tenants?.by === 'key' && principal.hasDenials) return false
  return (
    periods.every(({ spans }) => spans.every(([filter]) => principal.maySee(filter))) &&
    formerTopics.every(([, filters]) => filters.every((filter) => principal.maySee(filter)))
  )
}

/** The text of a group's last change, without former topics that the user may not see. */
export function visibleChange(principal: Principal, { settings }: GuardedGroup, { change }: GroupHistory): string {
  if (principal.isMonitor) return change
  return withoutFormerFilters(change, settings.filters, (filter) => principal.maySee(filter))
}

/** Checks the permission to list the messages of a group. @throws GomqError NOT_AUTHORIZED */
export function checkReadsGroup(principal: Principal, group: GuardedGroup): void {
  if (!maySeeGroup(principal, group.settings.filters))
    throw new GomqError(
      'NOT_AUTHORIZED',
      `the client may not subscribe to ${isOfQueue(group.name) ? '' : 'all topics of '}${namedGroup(group.name)}; an administrator can allow it with gomqctl users`,
    )
  for (const filter of group.settings.filters) principal.reads(filter)
}

/** Whether the user may be a consumer of a group. */
export function mayWorkIn(principal: Principal, group: GuardedGroup): boolean {
  return group.settings.filters.every((filter) => principal.mayRead(filter)) && isOpenTo(principal, group)
}

/** Checks the permission to join a group, and to take and settle its messages. @throws GomqError NOT_AUTHORIZED */
export function checkWorksIn(principal: Principal, group: GuardedGroup): void {
  checkReadsGroup(principal, group)
  if (!isOpenTo(principal, group)) throw notOwnerOf(group.name)
}

/** The error for a consumer that may read the topics of a group, but is not its owner. */
export function notOwnerOf(name: string): GomqError {
  const queue = queueOf(name)
  return new GomqError(
    'NOT_AUTHORIZED',
    queue === undefined
      ? `the group ${JSON.stringify(name)} has another owner; choose another name, or have it changed with gomqctl groups set --owner, which also takes a role that several users share`
      : `to work on the queue ${JSON.stringify(queue)}, a user must also be allowed to publish to it, or be its owner; an administrator can set that with gomqctl queues set --owner`,
  )
}

/**
 * Checks that a consumer who may only read leaves the settings alone that a team has given its group.
 * @param wanted  the settings after the consumer has joined
 * @throws GomqError NOT_AUTHORIZED
 */
export function checkKeepsSettings(
  principal: Principal,
  group: GuardedGroup & KnownGroup,
  wanted: GroupSettings,
): void {
  // Coming first gives a consumer no permission to override a team.
  if (hasDefault(group, 'owner') ? principal.mayManage(group.settings.filters) : isOwner(principal, group)) return
  const changed = group.history?.teamSettings?.find((name) =>
    differingSetting(group.settings, {
      [name]: wanted[name] ?? false,
      ...(name === 'priorities' && { filters: wanted.filters }),
    }),
  )
  if (changed === undefined) return
  throw new GomqError(
    'NOT_AUTHORIZED',
    `a user who administers the group ${JSON.stringify(group.name)} has set its ${changed}, and this consumer would change that; leave it out, choose another name, or become the group's owner with gomqctl groups set --owner`,
  )
}

/**
 * Whether the settings that this user gives a group are those of a team: the user could consume the topics itself, and
 * does not administer the whole broker. Other operators set groups up for consumers that may only read.
 */
export function isTeamOf(principal: Principal, filters: readonly string[]): boolean {
  return !principal.isAdministrator && filters.every((filter) => principal.mayRead(filter))
}

/** A group without an owner is open to all readers. A queue never is. */
function isOpenTo(principal: Principal, group: GuardedGroup): boolean {
  return (group.settings.owner === undefined && !isOfQueue(group.name)) || isOwner(principal, group)
}

/** A user who administers the topics could make itself the owner, and so counts as one. */
function isOwner(principal: Principal, { settings: { owner, filters } }: GuardedGroup): boolean {
  return (owner !== undefined && principal.isOrHasRole(owner)) || principal.mayManage(filters)
}

/**
 * The group that a request is about. For packets and for HTTP, a group that the user may not see does not exist.
 * @throws GomqError NO_SUCH_GROUP
 */
export function visibleGroup<Group extends GuardedGroup>(
  principal: Principal,
  name: string,
  group: Group | undefined,
): Group {
  if (group !== undefined && maySeeGroup(principal, group.settings.filters)) return group
  throw noSuchGroup(name)
}

/** Checks the permission to change a group and its messages. @throws GomqError NOT_AUTHORIZED */
export function checkManagesGroup(principal: Principal, group: GuardedGroup): void {
  // The topics of a queue follow from its name, so they are no secret.
  if (!isOfQueue(group.name) && !maySeeGroup(principal, group.settings.filters))
    throw new GomqError(
      'NOT_AUTHORIZED',
      `the group ${JSON.stringify(group.name)} has topics that are not yours; choose another name`,
    )
  for (const filter of group.settings.filters) principal.manages(filter)
}

/**
 * Checks the permission to make or change a group as an operator.
 * @param known    undefined: the group is new
 * @param filters  those of the change, or of the queue
 * @throws GomqError NOT_AUTHORIZED
 */
export function checkSetsGroup(
  principal: Principal,
  name: string,
  known: GroupSettings | undefined,
  change: { readonly deadLetterTopic?: unknown; readonly filters?: unknown },
  filters: readonly string[],
): void {
  if (known !== undefined) checkManagesGroup(principal, { name, settings: known })
  for (const filter of filters) principal.manages(filter)
  const { deadLetterTopic: topic = known?.deadLetterTopic } = change
  if (typeof topic !== 'string' || topic === deadLetterTopicOf(name)) return
  // Otherwise a user could use dead letters to write to a topic without the permission to publish there.
  if (change.deadLetterTopic !== undefined) principal.publishes(topic)
  const isRerouted = topic !== known?.deadLetterTopic || filters.some((filter) => !known.filters.includes(filter))
  // Otherwise a user could read messages without the permission, as dead letters in a topic of its own choice.
  if (isRerouted && principal.mayRead(topic) && !principal.isAdministrator)
    for (const filter of change.filters === undefined ? (known?.filters ?? filters) : filters) principal.reads(filter)
}

/** The error for a group that does not exist. */
export function noSuchGroup(name: string): GomqError {
  const noun = nounsOf(name).group
  const hint = noun === 'queue' ? '; a queue of another cluster is not known here' : ''
  return new GomqError(
    'NO_SUCH_GROUP',
    `no ${noun} has the name ${JSON.stringify(plainName(name).slice(0, 80))}${hint}`,
  )
}
