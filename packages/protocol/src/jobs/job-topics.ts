import { BoundedMap } from '../bounded-map.js'
import { GomqError } from '../errors.js'
import { GROUP_PRIORITY_MAX } from '../limits.js'
import { shown } from '../text/shown-value.js'
import { isOfQueue, QUEUES_PREFIX } from '../topics/queue-names.js'
import { JOB_TRAITS, type JobTraits, TRAIT_TABLE, type Trait } from './job-trait-table.js'

const IN_CHECK_ORDER = [...JOB_TRAITS.filter(({ isText }) => !isText), ...JOB_TRAITS.filter(({ isText }) => isText)]
const IN_TOPIC_ORDER = [...JOB_TRAITS].sort((a, b) => a.position - b.position)
const RARE_TRAITS = IN_TOPIC_ORDER.slice(TRAIT_TABLE.kind.position + 1)

/** The level of a long topic that marks its defaults. No trait may take this position. */
const DEFAULTS_POSITION = 6

/** The traits that can be defaults, each with its letter in that level. */
const DEFAULT_MARKS = [
  ['maxAttempts', 'a'],
  ['retry', 'r'],
  ['maxInterruptions', 'i'],
] as const

const NO_TRAITS: JobTraits = {}
const KNOWN = new BoundedMap<string, JobTraits>(4_096)
/** The group of each topic that was found valid. */
const VALID = new BoundedMap<string, string>(4_096)

/**
 * The long topic of a queue's job: its traits as one text. Rows, packets, schedules and outboxes have the traits in
 * this form, and only this file reads it. Empty levels at the end are left out.
 *
 *     $queues/emails/$0                                no traits
 *     $queues/emails/$9/acme/welcome/3/1000..60000     priority, tenant, kind, maxAttempts, retry
 *     $queues/emails/$0////500,5000                    retry: { delaysMs: [500, 5000] }
 *     $queues/emails/$0/////30000                      attemptTimeoutMs
 *     $queues/emails/$0///////1                        maxInterruptions
 *
 * @throws GomqError INVALID_ARGUMENT
 */
export function jobTopicOf(group: string, traits: JobTraits): string {
  if (!hasRareTrait(traits)) return commonTopicOf(group, traits)
  const texts = ['0']
  for (const { of, position, encode } of IN_CHECK_ORDER) {
    const value = of(traits)
    if (value != null) texts[position] = encode(value)
  }
  return `${group}/$${texts.join('/')}`
}

/** A long topic up to its priority, also below `$delayed/`. Jobs that have it in common can share a batch. */
export function shortTopicOf(topic: string): string {
  return topic.slice(0, topic.indexOf('/$', topic.indexOf(QUEUES_PREFIX)) + '/$0'.length)
}

/**
 * The long topic of a follow-up job that must run before the backlog, also below `$delayed/`. It gets one priority more
 * than the running job, so that a tree of jobs runs depth first.
 */
export function promotedTopicOf(topic: string, runningPriority: number): string {
  const least = Math.min(runningPriority + 1, GROUP_PRIORITY_MAX)
  return withPriority(topic, Math.max(Number(shortTopicOf(topic).at(-1)), least))
}

/** The traits in a topic that {@link jobTopicOf} has made; none for any other topic. */
export function jobTraitsOf(topic: string): JobTraits {
  if (!isOfQueue(topic)) return NO_TRAITS
  let traits = KNOWN.get(topic)
  if (traits === undefined) KNOWN.set(topic, (traits = parse(topic)))
  return traits
}

/** @throws GomqError INVALID_ARGUMENT  {@link jobTopicOf} does not make this topic for the group */
export function validateJobTopic(group: string, topic: string): void {
  if (VALID.get(topic) === group) return
  if (isOfQueue(group) && jobTopicOf(group, jobTraitsOf(topic)) === topic) return void VALID.set(topic, group)
  throw new GomqError(
    'INVALID_ARGUMENT',
    `${shown(topic)} is no topic for a job of ${shown(group)}; add the job to its queue, which chooses the topic`,
  )
}

