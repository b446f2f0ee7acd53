import type { EngineContext } from '../../context/engine-context.js'
import { isSmallResult } from '../../log/disk-reserve.js'
import type { Job } from '../../state/jobs/job.js'
import type { DiskLoans } from './disk-loans.js'

/**
 * Keeps the results of jobs out of the space that the cleaner needs, so that a removal can always free the disk. A
 * result that does not fit stays with its worker, which keeps the job and reports it again.
 */
export class ResultLoans {
  readonly #context: EngineContext
  readonly #disk: DiskLoans

  constructor(context: EngineContext, disk: DiskLoans) {
    this.#context = context
    this.#disk = disk
  }

  /** Whether results of these jobs with so many bytes in all may be stored now. If not, jobs like them wait. */
  admits(jobs: readonly Job[], bytes: number): boolean {
    const spaceBytes = this.#context.options.outbox.resultSpaceBytes?.() ?? Number.POSITIVE_INFINITY
    if (bytes + this.#context.jobs.resultBytes <= spaceBytes || this.#disk.allowance.hasMinimumFor(bytes)) return true
    for (const job of jobs) this.#disk.holdLike(job, true)
    return false
  }

  /** Counts a result that is stored. Beyond the allowance, jobs like this one wait. */
  handleStored(job: Job, value: Uint8Array | null): void {
    const { allowance } = this.#disk
    if (this.#context.reserve.diskFullError === undefined || isSmallResult(value)) return
    if (allowance.take(value!.byteLength)) return
    this.#disk.holdLike(job)
    // `admits` has found space for it.
    allowance.overdraw(value!.byteLength, Number.POSITIVE_INFINITY)
  }
}
