import type { JobState } from '@gomq/protocol'
import type { EngineContext } from '../../context/engine-context.js'
import { JOB_PAGE_BYTES_MAX, KEY_COUNT } from '../../limits.js'
import type { JobRow } from '../../state/jobs/job-transition.js'
import { decodedAt, type RecordReads } from '../operating/record-reads.js'
import type { QueueWaitReasons } from './queue-wait-reasons.js'

/** The states of published jobs. Those that may hold a key come first. A postponed job is `delayed`. */
const STATES: readonly JobState[] = ['inWork', 'delayed', 'retrying', 'queued']

/** The reasons for a wait that one more worker would end. */
const FOR_WORKERS: readonly string[] = ['busy', 'noWorker', 'lostWorker']

/**
 * Reports how many waiting jobs their keys would let run at once. Keys are only in the log. It checks no permissions.
 */
export class StartableKeys {
  readonly #context: EngineContext
  readonly #reads: RecordReads
  readonly #waits: QueueWaitReasons

  constructor(context: EngineContext, reads: RecordReads, waits: QueueWaitReasons) {
    this.#waits = waits
    this.#context = context
    this.#reads = reads
  }

  /**
   * Counts the jobs that wait for a worker, and have no key or are the first of theirs.
   * It reads pages, up to {@link KEY_COUNT} or until it has found `enough`, and then a sample of the remaining jobs.
   */
  count(group: string, enough: number, then: (count: number) => void): void {
    const { jobs } = this.#context
    let open = STATES.flatMap((state) =>
      jobs.states.oldest(group, state, state === 'queued' ? KEY_COUNT.jobsMax : KEY_COUNT.holdersMax),
    )
    const seen = new Set<string>()
    const readJobs = new Set<number>()
    /** Once the oldest jobs are read: some of the others, each with the number of jobs that it stands for. */
    let sample: Map<number, number> | undefined
    const weightOf = (job: number) => sample?.get(job) ?? 1
    let unread = jobs.states.listOf(group, 'queued')?.count ?? 0
    let [free, bytes, next, freeShare] = [0, 0, 0, 1]

    const readPage = (left: readonly JobRow[]): void => {
      const page = [...left]
      while (page.length < KEY_COUNT.pageJobs && next < open.length) {
        const job = jobs.committed(open[next++]!)
        if (job?.stage === 'queued') page.push(job)
      }
      const end = () => then(free + Math.ceil(freeShare * Math.max(0, unread)))
      if (page.length === 0 || bytes >= KEY_COUNT.bytesMax) {
        if (sample !== undefined || unread <= 0) return end()
        sample = new Map(jobs.states.listOf(group, 'queued')?.sample(KEY_COUNT.pageJobs))
        open = [...sample.keys()].filter((job) => !readJobs.has(job))
        unread = open.reduce((sum, job) => sum + weightOf(job), 0)
        bytes = next = 0
        return readPage([])
      }
      const offsets = page.map(({ offset }) => offset)
      this.#reads.read(offsets, JOB_PAGE_BYTES_MAX, (find) => {
        const read = page.filter(({ offset }) => find(offset) !== undefined)
        const firsts: number[] = []
        let due = 0
        for (const job of read) {
          const record = decodedAt(job.offset, find, (each) => each)
          const key = record?.key?.toString()
          bytes += (record?.value.byteLength ?? 0) + (key?.length ?? 0)
          if (job.state === 'queued') unread -= weightOf(job.rowId)
          readJobs.add(job.rowId)
          if (this.#isDue(job)) {
            due += weightOf(job.rowId)
            if (key === undefined || !seen.has(key)) firsts.push(job.rowId)
          }
          if (key !== undefined) seen.add(key)
        }
        const waits = this.#waits.ofRows(group, firsts, this.#context.delivery.nowMs)
        const freeHere = waits
          .filter(([, { reason }]) => FOR_WORKERS.includes(reason))
          .reduce((sum, [job]) => sum + weightOf(job), 0)
        free += freeHere
        if (due > 0) freeShare = freeHere / due
        if (free >= enough) end()
        else readPage(page.filter(({ offset }) => find(offset) === undefined))
      })
    }
    readPage([])
  }

  #isDue({ state, dueMs }: JobRow): boolean {
    return state === 'queued' || (state !== 'inWork' && dueMs <= this.#context.delivery.nowMs)
  }
}
