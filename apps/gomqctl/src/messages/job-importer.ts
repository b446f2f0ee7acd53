import { type GomqClient, GomqError, type OutgoingMessage } from '@gomq/client'
import { withJobId } from '@gomq/client/internal'
import { isJobEnd } from '@gomq/protocol/internal'
import type { Notes } from '../output/notes.js'
import type { ExportedJob } from './exported-job.js'

/** Adds exported jobs to their queues. They keep their ids, so a job that the broker still has is not added twice. */
export class JobImporter {
  /** False if a parent was left out. */
  isComplete = true
  readonly #mq: GomqClient
  readonly #notes: Notes
  #endedCount = 0
  #knownCount = 0

  constructor(mq: GomqClient, notes: Notes) {
    this.#mq = mq
    this.#notes = notes
  }

  /** @returns whether the job was added */
  async add({ queue, id, state, ...own }: ExportedJob, message: OutgoingMessage): Promise<boolean> {
    if (isJobEnd(state)) {
      this.#endedCount++
      return false
    }
    const { topic: _topic, retain: _retain, qos: _qos, value, ...options } = message
    try {
      const { isDuplicate } = await this.#mq.queue(queue).add(value, withJobId({ ...options, ...own }, id))
      if (isDuplicate) this.#knownCount++
      return !isDuplicate
    } catch (error) {
      if (GomqError.from(error).code !== 'NO_SUCH_JOB') throw error
      this.isComplete = false
      this.#notes.warn(
        `job ${id} is left out, because the broker lacks one of its children; import them first, or take them out of its "after"`,
      )
      return false
    }
  }

  /** Tells of the jobs that needed no import. */
  report(): void {
    if (this.#endedCount > 0)
      this.#notes.report(`ended jobs left out: ${this.#endedCount}; to run one again, set its "state" to "queued"`)
    if (this.#knownCount > 0)
      this.#notes.report(`jobs that the broker still has: ${this.#knownCount}; to add one again, remove it there first`)
  }
}
