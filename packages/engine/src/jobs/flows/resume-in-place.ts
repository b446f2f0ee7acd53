import type { EngineContext } from '../../context/engine-context.js'
import type { MessagesOfGroup } from '../../groups/group-port.js'
import type { ControlRecord } from '../../state/control-record.js'
import { endOfWait } from '../../state/delays/delays.js'
import type { Job } from '../../state/jobs/job.js'
import { NO_WRITER } from '../../state/jobs/job-outputs.js'
import type { JobRow } from '../../state/jobs/job-transition.js'
import type { Jobs } from '../../state/jobs/jobs.js'

/**
 * The message with which a blocked job goes on. Undefined: it needs a new one, because it has not suspended for a
 * child, keeps polling, or has got another time or priority since.
 */
export function oldPlaceOf({ suspensions, updates }: Jobs, { rowId, wait }: Job): number | undefined {
  return updates.placeOf(rowId) === wait?.suspendedAt ? suspensions.resumesAt(rowId) : undefined
}

/**
 * Gives a suspended job the message back that it had, and so its place in the queue and in its key. The group lists
 * the message as redriven, so its attempts count from 1.
 *
 *     [the group has 812 again][812 waits no longer][the job is queued, with the message 812]
 *
 * @param messages  of the job's queue, which must be ready
 * @returns the records that must join the group's next one, and a function to call at their commit
 */
export function resumeInPlace(
  { jobs, state }: EngineContext,
  messages: MessagesOfGroup,
  job: JobRow,
  offset: number,
): { readonly records: ControlRecord[]; handleCommitted(): void } {
  const { rowId, attributes } = job
  const { updates } = state.jobs
  jobs.step(job, { type: 'resume', offset })
  // A worker of the earlier run may return, and claim this offset. Only the writer of a job's output can do that.
  jobs.outputs.rewind(jobs.get(rowId)!, NO_WRITER)
  const copies = updates.copiesOf(rowId).filter((copy) => copy !== offset)
  const updated = {
    kind: 'jobUpdated',
    rowId,
    topic: attributes.topic,
    copies,
    placedAt: updates.placeOf(rowId),
    dueMs: 0,
  } as const
  const makeReady = messages.resume(offset)
  const handleCommitted = () => {
    // A suspended job stands at its row id. Any other message of it was read without its checkpoint and new value.
    if (offset !== rowId) messages.handleUpdated(offset, { priority: false, value: true })
    makeReady()
  }
  return { records: [endOfWait([rowId]), updated], handleCommitted }
}
