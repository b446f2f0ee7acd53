import type { GroupSettings } from '@gomq/protocol'
import { PINNABLE_SETTINGS, type PinChange, validatePinNames, type WorkerProcess } from '@gomq/protocol'
import { flag, oneOf, required } from '../field.js'
import { type CheckedPage, PAGE_BY_NAME, type Page, type PageInput, pageShapes } from '../listing.js'
import type { DryRunInput, Operation } from '../operation.js'
import { BACKLOG, type Backlog } from '../parts/backlog.js'
import { DRY_RUN } from '../parts/dry-run.js'
import { EFFECT, type WithEffect } from '../parts/effect.js'
import {
  GROUP_SETTINGS_FIELDS,
  GROUP_SETTINGS_SHAPES,
  groupName,
  ONE_GROUP,
  type SomeGroupSettings,
} from '../parts/group-fields.js'
import { QUEUE_WAITS, type QueueWaitInfo } from '../parts/job-wait.js'
import { logPosition } from '../parts/log-position.js'
import { type Planned, planned } from '../parts/planned.js'
import { PROCESS_SHAPES } from '../parts/worker-process.js'
import { boolean, count, list, literal, nullable, object, optional, type Shape, series, string } from '../shape.js'
import type { LogPosition } from '../units.js'

/** A consumer group, with its settings and its counts. Times are in milliseconds since 1970. */
export interface GroupInfo extends GroupSettings, Backlog {
  readonly name: string
  readonly isPaused: boolean
  /** The end of a pause requested by a consumer. Missing: there is none. */
  readonly pausedUntil?: number
  /** Number of connected consumers. */
  readonly members: number
  /** Number of running messages. */
  readonly inWork: number
  /** When a consumer received the oldest running message. */
  readonly inWorkSince: number | null
  /** Number of messages that wait for a retry. */
  readonly waiting: number
  /** Attempts that have failed since a message was last done. Missing: no attempt has ended under this leader. */
  readonly failedInRow?: number
  /** Number of dead letters that can be redriven. */
  readonly dead: number
  /** Number of messages that a policy or the rules for QoS 0 have removed before their delivery. Missing: none. */
  readonly missed?: number
  /** When that last happened. */
  readonly missedAt?: number
  /** The time to live of the QoS 0 messages that are stored for it by default. Missing: `storeQos0` decides. */
  readonly qos0TtlMs?: number
  /** Number of QoS 0 messages that it has missed under this leader, because they were not stored. Missing: none. */
  readonly missedQos0?: number
  /** When it last missed one. */
  readonly missedQos0At?: number
  /** True if a message that was not delivered yet is past half of a limit of its policy; otherwise missing. */
  readonly isAtRisk?: boolean
  /** Whether nothing new is delivered, because too many messages are not done. */
  readonly isWindowFull: boolean
  /** A queue's open jobs by reason. Due jobs come first, and among them the longest wait. */
  readonly waits?: readonly QueueWaitInfo[]
  /** Every message of its topics below this offset was delivered. */
  readonly position: number
  readonly changedAt: number | null
  readonly changedBy: string | null
  readonly change: string | null
  /** Offset of the first stored message that the group skipped when it was made. */
  readonly passedOver: number | null
  /** Whether you may change the group. */
  readonly mayChange: boolean
  /** The settings that the workers of a queue gave when they last started. Missing: none. */
  readonly declared?: SomeGroupSettings
  /** The pinned settings of a queue. Missing: none. */
  readonly pins?: readonly {
    readonly setting: keyof GroupSettings
    /** Null: you may not see who has pinned it. */
    readonly by: string | null
    readonly at: number
    /** The value that unpinning gives it. */
    readonly unpinned: SomeGroupSettings
  }[]
  /** Its consumers. Present if the request names the group. */
  readonly memberList?: readonly ConsumerInfo[]
}

/** A consumer of a group. */
export interface ConsumerInfo extends WorkerProcess {
  readonly clientId: string
  /** Its address. */
  readonly remote: string
  /** Number of messages that it has. */
  readonly inWork: number
  /** When it last got or finished a message, in ms since 1970. Missing: not yet. */
  readonly activeAt?: number
  /** How many messages it can run at a time. Only Node.js workers report this. */
  readonly slots?: number
  /** With `slots`: how many of its messages it has started. */
  readonly slotsInUse?: number
}

function someSettings(description: string): Shape<SomeGroupSettings> {
  return { schema: { type: 'object', description } }
}

