import { GomqError } from '@gomq/protocol'
import type { Principal } from '../access/principal.js'
import type { JobKind } from '../state/jobs/job.js'

/** Checks the right to see a job: the user has added it, or may read or administer its topic. */
export function checkSeesJob(principal: Principal, kind: JobKind): void {
  if (!isOwn(principal, kind) && !principal.maySee(kind.topic)) throw refusal('see', 'read')
}

/** Checks the right to cancel a job: the user has added it, or may administer its topic. */
export function checkCancelsJob(principal: Principal, kind: JobKind): void {
  if (!isOwn(principal, kind) && !principal.mayManage([kind.topic])) throw refusal('cancel', 'administer')
}

/** A user who has lost the right to publish has lost its jobs, too. */
function isOwn(principal: Principal, { user, topic }: JobKind): boolean {
  return user === principal.user && principal.mayPublish(topic)
}

function refusal(action: string, right: string): GomqError {
  return new GomqError(
    'NOT_AUTHORIZED',
    `to ${action} the job of another user, you need the right to ${right} its topic; an administrator can give it with gomqctl users`,
  )
}
