import type { AnswerOf, CheckedInputOf, SomeGroupSettings, TakenItem } from '@gomq/api'
import type { GroupSettings, Headers } from '@gomq/protocol'

type Called = 'addJobs' | 'extendLeases' | 'settleMessages' | 'countJobs' | 'getJob'

/** From a job's headers: its destination, its headers there, and the job that it is a copy of. @throws SqsError */
export type MoveRoute = (headers: Headers) => {
  readonly queue: string
  readonly headers: Headers
  readonly originalId: string
}

/** A message move task, as `ListMessageMoveTasks` shows it. */
export interface MoveTask {
  readonly TaskHandle: string
  readonly SourceArn: string
  readonly DestinationArn: string | undefined
  readonly MaxNumberOfMessagesPerSecond: number | undefined
  readonly StartedTimestamp: number
  readonly ApproximateNumberOfMessagesToMove: number
  ApproximateNumberOfMessagesMoved: number
  Status: 'RUNNING' | 'COMPLETED' | 'CANCELLING' | 'CANCELLED' | 'FAILED'
  FailureReason?: string
}

/** The broker's queues, with the permissions of one request's user. Each method may throw a `GomqError`. */
export interface QueuePort {
  /** Milliseconds since 1970. */
  nowMs(): number
  /** Runs an operation of the HTTP API. */
  call<Name extends Called>(name: Name, input: CheckedInputOf<Name>): AnswerOf<Name> | Promise<AnswerOf<Name>>
  /**
   * Undefined: there is no such queue, or the user has no permission to it. A change of settings makes a new object.
   */
  settingsOf(queue: string): GroupSettings | undefined
  /** The settings that a queue would have if none were pinned. Only for a queue that `settingsOf` has just found. */
  settingsWithoutPins(queue: string): GroupSettings
  /**
   * Stores a redrive policy in place of one whose `maxReceiveCount` release 0.8.0 may have overwritten, if the user may
   * set it.
   * @returns false if the stored count is the one that a client gave; nothing changes then
   */
  restorePolicy(queue: string, policy: string): Promise<boolean>
  /** The first names above `after`, in order, of the wanted queues that the user has a permission to. */
  list(
    isWanted: (queue: string, settings: GroupSettings) => boolean,
    after: string,
    countMax: number,
  ): Promise<string[]>
  /** Whether only readers of events have used the queue. Only for a queue that `settingsOf` has just found. */
  isProvisional(queue: string): boolean
  /** Makes a queue unless it exists and is not provisional. */
  create(queue: string, settings: SomeGroupSettings): Promise<void>
  change(queue: string, settings: SomeGroupSettings): Promise<void>
  /**
   * Leases jobs. It never makes the queue, and takes nothing if the client has gone.
   * @param key  a repeat with this key gets the same leases
   */
  take(queue: string, max: number, waitMs: number, leaseMs: number, key?: string): Promise<readonly TakenItem[]>
  /**
   * Ends the job of a receipt that `settleMessages` has answered with `MESSAGE_REASSIGNED`.
   * @param evenIfHeld  false: a job stays with another worker that has it
   * @returns whether the job gets no further attempt
   */
  finishLate(queue: string, receipt: string, evenIfHeld: boolean): Promise<boolean>
  /** The move tasks of a queue that the user manages, the newest first. The caller changes the list. */
  moveTasksOf(queue: string): MoveTask[]
  /**
   * Moves some of the oldest waiting jobs, also after the request is answered.
   * @param labelsAfter  labels of the queue that are stored together with a move of so many jobs
   * @returns how many; 0: none is left
   */
  move(
    queue: string,
    countMax: number,
    route: MoveRoute,
    labelsAfter: (count: number) => Record<string, string>,
  ): Promise<number>
  sleep(ms: number): Promise<void>
  /** Cancels all jobs, frees their keys and forgets their `dedupeId`s. */
  purge(queue: string): Promise<void>
  /** Deletes a queue although SQS clients poll it or hold its jobs. */
  delete(queue: string): Promise<void>
}
