import {
  Attribute,
  attributesOf,
  type BatchJobs,
  Compression,
  compressionOf,
  DELAY_MS_MAX,
  endOfDelay,
  isDelayed,
  isOfQueue,
  JOB_ID_PATTERN,
  JOB_KEEP_MS_MIN,
  JOB_NAME_BYTES_MAX,
  publishedTopicOf,
  REPLACING_JOB_RULE,
  recordCountOf,
  refuse,
  shortTopicOf,
  ttlMsOf,
  utf8Bytes,
  validateGroupName,
  validateJobTopic,
} from '@gomq/protocol'
import type { IdentifiedBatch } from '../../dedupe/id-filter.js'
import { checkCheckpointSize } from '../../job-table/job-results.js'
import { checkJobDefaults } from '../../state/groups/job-defaults.js'
import { jobRulesOf } from '../../state/jobs/job-rules.js'
import { checkStepRecord } from '../output/step-limits.js'

/** A batch of a transaction, with the jobs that its messages are. */
export interface JobBatch extends IdentifiedBatch {
  readonly jobs: BatchJobs | null
  /** Whether the relay of an outbox sends it, which may have sent it before. */
  readonly isRelayed?: boolean
  /** Whether it has passed {@link checkForm} in an earlier turn. */
  readonly isFormChecked?: boolean
}

/** The distinct topics of the jobs of a batch. */
export function topicsIn({ batch, topic, jobs }: JobBatch): readonly string[] {
  return jobs?.columns?.topics[0] ?? [publishedTopicOf(batch, topic)]
}

/** Checks what needs no state. @throws GomqError INVALID_ARGUMENT */
export function checkForm(given: JobBatch, nowMs: number): void {
  if (given.isFormChecked) return
  const { batch, ids: dedupeIds } = given
  const { group, ids, names, after, keepMs, settings, columns, laterParent, isExclusive, checkpoint, steps } =
    given.jobs!
  const topic = publishedTopicOf(batch, given.topic)
  validateGroupName(group)
  const { ownsMessages } = jobRulesOf(group)
  if (columns || ownsMessages || isOfQueue(topic)) for (const own of topicsIn(given)) validateJobTopic(group, own)
  if (settings) checkJobDefaults(settings)
  if (columns?.topics[0].some((own) => shortTopicOf(own) !== topic))
    refuse('the topic of a batch with columns is that of each job, up to its priority')
  if (columns?.delays[0].some((delay) => endOfDelay(delay, nowMs) - nowMs > DELAY_MS_MAX))
    refuse('a job can be delayed for at most ten years')
  if ((columns?.keepMs[0] ?? [keepMs]).some((ms) => ms < JOB_KEEP_MS_MIN && !(ms === 0 && ownsMessages)))
    refuse(`a job is kept for at least ${JOB_KEEP_MS_MIN} ms`)
  if (
    ids.length !== recordCountOf(batch) ||
    (names ?? ids).length !== ids.length ||
    !ids.every((id) => JOB_ID_PATTERN.test(id))
  )
    refuse('each job of a batch needs an id of 24 hexadecimal digits, and a name or nil if any has a name')
  if (laterParent != null && !JOB_ID_PATTERN.test(laterParent)) refuse('laterParent is the id of a job')
  if (names?.some((name) => name !== null && (name === '' || utf8Bytes(name) > JOB_NAME_BYTES_MAX)))
    refuse(`the unique name of a job is text of 1 to ${JOB_NAME_BYTES_MAX} bytes`)
  if (names?.some((name, i) => name !== null && dedupeIds?.ids[i]))
    refuse('a job has a unique name or a dedupeId, not both')
  if (attributesOf(batch) & Attribute.RETAIN) refuse('a job cannot be retained')
  if ((ids.length > 1 || columns) && compressionOf(batch) !== Compression.NONE)
    refuse('the broker takes duplicates out of a batch of jobs; send it uncompressed')
  if (after?.length && (ids.length > 1 || !isDelayed(batch)))
    refuse('a job with after needs a delayed batch of its own')
  if ((isExclusive || checkpoint || steps) && (ids.length > 1 || !ownsMessages))
    refuse('a job that is exclusive, or has a checkpoint or steps, needs a queue, and a batch of its own')
  if (given.jobs!.isReplacing && !ownsMessages) refuse('replace with unique needs a queue')
  if (given.jobs!.isReplacing && (after?.length || ttlMsOf(batch) > 0)) refuse(REPLACING_JOB_RULE)
  if (checkpoint) checkCheckpointSize(checkpoint)
  for (const record of steps ?? []) checkStepRecord(record)
}
