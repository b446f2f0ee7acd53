import type { GroupSettingsPart } from '@gomq/protocol'

/** A consumer group of a run. */
export interface GroupPlan {
  readonly name: string
  readonly settings: GroupSettingsPart & { readonly filters: readonly string[]; readonly maxAttempts: number }
  readonly members: number
  /** Fraction of the messages that are finished by a transaction, which also publishes a result. */
  readonly transactShare: number
  /** Whether its messages may be removed or expire before a member has failed on them. */
  readonly isHurried?: true
}

/** Topics of the group with `isHurried`. */
export const HURRIED_TOPICS: readonly string[] = ['x/a', 'x/b']

/** Topics with keyed messages, for groups. They have no retention policy. */
export const WORK_TOPICS: readonly string[] = ['w/a', 'w/b']

/**
 * The groups of a run. The topics of the first two have no retention policy, so each of their messages must be done or
 * dead in the end.
 */
export const GROUP_PLANS: readonly GroupPlan[] = [
  {
    name: 'mixed',
    settings: {
      filters: ['a/#', 'd/+'],
      priorities: [0, 5],
      ackTimeoutMs: 1_500,
      maxAttempts: 5,
      retry: { delaysMs: [0, 100, 700] },
    },
    members: 3,
    transactShare: 0.3,
  },
  {
    name: 'ordered',
    settings: { filters: ['w/+'], orderBy: 'key', ackTimeoutMs: 1_500, maxAttempts: 6, retry: { delaysMs: [50] } },
    members: 2,
    transactShare: 0.5,
  },
  {
    name: 'hurried',
    settings: { filters: HURRIED_TOPICS, ackTimeoutMs: 800, maxAttempts: 4, retry: { delaysMs: [0, 400] } },
    members: 2,
    transactShare: 0,
    isHurried: true,
  },
]

/** Prefix of the values of transaction results, dead letters and messages for `hurried`. No `Publisher` uses it. */
const OF_GROUPS = 'work:'

/** Whether `value` belongs to a transaction result, a dead letter or a message for the group `hurried`. */
export function isOfGroup(value: string): boolean {
  return value.startsWith(OF_GROUPS)
}

/** The value that a member publishes in the transaction that finishes the message at `offset`. */
export function resultValue(member: string, offset: number, sequence: number): string {
  return `${OF_GROUPS}${offset} by ${member} ${sequence}`
}

/** The value of a message for the group `hurried`. */
export function hurriedValue(sequence: number): string {
  return `${OF_GROUPS}hurried ${sequence}`
}

/** The name of a dead letter in the history. The letter's real value is the same as the dead message's. */
export function letterValue(group: string, offset: string, attempts: string): string {
  return `${OF_GROUPS}${offset} dead in ${group} after ${attempts}`
}

/** Whether `value` was made by {@link letterValue}. */
export function isLetter(value: string): boolean {
  return isOfGroup(value) && value.includes(' dead in ')
}

/** The topic to which members of a group publish results. */
export function resultTopic(group: string): string {
  return `results/${group}`
}

/** Whether this is a poison message: all members of the group fail on it until the redrive. */
export function isPoison(group: string, offset: number): boolean {
  return (offset * 31 + group.length) % 17 === 0
}
