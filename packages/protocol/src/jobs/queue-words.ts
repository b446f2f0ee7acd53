import { QUEUES_PREFIX, queueOf } from '../topics/queue-names.js'

/** What a text for people calls the parts of a group. Each noun takes "a", and an "s" in the plural. */
export interface Nouns {
  readonly group: string
  /** Where the messages are. A topic that the user has named, such as a `deadLetterTopic`, is always a topic. */
  readonly topic: string
  readonly consumer: string
  readonly message: string
}

/** The nouns for all that does not belong to a queue. */
export const GROUP_NOUNS: Nouns = { group: 'group', topic: 'topic', consumer: 'consumer', message: 'message' }

/** A queue is a group with topics of its own, but its user knows neither. */
export const QUEUE_NOUNS: Nouns = { group: 'queue', topic: 'queue', consumer: 'worker', message: 'job' }

/** The nouns for a text about this group or topic. */
export function nounsOf(name: string | undefined): Nouns {
  return name?.startsWith('$') && name.includes(QUEUES_PREFIX) ? QUEUE_NOUNS : GROUP_NOUNS
}

/** The name by which the user knows a group or a topic: that of its queue, if it belongs to one. */
export function plainName(name: string): string {
  return queueBehind(name) ?? name
}

/** `the group "billing"`, or `the queue "emails"`. */
export function namedGroup(name: string): string {
  return `the ${nounsOf(name).group} ${JSON.stringify(plainName(name))}`
}

/** Like {@link queueOf}, also for the topics of a queue's delayed jobs and results. */
export function queueBehind(name: string): string | undefined {
  const start = name.startsWith('$') ? name.indexOf(QUEUES_PREFIX) : -1
  return start < 0 ? undefined : queueOf(name.slice(start))
}

/** A topic or a group as people read it: `queue emails` for all that are parts of that queue. */
export function placeText(name: string): string {
  const queue = queueBehind(name)
  return queue === undefined ? name : `queue ${queue}`
}

/** The broker's note of changed settings, without the values that only build a queue from a group. */
export function queueChangeText(change: string): string {
  return change
    .replace(/"\$queues\/(?:[^"\\]|\\.)*"/g, 'none')
    .replace(/"by":\{"topicLevel":\d+\},?/g, '')
    .replace(/(?<=tenants |-> )\{\}/g, 'on')
}
