import type {
  JobUpdate,
  ListedJob,
  OutputWrite,
  ReportedOutcome,
  RetryDelays,
  SuspensionTerms,
  TenantSettings,
} from '@gomq/protocol'
import type { HeldMessage } from '../../session/groups/membership.js'
import type { PackedResult } from '../../session/groups/settlements.js'
import type { TransactedMessage } from '../../session/publishing/transacted-message.js'
import type { ChildJob } from '../jobs/suspend-options.js'

/** What a message needs to know about its group. */
export interface GroupTraits {
  readonly ackTimeoutMs?: number | undefined
  readonly retry?: RetryDelays | undefined
  readonly maxAttempts?: number | undefined
  /** How many earlier attempts of the message do not count against that. */
  readonly interruptions?: number | undefined
  /** @internal How often the job was postponed; undefined: never. */
  readonly postponements?: number | undefined
  /** @internal A number that differs after each suspension of the job; undefined: it has not suspended. */
  readonly suspension?: number | undefined
  /** Undefined: the group has no tenants. */
  readonly tenantsBy: TenantSettings['by'] | undefined
}

/** The part of {@link HeldMessage} that a message needs. A handler's thread has only this part. */
export interface HeldState extends Pick<HeldMessage, 'isSettled' | 'isDying' | 'lostBy' | 'cancelledBy' | 'onLost'> {
  readonly dispatch: { readonly attempt: number }
}

/** What a message of a group needs from its subscription. */
export interface GroupMessageOwner<Held extends HeldState = HeldMessage> {
  /** Name of the group. A handler in a thread does not know it. */
  group?(): string
  /** Acknowledges the message without waiting for the broker's answer. */
  acknowledge(held: Held, result?: PackedResult): void
  /** Reports the outcome of the message. Resolves when the broker has stored it. An unhandled rejection is ignored. */
  settle(held: Held, outcome: ReportedOutcome, result?: PackedResult): Promise<void>
  /** Largest result of a job, in bytes. */
  resultBytesMax(): number
  /** Reports the encoded progress of a job. */
  progress(held: Held, value: Uint8Array): void
  /** Adds a line to the log of a job. */
  log?(held: Held, line: string): void
  /** Adds to the cost of the attempt. @internal */
  charge?(held: Held, cost: number): void
  /** Stores the value or checkpoint of a running job. In a thread it resolves as `QueueJob.saveWith` does. */
  save?(held: Held, jobId: string, update: JobUpdate): Promise<{ readonly value: unknown } | undefined>
  /** Stores chunks of a running job's output. @internal */
  write?(held: Held, jobId: string, output: OutputWrite): Promise<unknown>
  /** In a thread, in place of `write`: passes a chunk to the main thread, which buffers it. @internal */
  passChunk?(chunk: PackedResult): Promise<void>
  /** Commits a transaction that suspends this job, and adds these children. @internal */
  commit?(message: TransactedMessage, children: readonly ChildJob[]): Promise<unknown>
  /** In a thread, in place of `commit`: lets the main thread suspend the job. @internal */
  passSuspension?(terms: SuspensionTerms, children: readonly ChildJob[]): Promise<void>
  /** Lets no worker get a job that is about to be released, until the returned function is called or for `ms`. */
  hold?(held: Held, jobId: string, ms: number): () => void
  /** Asks for the jobs that a job has waited for, from an index on. */
  children(jobId: string, from: number): Promise<readonly (ListedJob | null)[]>
  /** Extends the deadline to at least `ms` milliseconds from now; undefined means the group's `ackTimeoutMs`. */
  extend(held: Held, ms: number | undefined): void
  traits(held: Held): GroupTraits
  /**
   * Wraps the message so that a transaction can acknowledge it.
   *
   * @throws GomqError INVALID_ARGUMENT  the message cannot be part of a transaction
   */
  transacted(held: Held, result?: PackedResult): TransactedMessage
}
