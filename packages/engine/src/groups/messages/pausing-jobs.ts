import { offsetsOf } from '../../collections/flat-ranges.js'
import type { JobsOfGroup } from '../../job-table/job-port.js'
import { type BackOfQueue, LAST_MS } from './back-of-queue.js'

/** A job keeps its place for this many pauses in a row. Then a later job gets a probe, and the count begins again. */
const PAUSES_IN_PLACE = 10

interface PausingJobsPort {
  readonly jobs: JobsOfGroup
  readonly back: BackOfQueue
  /** Takes a message out of the ready queue. @returns whether it was there */
  takeOut(offset: number): boolean
  /** Puts a message into the ready queue, at its own place. */
  requeue(offset: number): void
}

/** How far the latest probe of an {@link Probing} has come. */
type Probe =
  /** The next job that starts gets it. The pausing jobs let it pass: see {@link PausingJobs.yieldsTurn}. */
  | { readonly is: 'wanted' }
  /** No probe is wanted or under way, as when no later job could take one. */
  | { readonly is: 'dropped' }
  /** This job has got it. It has _got through_ when it is done or dead: either way, no outage has made it pause. */
  | { readonly is: 'given'; readonly offset: number }
  /** This job has got it, and has paused too. It may still get through in a later run. */
  | { readonly is: 'paused'; readonly offset: number }

/** The probes among the jobs of one priority and tenant. It lasts until all jobs that have caused one have finished. */
interface Probing {
  /** Stands for the priority and the tenant. */
  readonly id: string
  /** The jobs that have paused so often that they have caused a probe. It is never empty. */
  readonly pausers: Set<number>
  /** Pausing jobs up to this offset have had their probe, or have caused one. They let the next probe pass. */
  probedUpTo: number
  probe: Probe
  /** The jobs that have paused once since the job of the latest probe has got through. */
  readonly pausedSinceSuccess: Set<number>
  /** The jobs that this class has sent to the back. */
  readonly atBack: Set<number>
}

/**
 * Keeps a job that always pauses from stopping its queue. A handler pauses its queue or tenant, for example at a 429,
 * and its job then runs first again. That is right in an outage, in which the order must stay. But if only this job is
 * bad, no other would ever run. The broker cannot see which is the case, so now and then it gives a later job a
 * _probe_.
 *
 * Example: the jobs 1 to 4 wait in this order. Each digit below is one run of that job. A run ends with a pause, unless
 * it is marked with `*`, which means that the job has finished.
 *
 *     an outage   1 1 1 ... 2 1 1 1 ... 3 1 1   1* 2* 3* 4*
 *     1 is bad    1 1 1 ... 2* 1 1 3* 4* 1 1
 *
 * After its 11th pause in a row, job 1 steps back, and job 2 gets the probe. The 21st and 31st pause cause probes too.
 *
 * - In the outage job 2 pauses too, so job 1 gets its place again. Ten pauses later job 3 gets the next probe, because
 *   job 2 might be a second bad job. When the outage ends, the jobs finish in their order.
 * - If only job 1 is bad, job 2 gets through. Job 1 then runs twice more. When it has paused both times, it goes to the
 *   back of the queue, and jobs 3 and 4 run. It gets its place again when a job pauses that has had no probe.
 *
 * Only the count of pauses is stored, so a new leader gives the first probe to job 2 again. Jobs are named by the
 * offsets of their messages.
 */
export class PausingJobs {
  readonly #port: PausingJobsPort
  readonly #probings = new Map<string, Probing>()
  readonly #byPauser = new Map<number, Probing>()
  /** The probings whose probe is `wanted`. Only {@link #setProbe} changes this. */
  readonly #wantingProbe = new Set<Probing>()

  constructor(port: PausingJobsPort) {
    this.#port = port
  }

  /** Whether messages must be dispatched one by one, with {@link yieldsTurn} and {@link handleDispatched}. */
  get awaitsProbe(): boolean {
    return this.#wantingProbe.size > 0
  }

  /** Must be called when the pause of a job has ended. @returns whether the job goes to the back */
  handleDue(offset: number): boolean {
    const { jobs } = this.#port
    const probing = this.#probingOf(offset)
    if (probing?.probe.is === 'given' || probing?.probe.is === 'paused') {
      const probed = probing.probe.offset
      if (!jobs.hasOpen(probed, probed + 1)) return this.#handlePauseAfterSuccess(probing, offset)
      if (probed === offset) this.#setProbe(probing, { is: 'paused', offset })
    }
    const pauses = jobs.pausesInRowAt(offset)
    if (pauses > PAUSES_IN_PLACE && pauses % PAUSES_IN_PLACE === 1) this.#askForProbe(offset)
    return false
  }

  /**
   * Must be called for the job that would start next. If it must let a probe pass, this moves it to the back until that
   * probe has started.
   * @returns whether it was moved
   */
  yieldsTurn(offset: number): boolean {
    const { jobs, back, takeOut } = this.#port
    const probing = this.#wantingProbeOf(offset)
    if (probing === undefined || offset > probing.probedUpTo || jobs.pausesInRowAt(offset) === 0) return false
    if (!takeOut(offset)) return false
    probing.atBack.add(offset)
    // With the latest possible due time it waits behind all others, also behind those that are added later.
    back.add(offset, LAST_MS)
    return true
  }

