import { GomqError } from '@gomq/protocol'

/** Maps a list of jobs in a request. A refusal names the job by the field and its index. */
export function mapJobs<Given, Checked>(
  jobs: readonly Given[],
  check: (job: Given) => Checked,
  field = 'jobs',
): Checked[] {
  return jobs.map((job, i) => {
    try {
      return check(job)
    } catch (error) {
      if (!(error instanceof GomqError)) throw error
      throw new GomqError(error.code, `${field}[${i}]: ${error.message}`, { jobIndex: i })
    }
  })
}
