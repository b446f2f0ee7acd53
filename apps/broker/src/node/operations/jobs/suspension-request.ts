import { type CheckedInputOf, mapJobs, refuse } from '@gomq/api'
import {
  type DelayOptions,
  delayFrom,
  JOB_AFTER_MAX,
  type NewWait,
  type SuspensionTerms,
  shown,
  stoppingRuleOf,
  TRANSACTION_BATCHES_MAX,
  termsOfWaits,
} from '@gomq/protocol'
import type { Broker } from '../../../broker.js'
import type { Caller } from '../handler.js'
import { groupNamedBy } from './job-address.js'
import { batchesOf, checkJob, type NewJobs } from './new-job.js'

type Request = CheckedInputOf<'suspendJob'>
type StepWait = NonNullable<Request['steps']>[number]
type Child = NonNullable<StepWait['notify']>

type Wait = Pick<SuspensionTerms, 'after' | 'borrowed' | 'onChildFailure' | 'steps'> & { readonly added: NewJobs[] }

/** What a request lets its job wait for, with the jobs that it adds. @throws GomqError INVALID_ARGUMENT */
export function waitOf(broker: Broker, messageBytesMax: number, request: Request, caller: Caller): Wait {
  const { after: ids, children, steps: waits, duplicates, onChildFailure } = request
  if ((ids ?? children ?? waits) === undefined) refuse('the field after is missing; send after, children or both')
  if (waits && (ids ?? children)) refuse('steps have their own children; leave out after and children')
  const plain = { after: ids ?? [], added: children ?? [], steps: undefined }
  const { after: known, added: jobs, steps } = waits ? termsOfWaits(waits.map(checkWait)) : plain
  if (jobs.length > TRANSACTION_BATCHES_MAX)
    refuse(`the calls have more than ${TRANSACTION_BATCHES_MAX} children; let each child call a part of them`)
  const check = (job: Child) => checkJob(broker, messageBytesMax, groupNamedBy(job), job, caller)
  const added = batchesOf(broker, messageBytesMax, mapJobs(jobs, check, 'children'), caller)
  const after = [...known, ...added.flatMap((batch) => batch.jobs.ids)]
  if (after.length > JOB_AFTER_MAX) refuse(`after and children have more than ${JOB_AFTER_MAX} jobs; use two levels`)
  const spared = new Set(duplicates)
  return {
    steps,
    onChildFailure: stoppingRuleOf(onChildFailure ?? (steps && 'run')),
    added,
    after,
    borrowed: after.flatMap((id, i) => (spared.has(id) ? i : [])),
  }
}

function checkWait({ name, children, notify, ...time }: StepWait): NewWait<Child> {
  const isSleep = (time.delayMs ?? time.deliverAt) !== undefined
  if (isSleep ? (children ?? notify) !== undefined : children === undefined)
    refuse(`the step ${shown(name)} needs either children, or delayMs or deliverAt`)
  // A duplicate stands for the earlier job, so nothing would have the chosen id.
  if (children?.some((job) => typeof job === 'object' && job.id && (job.unique ?? job.dedupeId) !== undefined))
    refuse(`the step ${shown(name)} has a child with an id, as for notify, which cannot have unique or dedupeId`)
  return {
    name,
    children: children ?? [],
    notice: notify,
    delay: isSleep ? (delayFrom(time as DelayOptions) ?? 0) : null,
  }
}
