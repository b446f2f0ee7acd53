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

/** The features that a broker grants. A broker and a native client each refuse a peer that lacks one. */
export const CURRENT_FEATURES: readonly string[] = [...STANDARD_FEATURES, 'subcodes']
