/** Prefix of the values of jobs. The job's id follows it. */
const JOB = 'job:'

/** The group that works on the jobs, and their topic. */
export const OFFICE = 'office'

/** The value of the job with this id. */
export function jobValue(id: string): string {
  return JOB + id
}

/** The id of the job with this value; undefined if it is another message. */
export function jobIdIn(value: string): string | undefined {
  return value.startsWith(JOB) ? value.slice(JOB.length) : undefined
}
