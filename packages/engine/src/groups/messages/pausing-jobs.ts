import { offsetsOf } from '../../collections/flat-ranges.js'
import type { JobsOfGroup } from '../../job-table/job-port.js'
import { type BackOfQueue, LAST_MS } from './back-of-queue.js'

/** A job keeps its place for this many pauses in a row. Then a later job gets a try, and the count begins again. */
const PAUSES_IN_PLACE = 10

interface PausingJobsPort {
  readonly jobs: JobsOfGroup
  readonly back: BackOfQueue
  /** Takes a message out of the ready queue. @returns whether it was there */
  takeOut(offset: number): boolean
  /** Puts a message into the ready queue, at its own place. */
  requeue(offset: number): void
}

/** How far the latest try of an {@link Inquiry} has come. */
type Try =
  /** The next job that starts gets it. The pausing jobs let it pass: see {@link PausingJobs.yieldsTurn}. */
  | { readonly is: 'wanted' }
  /** No try is wanted or under way, as when no later job could take one. */
  | { readonly is: 'dropped' }
  /** This job has got it. It has _got through_ when it is done or dead: either way, no outage has made it pause. */
  | { readonly is: 'given'; readonly offset: number }
  /** This job has got it, and has paused too. It may still get through in a later run. */
  | { readonly is: 'paused'; readonly offset: number }

/** The tries among the jobs of one priority and tenant. It lasts until all jobs that have caused one have finished. */
interface Inquiry {
  /** Stands for the priority and the tenant. */
  readonly id: string
  /** The jobs that have paused so often that they have caused a try. It is never empty. */
  readonly pausers: Set<number>
  /** Pausing jobs up to this offset have had their try, or have caused one. They let the next try pass. */
  triedUpTo: number
  try: Try
  /** The jobs that have paused once since the job of the latest try has got through. */
  readonly pausedSinceSuccess: Set<number>
  /** The jobs that this class has sent to the back. */
  readonly atBack: Set<number>
}

/**
 * Keeps a job that always pauses from stopping its queue. A handler pauses its queue or tenant, for example at a 429,
 * and its job then runs first again. That is right in an outage, in which the order must stay. But if only this job is
 * bad, no other would ever run. The broker cannot see which is the case, so now and then it gives a later job a _try_.
 *
 * Example: the jobs 1 to 4 wait in this order. Each digit below is one run of that job. A run ends with a pause, unless
 * it is marked with `*`, which means that the job has finished.
 *
 *     an outage   1 1 1 ... 2 1 1 1 ... 3 1 1   1* 2* 3* 4*
 *     1 is bad    1 1 1 ... 2* 1 1 3* 4* 1 1
 *
 * After its 11th pause in a row, job 1 steps back, and job 2 gets the try. The 21st and 31st pause cause tries too.
 *
 * - In the outage job 2 pauses too, so job 1 gets its place again. Ten pauses later job 3 gets the next try, because
 *   job 2 might be a second bad job. When the outage ends, the jobs finish in their order.
 * - If only job 1 is bad, job 2 gets through. Job 1 then runs twice more. When it has paused both times, it goes to the
 *   back of the queue, and jobs 3 and 4 run. It gets its place again when a job pauses that has had no try.
 *
 * Only the count of pauses is stored, so a new leader gives the first try to job 2 again. Jobs are named by the offsets
 * of their messages.
 */
export class PausingJobs {
  readonly #port: PausingJobsPort
  readonly #inquiries = new Map<string, Inquiry>()
  readonly #byPauser = new Map<number, Inquiry>()
  /** The inquiries whose try is `wanted`. Only {@link #setTry} changes this. */
  readonly #wantingTry = new Set<Inquiry>()

  constructor(port: PausingJobsPort) {
    this.#port = port
  }

  /** Whether messages must be dispatched one by one, with {@link yieldsTurn} and {@link handleDispatched}. */
  get awaitsTry(): boolean {
    return this.#wantingTry.size > 0
  }

  /** Must be called when the pause of a job has ended. @returns whether the job goes to the back */
  handleDue(offset: number): boolean {
    const { jobs } = this.#port
    const inquiry = this.#inquiryOf(offset)
    if (inquiry?.try.is === 'given' || inquiry?.try.is === 'paused') {
      const tried = inquiry.try.offset
      if (!jobs.hasOpen(tried, tried + 1)) return this.#handlePauseAfterSuccess(inquiry, offset)
      if (tried === offset) this.#setTry(inquiry, { is: 'paused', offset })
    }
    const pauses = jobs.pausesInRowAt(offset)
    if (pauses > PAUSES_IN_PLACE && pauses % PAUSES_IN_PLACE === 1) this.#askForTry(offset)
    return false
  }

  /**
   * Must be called for the job that would start next. If it must let a try pass, this moves it to the back until that
   * try has started.
   * @returns whether it was moved
   */
  yieldsTurn(offset: number): boolean {
    const { jobs, back, takeOut } = this.#port
    const inquiry = this.#wantingTryOf(offset)
    if (inquiry === undefined || offset > inquiry.triedUpTo || jobs.pausesInRowAt(offset) === 0) return false
    if (!takeOut(offset)) return false
    inquiry.atBack.add(offset)
    // With the latest possible due time it waits behind all others, also behind those that are added later.
    back.add(offset, LAST_MS)
    return true
  }

