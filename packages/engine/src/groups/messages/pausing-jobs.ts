import { offsetsOf } from '../../collections/flat-ranges.js'
import type { JobsOfGroup } from '../job-port.js'
import { type BackOfQueue, LAST_MS } from './back-of-queue.js'

/** A job keeps its place for this many pauses in a row. Then a later job gets a try, and the count begins again. */
const PAUSES_IN_PLACE = 10

interface PausingJobsPort {
  readonly jobs: JobsOfGroup
  readonly back: BackOfQueue
  /** Takes a message out of the ready queue. @returns whether it was there */
  takeOut(offset: number): boolean
  /** Puts a message into the ready queue, at its own place. */
  putBack(offset: number): void
}

/** The jobs of one priority and tenant, while one of them keeps pausing. */
interface Line {
  readonly id: string
  /** The jobs that have caused a try. It is never empty. */
  readonly pausers: Set<number>
  /** The pausing jobs up to this offset have had their turn, and let the next try pass. */
  end: number
  /** The job of the last try. */
  tried: number | undefined
  /** Whether that job has paused, which has ended its try. */
  hasTriedPaused: boolean
  /** The jobs that have paused although that job has finished. */
  readonly suspects: Set<number>
  /** The jobs that this class has sent to the back. */
  readonly atBack: Set<number>
}

/**
 * Tells an outage, in which the order must stay, from bad jobs, which must not stop their queue. In both cases the
 * first job keeps pausing its queue or tenant. So now and then one later job gets a _try_, each time the next one:
 *
 *     outage      1 1 1 ... 2 1 1 1 ... 3 1 1   1 2 3 4      all pause, until the outage ends
 *     1 is bad    1 1 1 ... 2 1 1 3 4 1 1                    only 1 pauses
 *
 * A job that still pauses twice after a try has finished goes to the back. It gets its place again when any other job
 * pauses. Only the count of pauses is stored, so a new leader begins with the first later job again.
 */
export class PausingJobs {
  readonly #port: PausingJobsPort
  readonly #lines = new Map<string, Line>()
  readonly #byPauser = new Map<number, Line>()
  /** The lines whose next start is a try. */
  readonly #trying = new Set<Line>()

  constructor(port: PausingJobsPort) {
    this.#port = port
  }

  /** Whether messages must be handed out one by one, with {@link yieldsTurn} and {@link handleHandedOut}. */
  get awaitsTry(): boolean {
    return this.#trying.size > 0
  }

  /** Must be called when a job that has paused is due. @returns whether it goes to the back */
  handleDue(offset: number): boolean {
    const { jobs } = this.#port
    const line = this.#lineOf(offset)
    if (line?.tried !== undefined && !jobs.hasOpen(line.tried, line.tried + 1)) return this.#judge(line, offset)
    if (line?.tried === offset) line.hasTriedPaused = true
    const pauses = jobs.pausesInRowAt(offset)
    if (pauses > PAUSES_IN_PLACE && pauses % PAUSES_IN_PLACE === 1) this.#beginTry(offset)
    return false
  }

  /** Ready -> at the back, for a pausing job that is next while its line awaits a try. @returns whether it was one */
  yieldsTurn(offset: number): boolean {
    const { jobs, back, takeOut } = this.#port
    const line = this.#tryingLineOf(offset)
    if (line === undefined || offset > line.end || jobs.pausesInRowAt(offset) === 0 || !takeOut(offset)) return false
    line.atBack.add(offset)
    back.add(offset, LAST_MS)
    return true
  }

  /** @returns whether the job gets a try */
  handleHandedOut(offset: number): boolean {
    const line = this.#tryingLineOf(offset)
    if (line !== undefined) this.#noteTry(line, offset, false)
    return line !== undefined
  }

  /** A job that its worker has only fetched, or has handed over, has not had its try. */
  handleGivenBack(from: number, to: number): void {
    if (this.#lines.size === 0) return
    for (const offset of offsetsOf([from, to])) {
      const line = this.#lineOf(offset)
      if (line?.tried !== offset || line.hasTriedPaused) continue
      line.tried = undefined
      line.end = offset - 1
      this.#trying.add(line)
    }
  }

  /** Must be called for the jobs that leave the back. If they had yielded their turn, no later job could take it. */
  handleLeftBack(offsets: readonly number[]): void {
    if (!this.awaitsTry) return
    for (const line of new Set(offsets.map((offset) => this.#tryingLineOf(offset)))) {
      if (line === undefined || !offsets.some((offset) => line.atBack.has(offset))) continue
      const first = [...line.pausers].reduce((a, b) => Math.min(a, b))
      // The tries begin again behind the first job, unless they have just done so.
      if (line.end <= first) this.#trying.delete(line)
      line.end = first
      this.#restore(line)
    }
  }

  /** Forgets the jobs in [from, to), which are done or dead. */
  forget(from: number, to: number): void {
    if (this.#lines.size === 0) return
    for (const offset of offsetsOf([from, to])) {
      const line = this.#byPauser.get(offset)
      this.#byPauser.delete(offset)
      if (!line?.pausers.delete(offset) || line.pausers.size > 0) continue
      this.#lines.delete(line.id)
      this.#trying.delete(line)
      this.#restore(line)
    }
  }

  /** For a job that has paused, although the job of the last try has finished. @returns whether it goes to the back */
  #judge(line: Line, offset: number): boolean {
    // This may be the start of an outage.
    if (offset > line.end) this.#noteTry(line, offset, true)
    // Its attempt may have begun in the outage that the try has outlasted.
    else if (!line.suspects.has(offset)) line.suspects.add(offset)
    else line.atBack.add(offset)
    return line.atBack.has(offset)
  }

  #beginTry(offset: number): void {
    const id = this.#port.back.lineIdOf(offset)
    // The job may have had another priority, or its tenant no share of its own.
    if (this.#byPauser.get(offset)?.id !== id) this.forget(offset, offset + 1)
    const line = this.#lines.get(id) ?? newLine(id)
    line.pausers.add(offset)
    line.end = Math.max(line.end, offset)
    line.tried = undefined
    this.#lines.set(id, line)
    this.#byPauser.set(offset, line)
    this.#trying.add(line)
  }

  #noteTry(line: Line, offset: number, hasPaused: boolean): void {
    line.tried = offset
    line.hasTriedPaused = hasPaused
    line.end = Math.max(line.end, offset)
    line.suspects.clear()
    this.#trying.delete(line)
    this.#restore(line)
  }

  #restore({ atBack }: Line): void {
    for (const offset of atBack) if (this.#port.back.delete(offset)) this.#port.putBack(offset)
    atBack.clear()
  }

  #lineOf(offset: number): Line | undefined {
    return this.#lines.size === 0 ? undefined : this.#lines.get(this.#port.back.lineIdOf(offset))
  }

  #tryingLineOf(offset: number): Line | undefined {
    const line = this.#lineOf(offset)
    return line && this.#trying.has(line) ? line : undefined
  }
}

function newLine(id: string): Line {
  return {
    id,
    pausers: new Set(),
    end: 0,
    tried: undefined,
    hasTriedPaused: false,
    suspects: new Set(),
    atBack: new Set(),
  }
}
