import { DELAY_MS_MAX, delayFrom, type Step, type SuspensionTerms, type WaitingStep } from '@gomq/protocol'
import { newJobId } from '../jobs/job-ids.js'
import { checkChildren, type SuspendOptions } from '../jobs/suspend-options.js'
import { checkNames } from '../options/option-names.js'
import { refuse } from '../options/option-rules.js'
import { type Duration, millisecondsOf, type Time, withoutTemporal } from '../options/temporal.js'
import { type PreparedJob, whenChecked } from './prepared-job.js'

/** Options of `job.sleep`, and of `job.call` with several children. */
export type WaitOptions = Pick<SuspendOptions, 'exclusive'>

/** Options of `job.call` with one child. */
export interface CallOptions extends WaitOptions {
  /**
   * Gets the id of the child, and returns a job that is stored with it, such as the mail that asks for an approval. The
   * call neither returns that job's result, nor fails with it.
   */
  readonly notify?: ((id: string) => PreparedJob) | undefined
}

/** A call or a sleep that is not stored yet. */
export interface StepWait extends WaitOptions {
  readonly name: string
  readonly children: readonly PreparedJob[]
  readonly notice?: PreparedJob | undefined
  readonly delay: number | null
}

/** A suspension, with the jobs that it adds behind those of its `after`. */
export type StepSuspension = readonly [terms: SuspensionTerms, added: readonly PreparedJob[]]

/** @throws GomqError INVALID_ARGUMENT */
export async function callOf(
  name: string,
  given: PreparedJob | PreparedJob[],
  options: CallOptions,
): Promise<StepWait> {
  const { notify, exclusive } = checkNames('call', options, ['exclusive', 'notify'])
  const jobs = Array.isArray(given) ? [...given] : [given]
  const wait = { name, children: checkChildren(jobs), exclusive: exclusiveIn(exclusive), delay: null }
  await whenChecked(jobs)
  if (notify == null) return wait
  if (typeof notify !== 'function') refuse('notify', notify, 'a function that returns a job, as queue.prepare does')
  if (Array.isArray(given) || (given.unique ?? given.dedupeId) != null)
    refuse('notify', notify, 'none, unless the call has one child, without unique and dedupeId')
  const id = newJobId()
  const notice = notify(id)
  await whenChecked([notice])
  return { ...wait, children: [{ ...wait.children[0]!, '~id': id }], notice: checkChildren([notice])[0] }
}

/** @throws GomqError INVALID_ARGUMENT */
export function sleepOf(name: string, time: Duration | Time, options: WaitOptions): StepWait {
  const { exclusive } = checkNames('sleep', options, ['exclusive'])
  const ms = millisecondsOf('the time of a sleep', time)
  if (typeof ms === 'number' ? !(ms >= 0 && ms <= DELAY_MS_MAX) : typeof ms !== 'object' || ms === null)
    refuse(
      'the time of a sleep',
      time,
      'milliseconds from 0 to ten years, a Date, or a duration or instant of Temporal',
    )
  const delay = delayFrom(typeof ms === 'number' ? { delayMs: ms } : withoutTemporal({ deliverAt: ms }), Date.now())
  return { name, children: [], exclusive: exclusiveIn(exclusive), delay: delay ?? 0 }
}

/** The suspension for the calls and sleeps of one tick. The job runs again even if a child fails. */
export function suspensionFor(waits: readonly StepWait[]): StepSuspension {
  const steps = numbered(waits.map(({ name, children, delay }) => ({ name, count: children.length, delay })))
  const added = [...waits.flatMap(({ children }) => children), ...waits.flatMap(({ notice }) => notice ?? [])]
  return [{ ...termsOf(waits), after: [], onChildFailure: null, steps }, added]
}

/**
 * The suspension of a job whose handler has not caught the failure of these calls. It becomes a parent that its child
 * fails, so its retry retries that child. The calls are stored anew, without their failure.
 */
export function suspensionToFail(calls: readonly (Step & WaitOptions)[]): StepSuspension {
  const steps = numbered(calls.map(({ name, children }) => ({ name, count: children.length, delay: null })))
  return [{ ...termsOf(calls), after: calls.flatMap(({ children }) => children), onChildFailure: 'fail', steps }, []]
}

function termsOf(waits: readonly WaitOptions[]) {
  const stated = waits.flatMap(({ exclusive }) => exclusive ?? [])
  return { borrowed: [], checkpoint: null, exclusive: stated.length === 0 ? undefined : stated.includes(true) }
}

/** Gives each step the indexes of its children, which follow those of the step before. */
function numbered(steps: readonly { name: string; count: number; delay: number | null }[]): WaitingStep[] {
  let next = 0
  return steps.map(({ name, count, delay }) => ({ name, children: Array.from({ length: count }, () => next++), delay }))
}

function exclusiveIn(exclusive: unknown): boolean | undefined {
  if (exclusive != null && typeof exclusive !== 'boolean') refuse('exclusive', exclusive, 'true or false')
  return exclusive ?? undefined
}
