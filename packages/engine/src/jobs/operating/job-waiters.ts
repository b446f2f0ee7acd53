import { GomqError, isJobEnd, type ListedJob } from '@gomq/protocol'
import type { Principal } from '../../access/principal.js'
import { Deadlines } from '../../collections/deadlines.js'
import type { EngineContext } from '../../context/engine-context.js'
import { JOB_CHECK_MS, READ_BYTES_MAX } from '../../limits.js'
import type { Timed } from '../../time/timed.js'
import { noLongerKept } from './job-refusals.js'
import type { JobReports, Report } from './job-reports.js'

/** A caller that waits for a job. */
export interface JobWaiter {
  readonly rowId: number
  readonly principal: Principal
  readonly user: string | null
  /** Whether it waits for the end and wants the result. Otherwise it waits for another version than `seen`. */
  readonly wantsResult: boolean
  readonly seen: string | null
  answer(job: ListedJob | GomqError): void
  /** Why the caller may no longer see the job; undefined if it may. */
  refusal(): GomqError | undefined
  /** Set by a reader of the output, which gets no result. Called in place of `answer` if that changes. @internal */
  handleOutput?(): void
  /** Called before that. True: the reader has got the change, and waits on. @internal */
  pushesOutput?(): boolean
}

/** Answers callers when their job has ended or changed, or when their time is up. They get only what has committed. */
export class JobWaiters implements Timed {
  readonly #context: EngineContext
  readonly #reports: JobReports
  readonly #byRowId = new Map<number, Set<JobWaiter>>()
  readonly #deadlines = new Deadlines<JobWaiter>()
  /** Those that wait for any change. A start or a failure is no record of the job, so they are polled. */
  readonly #polled = new Set<JobWaiter>()
  #pollMs = 0
  /** Those whose answer is due. They share their reads. */
  #due: { readonly waiter: JobWaiter; readonly report: Report }[] = []
  readonly #unanswered = new Set<JobWaiter>()

  constructor(context: EngineContext, reports: JobReports) {
    this.#context = context
    this.#reports = reports
  }

  get nextDeadlineMs(): number | undefined {
    const { nextMs } = this.#deadlines
    return this.#polled.size > 0 ? Math.min(nextMs!, this.#pollMs) : nextMs
  }

  /** @throws GomqError LIMIT_EXCEEDED */
  add(waiter: JobWaiter, waitMs: number, nowMs: number): void {
    const { budget } = this.#context
    const refusal = budget.capacities.waits.refusalOf(waiter.user, { count: 1, extraBytes: 0 })
    // A request that needs no read and no wait is answered at once, and holds nothing.
    if (refusal !== undefined && (waitMs > 0 || waiter.wantsResult)) throw refusal
    budget.waits.add(waiter.user, 1)
    this.#unanswered.add(waiter)
    if (this.#check(waiter, waitMs === 0)) return this.answerDue()
    this.#byRowId.set(waiter.rowId, (this.#byRowId.get(waiter.rowId) ?? new Set<JobWaiter>()).add(waiter))
    this.#deadlines.set(waiter, nowMs + waitMs)
    if (waiter.wantsResult) return
    if (this.#polled.size === 0) this.#pollMs = nowMs + JOB_CHECK_MS
    this.#polled.add(waiter)
  }

  /** Called when the job may have changed. {@link answerDue} must follow. */
  handleChanged(rowId: number): void {
    if (this.#byRowId.size > 0) for (const waiter of this.#byRowId.get(rowId) ?? []) this.#check(waiter, false)
  }

  /** Called when a change of the job's output has committed, before a later change of the job. @internal */
  handleOutput(rowId: number): void {
    for (const waiter of [...(this.#byRowId.get(rowId) ?? [])]) {
      if (waiter.handleOutput === undefined || waiter.pushesOutput?.()) continue
      this.#stopWaiting(waiter)
      if (this.#end(waiter)) waiter.handleOutput()
    }
  }

  /** Ends a wait without an answer. Does nothing if it has ended. @internal */
  remove(waiter: JobWaiter): void {
    this.#stopWaiting(waiter)
    this.#end(waiter)
  }

  /** Ends the waits of the callers that may no longer see their job. */
  handlePermissionsChanged(): void {
    for (const waiter of this.#unanswered) {
      const refusal = waiter.refusal()
      if (refusal === undefined) continue
      this.#stopWaiting(waiter)
      this.#answer(waiter, refusal)
    }
  }

  handleTick(nowMs: number): void {
    for (let waiter = this.#deadlines.takeDue(nowMs); waiter; waiter = this.#deadlines.takeDue(nowMs))
      this.#check(waiter, true)
    if (nowMs >= this.#pollMs) {
      this.#pollMs = nowMs + JOB_CHECK_MS
      for (const waiter of this.#polled) this.#check(waiter, false)
    }
    this.answerDue()
  }

  answerDue(): void {
    const due = this.#due
    if (due.length === 0) return
    this.#due = []
    this.#reports.complete(
      due.map(({ report }) => report),
      (jobs) => {
        // Each answer has a copy of its result. Many callers of one job get a large one in several turns.
        let bytes = 0
        for (const [i, job] of jobs.entries()) {
          if (job === undefined || bytes >= READ_BYTES_MAX) this.#due.push(due[i]!)
          else {
            if (!(job instanceof GomqError)) bytes += job.result?.byteLength ?? 0
            this.#answer(due[i]!.waiter, due[i]!.waiter.wantsResult ? job : statusOf(job, due[i]!.report))
          }
        }
        this.answerDue()
      },
    )
  }

  /** Fails all waiters, because this broker no longer leads. */
  clear(error: GomqError): void {
    this.#due = []
    for (const waiter of this.#unanswered) this.#answer(waiter, error)
  }

  /** @returns whether the wait is over */
  #check(waiter: JobWaiter, isLate: boolean): boolean {
    const { rowId, wantsResult, seen } = waiter
    const job = this.#context.jobs.committed(rowId)
    if (job !== undefined && wantsResult && !isLate && !isJobEnd(job.stage)) return false
    const report = job && this.#reports.report(waiter.principal, job, !waiter.handleOutput)
    if (!wantsResult && !isLate && report?.listed.version === seen) return false
    this.#stopWaiting(waiter)
    if (report !== undefined) this.#due.push({ waiter, report })
    else this.#answer(waiter, noLongerKept())
    return true
  }

  #stopWaiting(waiter: JobWaiter): void {
    this.#deadlines.delete(waiter)
    this.#polled.delete(waiter)
    const others = this.#byRowId.get(waiter.rowId)
    if (others?.delete(waiter) && others.size === 0) this.#byRowId.delete(waiter.rowId)
  }

  #answer(waiter: JobWaiter, job: ListedJob | GomqError): void {
    if (this.#end(waiter)) waiter.answer(job)
  }

  /** @returns false if the caller has its answer */
  #end(waiter: JobWaiter): boolean {
    if (!this.#unanswered.delete(waiter)) return false
    this.#context.budget.waits.add(waiter.user, -1)
    return true
  }
}

/** The result of a job that is done was read only to learn whether it is missing. */
function statusOf(job: ListedJob | GomqError, { listed }: Report): ListedJob | GomqError {
  if (listed.state !== 'done') return job
  return job instanceof GomqError ? listed : { ...job, result: null }
}
