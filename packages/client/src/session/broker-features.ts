import {
  BATCH_IDS_FEATURE,
  DEDUPE_FEATURE,
  DELAY_FEATURE,
  GomqError,
  GROUP_MESSAGES_FEATURE,
  GROUPS_FEATURE,
  type GroupSettingsPart,
  SCHEDULES_FEATURE,
} from '@gomq/protocol'
import {
  CHECKPOINTS_FEATURE,
  COSTS_FEATURE,
  countsCost,
  DEVICES_FEATURE,
  EXCLUSIVE_IMPORTS_FEATURE,
  EXCLUSIVE_JOBS_FEATURE,
  FENCES_FEATURE,
  hasBurst,
  hasQuota,
  INTEREST_FEATURE,
  isOfQueue,
  JOB_OUTPUT_FEATURE,
  JOB_ROWS_FEATURE,
  JOB_WAITS_FEATURE,
  JOBS_FEATURE,
  type LaterTraitName,
  PINNED_SETTINGS_FEATURE,
  QUEUE_CALLS_FEATURE,
  QUEUES_FEATURE,
  RESETS_FEATURE,
  TENANTS_FEATURE,
} from '@gomq/protocol/internal'

/** Something that a request may use, and that an older broker lacks or would ignore. */
export type Need =
  | 'groups'
  | 'transactions'
  | 'lists'
  | 'schedules'
  | 'delays'
  | 'dedupeIds'
  | 'jobs'
  | 'tenants'
  | 'idsInTransactions'
  | 'queues'
  | 'fences'
  | 'interest'
  | 'interruptions'
  | 'scheduleBounds'
  | 'jobCommands'
  | 'quotas'
  | 'events'
  | 'flows'
  | 'queueCalls'
  | 'checkpoints'
  | 'output'
  | 'waits'
  | 'exclusive'
  | 'exclusiveImports'
  | 'costs'
  | 'resets'
  | 'devices'
  | 'pins'
  | LaterTraitName

/** What a request uses. The entries that are not set come from conditions such as `isUsed && 'flows'`. */
export type Needs = readonly (Need | false | null | undefined)[]

