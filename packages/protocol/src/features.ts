/**
 * The features that every client asks for in CONNECT. A broker refuses a client that lacks one of them.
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

/** The features that this release's broker grants. Its client asks for all, and leaves a broker that lacks one. */
export const CURRENT_FEATURES: readonly string[] = [...STANDARD_FEATURES, 'subcodes']
