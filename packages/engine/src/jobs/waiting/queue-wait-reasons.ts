import {
  isDueWait,
  isJobEnd,
  isOfQueue,
  JOB_STATES,
  type JobState,
  type JobWaitFacts,
  type QueueWait,
} from '@gomq/protocol/internal'
import type { EngineContext } from '../../engine-context.js'
import type { GroupPort } from '../../groups/group-port.js'
import { JOB_ATTRIBUTES_COUNTED_MAX, JOB_SAMPLE_MAX } from '../../limits.js'
import { isOpen } from '../../state/jobs/job.js'
import type { JobRow } from '../../state/jobs/job-transition.js'
import { recentFailuresOf } from '../operating/job-errors.js'
import { AttributeCounts } from './attribute-counts.js'
import { JobReasons } from './job-reasons.js'
import { type CountedWait, countWaits } from './wait-counts.js'

const OPEN_STATES = JOB_STATES.filter((state) => !isJobEnd(state))

/** Tells why the jobs of queues wait. It checks no permissions, and waits for no commit. */
export class QueueWaitReasons {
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
    const counted = OPEN_STATES.map((state) => this.#ofState(group, state, nowMs))
    const checkedAt = counted.reduce((sum, { keys }) => sum + keys, 0)
    const isExact = checkedAt >= (jobs.stored.ofGroup(group)?.open.size ?? 0)
    return countWaits(counted.flatMap(({ waits }) => waits))
      .map(({ key, ...wait }) => ({ ...wait, isExact, job: jobs.idOf(key), ...this.#errorOf(key, wait) }))
      .sort((a, b) => Number(isDueWait(b)) - Number(isDueWait(a)) || a.since - b.since)
  }

  #errorOf(key: number, { reason, postponements }: JobWaitFacts): Pick<QueueWait, 'error'> | undefined {
    if (reason !== 'retry' || postponements !== undefined) return undefined
    const { kind, offset } = this.#context.jobs.get(key)!
    const last = recentFailuresOf(this.#context.state, kind.group, offset).at(-1)
    return last && { error: last.error }
  }

  /** The waits of a sample, and its number of keys. */
  #ofState(group: string, state: JobState, nowMs: number): { waits: CountedWait[]; keys: number } {
    const { stored, states } = this.#context.jobs
    const list = states.listOf(group, state)
    const sample = new Map(list?.sample(JOB_SAMPLE_MAX))
    const waitsOfSample = () => this.ofKeys(group, [...sample.keys()], nowMs)
    const scaled = () => waitsOfSample().map(([key, wait]) => ({ ...wait, key, count: sample.get(key)! }))
    if (list === undefined || sample.size === list.count || state === 'blocked' || state === 'delayed')
      return { waits: scaled(), keys: sample.size }

    // Alerts need the job that was due first.
    const first = list.earliest((keys) =>
      this.ofKeys(group, keys, nowMs).map(([key, wait]) => [key, wait.reason === 'retry' ? wait.until! : wait.since]),
    )
    if (first !== undefined && !sample.has(first)) {
      const [shared, count] = [...sample].find(([, each]) => each > 1)!
      sample.set(shared, count - 1).set(first, 1)
    }
    if (list.kinds.size > JOB_ATTRIBUTES_COUNTED_MAX) return { waits: scaled(), keys: sample.size }
    const kinds = new AttributeCounts(list.kinds, stored)
    const rare = kinds.rareIn(sample)
    // The first job of a kind tells its longest wait. Workers may have that one, so the last stands for the others.
    for (const key of list.endsOf(rare, 'last')) sample.set(key, Math.max(2, sample.get(key) ?? 0))
    for (const key of list.endsOf(rare, 'first')) sample.set(key, sample.get(key) ?? 1)
    return { waits: kinds.weigh(scaled()), keys: sample.size }
  }

  /** Like {@link ofJobs}, by key. */
  ofKeys(name: string, keys: readonly number[], nowMs: number): [key: number, wait: JobWaitFacts][] {
    const { state, jobs } = this.#context
    const group = state.groups.get(name)
    if (keys.length === 0 || group === undefined || !isOfQueue(name)) return []
    // A job whose end is about to commit has left its worker, and would seem to wait for one.
    const open = keys
      .map((key) => jobs.get(key))
      .filter((job): job is JobRow => isOpen(job) && job!.kind.group === name)
    const reasons = new JobReasons(this.#context, this.#groups.of(name), open, nowMs)
    return open.map((job) => [job.key, reasons.of(job)])
  }
}
