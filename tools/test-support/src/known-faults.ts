/**
 * The faults of queues that are known and not mended yet. The model of a queue and the simulator tolerate these and no
 * others. For each one a test shows that random steps still find it, so a mended fault must leave this list.
 */
export const KNOWN_FAULTS = {
  'new-leader-repeats-jobs':
    'A new leader does not know who holds a job: it frees one without a lease after 2 s, believes the first claim, and prefers a stored HTTP lease to the worker that got the job after it.',
} as const

/** The name of an entry of {@link KNOWN_FAULTS}. */
export type KnownFault = keyof typeof KNOWN_FAULTS