/** The feature in CONNACK that meets each need, and what the refusal says about a broker without it. */
const NEEDS: { readonly [need in Need]: readonly [feature: string, refusal: string] } = {
  groups: [GROUPS_FEATURE, 'has no consumer groups; they came with @gomq/broker 0.2.0'],
  transactions: [GROUPS_FEATURE, 'has no transactions; they came with @gomq/broker 0.2.0'],
  lists: [GROUP_MESSAGES_FEATURE, 'does not list the messages of groups; that came with @gomq/broker 0.3.0'],
  schedules: [SCHEDULES_FEATURE, 'has no schedules; they came with @gomq/broker 0.3.0'],
  delays: [
    DELAY_FEATURE,
    'has no delayed messages, which came with @gomq/broker 0.3.0; upgrade it, or publish without a delay',
  ],
  dedupeIds: [DEDUPE_FEATURE, 'does not recognise messages by a dedupeId; that came with @gomq/broker 0.3.0'],
  jobs: [JOBS_FEATURE, 'has no jobs; they came with @gomq/broker 0.4.0; upgrade it, or use publish'],
  tenants: [
    TENANTS_FEATURE,
    'has no tenants, no settings rate and mqttErrors, and no pauses by handlers; they came with @gomq/broker 0.4.0; upgrade it',
  ],
  idsInTransactions: [
    BATCH_IDS_FEATURE,
    'takes no dedupeId in a transaction; that came with @gomq/broker 0.4.0; upgrade it, or publish the message by itself',
  ],
  queues: [
    QUEUES_FEATURE,
    'has no queues, no lists and counts of jobs, and no keep, burst and uniqueWhile; they came with @gomq/broker 0.5.0; upgrade it',
  ],
  fences: [FENCES_FEATURE, 'fences no relays; that came with @gomq/broker 0.5.0'],
  interest: [INTEREST_FEATURE, 'has no failFast for requests; that came with @gomq/broker 0.9.0; upgrade it'],
  interruptions: [JOB_ROWS_FEATURE, 'has no setting maxInterruptions; it came with @gomq/broker 0.6.0; upgrade it'],
  scheduleBounds: [
    JOB_ROWS_FEATURE,
    'has no startAt, endAt and maxRuns; they came with @gomq/broker 0.6.0; upgrade it',
  ],
  attemptTimeoutMs: [
    JOB_ROWS_FEATURE,
    'has no attemptTimeoutMs; that came with @gomq/broker 0.6.0; upgrade it, or give timeoutMs to the worker',
  ],
  jobCommands: [
    JOB_ROWS_FEATURE,
    'cannot update jobs, keep their logs, tell a pause, or select jobs in this way; that came with @gomq/broker 0.6.0; upgrade it',
  ],
  quotas: [
    QUEUE_CALLS_FEATURE,
    'has no rate with a perMs above an hour; that came with @gomq/broker 0.7.0; upgrade it',
  ],
  events: [QUEUE_CALLS_FEATURE, 'has no events of queues; they came with @gomq/broker 0.7.0; upgrade it'],
  flows: [
    QUEUE_CALLS_FEATURE,
    'has no onChildFailure, no children in cancel and remove, and no sortBy; they came with @gomq/broker 0.7.0; upgrade it',
  ],
  checkpoints: [CHECKPOINTS_FEATURE, 'has no checkpoints; they came with @gomq/broker 0.9.0; upgrade it'],
  output: [JOB_OUTPUT_FEATURE, 'keeps no output of jobs; that came with @gomq/broker 0.10.0; upgrade it'],
  waits: [JOB_WAITS_FEATURE, 'cannot suspend or complete jobs; that came with @gomq/broker 0.10.0; upgrade it'],
  exclusive: [
    EXCLUSIVE_JOBS_FEATURE,
    'has no option exclusive for suspend; it came with @gomq/broker 0.11.0; upgrade it',
  ],
  exclusiveImports: [EXCLUSIVE_IMPORTS_FEATURE, 'imports no exclusive jobs; that came with @gomq/broker 0.12.0'],
  costs: [COSTS_FEATURE, 'has no costPerJob and no charge; they came with @gomq/broker 0.11.0; upgrade it'],
  resets: [RESETS_FEATURE, 'has no resetUsed; it came with @gomq/broker 0.12.0; upgrade it'],
  devices: [
    DEVICES_FEATURE,
    "has no storeQos0 and no orderBy 'keyOrTopic'; they came with @gomq/broker 0.9.0; upgrade it",
  ],
  pins: [PINNED_SETTINGS_FEATURE, 'cannot pin settings; that came with @gomq/broker 0.8.0; upgrade it'],
  queueCalls: [
    QUEUE_CALLS_FEATURE,
    'has no queue.set, queue.workers and queue.delete, and no update of a running job; they came with @gomq/broker 0.7.0; upgrade it',
  ],
}

const FEATURES = [...new Set(Object.values(NEEDS).map(([feature]) => feature))]

/** The error for a broker that lacks `need`. */
export function unsupported(need: Need): GomqError {
  return new GomqError('UNSUPPORTED_FEATURE', `the broker ${NEEDS[need][1]}`)
}

/**
 * The error for the first need that the connected broker does not meet; undefined if it meets all.
 *
 * @param needsOf  called only for an older broker, so that requests to a current one are not searched
 */
export function refusalOfNeeds(
  broker: { hasFeature(feature: string): boolean },
  needsOf: () => Needs,
): GomqError | undefined {
  if (FEATURES.every((feature) => broker.hasFeature(feature))) return undefined
  const unmet = needsOf().find((need) => need && !broker.hasFeature(NEEDS[need][0]))
  return unmet ? unsupported(unmet) : undefined
}

/** What a group and its settings need, whichever request carries them. */
export function needsOfGroup(group: string, given: GroupSettingsPart | null | undefined): Needs {
  const settings = given ?? {}
  const { keep, rate, tenants, mqttErrors, events, maxInterruptions, storeQos0, orderBy } = settings
  return [
    (isOfQueue(group) || keep || hasBurst(settings)) && 'queues',
    hasQuota(settings) && 'quotas',
    countsCost(settings) && 'costs',
    (rate || tenants || mqttErrors === 'retry') && 'tenants',
    events && 'events',
    (storeQos0 || orderBy === 'keyOrTopic') && 'devices',
    typeof maxInterruptions === 'number' && 'interruptions',
  ]
}
