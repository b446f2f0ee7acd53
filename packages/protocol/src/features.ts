/**
 * The features that every client of this release asks for in CONNECT, and that every broker of it grants. A new feature
 * needs a row here, and one in docs/reference/protocol.md.
 *
 * - `release`: the first that has it.
 * - `level`: the feature level that the log needs for the feature's own records, if it has any.
 * - `refusals`: for each thing that a request may use, what the client says about a broker without the feature. RELEASE
 *   stands for the broker of `release`. A feature has none if the client can do without it.
 */
export const FEATURES = {
  groups: {
    release: '0.2.0',
    level: 2,
    refusals: {
      groups: 'has no consumer groups; they came with RELEASE',
      transactions: 'has no transactions; they came with RELEASE',
    },
  },
  'group-messages': {
    release: '0.3.0',
    refusals: { lists: 'does not list the messages of groups; that came with RELEASE' },
  },
  schedules: { release: '0.3.0', level: 3, refusals: { schedules: 'has no schedules; they came with RELEASE' } },
  dedupe: {
    release: '0.3.0',
    level: 3,
    refusals: { dedupeIds: 'does not recognise messages by a dedupeId; that came with RELEASE' },
  },
  delay: {
    release: '0.3.0',
    level: 3,
    refusals: { delays: 'has no delayed messages, which came with RELEASE; upgrade it, or publish without a delay' },
  },
  'batch-ids': {
    release: '0.4.0',
    refusals: {
      idsInTransactions:
        'takes no dedupeId in a transaction; that came with RELEASE; upgrade it, or publish the message by itself',
    },
  },
  calls: { release: '0.4.0' },
  jobs: {
    release: '0.4.0',
    level: 4,
    refusals: { jobs: 'has no jobs; they came with RELEASE; upgrade it, or use publish' },
  },
  tenants: {
    release: '0.4.0',
    level: 4,
    refusals: {
      tenants:
        'has no tenants, no settings rate and mqttErrors, and no pauses by handlers; they came with RELEASE; upgrade it',
    },
  },
  'credit-reset': { release: '0.5.0' },
  queues: {
    release: '0.5.0',
    level: 5,
    refusals: {
      queues:
        'has no queues, no lists and counts of jobs, and no keep, burst and uniqueWhile; they came with RELEASE; upgrade it',
    },
  },
  fences: { release: '0.5.0', refusals: { fences: 'fences no relays; that came with RELEASE' } },
  interest: {
    release: '0.9.0',
    refusals: { interest: 'has no failFast for requests; that came with RELEASE; upgrade it' },
  },
  'job-rows': {
    release: '0.6.0',
    level: 6,
    refusals: {
      interruptions: 'has no setting maxInterruptions; it came with RELEASE; upgrade it',
      scheduleBounds: 'has no startAt, endAt and maxRuns; they came with RELEASE; upgrade it',
      attemptTimeoutMs: 'has no attemptTimeoutMs; that came with RELEASE; upgrade it, or give timeoutMs to the worker',
      jobCommands:
        'cannot update jobs, keep their logs, tell a pause, or select jobs in this way; that came with RELEASE; upgrade it',
    },
  },
  'queue-calls': {
    release: '0.7.0',
    level: 7,
    refusals: {
      quotas: 'has no rate with a perMs above an hour; that came with RELEASE; upgrade it',
      events: 'has no events of queues; they came with RELEASE; upgrade it',
      flows:
        'has no onChildFailure, no children in cancel and remove, and no sortBy; they came with RELEASE; upgrade it',
      queueCalls:
        'has no queue.set, queue.workers and queue.delete, and no update of a running job; they came with RELEASE; upgrade it',
    },
  },
  pipelining: { release: '0.8.0' },
  'pinned-settings': {
    release: '0.8.0',
    level: 8,
    refusals: { pins: 'cannot pin settings; that came with RELEASE; upgrade it' },
  },
  'job-holds': { release: '0.8.0' },
  'hold-lists': { release: '0.9.0' },
  checkpoints: {
    release: '0.9.0',
    level: 9,
    refusals: { checkpoints: 'has no checkpoints; they came with RELEASE; upgrade it' },
  },
  devices: {
    release: '0.9.0',
    level: 9,
    refusals: { devices: "has no storeQos0 and no orderBy 'keyOrTopic'; they came with RELEASE; upgrade it" },
  },
  'publish-lists': { release: '0.10.0' },
  'joined-batches': { release: '0.10.0' },
  'job-output': {
    release: '0.10.0',
    level: 10,
    refusals: { output: 'keeps no output of jobs; that came with RELEASE; upgrade it' },
  },
  'job-waits': {
    release: '0.10.0',
    level: 10,
    refusals: { waits: 'cannot suspend or complete jobs; that came with RELEASE; upgrade it' },
  },
  'output-lists': { release: '0.11.0' },
  'exclusive-jobs': {
    release: '0.11.0',
    level: 11,
    refusals: { exclusive: 'has no option exclusive for suspend; it came with RELEASE; upgrade it' },
  },
  costs: {
    release: '0.11.0',
    level: 11,
    refusals: { costs: 'has no costPerJob and no charge; they came with RELEASE; upgrade it' },
  },
  'exclusive-imports': {
    release: '0.12.0',
    refusals: { exclusiveImports: 'imports no exclusive jobs; that came with RELEASE' },
  },
  resets: { release: '0.12.0', refusals: { resets: 'has no resetUsed; it came with RELEASE; upgrade it' } },
  'long-deliveries': { release: '0.12.0' },
} as const

/** The name of a feature in CONNECT and CONNACK. */
export type FeatureName = keyof typeof FEATURES

/** The names of all {@link FEATURES}. */
export const STANDARD_FEATURES: readonly FeatureName[] = Object.keys(FEATURES) as FeatureName[]
