import type { SeededRandom } from '@gomq/protocol/testing'
import type { Act, Job, Settings } from './history.js'

/** Has the highest priority in the rounds that have priorities. */
export const URGENT = 'jobs/urgent'
/** The group begins with these topics. */
export const FIRST_TOPICS: readonly string[] = ['jobs/a', 'jobs/b', URGENT]
/** The group gets this topic later, and the operator deletes its messages now and then. */
export const PASSING = 'jobs/later'
export const ALL_TOPICS: readonly string[] = [...FIRST_TOPICS, PASSING]

/** A round with tenants keeps these from its start to its end. Each topic is a tenant. */
export const TENANTS = { by: { topicLevel: 2 }, inWorkMax: 3 } as const

const SETBACKS: Act[] = ['throw', 'throw', 'nack', 'postpone', 'release', 'fail', 'refusedNack', 'refusedPostpone']

/** Any settings with `maxAttempts` above 1. */
export function someSettings(random: SeededRandom): Settings {
  return {
    ackTimeoutMs: random.pick([2_000, 2_000, 2_500]),
    maxAttempts: random.pick([2, 2, 3]),
    retry: random.pick([{ delaysMs: [0] }, { delaysMs: [50, 300] }, { firstMs: 40, maxMs: 400 }]),
    orderBy: random.pick(['key', 'key', 'none'] as const),
    inWorkMax: random.pick([0, 0, 0, 6]),
    ratePerSec: random.pick([0, 0, 0, 150]),
    deadLetterTopic: random.pick(['dead/g', 'dead/other']),
    idleExpirySec: random.pick([0, 3_600]),
  }
}

/** The same settings with one or two drawn anew. `maxAttempts: 1` stays. */
export function changedSettings(random: SeededRandom, settings: Settings): Settings {
  const other = someSettings(random)
  const names = (Object.keys(other) as Exclude<keyof Settings, 'tenants'>[]).filter(
    (name) => name !== 'maxAttempts' || settings.maxAttempts > 1,
  )
  const [first, second] = [random.pick(names), random.pick([...names, 'orderBy', 'orderBy'] as const)]
  return { ...settings, [first]: other[first], [second]: other[second] }
}

/** At least one topic. */
export function someTopics(random: SeededRandom): string[] {
  const sure = random.pick(FIRST_TOPICS)
  return ALL_TOPICS.filter((topic) => topic === sure || random.chance(0.6))
}

/** A job that succeeds, often after some setbacks. */
export function someJob(random: SeededRandom): Omit<Job, 'id'> {
  const setbacks = Array.from({ length: random.pick([0, 0, 0, 1, 1, 2, 3]) }, () => random.pick(SETBACKS))
  return {
    topic: random.pick(ALL_TOPICS),
    ...(random.chance(0.6) ? { key: `k${random.below(8)}` } : {}),
    workMs: random.pick([0, 0, 0, 0, 0, 5, 5, 20, 20, 60, 60, random.below(600)]),
    acts: [...setbacks, random.pick(['return', 'ack', 'commit'] as const)],
    delayMs: random.below(700) + random.pick([0, 0, 0.5]),
    isHeld: false,
  }
}
