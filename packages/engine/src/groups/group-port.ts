import type {
  DecodedRecord,
  GroupSettingsPart,
  JobDefaults,
  JobHolder,
  JobTraits,
  JobWaitFacts,
  ListedWorker,
  OffsetRanges,
  PinChange,
} from '@gomq/protocol'
import type { Principal } from '../access/principal.js'
import type { Reply } from '../calls/reply.js'
import type { Connection } from '../connections/connection.js'
import type { TakenChanges, WorkerRun } from '../job-table/job-port.js'
import type { ControlRecord } from '../state/control-record.js'
import type { GroupTopics } from '../state/groups/group-topics.js'
import type { Timed } from '../time/timed.js'

/** All that jobs know of groups. Jobs have the rows, and ask here about their messages. */
export interface GroupPort {
  /** The messages of a group, which need not exist. */
  of(group: string): MessagesOfGroup
  /** Whether members of an earlier leader may still return, perhaps with messages that no record lists. */
  readonly awaitsMembers: boolean
  /** Whether an erasure has not committed. */
  readonly isErasing: boolean
  /** Undefined: the connection has no such membership. */
  membershipOf(connection: Connection, id: number): { readonly group: string; readonly member: Worker } | undefined
  /** @internal The name that a queue has for the key of a job; undefined: the job has no key. */
  orderNameOfKey(key: string | Uint8Array | null): string | undefined
  /** Number of messages that the connection holds for groups with jobs. */
  jobsHeldBy(connection: Connection): number
  /** Appends all pending changes of groups and jobs, in one atomic unit with these batches and records. */
  write(batches: TakenChanges['batches'], records: readonly ControlRecord[], onCommitted: () => void): void
  /** Appends the pending changes, if there are any. */
  flush(): void
  /** Keeps to the setting `keep.dead`. It runs with the maintenance of jobs, which follow their dead letters. */
  readonly deadLimits: Timed & {
    start(): void
    handleRecord(record: ControlRecord): void
    /** Must be called when a dead job has got a parent, or has lost its last one. */
    review(group: string, offset: number): void
    work(nowMs: number): void
    clear(): void
  }
  /** Describes the contradictions in groups; undefined: they are not at rest. */
  verify(pinned: ReadonlySet<number>, nowMs: number): Iterable<string> | undefined
}

/** One group, always as it is now. Offsets are those of messages. */
export interface MessagesOfGroup {
  /** With pending changes; undefined: there is no such group. */
  readonly topics: GroupTopics | undefined
  /** When a pause ends that a handler has asked for; 0: there is none. */
  readonly pausedUntilMs: number
  /** The connected members; undefined: it is not loaded. One object for as long as the group exists. */
  readonly members: ReadonlySet<Worker> | undefined
  /** Number of messages that members hold. */
  readonly inWork: number
  /** The messages that members have, or may have from an earlier leader. Takes a pass over all members. */
  held(): Pick<OffsetRanges, 'has'> | undefined
  /** The same messages as a list. Takes a pass over all of them. */
  heldOffsets(): number[]

  /** Undefined: it is new, done or dead. @param member  null: the caller knows that no member has it */
  stateOf(offset: number, member?: null): HandedState | undefined
  holderOf(offset: number): MessageHolder
  /**
   * Whether a worker still has the message by this delivery or receipt.
   * @returns undefined while the group loads, or a member of an earlier leader may still claim the message
   */
  isHeldBy(offset: number, holder: JobHolder | string): boolean | undefined
  /** @internal The delivery of a member or a receipt for which {@link isHeldBy} is true. */
  deliveryOf(holder: JobHolder | string): JobHolder
  /** Whether the last attempt of the message, which is `run`, had this receipt or was in this worker's process. */
  wasLastRunBy(offset: number, saver: Saver, run: Partial<Pick<WorkerRun, 'worker' | 'process'>>): boolean
  /** Whether the member with this key has lost its connection, and may still return. */
  isDisconnected(member: number): boolean
  workers(): ListedWorker[]
  /** What the group is doing with the message that the log does not show yet. */
  notesOf(offset: number): MessageNotes
  /** @internal The group's name for the key of a message that is in work; undefined: it has no key. */
  orderNameOf(offset: number): string | undefined
  /** The attempt of a message that is in work. */
  attemptOf(offset: number): number
  /** Whether the log says that a policy has removed the message before the group delivered it. */
  hasMissed(topic: string, offset: number): boolean
  /** What a dead letter says; undefined: this group has not written it. */
  errorIn(letter: DecodedRecord): LetterError | undefined
  /** Why these messages of an existing group wait. */
  waitsOf(offsets: readonly number[], nowMs: number): WaitFacts
  /** @internal Reports whether a tenant's messages are held back as the application has planned. */
  plannedHolds(nowMs: number): { readonly hasFreeWorker: boolean; holds(tenant: string): boolean } | undefined
  /** @internal For each priority, the offset from which on the group has not looked at its messages. */
  readonly reach: readonly number[]
  /** For a check at rest: why nothing will move an unfinished message; undefined: something will. */
  whyStranded(topic: string, offset: number, nowMs: number): string | undefined

  /**
   * Makes the group of a queue unless it exists, and applies a producer's settings.
   * @param principal  undefined: the broker itself
   */
  makeQueue(
    settings: GroupSettingsPart & { readonly isProvisional?: boolean },
    principal: Principal | undefined,
    nowMs: number,
  ): void
  /** Those of a producer's defaults that no worker or operator has overruled. */
  defaultsInForce(defaults: JobDefaults): JobDefaults
  /** Changes settings as an operator, and makes the group if need be. It checks the permissions. */
  set(settings: GroupSettingsPart & PinChange, principal: Principal, reply: Reply<undefined>): void
  /** @throws GomqError NO_SUCH_GROUP, SUBSCRIPTION_IN_USE */
  delete(reply: Reply<undefined>): void
  setPaused(isPaused: boolean, by: string | undefined, nowMs: number, reply: Reply<undefined>): void