  /** Must be called for a job that goes to a worker. @returns whether its run is a try */
  handleDispatched(offset: number): boolean {
    const inquiry = this.#wantingTryOf(offset)
    if (inquiry !== undefined) this.#noteTry(inquiry, { is: 'given', offset })
    return inquiry !== undefined
  }

  /** A job that its worker has only fetched, or has handed over, has not had its try. So the try is wanted again. */
  handleReleased(from: number, to: number): void {
    if (this.#inquiries.size === 0) return
    for (const offset of offsetsOf([from, to])) {
      const inquiry = this.#inquiryOf(offset)
      if (inquiry?.try.is !== 'given' || inquiry.try.offset !== offset) continue
      // The job counts as untried again, so it may get the same try once more.
      inquiry.triedUpTo = offset - 1
      this.#setTry(inquiry, { is: 'wanted' })
    }
  }

  /**
   * Must be called for the jobs that leave the back because a worker has nothing else to do. If one of them was letting
   * a try pass, no later job is left that could take it. Then the tries begin a new round: in the example, job 2 gets
   * the try that follows the one of job 4.
   */
  handleLeftBack(offsets: readonly number[]): void {
    if (!this.awaitsTry) return
    for (const inquiry of new Set(offsets.map((offset) => this.#wantingTryOf(offset)))) {
      if (inquiry === undefined || !offsets.some((offset) => inquiry.atBack.has(offset))) continue
      const first = [...inquiry.pausers].reduce((a, b) => Math.min(a, b))
      // If even a new round has found no job behind the first pauser, there is none, and the try is dropped.
      if (inquiry.triedUpTo <= first) this.#setTry(inquiry, { is: 'dropped' })
      inquiry.triedUpTo = first
      this.#restorePlaces(inquiry)
    }
  }

  /** Forgets the jobs in [from, to), which are done or dead. */
  forget(from: number, to: number): void {
    if (this.#inquiries.size === 0) return
    for (const offset of offsetsOf([from, to])) {
      const inquiry = this.#byPauser.get(offset)
      this.#byPauser.delete(offset)
      if (!inquiry?.pausers.delete(offset) || inquiry.pausers.size > 0) continue
      this.#inquiries.delete(inquiry.id)
      this.#setTry(inquiry, { is: 'dropped' })
      this.#restorePlaces(inquiry)
    }
  }

  /** A job has paused, although the job of the latest try has got through. @returns whether it goes to the back */
  #handlePauseAfterSuccess(inquiry: Inquiry, offset: number): boolean {
    // A job that has had no try pauses, so a new outage may have started. Its run counts as a try that has paused.
    if (offset > inquiry.triedUpTo) this.#noteTry(inquiry, { is: 'paused', offset })
    // One pause proves nothing: with several slots, that run may have started in an outage that ended before the try.
    else if (!inquiry.pausedSinceSuccess.has(offset)) inquiry.pausedSinceSuccess.add(offset)
    else inquiry.atBack.add(offset)
    return inquiry.atBack.has(offset)
  }

  /** @param offset  of the job that has paused too often */
  #askForTry(offset: number): void {
    const id = this.#port.back.lineIdOf(offset)
    // The job belongs to another inquiry if its priority or the queue's fair shares have changed. It leaves that one.
    if (this.#byPauser.get(offset)?.id !== id) this.forget(offset, offset + 1)
    const inquiry = this.#inquiries.get(id) ?? newInquiry(id)
    inquiry.pausers.add(offset)
    inquiry.triedUpTo = Math.max(inquiry.triedUpTo, offset)
    this.#inquiries.set(id, inquiry)
    this.#byPauser.set(offset, inquiry)
    this.#setTry(inquiry, { is: 'wanted' })
  }

  #noteTry(inquiry: Inquiry, started: Extract<Try, { readonly offset: number }>): void {
    this.#setTry(inquiry, started)
    inquiry.triedUpTo = Math.max(inquiry.triedUpTo, started.offset)
    inquiry.pausedSinceSuccess.clear()
    this.#restorePlaces(inquiry)
  }

  #setTry(inquiry: Inquiry, next: Try): void {
    inquiry.try = next
    if (next.is === 'wanted') this.#wantingTry.add(inquiry)
    else this.#wantingTry.delete(inquiry)
  }

  /** Takes the jobs that this class has sent to the back to their own places again. */
  #restorePlaces({ atBack }: Inquiry): void {
    for (const offset of atBack) if (this.#port.back.delete(offset)) this.#port.requeue(offset)
    atBack.clear()
  }

  /** The inquiry for the priority and tenant of a job, if there is one. */
  #inquiryOf(offset: number): Inquiry | undefined {
    return this.#inquiries.size === 0 ? undefined : this.#inquiries.get(this.#port.back.lineIdOf(offset))
  }

  /** Like {@link #inquiryOf}, but only if it wants a try. */
  #wantingTryOf(offset: number): Inquiry | undefined {
    const inquiry = this.#inquiryOf(offset)
    return inquiry?.try.is === 'wanted' ? inquiry : undefined
  }
}

function newInquiry(id: string): Inquiry {
  return {
    id,
    pausers: new Set(),
    triedUpTo: 0,
    try: { is: 'dropped' },
    pausedSinceSuccess: new Set(),
    atBack: new Set(),
  }
}
