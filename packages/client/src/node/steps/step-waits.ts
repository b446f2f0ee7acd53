import { DELAY_MS_MAX, delayFrom, type NewWait, type Step, type SuspensionTerms, termsOfWaits } from '@gomq/protocol'
import { newJobId } from '../jobs/job-ids.js'
import { childrenIn } from '../jobs/job-options.js'
import { checkChildren, type SuspendOptions } from '../jobs/suspend-options.js'
import { checkNames } from '../options/option-names.js'
import { refuse } from '../options/option-rules.js'
import { type Duration, millisecondsOf, type Time, withoutTemporal } from '../options/temporal.js'
import { checkOf, type PreparedJob } from './prepared-job.js'

/** What `job.call` waits for: a new job, or one that exists, as `queue.add` and `queue.job` return it. */
export type CalledJob<Result = unknown> = PreparedJob<Result> | { readonly id: string; result(): Promise<Result> }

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
export interface StepWait extends NewWait<PreparedJob>, WaitOptions {
  /** The ids of the children that `add` has answered with `isDuplicate`. They belong to other flows. */
  readonly duplicates?: readonly string[]
}

/** A suspension, with the jobs that it adds behind those of its `after`. */
export type StepSuspension = readonly [terms: SuspensionTerms, added: readonly PreparedJob[]]

/** @throws GomqError INVALID_ARGUMENT */
export async function callOf(name: string, given: CalledJob | CalledJob[], options: CallOptions): Promise<StepWait> {
  const { notify, exclusive } = checkNames('call', options, ['exclusive', 'notify'])
  const children = await Promise.all([given].flat().map(childOf))
  const duplicates = [given].flat().flatMap((job) => (Object(job).isDuplicate ? Object(job).id : []))
  const wait = { name, children, duplicates, exclusive: exclusiveIn(exclusive), delay: null }
  if (notify == null) return wait
  const [child] = children
  if (typeof notify !== 'function') refuse('notify', notify, 'a function that returns a job, as queue.prepare does')
  if (Array.isArray(given) || typeof child !== 'object' || (child.unique ?? child.dedupeId) != null)
    refuse('notify', notify, 'none, unless the call has one new child, without unique and dedupeId')
  const id = newJobId()
  return { ...wait, children: [{ ...child, '~id': id }], notice: await checked(notify(id)) }
}

function childOf(job: CalledJob): Promise<PreparedJob> | string {
  if (typeof Object(job).then === 'function') refuse('the child', job, 'a job from queue.prepare, and not from add')
  return 'result' in Object(job) ? childrenIn([job as never], undefined).after[0]! : checked(job as PreparedJob)
}

async function checked(job: PreparedJob): Promise<PreparedJob> {
  await checkOf(job)
  return checkChildren([job])[0]!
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
  const { after, steps, added } = termsOfWaits(waits)
  const stated = waits.flatMap(({ exclusive }) => exclusive ?? [])
  const exclusive = stated.length === 0 ? undefined : stated.includes(true)
  const duplicates = new Set(waits.flatMap((wait) => wait.duplicates ?? []))
  const borrowed = after.flatMap((id, i) => (duplicates.has(id) ? i : []))
  return [{ after, borrowed, onChildFailure: null, checkpoint: null, exclusive, steps }, added]
}

/**
 * The suspension of a job whose handler has not caught the failure of these calls. It becomes a parent that its child
 * fails, so its retry retries that child. The calls are stored anew, without their failure.
 */
export function suspensionToFail(calls: readonly (Step & WaitOptions)[]): StepSuspension {
  const [terms] = suspensionFor(calls.map((call) => ({ ...call, delay: null })))
  return [{ ...terms, onChildFailure: 'fail' }, []]
}

function exclusiveIn(exclusive: unknown): boolean | undefined {
  if (exclusive != null && typeof exclusive !== 'boolean') refuse('exclusive', exclusive, 'true or false')
  return exclusive ?? undefined
}
