/**
 * The features that mark a native client in CONNECT.
 * docs/internals/protocol.md says what they stand for.
 */
export const STANDARD_FEATURES: readonly string[] = [
  'groups',
  'group-messages',
  'schedules',
  'dedupe',
  'delay',
  'batch-ids',
  'calls',
  'jobs',
  'tenants',
  'credit-reset',
  'queues',
  'fences',
  'interest',
  'job-rows',
  'queue-calls',
  'pipelining',
  'pinned-settings',
  'job-holds',
  'hold-lists',
  'checkpoints',
  'devices',
  'publish-lists',
  'joined-batches',
  'job-output',
  'job-waits',
  'output-lists',
  'exclusive-jobs',
  'costs',
  'exclusive-imports',
  'resets',
  'long-deliveries',
]

/** The features of the previous release. A broker refuses a native client that lacks one. */
export const PREVIOUS_FEATURES: readonly string[] = [...STANDARD_FEATURES, 'subcodes']

/** The features that a broker grants. A native client refuses a broker that lacks one. */
export const CURRENT_FEATURES: readonly string[] = [...PREVIOUS_FEATURES, 'early-pauses', 'newest-jobs']
