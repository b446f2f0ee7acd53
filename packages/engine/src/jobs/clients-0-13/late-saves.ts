import type { EngineContext } from '../../context/engine-context.js'
import type { GroupPort, Saver } from '../../groups/group-port.js'
import { whyDiscarded } from '../operating/job-refusals.js'

/** Whether a worker that has settled a job may still update its payload: no other attempt has started since. */
export function maySaveLate(
  { jobs, state }: EngineContext,
  group: ReturnType<GroupPort['of']>,
  { rowId, offset }: { readonly rowId: number; readonly offset: number },
  saver: Saver,
): boolean {
  const [job, run] = [jobs.get(rowId), jobs.runs.of(rowId)]
  if (job === undefined || run === undefined || group.holderOf(offset).isStarted) return false
  if (job.stage !== 'queued' && job.stage !== 'dead') return false
  if (job.state === 'dead' && whyDiscarded(state, job) !== undefined) return false
  return group.wasLastRunBy(offset, saver, run)
}
