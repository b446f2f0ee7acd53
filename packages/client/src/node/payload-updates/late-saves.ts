/**
 * Knows which handlers of this process may save although they have released their job. The broker knows only which
 * client has run a job last, and not which of its handlers.
 */
class LateSaves {
  /** By job id: what the handler has got. */
  readonly #calls = new Map<string, object>()

  allows(job: Job): boolean {
    return this.#calls.size > 0 && this.#calls.get(job.jobId!) === job
  }

  handleStarted(job: Job): void {
    if (this.#calls.size > 0) this.#calls.delete(job.jobId!)
  }

  handleReleased(job: Job): void {
    if (job.jobId !== undefined) this.#calls.set(job.jobId, job)
  }

  handleEnded(job: Job): void {
    if (this.allows(job)) this.#calls.delete(job.jobId!)
  }
}

interface Job {
  readonly jobId: string | undefined
}

/** All clients share it, because job ids are unique. */
export const lateSaves: LateSaves = new LateSaves()
