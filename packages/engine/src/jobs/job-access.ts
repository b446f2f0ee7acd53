import { GomqError } from '@gomq/protocol'
import { isOfQueue } from '@gomq/protocol/internal'
import type { Principal } from '../access/principal.js'
import type { JobKind } from '../state/jobs/job.js'

/** Whether the user may see a job: it has added the job, or may read or administer its topic. */
export function maySeeJob(principal: Principal, kind: JobKind): boolean {
  return isOwn(principal, kind) || principal.maySee(kind.topic)
}

/** Whether the user may cancel, retry, run or remove a job: it has added the job, or may administer its topic. */
export function mayChangeJob(principal: Principal, kind: JobKind): boolean {
  return isOwn(principal, kind) || principal.mayManage([kind.topic])
}

/** @throws GomqError NOT_AUTHORIZED */
export function checkSeesJob(principal: Principal, kind: JobKind): void {
  if (!maySeeJob(principal, kind))
    throw refusal('see', isOfQueue(kind.group) ? 'subscribe to its queue' : 'read its topic')
}

/** @throws GomqError NOT_AUTHORIZED */
export function checkChangesJob(principal: Principal, kind: JobKind, action: string): void {
  if (mayChangeJob(principal, kind)) return
  throw refusal(action, isOfQueue(kind.group) ? 'publish and subscribe to its queue' : 'administer its topic')
}

/** A user who has lost the right to publish has lost its jobs, too. */
function isOwn(principal: Principal, { user, topic }: JobKind): boolean {
  return user === principal.user && principal.mayPublish(topic)
}

function refusal(action: string, right: string): GomqError {
  return new GomqError(
    'NOT_AUTHORIZED',
    `to ${action} the job of another user, you need the right to ${right}; an administrator can give it with gomqctl users`,
  )
}
