import { isDueWait, type JobWaitFacts, type QueueWaitInfo } from '@gomq/protocol/api/internal'
import { isJobEnd, isOfQueue, JOB_STATES, type JobState } from '@gomq/protocol/internal'
import type { EngineContext } from '../../engine-context.js'
import type { GroupPort } from '../../groups/group-port.js'
import { JOB_SAMPLE_MAX } from '../../limits.js'
import { isOpen } from '../../state/jobs/job.js'
import type { JobRow } from '../../state/jobs/transition.js'
import { JobReasons } from './job-reasons.js'
import { countWaits } from './wait-counts.js'

/** The jobs of a queue that have one reason, and the wait of the oldest. */
export type QueueWait = Omit<QueueWaitInfo, 'text' | 'advice'>

const OPEN_STATES = JOB_STATES.filter((state) => !isJobEnd(state))

/** Tells why the jobs of queues wait. It checks no rights, and waits for no commit. */
export class QueueWaits {
  readonly #context: EngineContext
  readonly #groups: GroupPort

  constructor(context: EngineContext, groups: GroupPort) {
    this.#context = context
    this.#groups = groups
  }

  /** By id, for those of the jobs that are open and in this queue. */
  ofJobs(group: string, ids: readonly string[], nowMs: number): Map<string, JobWaitFacts> {
    const { jobs } = this.#context
    const waits = this.ofKeys(
      group,
      ids.flatMap((id) => jobs.stored.keyOfId(id) ?? []),
      nowMs,
    )
    return new Map(waits.map(([key, wait]) => [jobs.idOf(key)!, wait]))
  }

  /** The entries of {@link countWaits}. Due jobs come first, then the longest wait. */
  ofQueue(group: string, nowMs: number): QueueWait[] {
    const { jobs } = this.#context
    const sample = new Map(OPEN_STATES.flatMap((state) => this.#sampleOf(group, state, nowMs)))
    const isExact = sample.size >= (jobs.stored.ofGroup(group)?.open.size ?? 0)
    const waits = this.ofKeys(group, [...sample.keys()], nowMs)
    return countWaits(waits.map(([key, wait]) => ({ ...wait, key, count: sample.get(key)! })))
      .map(({ key, ...wait }) => ({ ...wait, isExact, job: jobs.idOf(key) }))
      .sort((a, b) => Number(isDueWait(b)) - Number(isDueWait(a)) || a.since - b.since)
  }

  /** Keys of jobs, each with the number that it stands for. It has the job that was due first, for alerts. */
  #sampleOf(group: string, state: JobState, nowMs: number): [key: number, count: number][] {
    const list = this.#context.jobs.states.listOf(group, state)
    const sample = list?.sample(JOB_SAMPLE_MAX) ?? []
    const shared = sample.find(([, count]) => count > 1)
    if (shared === undefined || state === 'blocked' || state === 'delayed') return sample
    const first = list!.earliest((keys) =>
      this.ofKeys(group, keys, nowMs).map(([key, wait]) => [key, wait.reason === 'retry' ? wait.until! : wait.since]),
    )
    if (first === undefined || sample.some(([key]) => key === first)) return sample
    shared[1]--
    return [...sample, [first, 1]]
  }

  /** Like {@link ofJobs}, by key. */
  ofKeys(name: string, keys: readonly number[], nowMs: number): [key: number, wait: JobWaitFacts][] {
    const { state, jobs } = this.#context
    const group = state.groups.get(name)
    if (group === undefined || !isOfQueue(name)) return []
    // A job whose end is about to commit has left its worker, and would seem to wait for one.
    const open = keys
      .map((key) => jobs.get(key))
      .filter((job): job is JobRow => isOpen(job) && job!.kind.group === name)
    const reasons = new JobReasons(this.#context, this.#groups.of(name), open, nowMs)
    return open.map((job) => [job.key, reasons.of(job)])
  }
}
