import type { JobState } from '@gomq/protocol/internal'
import type { EngineContext } from '../../engine-context.js'
import { JOB_PAGE_BYTES_MAX, KEY_COUNT } from '../../limits.js'
import type { JobRow } from '../../state/jobs/transition.js'
import { decodedAt, type RecordReads } from '../operating/record-reads.js'

/** The states of published jobs. Those that may hold a key come first. A postponed job is `delayed`. */
const STATES: readonly JobState[] = ['inWork', 'delayed', 'retrying', 'queued']

/** Tells how many waiting jobs their keys would let run at once. Keys are only in the log. It checks no rights. */
export class FreeKeys {
  readonly #context: EngineContext
  readonly #reads: RecordReads

  constructor(context: EngineContext, reads: RecordReads) {
    this.#context = context
    this.#reads = reads
  }

  /**
   * Counts the due jobs that have no key, or are the first of theirs. It reads pages, up to {@link KEY_COUNT} or until
   * it has found `enough`. The remaining jobs are taken to be like the last page.
   */
  count(group: string, enough: number, then: (count: number) => void): void {
    const { jobs } = this.#context
    const open = STATES.flatMap((state) =>
      jobs.states.oldest(group, state, state === 'queued' ? KEY_COUNT.jobsMax : KEY_COUNT.holdersMax),
    )
    const seen = new Set<string>()
    let unread = jobs.states.listOf(group, 'queued')?.count ?? 0
    let [free, bytes, next, freeShare] = [0, 0, 0, 1]

    const readPage = (left: readonly JobRow[]): void => {
      const page = [...left]
      while (page.length < KEY_COUNT.pageJobs && next < open.length) {
        const job = jobs.committed(open[next++]!)
        if (job?.stage === 'queued') page.push(job)
      }
      const end = () => then(free + Math.ceil(freeShare * Math.max(0, unread)))
      if (page.length === 0 || bytes >= KEY_COUNT.bytesMax) return end()
      const offsets = page.map(({ offset }) => offset)
      this.#reads.read(offsets, JOB_PAGE_BYTES_MAX, (find) => {
        const read = page.filter(({ offset }) => find(offset) !== undefined)
        let [due, freeHere] = [0, 0]
        for (const job of read) {
          const record = decodedAt(job.offset, find, (each) => each)
          const key = record?.key?.toString()
          bytes += (record?.value.byteLength ?? 0) + (key?.length ?? 0)
          if (job.state === 'queued') unread--
          if (this.#isDue(job)) {
            due++
            if (key === undefined || !seen.has(key)) freeHere++
          }
          if (key !== undefined) seen.add(key)
        }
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
