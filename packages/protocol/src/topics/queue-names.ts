import { GROUP_PRIORITY_MAX } from '../limits.js'
import { refuse } from '../refuse.js'
import { shown } from '../text/shown-value.js'
import { utf8Bytes } from '../wire/utf8.js'

/**
 * Prefix of the group of each queue, and of its topics. Other groups have no `/` in their names, and clients can
 * neither publish nor subscribe to these topics.
 *
 *     queue          shop/emails
 *     group          $queues/shop/emails
 *     its jobs       $queues/shop/emails/$0/#  ...  $queues/shop/emails/$9/#      by priority
 *     why they died  $queues/shop/emails/$dead
 *     failed parents $queues/shop/emails/$doomed
 */
export const QUEUES_PREFIX = '$queues/'

/** Longest name of a queue, in bytes of UTF-8. The name of its group is longer by the prefix. */
export const QUEUE_NAME_BYTES_MAX = 200

/** Most levels in the name of a queue. */
const QUEUE_LEVELS_MAX = 16

/** @throws GomqError INVALID_ARGUMENT */
export function validateQueueName(name: string): void {
  // The broker checks the name in every request that adds jobs, and most names are one plain word.
  if (typeof name === 'string' && name.length <= QUEUE_NAME_BYTES_MAX && /^[\w.-]+$/.test(name)) return
  if (typeof name !== 'string' || name === '') refuse(`a queue needs a name, as in 'emails'; it is ${shown(name)}`)
  if (utf8Bytes(name) > QUEUE_NAME_BYTES_MAX) refuse(`the name of a queue has at most ${QUEUE_NAME_BYTES_MAX} bytes`)
  const bad = /[+#\p{Cc}\p{Surrogate}]|(?<=^|\/)\$/u.exec(name)?.[0]
  if (bad !== undefined)
    refuse(`the queue name ${shown(name)} holds ${shown(bad)}; use letters, digits, '-', '_' and '.', as in 'emails'`)
  const levels = name.split('/')
  if (levels.includes('') || levels.length > QUEUE_LEVELS_MAX)
    refuse(`the queue name ${shown(name)} needs 1 to ${QUEUE_LEVELS_MAX} words between '/', as in 'shop/emails'`)
}

/** Says that a valid name has a character that its author has probably not seen; undefined if it has none. */
export function queueNameWarning(name: string): string | undefined {
  const unseen = /^\s|\s$|[\u00a0\u200b\u2060\ufeff]/.exec(name)?.[0]
  if (unseen === undefined) return undefined
  const code = `U+${unseen.charCodeAt(0).toString(16).toUpperCase().padStart(4, '0')}`
  const what = { ' ': 'a space at its start or end', '\ufeff': 'a byte order mark' }[unseen] ?? `the character ${code}`
  return `the queue name ${shown(name)} has ${what}, so workers of the name without it do not get its jobs; check the name`
}

/** The name of a queue's group. @throws GomqError INVALID_ARGUMENT */
export function groupOfQueue(name: string): string {
  validateQueueName(name)
  return QUEUES_PREFIX + name
}

/** The whole name of a queue's schedule, such as `reports#nightly`. `name` may be that already. */
export function scheduleOfQueue(queue: string, name: string): string {
  return name === '' || name.startsWith(`${queue}#`) ? name : `${queue}#${name}`
}

/** Whether a group, a topic or a filter belongs to a queue. */
export function isOfQueue(name: string): boolean {
  return name.startsWith(QUEUES_PREFIX)
}

/** The name of the queue to which a group, a topic or a filter belongs; undefined if it belongs to none. */
export function queueOf(name: string): string | undefined {
  if (!isOfQueue(name)) return undefined
  const end = name.indexOf('/$')
  return name.slice(QUEUES_PREFIX.length, end < 0 ? undefined : end)
}

/**
 * What all topics of a queue have in common, also those in which its delayed jobs wait. Any other topic is returned as
 * it is. The order of calls and a `dedupeId` hold within it.
 */
export function laneOf(topic: string): string {
  const start = topic.startsWith('$') ? topic.indexOf(QUEUES_PREFIX) : -1
  const end = start < 0 ? -1 : topic.indexOf('/$', start)
  return end < 0 ? topic : topic.slice(0, end)
}

/** The settings that a queue's group must have: one filter for each priority. */
export function queueTopics(group: string): { readonly filters: string[]; readonly priorities: number[] } {
  const priorities = Array.from({ length: GROUP_PRIORITY_MAX + 1 }, (_, priority) => priority)
  return { filters: priorities.map((priority) => `${group}/$${priority}/#`), priorities }
}

/** The level of a queue's topics that names the tenant. It follows the priority. */
export function tenantLevelOf(group: string): number {
  return group.split('/').length + 2
}
