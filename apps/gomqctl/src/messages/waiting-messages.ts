import { type CommittedState, type Schedule, type StepLocations, stepLocationsIn } from '@gomq/engine'
import { baseOffsetOf, isControl, isDelayed, nextOffsetOf, type Offset, publishedTopicOf } from '@gomq/protocol'
import { exportedJobAt } from './exported-job.js'
import { loadState } from './stored-state.js'

/**
 * The delayed messages of a data directory that still wait, its jobs and its schedules. Their batches do not show this:
 * a batch stays in the log for a while after its messages were published, cancelled or removed.
 */
export class WaitingMessages {
  /** The answers are true for the log below this offset. A running broker may have appended more since. */
  readonly endOffset: Offset
  readonly #state: CommittedState
  readonly #steps: ReadonlyMap<number, StepLocations>
  #read: { readonly from: number; readonly to: number } | undefined
  #readCount = 0
  /** The sources of the updated jobs that were found. */
  readonly #sources = new Set<number>()

  private constructor(state: CommittedState, endOffset: Offset) {
    this.#state = state
    this.#steps = stepLocationsIn(state)
    this.endOffset = endOffset
  }

  /** @throws GomqError  a snapshot or a control record cannot be read */
  static async load(directory: string): Promise<WaitingMessages> {
    const { state, endOffset } = await loadState(directory, isControl)
    return new WaitingMessages(state, endOffset)
  }

  /** When a message of a delayed batch is due, ms since 1970; undefined: it does not wait. */
  dueMsOf(batch: Uint8Array, offset: Offset): number | undefined {
    if (this.#state.isDeleted(publishedTopicOf(batch), batch)) return undefined
    return this.#state.delays.dueMsOf(offset)
  }

  /** The offsets of the values that have replaced those of jobs, and of checkpoints, steps and the results of calls. */
  get sources(): Set<number> {
    const { updates, checkpoints } = this.#state.jobs
    const ofSteps = this.#steps
      .values()
      .flatMap(({ offsets, resultsAt }) => [...offsets, ...resultsAt.values()])
      .filter((at) => at !== null)
    return new Set([
      ...Array.from(updates.sources, ([, source]) => source),
      ...checkpoints.byRowId.values(),
      ...ofSteps,
    ])
  }

  get schedules(): Iterable<Schedule> {
    return this.#state.schedules.values()
  }

  /** See {@link exportedJobAt}. It finds each job once. */
  jobAt(offset: Offset): ReturnType<typeof exportedJobAt> {
    const found = exportedJobAt(this.#state, offset, Date.now(), this.#steps)
    if (found === undefined || this.#sources.has(found.source)) return undefined
    if (found.source !== offset) this.#sources.add(found.source)
    return found
  }

  /** Must be called for each batch that is read after the load, in the order of the log. */
  handleRead(batch: Uint8Array): void {
    const [from, to] = [baseOffsetOf(batch), nextOffsetOf(batch)]
    this.#read = { from: this.#read?.from ?? from, to }
    if (!isDelayed(batch)) return
    for (let offset: number = from; offset < to; offset++) if (this.#needsBatch(offset)) this.#readCount++
  }

  /**
   * Number of waiting messages whose batches were missing between the batches that were read. A running broker has
   * published or cancelled them since the load, and cleaned their batches away.
   */
  countMissing(): number {
    const { from = 0, to = 0 } = this.#read ?? {}
    let count = -this.#readCount
    for (const offset of this.#state.delays.offsets())
      if (offset >= from && offset < to && this.#needsBatch(offset)) count++
    return count
  }

  #needsBatch(offset: number): boolean {
    return this.#state.delays.has(offset) && !this.#state.jobs.updates.places.has(offset)
  }
}
