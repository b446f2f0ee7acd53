import { randomBytes, randomInt } from 'node:crypto'
import { type CheckedInputOf, refuse } from '@gomq/api'
import type { AddedBatch } from '@gomq/engine'
import {
  type BatchJobs,
  isOfQueue,
  JOB_HEADER,
  JOB_KEEP_MS_DEFAULT,
  JOB_TRAIT_NAMES,
  type JobTraits,
  jobTopicOf,
  NO_PRODUCER,
  promotedTopicOf,
  RECORD_HEADERS_MAX,
  recordBytesBound,
  replacingOptions,
  stoppingRuleOf,
  withZeroForNone,
} from '@gomq/protocol'
import type { Broker } from '../../../broker.js'
import type { Caller } from '../handler.js'
import {
  checkPublisher,
  markPublisher,
  type PublishRequest,
  publishRequestOf,
  toBatch,
} from '../messages/publish-request.js'

type PublishFields = Parameters<typeof publishRequestOf>[0]

/** A batch takes no further job beyond this size, because a reader of one job reads its whole batch. */
const SHARED_BYTES_MAX = 64 * 1024

/** Jobs of a request that share a batch, as the engine takes them. */
export interface NewJobs extends AddedBatch {
  readonly jobs: BatchJobs
  readonly followUpOf: string | undefined
}

/** A job of a request that has passed the checks. */
export interface CheckedJob {
  /** Has one message. */
  readonly publish: PublishRequest
  readonly id: string
  readonly name: string | null
  readonly terms: Omit<BatchJobs, 'ids' | 'names'>
  readonly followUpOf: string | undefined
}

/** What all jobs of a batch have in common. The topic names the queue and the traits. */
const SHARED_OPTIONS: readonly ((job: CheckedJob) => unknown)[] = [
  ({ publish }) => publish.topic,
  ({ publish }) => publish.ttlMs,
  ({ publish }) => publish.delay,
  ({ publish }) => publish.messages[0]!.key === null,
  ({ terms }) => terms.group,
  ({ terms }) => terms.keepMs,
  ({ terms }) => terms.isUniqueWhileWaiting,
  ({ terms }) => terms.isReplacing,
  ({ followUpOf }) => followUpOf,
  settingsKeyOf,
]

/** Checks a job, and gives it its id. */
export function checkJob(
  broker: Broker,
  messageBytesMax: number,
  group: string,
  fields: CheckedInputOf<'addJob'>,
  { requester, traced }: Caller,
): CheckedJob {
  const topic = topicFor(group, fields.topic, fields)
  const { unique, uniqueWhile, keepMs = isOfQueue(group) ? 0 : JOB_KEEP_MS_DEFAULT, after, onChildFailure } = fields
  if ((onChildFailure ?? 'run') !== 'run' && after === undefined)
    refuse('onChildFailure is for a parent; name its children in after')
  if (fields.settings !== undefined && !isOfQueue(group))
    refuse('only a queue takes settings with a job; set those of a group with PUT /v1/groups')
  const [named, duplicates] = [new Set(after), new Set(fields.duplicates)]
  for (const id of duplicates) if (!named.has(id)) refuse(`the duplicate ${id} is not a child; name it in after too`)
  if (uniqueWhile !== undefined && unique === undefined) refuse('uniqueWhile needs a name in unique')
  const id = fields.id ?? randomBytes(12).toString('hex')
  const headers = { ...fields.headers, [JOB_HEADER]: id }
  if (Object.keys(headers).length > RECORD_HEADERS_MAX)
    refuse(`a job has at most ${RECORD_HEADERS_MAX - 1} headers, because its id is one more`)
  const replacing = replacingOptions(group, fields)
  const message = { ...(replacing ?? fields), topic, headers, qos: 1, retain: false } as PublishFields
  const given = publishRequestOf(message, messageBytesMax)
  checkPublisher(requester, given, broker.users)
  const children = after?.length ? [...after] : null
  // A job that waits for others is stored as a delayed message.
  const publish = { ...(traced?.(given) ?? given), delay: given.delay ?? (children === null ? undefined : 1) }
  const terms = {
    group,
    keepMs,
    after: children,
    onChildFailure: children && stoppingRuleOf(onChildFailure),
    borrowed: children?.flatMap((child, i) => (duplicates.has(child) ? i : [])),
    isUniqueWhileWaiting: uniqueWhile === 'waiting',
    isReplacing: replacing !== undefined,
    settings: fields.settings && withZeroForNone(fields.settings),
  }
  return { publish, id, name: unique ?? null, terms, followUpOf: fields.followUpOf }
}

