import type { TestBrokerOptions } from '@gomq/broker/testing'
import type { JobCounts, JobDetails } from '@gomq/client'
import { allOf, type JobWorld, startJobWorld } from './job-world.js'

/** The counts of a queue without jobs. */
export const NO_JOBS: JobCounts = {
  delayed: 0,
  blocked: 0,
  queued: 0,
  inWork: 0,
  retrying: 0,
  done: 0,
  dead: 0,
  cancelled: 0,
}

/** A test broker and a client, which end with the test. */
export function queueWorld(options?: TestBrokerOptions): Promise<JobWorld> {
  return startJobWorld(options, { clientId: 'shop' })
}

/** The values of a list of jobs. */
export async function valuesOf<Value>(jobs: AsyncIterable<JobDetails<Value>>): Promise<Value[]> {
  return (await allOf(jobs)).map(({ value }) => value)
}