  /** Must be called for a job that goes to a worker. @returns whether its run is a probe */
  handleDispatched(offset: number): boolean {
    const probing = this.#wantingProbeOf(offset)
    if (probing !== undefined) this.#noteProbe(probing, { is: 'given', offset })
    return probing !== undefined
  }

  /**
   * A job that its worker has only fetched, or has handed over, has not had its probe. So the probe is wanted again.
   */
  handleReleased(from: number, to: number): void {
    if (this.#probings.size === 0) return
    for (const offset of offsetsOf([from, to])) {
      const probing = this.#probingOf(offset)
      if (probing?.probe.is !== 'given' || probing.probe.offset !== offset) continue
      // The job counts as unprobed again, so it may get the same probe once more.
      probing.probedUpTo = offset - 1
      this.#setProbe(probing, { is: 'wanted' })
    }
  }

  /**
   * Must be called for the jobs that leave the back because a worker has nothing else to do. If one of them was letting
   * a probe pass, no later job is left that could take it. Then the probes begin a new round: in the example, job 2
   * gets the probe that follows the one of job 4.
   */
  handleLeftBack(offsets: readonly number[]): void {
    if (!this.awaitsProbe) return
    for (const probing of new Set(offsets.map((offset) => this.#wantingProbeOf(offset)))) {
      if (probing === undefined || !offsets.some((offset) => probing.atBack.has(offset))) continue
      const first = [...probing.pausers].reduce((a, b) => Math.min(a, b))
      // If even a new round has found no job behind the first pauser, there is none, and the probe is dropped.
      if (probing.probedUpTo <= first) this.#setProbe(probing, { is: 'dropped' })
      probing.probedUpTo = first
      this.#restorePlaces(probing)
    }
  }

  /** Forgets the jobs in [from, to), which are done or dead. */
  forget(from: number, to: number): void {
    if (this.#probings.size === 0) return
    for (const offset of offsetsOf([from, to])) {
      const probing = this.#byPauser.get(offset)
      this.#byPauser.delete(offset)
      if (!probing?.pausers.delete(offset) || probing.pausers.size > 0) continue
      this.#probings.delete(probing.id)
      this.#setProbe(probing, { is: 'dropped' })
      this.#restorePlaces(probing)
    }
  }

  /** A job has paused, although the job of the latest probe has got through. @returns whether it goes to the back */
  #handlePauseAfterSuccess(probing: Probing, offset: number): boolean {
    // A job that has had no probe pauses, so a new outage may have started. Its run counts as a probe that has paused.
    if (offset > probing.probedUpTo) this.#noteProbe(probing, { is: 'paused', offset })
    // One pause proves nothing: with several slots, that run may have started in an outage that ended before the probe.
    else if (!probing.pausedSinceSuccess.has(offset)) probing.pausedSinceSuccess.add(offset)
    else probing.atBack.add(offset)
    return probing.atBack.has(offset)
  }

  /** @param offset  of the job that has paused too often */
  #askForProbe(offset: number): void {
    const id = this.#port.back.subqueueIdOf(offset)
    // The job belongs to another probing if its priority or the queue's fair shares have changed. It leaves that one.
    if (this.#byPauser.get(offset)?.id !== id) this.forget(offset, offset + 1)
    const probing = this.#probings.get(id) ?? newProbing(id)
    probing.pausers.add(offset)
    probing.probedUpTo = Math.max(probing.probedUpTo, offset)
    this.#probings.set(id, probing)
    this.#byPauser.set(offset, probing)
    this.#setProbe(probing, { is: 'wanted' })
  }

  #noteProbe(probing: Probing, started: Extract<Probe, { readonly offset: number }>): void {
    this.#setProbe(probing, started)
    probing.probedUpTo = Math.max(probing.probedUpTo, started.offset)
    probing.pausedSinceSuccess.clear()
    this.#restorePlaces(probing)
  }

  #setProbe(probing: Probing, next: Probe): void {
    probing.probe = next
    if (next.is === 'wanted') this.#wantingProbe.add(probing)
    else this.#wantingProbe.delete(probing)
  }

  /** Takes the jobs that this class has sent to the back to their own places again. */
  #restorePlaces({ atBack }: Probing): void {
    for (const offset of atBack) if (this.#port.back.delete(offset)) this.#port.requeue(offset)
    atBack.clear()
  }

  /** The probing for the priority and tenant of a job, if there is one. */
  #probingOf(offset: number): Probing | undefined {
    return this.#probings.size === 0 ? undefined : this.#probings.get(this.#port.back.subqueueIdOf(offset))
  }

  /** Like {@link #probingOf}, but only if it wants a probe. */
  #wantingProbeOf(offset: number): Probing | undefined {
    const probing = this.#probingOf(offset)
    return probing?.probe.is === 'wanted' ? probing : undefined
  }
}

function newProbing(id: string): Probing {
  return {
    id,
    pausers: new Set(),
    probedUpTo: 0,
    probe: { is: 'dropped' },
    pausedSinceSuccess: new Set(),
    atBack: new Set(),
  }
}