/** Builds the batches of jobs, in their order. Neighbours with equal options share one. */
export function batchesOf(
  broker: Broker,
  messageBytesMax: number,
  checked: readonly CheckedJob[],
  { requester }: Caller,
): NewJobs[] {
  return runsOf(checked, Math.min(SHARED_BYTES_MAX, messageBytesMax)).map((run, i, runs) => {
    const { publish, terms, followUpOf } = run[0]!
    const messages = run.map((job) => job.publish.messages[0]!)
    const batchWith = (topic: string) => {
      const batch = toBatch({ ...publish, topic, messages }, NO_PRODUCER, broker.nowMs(), Number.POSITIVE_INFINITY)
      markPublisher(broker, batch, requester.user)
      return batch
    }
    const { topic, dedupe } = publish
    const mayPass = isOfQueue(terms.group) && messages[0]!.key === null
    const promoted = (above: number) => batchWith(mayPass ? promotedTopicOf(topic, above) : topic)
    const ids = dedupe === undefined ? null : { ...dedupe, ids: [dedupe.dedupeId], callId: randomInt(1, 2 ** 48) }
    const names = run.some(({ name }) => name !== null) ? run.map(({ name }) => name) : null
    const repeatsSettings = i > 0 && settingsKeyOf(runs[i - 1]![0]!) === settingsKeyOf(run[0]!)
    return {
      batch: batchWith(topic),
      ids,
      jobs: { ...terms, ids: run.map(({ id }) => id), names, settings: repeatsSettings ? undefined : terms.settings },
      followUpOf,
      promoted,
    }
  })
}

function runsOf(jobs: readonly CheckedJob[], bytesMax: number): CheckedJob[][] {
  const runs: CheckedJob[][] = []
  let runBytes = 0
  for (const job of jobs) {
    const [run, bytes] = [runs.at(-1), recordBytesBound({ timestampDeltaMs: 0, ...job.publish.messages[0]! })]
    if (run !== undefined && runBytes + bytes <= bytesMax && canShareBatch(run[0]!, job)) {
      run.push(job)
      runBytes += bytes
    } else {
      runs.push([job])
      runBytes = bytes
    }
  }
  return runs
}

function settingsKeyOf({ terms: { group, settings } }: CheckedJob): string | undefined {
  return settings ? JSON.stringify([group, settings]) : undefined
}

function canShareBatch(a: CheckedJob, b: CheckedJob): boolean {
  const isPlain = ({ publish, terms }: CheckedJob) => publish.dedupe === undefined && terms.after === null
  return isPlain(a) && isPlain(b) && SHARED_OPTIONS.every((optionOf) => optionOf(a) === optionOf(b))
}

/** The topic of a new job. @throws GomqError INVALID_ARGUMENT */
function topicFor(group: string, topic: string | undefined, traits: JobTraits): string {
  if (isOfQueue(group))
    return topic === undefined ? jobTopicOf(group, traits) : refuse('a queue has topics of its own; leave topic out')
  const trait = JOB_TRAIT_NAMES.find((name) => traits[name] !== undefined)
  if (trait !== undefined) refuse(`only the job of a queue has ${trait}; give queue in place of group and topic`)
  return topic ?? refuse('the field topic is missing')
}
