import { GomqError } from '../errors.js'
import { isOfQueue, QUEUES_PREFIX, queueOf } from '../topics/queue-names.js'

/** What the user of a queue calls the parts that it is made of. A phrase comes before the words in it. */
const WORDS: Readonly<Record<string, string>> = {
  'all topics of the group': 'the queue',
  'the topics of the group': 'the queue',
  'with its topic': 'with its options',
  'queues and groups': 'queues',
  'groups and queues': 'queues',
  'consumer groups': 'queues',
  'consumer group': 'queue',
  'are dead letters': 'are dead',
  'dead letters': 'dead jobs',
  'dead letter': 'dead job',
  groups: 'queues',
  group: 'queue',
  topics: 'queues',
  topic: 'queue',
  consumers: 'workers',
  consumer: 'worker',
  messages: 'jobs',
  message: 'job',
  batches: 'requests',
  batch: 'request',
}

/** Matches what a user has named: a text in quotes, with the word before it if it is a topic. */
const QUOTED = /(topic )?("(?:[^"\\]|\\.)*"|(?<!\w)'[^']*')/

/** A word that is no part of an option, a flag or a path. */
const WORD = `(?<![\\w./-])(?:${Object.keys(WORDS).join('|')})(?![\\w/-]|\\.\\w)`

const PARTS = new RegExp(`${QUOTED.source}|${WORD}`, 'g')

/**
 * Rewords a text of ours about a queue. A queue is a group with topics of its own, so the code that refuses a call
 * speaks of those. Each door of a queue translates here, and that code need not know whom it serves.
 */
export function inQueueWords(text: string): string {
  return text.replace(PARTS, (part: string, topic?: string, quoted?: string) => {
    if (quoted === undefined) return WORDS[part]!
    const queue = queueBehind(quoted.slice(1, -1))
    return queue === undefined ? part : `${topic === undefined ? '' : 'queue '}${quoted[0]}${queue}${quoted[0]}`
  })
}

/** A job's error for people. That of a cancelled job is the broker's text, which programs compare as it is. */
export function jobErrorText(job: { group: string; state: string; error: string | null }): string | null {
  return job.error && job.state === 'cancelled' && isOfQueue(job.group) ? inQueueWords(job.error) : job.error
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

/** The error {@link inQueueWords}. A program's own error stays as it is, and so does one about a topic it has named. */
export function asQueueError<Thrown>(error: Thrown): Thrown | GomqError {
  if (!(error instanceof GomqError) || error.code === 'INVALID_TOPIC') return error
  const message = inQueueWords(error.message)
  return message === error.message ? error : new GomqError(error.code, message, error)
}

/** {@link asQueueError} if this is the group, or a topic, of a queue. */
export function errorOfGroup<Thrown>(group: string | undefined, error: Thrown): Thrown | GomqError {
  return typeof group === 'string' && queueOf(group) !== undefined ? asQueueError(error) : error
}
