import { JOB_STATES, type JobState } from '@gomq/protocol'
import { count, list, literal, nullable, object, optional, type Shape, string } from '../shape.js'

const FATES = [
  'removed',
  'erased',
  'cancelled',
  'lost',
  'skipped',
  'delivered',
  'queued',
  'failed',
  'stopped',
  'kept',
  'allowed',
  'denied',
] as const
const NOUNS = ['message', 'job', 'dead letter', 'copy', 'record', 'schedule', 'user', 'token'] as const
const OWNERS = ['queue', 'group', 'subscriber', 'topic', 'user'] as const
const STATES = [...JOB_STATES, 'unfinished', 'finished', 'unread', 'stored'] as const

/** What a change does to some things of one kind. */
export interface Consequence {
  /** `stopped`: a parent waits for a child that will not finish. `kept`: it was selected, and is left alone. */
  readonly fate: (typeof FATES)[number]
  readonly noun: (typeof NOUNS)[number]
  readonly count: number
  /** Present if `count` is not exact. At least 0: they were not counted. Up to 0: none, for the `reason`. */
  readonly bound?: 'at least' | 'up to'
  /** Their state before the change. `finished`: done or cancelled. */
  readonly state?: JobState | 'unfinished' | 'finished' | 'unread' | 'stored'
  /** How many of them run. */
  readonly running?: number
  /** What they belong to. */
  readonly of?: (typeof OWNERS)[number]
  /** The name of that; a filter for topics. Null: several, which are too many or which you may not see. */
  readonly owner?: string | null
  /** The names of the first ten. */
  readonly names?: readonly string[]
  /** Why they have this fate, or the access that they gain or lose. */
  readonly reason?: string
}

/** The start of the reason of users who gain access because a deny rule goes. */
export const NO_LONGER_DENIED = 'no longer denied'

/** The answer to a change that has a dry run. */
export interface WithEffect {
  /** What the change removes, skips, starts or opens up. Only a dry run has an empty list. */
  readonly effect?: readonly Consequence[]
}

/** The answer to a dry run. */
export interface Preview {
  readonly dryRun: true
  /** What the change would remove, skip, start or open up. */
  readonly effect: readonly Consequence[]
}

const CONSEQUENCES = list(
  object<Consequence>({
    fate: literal(FATES),
    noun: literal(NOUNS),
    count: count('How many have this fate.'),
    bound: optional(
      literal(['at least', 'up to'], 'Present if `count` is not exact. At least 0: not counted. Up to 0: none.'),
    ),
    state: optional(literal(STATES, 'Their state before the change.')),
    running: optional(count('How many of them run.')),
    of: optional(literal(OWNERS, 'What they belong to.')),
    owner: optional(nullable(string('Its name. Null: several, which are too many or which you may not see.'))),
    names: optional(list(string(), 'The names of the first ten.')),
    reason: optional(string('Why they have this fate, or the access that they gain or lose.')),
  }),
  'What the change removes, skips, starts or opens up.',
)

/** The shape of {@link WithEffect.effect}. */
export const EFFECT: Shape<readonly Consequence[] | undefined> = optional(CONSEQUENCES)

/** The shape of {@link Preview}. */
export const PREVIEW: Shape<Preview> = object<Preview>({ dryRun: literal([true]), effect: CONSEQUENCES }, 'A dry run.')
