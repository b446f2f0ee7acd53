import type { JobState } from '@gomq/protocol/internal'
import type { EngineContext } from '../../engine-context.js'
import { JOB_SAMPLE_MAX, KEY_SAMPLE_BYTES_MAX } from '../../limits.js'
import { decodedAt, type RecordReads } from '../operating/record-reads.js'

/** Tells how many waiting jobs their keys would let run at once. Keys are only in the log. It checks no rights. */
export class FreeKeys {
  readonly #context: EngineContext
  readonly #reads: RecordReads

  constructor(context: EngineContext, reads: RecordReads) {
    this.#context = context
    this.#reads = reads
  }

  /**
   * Counts each job without a key, and each key that no running job has. In the sample of a long queue, a key that
   * occurs once stands for jobs with different keys, and so does a job that was not read.
   */
  count(group: string, then: (count: number) => void): void {
    const running = this.#sampleOf(group, 'inWork')
    const waiting = [...this.#sampleOf(group, 'queued'), ...this.#sampleOf(group, 'retrying')]
    const offsets = [...running, ...waiting].map(({ offset }) => offset)
    this.#reads.read(offsets, KEY_SAMPLE_BYTES_MAX, (find) => {
      const keyAt = (offset: number) => decodedAt(offset, find, ({ key }) => key?.toString()) ?? offset
      const byKey = new Map<string | number, number>()
      for (const { offset, count } of waiting) {
        const key = keyAt(offset)
        byKey.set(key, byKey.has(key) ? 1 : count)
      }
      for (const { offset } of running) byKey.delete(keyAt(offset))
      then([...byKey.values()].reduce((sum, count) => sum + count, 0))
    })
  }

  #sampleOf(group: string, state: JobState): { offset: number; count: number }[] {
    const { jobs } = this.#context
    return (jobs.states.listOf(group, state)?.sample(JOB_SAMPLE_MAX) ?? []).flatMap(([key, count]) => {
      const job = jobs.committed(key)
      return job === undefined ? [] : { offset: job.offset, count }
    })
  }
}
