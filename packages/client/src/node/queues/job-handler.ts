import {
  CONTENT_TYPE_HEADER,
  type DecodedRecord,
  JOB_KIND_BYTES_MAX,
  SQS_HEADER_PREFIX,
  shown,
  WORKER_KINDS_MAX,
} from '@gomq/protocol'
import { isJson } from '../../session/value-codec.js'
import type { GroupMessage } from '../groups/group-message.js'
import * as internal from '../member-keys.js'
import { isRecord, refuse, warnOnce } from '../options/option-rules.js'
import { type HandlerFile, isHandlerFile } from '../threads/handler-file.js'
import { MessageChecker, type OnInvalid } from '../typed/message-checker.js'
import { checkedHandler, toDeadLetters } from '../typed/typed-topic.js'
import { hasKind, type JobKinds } from './job-kinds.js'
import type { QueueJob } from './queue-job.js'
import type { QueueTarget } from './queue-options.js'

type Handler = ((work: never) => unknown) | HandlerFile

/** A job of an unknown kind waits as long as it is old, within these milliseconds. So its waits double. */
const UNKNOWN_KIND_MS_MIN = 2_000
const UNKNOWN_KIND_MS_MAX = 60_000

const SQS_TYPE_HEADER = SQS_HEADER_PREFIX + CONTENT_TYPE_HEADER

/**
 * What the worker of a queue calls: the program's handler, behind the checks of kind and schema.
 * @param onChecked  gets each job that has passed them
 * @throws GomqError INVALID_ARGUMENT
 */
export function jobHandler(
  queue: QueueTarget,
  given: Handler,
  hasBatches: boolean,
  onChecked: (job: QueueJob) => void,
): unknown {
  const { kinds, schema } = queue
  if (kinds === undefined && schema === undefined) return given
  const isByKind = kinds !== undefined && isRecord(given) && !isHandlerFile(given)
  if (isByKind && hasBatches) refuse('the handler', given, 'one function, because a batch has jobs of several kinds')
  return checkedHandler(isByKind ? byKind(kinds, given as never) : given, {
    check: (job) => parseJob(queue, job, toDeadLetters, onChecked) ?? leaveToOthers(job as QueueJob),
  })
}

/** The kinds that a worker names to the broker; undefined: it gets jobs of all kinds. */
export function kindsToName({ kinds }: QueueTarget): string[] | undefined {
  // A kind that was added later is unchecked. No job has one that is too long.
  const names = kinds && Object.keys(kinds).filter((kind) => kind.length <= JOB_KIND_BYTES_MAX)
  return names && names.length <= WORKER_KINDS_MAX ? names : undefined
}

/** Gives a job the value that its schema returns, as {@link MessageChecker.check}. Undefined: it has no schema. */
export function parseJob(
  { kinds, schema }: QueueTarget,
  message: GroupMessage,
  onInvalid?: OnInvalid<GroupMessage>,
  onValid?: (job: QueueJob) => void,
): Promise<QueueJob | undefined> | undefined {
  const job = message as QueueJob
  const own = kinds !== undefined && hasKind(kinds, job.kind) ? kinds[job.kind] : schema
  job[internal.checkWith](own)
  const accept = (_: GroupMessage, value: unknown) => {
    const valid = job[internal.withValue](value)
    onValid?.(valid)
    return valid
  }
  if (own === undefined) return undefined
  const json = jsonFromSqs(job[internal.record])
  const check = () => {
    if (json !== undefined) job[internal.handleUpdated](json)
    return new MessageChecker(own, onInvalid, accept).check(job)
  }
  if (json === undefined || kinds !== undefined) return check()
  // The text goes first, because a program may parse it in its schema or its handler.
  return new MessageChecker(own, () => undefined, accept).check(job).then((valid) => valid ?? check())
}

/** The record with the content type that an SQS client has given it; undefined unless that is JSON. */
function jsonFromSqs(record: DecodedRecord): DecodedRecord | undefined {
  const type = record.headers?.[SQS_TYPE_HEADER]
  if (type === undefined || !record.isText) return undefined
  const headers = { ...record.headers, [CONTENT_TYPE_HEADER]: type }
  return isJson(headers) ? { ...record, headers } : undefined
}

function byKind(kinds: JobKinds, handlers: Readonly<Record<string, (job: QueueJob) => unknown>>): Handler {
  for (const kind of Object.keys(kinds))
    if (typeof handlers[kind] !== 'function') refuse(`the handler of ${shown(kind)}`, handlers[kind], 'a function')
  return (job: QueueJob) => handlers[job.kind!]!(job)
}

/** For a broker that does not know the worker's kinds. Another worker may have this one. The attempt does not count. */
async function leaveToOthers(job: QueueJob): Promise<undefined> {
  const { queue, kind, timestamp } = job
  const jobs = kind === undefined ? 'jobs without a kind' : `jobs of the kind ${shown(kind)}`
  warnOnce(
    `${jobs} of ${queue}`,
    `this worker of the queue ${shown(queue)} has no handler for ${jobs}, and postpones them; start a worker that has one, or remove the jobs`,
  )
  void job.postpone(Math.min(Math.max(Date.now() - timestamp, UNKNOWN_KIND_MS_MIN), UNKNOWN_KIND_MS_MAX))
}
