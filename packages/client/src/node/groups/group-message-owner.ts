import type { JobUpdate, ListedJob, OutputPage, OutputWrite, PackedResult, ReportedOutcome } from '@gomq/protocol'
import type { HeldMessage, PausedOutcome } from '../../session/groups/membership.js'
import type { TransactedMessage } from '../../session/publishing/transacted-message.js'
import type { ChildJob } from '../jobs/suspend-options.js'
import type { GroupTraits } from './attempt-calls.js'

/** What an attempt needs from its subscription. */
export interface GroupMessageOwner {
  /** Name of the group. */
  group(): string
  /** Acknowledges the message without waiting for the broker's answer. */
  acknowledge(held: HeldMessage, result?: PackedResult): void
  /** Reports the outcome of the message. Resolves when the broker has stored it. An unhandled rejection is ignored. */
  settle(held: HeldMessage, outcome: ReportedOutcome, result?: PackedResult): Promise<void>
  /** See `Membership.pause`. Resolves when the pause holds for all workers. */
  pause(held: HeldMessage, outcome: PausedOutcome): Promise<void>
  /** Largest result of a job, in bytes. */
  resultBytesMax(): number
  /** Reports the encoded progress of a job. */
  progress(held: HeldMessage, value: Uint8Array): void
  /** Adds a line to the log of a job. */
  log(held: HeldMessage, line: string): void
  /** Adds to the cost of the attempt. */
  charge(held: HeldMessage, cost: number): void
  /** Stores the value or checkpoint of a running job. */
  save(held: HeldMessage, jobId: string, update: JobUpdate): Promise<unknown>
  /** Stores chunks of a running job's output. */
  write(held: HeldMessage, jobId: string, output: OutputWrite): Promise<unknown>
  /** Commits a transaction that suspends this job, and adds these children. */
  commit(message: TransactedMessage, children: readonly ChildJob[]): Promise<unknown>
  /** Asks for the jobs that a job has waited for, from an index on. */
  children(jobId: string, from: number): Promise<readonly (ListedJob | null)[]>
  /** Asks for the records of a job's steps behind a cursor. */
  steps(jobId: string, seen: string | null): Promise<OutputPage>
  /** Extends the deadline to at least `ms` milliseconds from now; undefined means the group's `ackTimeoutMs`. */
  extend(held: HeldMessage, ms: number | undefined): void
  traits(held: HeldMessage): GroupTraits
  /** Wraps the message so that a transaction can acknowledge it. */
  transacted(held: HeldMessage, result?: PackedResult): TransactedMessage
}
