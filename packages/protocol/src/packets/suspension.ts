import type { StoppingRule } from '../jobs/flows.js'
import { STEP_NAME_LENGTH_MAX } from '../jobs/steps.js'
import { addedLater, bool, bytes, type Field, integer, list, nullable, oneOf, text, u32 } from './field.js'
import { JOB_AFTER_MAX, JOB_NAME_BYTES_MAX, JOB_STEPS_MAX } from './job.js'
import { tuple } from './tuple.js'

/** The most jobs that one transaction suspends. */
export const SUSPENSIONS_MAX = 1_000

/** A named step for which a job suspends: a call of children, or a sleep. */
export interface WaitingStep {
  readonly name: string
  /** The indexes of a call's children in `after`. */
  readonly children: number[]
  /** For a sleep: its end, as the `delay` of a batch. Nil for a call. */
  readonly delay: number | null
}

/** What a suspended job waits for, and where it goes on. */
export interface SuspensionTerms {
  /** The ids of its children: jobs of the same transaction, or those that the broker knows. May be empty. */
  readonly after: string[]
  /** As in `BatchJobs`. */
  readonly borrowed: number[]
  readonly onChildFailure: StoppingRule | null
  /** As msgpack; nil: the job keeps the one that it has. */
  readonly checkpoint: Uint8Array | null
  /** Whether the job keeps its key and its name until it ends. Missing: only if it has none, or keeps them already. */
  readonly exclusive?: boolean | null | undefined
  /**
   * The broker stores these steps with the suspension, and the job waits for the longest sleep too. With any list, the
   * job keeps its earlier children that are done, ahead of `after`, because they have the results of earlier calls.
   */
  readonly steps?: WaitingStep[] | null | undefined
}

/** Ends the attempt at a job of a queue, and makes the job `blocked`. */
export interface Suspension extends SuspensionTerms {
  readonly subscriptionId: number
  readonly dispatchId: number
  readonly offset: number
}

const counter = integer(0, Number.MAX_SAFE_INTEGER)

const waitingStep = tuple<WaitingStep>({
  name: text(STEP_NAME_LENGTH_MAX),
  children: list(integer(0, JOB_AFTER_MAX), JOB_AFTER_MAX),
  delay: nullable(counter),
})

/** The {@link Suspension suspensions} of a transaction. */
export const suspensionsField: Field<Suspension[]> = list(
  tuple<Suspension>({
    subscriptionId: u32,
    dispatchId: counter,
    offset: counter,
    after: list(text(JOB_NAME_BYTES_MAX), JOB_AFTER_MAX),
    borrowed: list(integer(0, JOB_AFTER_MAX), JOB_AFTER_MAX),
    onChildFailure: nullable(oneOf('wait', 'fail')),
    checkpoint: nullable(bytes),
    exclusive: addedLater(bool),
    steps: addedLater(list(waitingStep, JOB_STEPS_MAX)),
  }),
  SUSPENSIONS_MAX,
)

/** Upper bound for the bytes of these steps, in a packet and as records. */
export function bytesOfWaitingSteps(steps: SuspensionTerms['steps']): number {
  return steps?.reduce((sum, { name, children }) => sum + 64 + 3 * name.length + 26 * children.length, 0) ?? 0
}
