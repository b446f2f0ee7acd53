import { GomqError } from '@gomq/protocol'

/** Maps the field `jobs` of a request. A refusal names the job by its index. */
export function mapJobs<Given, Checked>(jobs: readonly Given[], check: (job: Given) => Checked): Checked[] {
  return jobs.map((job, i) => {
    try {
      return check(job)
    } catch (error) {
      throw error instanceof GomqError ? new GomqError(error.code, `jobs[${i}]: ${error.message}`) : error
    }
  })
}