/** The settings that a producer gives its own jobs. Those of a worker or an operator win over them. */
export interface JobDefaults extends Pick<JobTraits, 'maxAttempts' | 'retry' | 'maxInterruptions'> {
  /** The producer's `keep.done.ms`. */
  readonly keepMs?: number | undefined
}

/**
 * Adds defaults to a long topic, as far as the job has no such traits. They stand in the places of those traits, so a
 * broker of release 0.13.0 obeys those that it knows. One more level tells them apart, and has `keepMs`. Only a
 * topic with defaults ends with a slash.
 *
 *     $queues/emails/$0///3///a/                maxAttempts is a default
 *     $queues/emails/$0///3/500//r3600000/      maxAttempts is the job's own; retry and keepMs are defaults
 *
 * @throws GomqError INVALID_ARGUMENT
 */
export function withJobDefaults(topic: string, defaults: JobDefaults): string {
  const { maxAttempts, retry, maxInterruptions, keepMs } = defaults
  if ((maxAttempts ?? retry ?? maxInterruptions ?? keepMs) === undefined) return topic
  const [group, texts] = levelsOf(topic)
  let marks = ''
  for (const [name, mark] of DEFAULT_MARKS) {
    const { position, encode }: Trait<unknown> = TRAIT_TABLE[name]
    if (defaults[name] === undefined || texts[position]) continue
    texts[position] = encode(defaults[name])
    marks += mark
  }
  texts[DEFAULTS_POSITION] = marks + (keepMs ?? '')
  return texts[DEFAULTS_POSITION] === '' ? topic : `${group}/$${texts.join('/')}/`
}

/** Whether {@link withJobDefaults} has added something to a long topic. */
export function hasJobDefaults(topic: string): boolean {
  return topic.endsWith('/') && isOfQueue(topic)
}

/** The reverse of {@link withJobDefaults}: the topic as the job was added, and its defaults. */
export function splitJobDefaults(topic: string): { readonly own: string; readonly defaults: JobDefaults } {
  if (!hasJobDefaults(topic)) return { own: topic, defaults: {} }
  const [group, texts] = levelsOf(topic)
  const [, marks, keepMs] = /^(\D*)(\d*)/.exec(texts[DEFAULTS_POSITION]!)!
  const own = { ...jobTraitsOf(topic) }
  const defaults: JobDefaults = keepMs ? { keepMs: Number(keepMs) } : {}
  for (const [name, mark] of DEFAULT_MARKS) {
    if (!marks!.includes(mark)) continue
    Object.assign(defaults, { [name]: own[name] })
    own[name] = undefined
  }
  return { own: jobTopicOf(group, own), defaults }
}

/** A long topic with another priority. @throws GomqError INVALID_ARGUMENT */
export function withPriority(topic: string, priority: number): string {
  const at = shortTopicOf(topic).length - 1
  return `${topic.slice(0, at)}${TRAIT_TABLE.priority.encode(priority)}${topic.slice(at + 1)}`
}

/** The group of a long topic, and its levels from the priority on. */
function levelsOf(topic: string): [group: string, texts: string[]] {
  const at = topic.indexOf('/$')
  return [topic.slice(0, at), topic.slice(at + 2).split('/')]
}

function hasRareTrait(traits: JobTraits): boolean {
  for (const { of } of RARE_TRAITS) if (of(traits) != null) return true
  return false
}

/** The fast path of {@link jobTopicOf}: most jobs have only the first three traits, or none. */
function commonTopicOf(group: string, { priority, tenant, kind }: JobTraits): string {
  const short = priority == null ? `${group}/$0` : `${group}/$${TRAIT_TABLE.priority.encode(priority)}`
  const kindText = kind == null ? '' : TRAIT_TABLE.kind.encode(kind)
  const tenantText = tenant == null ? '' : TRAIT_TABLE.tenant.encode(tenant)
  if (kindText) return `${short}/${tenantText}/${kindText}`
  return tenantText ? `${short}/${tenantText}` : short
}

function parse(topic: string): JobTraits {
  const [, texts] = levelsOf(topic)
  texts[0] ||= '0'
  const traits: Record<string, unknown> = {}
  for (const { name, position, decode } of IN_TOPIC_ORDER) {
    const text = texts[position]
    traits[name] = text ? decode(text) : undefined
  }
  return traits
}