const GROUP = object<GroupInfo>({
  name: string(),
  isPaused: boolean('Whether delivery is paused.'),
  pausedUntil: optional(count('End of a pause requested by a consumer, ms since 1970. Missing: none.')),
  members: count('Consumers that are connected.'),
  ...BACKLOG,
  inWork: count('Running messages.'),
  inWorkSince: nullable(count('When the oldest running message was delivered, ms since 1970; null if there is none.')),
  waiting: count('Messages that failed and wait for a retry.'),
  failedInRow: optional(
    count('Consecutive failed attempts. Missing if no attempt has finished under the current leader.'),
  ),
  dead: count('Dead letters that can be redriven.'),
  missed: optional(
    count('Stored messages that a policy or the rules for QoS 0 have removed before their delivery. Missing: none.'),
  ),
  missedAt: optional(count('When that last happened, ms since 1970.')),
  qos0TtlMs: optional(count('How long QoS 0 messages are stored for it by default. Missing: `storeQos0` decides.')),
  missedQos0: optional(count('QoS 0 messages missed under the current leader; see `storeQos0`. Missing: none.')),
  missedQos0At: optional(count('When it last missed one, ms since 1970.')),
  isAtRisk: optional(
    boolean('True if an undelivered message is more than halfway to a retention limit; otherwise missing.'),
  ),
  waits: QUEUE_WAITS,
  isWindowFull: boolean('Whether delivery has stopped because too many messages are unfinished.'),
  position: count(
    'Every message of its topics below this offset was delivered; with priorities, the lowest of their positions.',
  ),
  changedAt: nullable(
    count('When the settings changed last, ms since 1970. Null here and below: an earlier version made the group.'),
  ),
  changedBy: nullable(string('The user or client that changed them.')),
  change: nullable(string('What was changed.')),
  passedOver: nullable(
    count(
      'Offset of the first stored message that the group skipped when it was created; null if there was none, or after a seek.',
    ),
  ),
  mayChange: boolean('Whether you may change the group and redrive its messages.'),
  ...GROUP_SETTINGS_SHAPES,
  declared: optional(someSettings('The settings that the workers of a queue gave when they last started.')),
  pins: optional(
    list(
      object<NonNullable<GroupInfo['pins']>[number]>({
        setting: literal(PINNABLE_SETTINGS),
        by: nullable(string('Who has pinned it; null if you may not see that.')),
        at: count('When it was pinned, ms since 1970.'),
        unpinned: someSettings('The value that unpinning gives it, such as `{"inWorkMax": 20}`.'),
      }),
      'The pinned settings of a queue. Missing: none.',
    ),
  ),
  memberList: optional(
    list(
      object<ConsumerInfo>({
        clientId: string(),
        remote: string('Remote address.'),
        ...PROCESS_SHAPES,
        inWork: count('Its running messages.'),
        slots: optional(count('How many messages it can run at a time. Only Node.js workers report this.')),
        slotsInUse: optional(count('With `slots`: how many of its messages it has started.')),
        activeAt: optional(count('When it last got or finished a message, ms since 1970.')),
      }),
      'Present if the request names a group: its consumers, 1000 at most; without permission to administer its topics, only your own.',
    ),
  ),
})

/** A name that open jobs have as their group, although no such group exists. */
export interface MissingGroup {
  readonly name: string
  /** Number of its open jobs. */
  readonly jobs: number
}

/** A page of groups. */
export interface GroupPage extends Page<GroupInfo> {
  /** Only on the first page, and only if there are any. */
  readonly missing?: readonly MissingGroup[]
}

type GroupChoice = { readonly name?: string | undefined }

export const listGroups: Operation<GroupChoice & PageInput, GroupPage, GroupChoice & CheckedPage> = {
  method: 'GET',
  path: '/v1/groups',
  permission: 'user',
  summary: 'Consumer groups and their lag, sorted by name; or one named group.',
  input: { ...PAGE_BY_NAME, name: groupName('The group with exactly this name, with its consumers.') },
  answer: {
    description: 'A page of groups.',
    shape: object<GroupPage>({
      ...pageShapes(GROUP),
      missing: optional(
        list(
          object<MissingGroup>({ name: string(), jobs: count('Its unfinished jobs.') }),
          'On the first page: up to 100 names of groups that do not exist, and for which jobs wait. Missing: none.',
        ),
      ),
    }),
  },
  problems: [404],
}

/** The last hour, day or week of a group. */
export interface GroupStats {
  /** When each sample was taken, ms since 1970, oldest first. */
  readonly times: readonly number[]
  /** For each of `times` a value; null: not known. */
  readonly series: Readonly<
    Record<`${'added' | 'done' | 'failed'}PerSec` | 'lag' | `${'work' | 'wait' | 'run'}Ms`, readonly (number | null)[]>
  >
}

