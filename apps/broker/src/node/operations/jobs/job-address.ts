import { type JobChoice, type JobOwner, refuse } from '@gomq/api'
import { groupOfQueue, type JobreqPacket, jobIdIn } from '@gomq/protocol'
import type { Broker } from '../../../broker.js'

/**
 * The group that a request names, as a queue or as itself.
 * @param field  the name of the request's field for a group
 * @throws GomqError INVALID_ARGUMENT
 */
export function groupNamedBy({ queue, group }: JobOwner, field = 'group'): string {
  if (queue === undefined) return group ?? refuse(`the field ${field} is missing; give it, or queue`)
  return group === undefined ? groupOfQueue(queue) : refuse(`give queue or ${field}, not both`)
}

/** The job that a request names, as the engine takes it. @throws GomqError INVALID_ARGUMENT */
export function addressOf({ id, name, ...owner }: JobChoice): Pick<JobreqPacket, 'group' | 'id' | 'name'> {
  const hasOwner = (owner.queue ?? owner.group) !== undefined
  if (id === undefined ? !hasOwner || name === undefined : name !== undefined)
    refuse('name the job either by id, or by group and name, or by queue and name')
  return {
    group: hasOwner ? groupNamedBy(owner) : '',
    id: id === undefined ? null : (jobIdIn(id) ?? id),
    name: name ?? null,
  }
}

/** The field `jobId` of a listed message, if that is a job. @param group  only a job of this group counts */
export function jobIdAt({ listing }: Broker, offset: number, group?: string): { readonly jobId?: string } {
  const job = listing.jobAt(offset)
  return job !== undefined && (group ?? job.group) === job.group ? { jobId: job.id } : {}
}
