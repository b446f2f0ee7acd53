import type { JobUpdate, PackedResult, ReportedOutcome, SuspensionTerms, TenantSettings } from '@gomq/protocol'
import type { TransactedMessage } from '../../session/publishing/transacted-message.js'
import type { ChildJob } from '../jobs/suspend-options.js'
import { numberOf, refuse } from '../options/option-rules.js'
import type { JobSteps, StepsPort } from '../steps/job-steps.js'
import type { Message } from '../subscribing/message.js'
import type { WatchedCall } from './watched-call.js'

/** What a message needs to know about its group. */
export interface GroupTraits {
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

/** What an attempt reads of the object that the program has got. */
export interface AttemptedMessage extends Message {
  readonly jobId: string | undefined
}

/** What a message of a group asks of its attempt: an `Attempt`, or in a handler's thread a `ThreadAttempt`. */
export interface AttemptCalls extends StepsPort {
  /** 1 for the first attempt. */
  readonly number: number
  /** Undefined in a thread. */
  readonly group: string | undefined
  readonly traits: GroupTraits
  readonly signal: AbortSignal
  /** The first decision of the program or its worker; undefined if there is none yet. */
  readonly outcome: ReportedOutcome['kind'] | undefined
  /** Whether the message needs no outcome any more. Its outcome may not be sent yet. */
  readonly isSettled: boolean
  /** The last checkpoint that is stored, as msgpack. */
  readonly checkpoint: Uint8Array | undefined
  /** Undefined until the handler takes a named step. */
  steps: JobSteps | undefined

  /** If the result has no value, the job is done without one. */
  ack(result: PackedResult | undefined): Promise<void>
  fail(kind: 'retry' | 'dead', delayMs: number | null, reason: unknown): Promise<void>
  /** Releases or postpones the message. */
  requeue(outcome: ReportedOutcome): Promise<void>
  suspend(terms: SuspensionTerms, children: readonly ChildJob[]): Promise<void>
  /** Notes a call that is meant to settle the message, and may fail to, or a save that was refused. */
  watch(call: WatchedCall<unknown>): void
  /** Wraps the message so that a transaction can acknowledge it. */
  transacted(result?: unknown): TransactedMessage
  /** Wraps the message so that a transaction can suspend its job. */
  suspending(terms: SuspensionTerms): TransactedMessage

  /**
   * Tells the program to stop working on the message.
   * @param hasFailed  whether the attempt has failed, so that the program can no longer settle the message
   */
  abort(reason: unknown, hasFailed?: boolean): void
  extend(ms: number | undefined): Promise<void>
  progress(value: Uint8Array): void
  log(line: string): void
  charge(cost: number): void

  /** An unhandled rejection is ignored, because the attempt fails with it or has ended. */
  write(chunk: PackedResult): Promise<void>
  saveCheckpoint(checkpoint: Uint8Array): Promise<void>
  /** @returns in a thread, what the schema has made of the value */
  saveValue(update: JobUpdate): Promise<{ readonly value: unknown } | undefined>
  /** Notes a save that waits for its schema, so that no decision passes it. */
  expectSave(save: Promise<unknown>): void
}

/** Checks the argument of `extend`. @throws GomqError INVALID_ARGUMENT */
export function wantedMsOf(ms: number | undefined): number | undefined {
  if (ms !== undefined && !(numberOf(ms) > 0)) refuse('the time', ms, 'milliseconds above 0, or Infinity')
  return ms === undefined ? ms : Number(ms)
}
