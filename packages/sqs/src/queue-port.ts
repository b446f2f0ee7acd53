import type { AnswerOf, CheckedInputOf, SomeGroupSettings, TakenItem } from '@gomq/api/internal'
import type { GroupSettings } from '@gomq/protocol'

type Called = 'addJobs' | 'extendLeases' | 'settleMessages' | 'countJobs' | 'getJob'

/** The broker's queues, with the rights of one request's user. Each method may throw a `GomqError`. */
export interface QueuePort {
  /** Milliseconds since 1970. */
  nowMs(): number
  /** Runs an operation of the HTTP API. */
  call<Name extends Called>(name: Name, input: CheckedInputOf<Name>): AnswerOf<Name> | Promise<AnswerOf<Name>>
  /** Undefined: there is no such queue, or the user has no right to it. A change of settings makes a new object. */
  settingsOf(queue: string): GroupSettings | undefined
  /** The first names above `after`, in order, of the wanted queues that the user has a right to. */
  list(
    isWanted: (queue: string, settings: GroupSettings) => boolean,
    after: string,
    countMax: number,
  ): Promise<string[]>
  /** Makes a queue unless it exists. */
  create(queue: string, settings: SomeGroupSettings): Promise<void>
  change(queue: string, settings: SomeGroupSettings): Promise<void>
  /** Leases jobs. It never makes the queue, and takes nothing if the client has gone. */
  take(queue: string, max: number, waitMs: number, leaseMs: number): Promise<readonly TakenItem[]>
  /** Cancels all jobs, frees their keys and forgets their `dedupeId`s. */
  purge(queue: string): Promise<void>
  /** Deletes a queue although SQS clients poll it or hold its jobs. */
  delete(queue: string): Promise<void>
}
