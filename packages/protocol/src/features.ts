/**
 * The features that every client asks for in CONNECT, and that every broker grants. Each side refuses a peer that lacks
 * one of them. `level` is the feature level that the log needs for the feature's own records, if it has any.
 */
export const FEATURES = {
  groups: { level: 2 },
  'group-messages': {},
  schedules: { level: 3 },
  dedupe: { level: 3 },
  delay: { level: 3 },
  'batch-ids': {},
  calls: {},
  jobs: { level: 4 },
  tenants: { level: 4 },
  'credit-reset': {},
  queues: { level: 5 },
  fences: {},
  interest: {},
  'job-rows': { level: 6 },
  'queue-calls': { level: 7 },
  pipelining: {},
  'pinned-settings': { level: 8 },
  'job-holds': {},
  'hold-lists': {},
  checkpoints: { level: 9 },
  devices: { level: 9 },
  'publish-lists': {},
  'joined-batches': {},
  'job-output': { level: 10 },
  'job-waits': { level: 10 },
  'output-lists': {},
  'exclusive-jobs': { level: 11 },
  costs: { level: 11 },
  'exclusive-imports': {},
  resets: {},
  'long-deliveries': {},
} as const

/** The name of a feature in CONNECT and CONNACK. */
export type FeatureName = keyof typeof FEATURES

/** The names of all {@link FEATURES}. */
export const STANDARD_FEATURES: readonly FeatureName[] = Object.keys(FEATURES) as FeatureName[]
