/**
 * The faults of queues that are known and not mended yet. The model of a queue and the simulator tolerate these and no
 * others. For each one a test shows that random steps still find it, so a mended fault must leave this list.
 */
export const KNOWN_FAULTS = {
  'removed-job-runs': 'A delayed or blocked job that is removed just as it becomes due is handed to a worker.',
  'purge-forgets-attempts': 'A retrying job that a purge cancels is shown with no attempt.',
  'running-job-forgotten': '`keep` forgets a cancelled job while its handler still runs.',
  'name-loses-job': 'If several jobs have had a unique name, `find` may miss the newest that is kept.',
  'removed-job-keeps-id': 'A removed job keeps its dedupeId, so the next job with this id is dropped as a duplicate.',
  'errors-pushed-out': 'The errors of a job are in a bounded list of its group, from which other jobs push them out.',
  'key-shared-by-tenants': 'Jobs with the same key run at the same time if their tenants differ.',
  'new-leader-repeats-jobs':
    'A new leader does not know who holds a job: it frees one without a lease after 2 s, believes the first claim, and prefers a stored HTTP lease to the worker that got the job after it.',
  'removal-skips-fetched-jobs': 'A removal in bulk succeeds, and leaves the jobs that wait in a blocked worker.',
  // Too rare for a search. `verify-jobs.ts` of the engine tolerates it.
  'claimed-job-misfiled':
    'After a failover, a job that a worker has fetched may be listed as queued while it is retrying.',
} as const

/** The name of an entry of {@link KNOWN_FAULTS}. */
export type KnownFault = keyof typeof KNOWN_FAULTS
