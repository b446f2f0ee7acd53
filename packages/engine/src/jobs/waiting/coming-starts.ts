import { type JobState, type JobWaitFacts, jobTraitsOf } from '@gomq/protocol'
import type { EngineContext } from '../../context/engine-context.js'
import { JOB_SAMPLE_MAX } from '../../limits.js'
import type { JobAttributes } from '../../state/jobs/job.js'
import type { JobScans } from '../operating/job-scans.js'
import type { QueueWaitReasons } from './queue-wait-reasons.js'

/**
 * Serves a worker's event `drained`: reports whether an idle worker can expect another job of its queue, so that the
 * event must not fire yet. It checks no permissions.
 */
export class ComingStarts {
  readonly #context: EngineContext
  readonly #waits: QueueWaitReasons
  readonly #scans: JobScans

  constructor(context: EngineContext, waits: QueueWaitReasons, scans: JobScans) {
    this.#context = context
    this.#waits = waits
    this.#scans = scans
  }

  /**
   * Searches for a due job that starts within this time, without an operator. As the description of `drained`
   * says, any wait for a rate limit counts, and under a rate limit a retry counts before it is due.
   */
  find(group: string, withinMs: number, then: (isFound: boolean) => void): void {
    const { state, delivery } = this.#context
    const queue = state.groups.get(group)
    if (queue === undefined || queue.isPaused) return then(false)
    const { rate, ratePerSec, tenants } = queue.settings
    const hasRate = Boolean(rate || ratePerSec || tenants?.rate)
    const endMs = delivery.nowMs + withinMs
    /** Tenants whose other jobs need no check. Undefined stands for the whole queue. */
    const stopped = new Set<string | undefined>()
    for (const [tenant, { isPaused }] of state.tenantLimits.ownOf(group)) if (tenants && isPaused) stopped.add(tenant)
    /** Kinds that no worker has. */
    const unhandled = new Set<string>()
    const rowIds: number[] = []
    const started = new Set<number>()
    let [isFound, isAnyMoving, waitsForAny] = [false, false, false]

    const examine = () => {
      const holders: string[] = []
      for (const [rowId, wait] of this.#waits.ofRows(group, rowIds.splice(0), delivery.nowMs)) {
        const { reason, heldBy, tenant, kind } = wait
        if (heldBy !== undefined) holders.push(heldBy)
        else if (kind !== undefined) unhandled.add(kind)
        else if (reason === 'key' || reason === 'window' || reason === 'memory') waitsForAny = true
        else if (movesBy(wait, endMs)) {
          isAnyMoving = true
          isFound ||= reason === 'retry' ? hasRate : !started.has(rowId)
        } else if (reason === 'pause') stopped.add(tenant)
      }
      isFound ||= waitsForAny && isAnyMoving
      isFound ||= [...this.#waits.ofJobs(group, holders, delivery.nowMs).values()].some((wait) => movesBy(wait, endMs))
    }
    const isWanted = (_: number, { topic }: JobAttributes) => {
      if (stopped.size + unhandled.size === 0) return true
      const { tenant = '', kind = '' } = jobTraitsOf(topic)
      return !stopped.has(tenant) && !unhandled.has(kind)
    }
    const visit = (rowId: number, jobState: JobState) => {
      if (jobState === 'inWork') started.add(rowId)
      if (rowIds.push(rowId) === JOB_SAMPLE_MAX) examine()
      return !isFound && !stopped.has(undefined)
    }
    const states = ['queued', 'retrying', 'inWork'] as const
    this.#scans.run({ groups: [group], states, isNewestFirst: false, after: null, isWanted, visit }, () => {
      examine()
      then(isFound && !stopped.has(undefined))
    })
  }
}

/** Whether a job runs by this time or when its rate allows, as far as its own wait tells. */
function movesBy({ reason, until, kind }: JobWaitFacts, endMs: number): boolean {
  if (kind !== undefined) return false
  if (reason === 'rate') return true
  if (until !== undefined) return until <= endMs
  return !['pause', 'disk', 'memory', 'children', 'key', 'window'].includes(reason)
}