  /** @internal The messages of each key that has several, and the one among them that has the key. */
  keyQueues(): Iterable<[holder: number, ranges: readonly number[]]>
  /** @internal See `MessageLocks.firstBehindKey`. */
  firstBehindKey(isWanted: (holder: number) => boolean): number
  /** @internal Called when jobs may no longer be held back. @param offset  of one for which a started job waits now */
  reviewHeldBack(offset?: number): void
  /** @internal Called when other jobs wait for disk space than before. Recalls those that members have fetched. */
  reviewDiskHolds(): void

  /** Asks the members to release those of the messages that they have fetched and not started. */
  recall(offsets: readonly number[]): void

  /** @internal Called when the job that keeps a key, or its flow, has changed. @param offsets  may use the key now */
  reviewKey(orderName: string, offsets: readonly number[]): void

  /** Begins to load the group if need be. @returns whether its messages can be changed now */
  prepare(): boolean
  /** Calls `run` as soon as they can, perhaps at once. */
  whenReady(run: () => void): void
  /** The same, after the members of an earlier leader have had their time to return. */
  whenMembersAreKnown(run: () => void): void

  // These need a ready group, and join its next record.

  /** Keeps messages from running, also in a later group of this name. */
  cancel(offsets: readonly number[]): void
  /** Ends the waits of failed messages. */
  retryNow(offsets: readonly number[]): void
  /** Moves the next attempt of a failed message. @returns false if it does not wait any more */
  retryAt(offset: number, dueMs: number): boolean
  /** Dispatches messages that are dead, or that the group has passed. */
  revive(offsets: readonly number[]): void
  /** @internal Takes the message of a suspended job back. @returns a function to call when that has committed */
  resume(offset: number): () => void
  /** Dead-letters the message of a queue's job that a child has failed. */
  failByChild(offset: number): void
  /** Forgets dead messages. */
  discard(offsets: readonly number[]): void
  /** Called when an update of a published job has committed. */
  handleUpdated(offset: number, changed: { readonly priority: boolean; readonly value: boolean }): void
}

/** A worker that saves: its delivery with the name that a run has for its client, or its receipt. */
export type Saver = (JobHolder & { readonly worker?: string }) | string

/** A member of a group. */
export interface Worker {
  /** Its subscription id. */
  readonly id: number
  readonly connection: Connection
  readonly process: string | undefined
  readonly isSilent: boolean
  /** Whether it sends BEGIN. */
  readonly reportsStarts: boolean
  has(offset: number): boolean
  /** Its first messages from an offset on, with the time at which it got each. */
  heldFrom(from: number, countMax: number): { readonly sinceMs: number }[]
}

/** A message that was dispatched, and is neither done nor dead. */
export type HandedState = { readonly failures: number } & (
  | {
      readonly state: 'inWork'
      readonly attempt: number
      readonly isStarted: boolean
      readonly member: Worker | undefined
    }
  | { readonly state: 'waiting'; readonly dueMs: number }
  | { readonly state: 'returned' }
)

/** Who has a message. */
export interface MessageHolder {
  /** Undefined also if a member of an earlier leader has it. */
  readonly member: Worker | undefined
  readonly isInWork: boolean
  /** Also true while it is not known what the members of an earlier leader have. */
  readonly mayBeInWork: boolean
  readonly isStarted: boolean
}

/** See {@link MessagesOfGroup.notesOf}. */
export interface MessageNotes {
  /** The group is loading, so that it may not know the holder. */
  readonly isLoading: boolean
  /** The group has it as unfinished. */
  readonly isNoted: boolean
  /** It was dispatched since the last record. */
  readonly isUnrecorded: boolean
  /** It waits for its dead letter. */
  readonly isDying: boolean
}

/** The error in a dead letter. */
export interface LetterError {
  readonly error: string | null
  readonly code: string | null
  readonly causes: string | null
  /** Whether `error` only says that the real one was lost in a restart. */
  readonly isForgotten: boolean
}

/** What holds up a message. */
export interface WaitCause extends Omit<JobWaitFacts, 'since' | 'heldBy'> {
  /**
   * For the reason `key`: the message that has the turn, or the row of the suspended job that keeps the key. For `busy`
   * and `limit`: a cancelled message that has the slot.
   */
  readonly behind?: number
}

/** Why some messages wait at one moment. */
export interface WaitFacts {
  /** Whether any message of the group may wait for a lost worker, for disk space or for memory. */
  readonly hasFault: boolean
  stateOf(offset: number): HandedState | undefined
  /** Whether it waits because its handler has asked for that. */
  isPostponed(offset: number): boolean
  /** What is still short, if the message was postponed for lack of capacity. */
  shortageOf(offset: number): 'disk' | 'memory' | undefined
  /** For a message in work: when its worker was last heard, if that worker is lost. */
  lostSinceMs(offset: number): number | undefined
  /** For a message that is due. Of several causes it is the one that an operator must end first. */
  causeOf(offset: number, traits: JobTraits, isNew: boolean): WaitCause
  /** A cancelled message that the worker still runs, if the group runs only such messages. */
  cancelledAt(worker: Worker): number | undefined
}
