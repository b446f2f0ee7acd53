import { GomqError, type GroupSettingsPart } from '@gomq/protocol'
import {
  countsCost,
  FEATURES,
  type FeatureName,
  hasBurst,
  hasQuota,
  isOfQueue,
  STANDARD_FEATURES,
} from '@gomq/protocol/internal'

type NeedsOfRow<Row> = Row extends { readonly refusals: infer Refusals } ? keyof Refusals : never

/** Something that a request may use, and that an older broker lacks or would ignore. */
export type Need = NeedsOfRow<(typeof FEATURES)[FeatureName]>

/** What a request uses. The entries that are not set come from conditions such as `isUsed && 'flows'`. */
export type Needs = readonly (Need | false | null | undefined)[]

/** The feature in CONNACK that meets each need, and what the refusal says about a broker without it. */
const NEEDS = Object.fromEntries(
  STANDARD_FEATURES.flatMap((feature) => {
    const { release, refusals = {} }: { release: string; refusals?: Record<string, string> } = FEATURES[feature]
    return Object.entries(refusals).map(([need, text]) => [
      need,
      { feature, refusal: text.replace('RELEASE', `@gomq/broker ${release}`) },
    ])
  }),
) as Record<Need, { readonly feature: FeatureName; readonly refusal: string }>

const NEEDED_FEATURES = STANDARD_FEATURES.filter((feature) => 'refusals' in FEATURES[feature])

/** The error for a broker that lacks `need`. */
export function unsupported(need: Need): GomqError {
  return new GomqError('UNSUPPORTED_FEATURE', `the broker ${NEEDS[need].refusal}`)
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
  if (NEEDED_FEATURES.every((feature) => broker.hasFeature(feature))) return undefined
  const unmet = needsOf().find((need) => need && !broker.hasFeature(NEEDS[need].feature))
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