export const getGroupStats: Operation<
  { readonly name: string; readonly last?: '1h' | '24h' | '7d' | undefined },
  GroupStats
> = {
  method: 'GET',
  path: '/v1/groups/stats',
  permission: 'user',
  summary:
    'Chart data of a queue or consumer group. A week is stored for up to 200 queues. For the 200 most recently requested groups or other queues, the leader keeps a day in memory.',
  input: {
    name: ONE_GROUP,
    last: oneOf(
      ['1h', '24h', '7d'],
      'An hour in steps of ten seconds (a minute before this broker led), a day in steps of five minutes, or a week in steps of an hour.',
      '1h',
    ),
  },
  answer: {
    description: 'The values over time.',
    shape: object<GroupStats>({
      times: list(count('Milliseconds since 1970.'), 'When each sample was taken, oldest first.'),
      series: object<GroupStats['series']>(
        {
          addedPerSec: series('Jobs that were enqueued.'),
          donePerSec: series('Messages that consumers were done with.'),
          failedPerSec: series('Deliveries that failed.'),
          lag: series('Messages that were not delivered yet; an upper bound where counting would cost too much.'),
          workMs: series('Mean processing time of successful messages.'),
          waitMs: series('Mean time for which a job was queued before its first start.'),
          runMs: series('Mean run time of job attempts, including failed ones.'),
        },
        'One value for each of `times`; null if unknown.',
      ),
    }),
  },
  problems: [404],
}

/** A change of a group. What it leaves out stays as it is. */
export interface GroupChange extends SomeGroupSettings, PinChange {
  readonly name: string
  readonly isPaused?: boolean | undefined
  /** Where a new group begins; `new` by default. */
  readonly from?: LogPosition | undefined
}

export const setGroup: Planned<GroupChange, GroupInfo> = planned<GroupChange, GroupInfo>({
  method: 'PUT',
  path: '/v1/groups',
  permission: 'manage',
  summary: 'Creates a consumer group, or changes the given settings of one. Answers when the change is committed.',
  input: {
    name: ONE_GROUP,
    ...GROUP_SETTINGS_FIELDS,
    isPaused: oneOf(
      [true, false],
      'Pauses or resumes delivery. False resumes even if a consumer paused the group.',
      false,
    ),
    pin: oneOf(
      [true, false],
      'For a queue: pins the given settings. Workers, and changes without `pin`, leave them alone.',
      false,
    ),
    unpin: {
      schema: list(
        literal(PINNABLE_SETTINGS),
        'For a queue: settings to unpin first. They return to what a worker last declared.',
      ).schema,
      parse: validatePinNames,
    },
    from: logPosition(
      'Where a new group starts. In an existing group, `earliest` holds for the topics that are added.',
      'new',
    ),
  },
  example: '{"name": ..., "filters": [...]}',
  answer: { description: 'The group as it is now.', shape: GROUP },
  problems: [404, 416, 501, 507],
})

export const deleteGroup: Planned<{ readonly name: string }, GroupInfo> = planned<{ readonly name: string }, GroupInfo>(
  {
    method: 'DELETE',
    path: '/v1/groups',
    permission: 'manage',
    summary:
      'Removes a consumer group that has no consumers. A policy that waited for it then removes messages. A queue is removed with its jobs and its schedules.',
    input: { name: ONE_GROUP },
    answer: { description: 'The group as it was.', shape: GROUP },
    problems: [404, 409, 507],
  },
)

/** Where a group continues after a seek, and its lag from there on. */
export interface SeekResult extends Backlog, WithEffect {
  readonly name: string
  readonly position: number
  readonly dryRun?: true
}

export const seekGroup: Operation<{ readonly name: string; readonly to: LogPosition } & DryRunInput, SeekResult> = {
  method: 'PUT',
  path: '/v1/groups/seek',
  permission: 'manage',
  summary:
    'Moves a consumer group to another position: every message from there on is delivered, even if it was delivered before. Answers when the change is committed.',
  input: {
    name: ONE_GROUP,
    to: required(logPosition('Where the group continues.')),
    dryRun: flag('Changes nothing, and answers with what would happen.'),
  },
  example: '{"name": "billing", "to": "earliest"}',
  answer: {
    description: 'The new position, and the messages that the group has from there on.',
    shape: object<SeekResult>({
      name: string(),
      position: count('Where the group continues, or would continue.'),
      ...BACKLOG,
      effect: EFFECT,
      dryRun: DRY_RUN,
    }),
  },
  problems: [404, 416, 507],
}
