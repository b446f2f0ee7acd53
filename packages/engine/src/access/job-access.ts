import { GomqError, jobTopicOf } from '@gomq/protocol'
import type { Job, JobAttributes } from '../state/jobs/job.js'
import { jobRulesOf } from '../state/jobs/job-rules.js'
import { type GuardedGroup, mayWorkIn } from './group-access.js'
import type { Principal } from './principal.js'

/** Whether the user may see a job: it has added the job, or may read or administer its topic. */
export function maySeeJob(principal: Principal, attributes: JobAttributes): boolean {
  return isOwn(principal, attributes) || principal.maySee(attributes.topic)
}

/**
 * {@link maySeeJob} for the jobs of one queue; undefined: the user may see all. It checks the permissions only once,
 * because they are the same for all topics of a queue.
 */
export function visibleInQueue(
  principal: Principal,
  group: string,
): ((attributes: JobAttributes) => boolean) | undefined {
  const topic = jobTopicOf(group, {})
  if (principal.maySee(topic)) return undefined
  const [{ user }, mayPublish] = [principal, principal.mayPublish(topic)]
  return (attributes) => mayPublish && attributes.user === user
}

/** Whether the user may cancel, retry, run or remove a job: it has added the job, or may administer its topic. */
export function mayChangeJob(principal: Principal, attributes: JobAttributes): boolean {
  return isOwn(principal, attributes) || principal.mayManage([attributes.topic])
}

/** @throws GomqError NOT_AUTHORIZED */
export function checkSeesJob(principal: Principal, attributes: JobAttributes): void {
  const error = refusalToSeeJob(principal, attributes)
  if (error !== undefined) throw error
}

/** Only a user who sees all jobs of a queue may give one to another user. @throws GomqError NOT_AUTHORIZED */
export function checkAddsForOwner(principal: Principal, group: string, topic: string): void {
  if (principal.jobOwner !== principal.identity.user && !principal.maySee(topic))
    throw refusal('add', jobRulesOf(group).permissions.toSee)
}

/** Why the user may not see a job; undefined if it may. */
export function refusalToSeeJob(principal: Principal, attributes: JobAttributes): GomqError | undefined {
  return maySeeJob(principal, attributes) ? undefined : refusal('see', jobRulesOf(attributes.group).permissions.toSee)
}

/** Whether the user may learn of a job by its `unique` name: it may see the job, or add one like it. */
export function mayNameJob(principal: Principal, { topic }: JobAttributes): boolean {
  return principal.mayPublish(topic) || principal.maySee(topic)
}

/**
 * Whether the user may see a child of a job. The user who has added the parent has chosen to give its handler the
 * children's results. So while the parent can run, its workers need no permission to their topics, unless one is
 * denied.
 * @param group  that of the parent; undefined: it does not exist
 */
export function maySeeChild(
  principal: Principal,
  child: JobAttributes,
  parent: Job,
  group: GuardedGroup | undefined,
): boolean {
  if (maySeeJob(principal, child)) return true
  const isWorker = parent.stage === 'queued' && group !== undefined && mayWorkIn(principal, group)
  return isWorker && !principal.isDenied(child.topic)
}

/** @throws GomqError NOT_AUTHORIZED */
export function checkChangesJob(principal: Principal, attributes: JobAttributes, action: string): void {
  if (!mayChangeJob(principal, attributes)) throw refusal(action, jobRulesOf(attributes.group).permissions.toChange)
}

/**
 * Having added a job is not enough to give it a result, or a user could approve its own request.
 * @throws GomqError NOT_AUTHORIZED
 */
export function checkCompletesJob(
  principal: Principal,
  attributes: JobAttributes,
  group: GuardedGroup | undefined,
): void {
  checkDecidesJob(principal, attributes, group, 'complete a job')
}

/**
 * Nor is it enough to update a job that has suspended, or a user could change its request after the approval.
 * @throws GomqError NOT_AUTHORIZED
 */
export function checkUpdatesStartedJob(
  principal: Principal,
  attributes: JobAttributes,
  group: GuardedGroup | undefined,
): void {
  checkDecidesJob(principal, attributes, group, 'update a job that has started and suspended')
}

function checkDecidesJob(
  principal: Principal,
  attributes: JobAttributes,
  group: GuardedGroup | undefined,
  action: string,
): void {
  if (principal.mayManage([attributes.topic]) || (group !== undefined && mayWorkIn(principal, group))) return
  throw new GomqError(
    'NOT_AUTHORIZED',
    `to ${action}, you need the right to work on its queue; an administrator can give it with gomqctl users`,
  )
}

/**
 * A user who has lost the permission to publish has lost its jobs, too. A user who adds for another one sees no more
 * jobs for that.
 */
function isOwn(principal: Principal, { user, topic }: JobAttributes): boolean {
  const isOwner = user === principal.user || (user !== null && user === principal.jobOwner && principal.maySee(topic))
  return isOwner && principal.mayPublish(topic)
}

function refusal(action: string, permission: string): GomqError {
  return new GomqError(
    'NOT_AUTHORIZED',
    `to ${action} the job of another user, you need the right to ${permission}; an administrator can give it with gomqctl users`,
  )
}
