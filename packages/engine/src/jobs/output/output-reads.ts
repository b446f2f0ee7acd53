import {
  countedBytesOf,
  decodeStep,
  encodeStep,
  FEATURE_LEVEL_STEPS,
  GomqError,
  type JobreqPacket,
  type ListedJob,
  OUTPUT_CHUNKS_MAX,
  OUTPUT_START,
  type OutputPage,
  offsetOfCursor,
} from '@gomq/protocol'
import { mayWorkIn } from '../../access/group-access.js'
import { checkSeesJob, refusalToSeeJob } from '../../access/job-access.js'
import type { Principal } from '../../access/principal.js'
import type { EngineContext } from '../../context/engine-context.js'
import { allowsFeatureLevel } from '../../context/feature-gate.js'
import { OUTPUT_PAGE_BYTES, READ_BYTES_MAX } from '../../limits.js'
import { findJob, type JobAddress } from '../operating/job-address.js'
import { noLongerKept, orFail } from '../operating/job-refusals.js'
import type { JobWaiter, JobWaiters } from '../operating/job-waiters.js'
import { decodedAt, type RecordReads } from '../operating/record-reads.js'
import { needLevelOfSteps } from './step-limits.js'

/** Asks for the output behind the cursor `seen`. */
type OutputRequest = JobAddress & Pick<JobreqPacket, 'seen' | 'waitMs'>

type Then = (answer: OutputPage | ListedJob | GomqError) => void

/** A request that stays open while new chunks are pushed to its reader. */
export interface OpenRead {
  /** Counted bytes of chunks that may still be pushed. */
  creditBytes: number
  /** Set when the reader has left. */
  isWithdrawn: boolean
  waiter: JobWaiter | undefined
  push(offsets: number[], chunks: Uint8Array[]): void
}

/**
 * Gives readers the committed output of jobs, for packets and for HTTP. A request brings one page, and before it at
 * most its credit. So the broker keeps nothing for a reader that is slow. It needs the permissions of the job's result.
 */
export class OutputReads {
  readonly #context: EngineContext
  readonly #records: RecordReads
  readonly #waiters: JobWaiters

  constructor(context: EngineContext, records: RecordReads, waiters: JobWaiters) {
    this.#context = context
    this.#records = records
    this.#waiters = waiters
  }

  /**
   * @param then  called once: with a page, which may be empty. Or with the job, if the reader has all its output when
   *   the job or the wait ends
   * @throws GomqError NO_SUCH_JOB, NOT_AUTHORIZED, INVALID_ARGUMENT, LIMIT_EXCEEDED
   */
  read(principal: Principal, request: OutputRequest, then: Then, open?: OpenRead): void {
    if (open?.isWithdrawn) return
    const { jobs, state, queue, delivery } = this.#context
    let last = offsetOfCursor(request.seen)
    const job = findJob(jobs, principal, request)
    const { rowId, attributes } = job
    checkSeesJob(principal, attributes)
    if (state.isErased(job)) throw noLongerKept()
    // Another caller is adding the job right now.
    if (jobs.isPending(rowId) && jobs.committed(rowId) === undefined)
      return queue.whenCommitted(() => orFail(then, () => this.read(principal, request, then, open)))
    const next = () => state.jobs.outputs.after(rowId, last, OUTPUT_CHUNKS_MAX, OUTPUT_PAGE_BYTES)
    const pushes = (page: Omit<OutputPage, 'chunks'>) => {
      if (open === undefined || !this.#push(rowId, page, open)) return false
      last = page.offsets.at(-1) ?? last
      return true
    }
    const page = next()
    if ((page.isReset || page.offsets.length > 0) && !pushes(page)) return this.#load(page, then)
    const waiter = {
      rowId,
      principal,
      user: principal.user ?? null,
      wantsResult: true,
      seen: null,
      answer: then,
      refusal: () => refusalToSeeJob(principal, attributes),
      pushesOutput: () => open !== undefined && pushes(next()),
      handleOutput: () => this.#load(next(), then),
    }
    if (open !== undefined) open.waiter = waiter
    this.#waiters.add(waiter, request.waitMs, delivery.nowMs)
  }

  /**
   * Reads the records of a job's named steps behind the cursor `seen`.
   * @param then  called once. An empty page is the last
   * @throws GomqError NO_SUCH_JOB, NOT_AUTHORIZED, INVALID_ARGUMENT
   */
  readSteps(
    principal: Principal,
    request: Omit<OutputRequest, 'waitMs'>,
    then: (page: OutputPage | GomqError) => void,
  ): void {
    const { jobs, state } = this.#context
    const job = findJob(jobs, principal, request)
    checkSeesJob(principal, job.attributes)
    if (state.isErased(job)) throw noLongerKept()
    const group = state.groups.get(job.attributes.group)
    const isWorker = group !== undefined && mayWorkIn(principal, group)
    this.#loadSteps(job.rowId, offsetOfCursor(request.seen), (page) =>
      then(isWorker || page instanceof GomqError ? page : { ...page, chunks: page.chunks.map(withoutChildResults) }),
    )
  }

  /**
   * Called before a worker reads its steps. So it learns before it runs a step that the result could not be stored.
   * @throws GomqError UNSUPPORTED_FEATURE
   */
  checkLevelOfSteps(): void {
    if (!allowsFeatureLevel(this.#context, FEATURE_LEVEL_STEPS)) needLevelOfSteps(this.#context)
  }

  /**
   * Reads all committed steps of a job for the broker's own use. The caller must check that they are the same after it.
   * @param keep  gets each record, which is a view of a larger read
   */
  collectSteps<T>(
    rowId: number,
    keep: (record: Uint8Array, offset: number) => T,
    then: (kept: T[] | GomqError) => void,
  ): void {
    const kept: T[] = []
    const readAfter = (last: number): void =>
      this.#loadSteps(rowId, last, (page) => {
        if (page instanceof GomqError) return then(page)
        if (page.isReset || page.chunks.length === 0) return then(kept)
        kept.push(...page.chunks.map((record, i) => keep(record, page.offsets[i]!)))
        readAfter(page.offsets.at(-1)!)
      })
    readAfter(OUTPUT_START)
  }

  /** Ends an open request without an answer, unless its page is being read. */
  withdraw(open: OpenRead): void {
    open.isWithdrawn = true
    if (open.waiter !== undefined) this.#waiters.remove(open.waiter)
  }

  /**
   * Pushes the page if it ends with the job's last chunk, is in memory, and fits the credit.
   * @returns whether the reader now has all chunks
   */
  #push(rowId: number, { isReset, offsets }: Omit<OutputPage, 'chunks'>, open: OpenRead): boolean {
    const { jobs, state } = this.#context
    if (isReset) return false
    if (offsets.length === 0) return true
    const chunks = whileFound(offsets, (offset) => jobs.outputs.recent.get(offset))
    const bytes = countedBytesOf(chunks)
    if (bytes > open.creditBytes || offsets[chunks.length - 1] !== state.jobs.outputs.of(rowId)!.last) return false
    open.creditBytes -= bytes
    open.push(offsets, chunks)
    return true
  }

  #loadSteps(rowId: number, last: number, then: (page: OutputPage | GomqError) => void): void {
    this.#load(this.#context.state.jobs.outputs.after(rowId, last, OUTPUT_CHUNKS_MAX, READ_BYTES_MAX, true), then)
  }

  /** The page ends before the first chunk that was not read. */
  #load({ isReset, offsets }: Omit<OutputPage, 'chunks'>, then: (page: OutputPage | GomqError) => void): void {
    const { jobs, state } = this.#context
    const answer = (chunks: Uint8Array[]) => then({ isReset, offsets: offsets.slice(0, chunks.length), chunks })
    const recent = whileFound(offsets, (offset) => jobs.outputs.recent.get(offset))
    const [first] = offsets
    if (first === undefined || recent.length > 0) return answer(recent)
    this.#records.read(offsets, READ_BYTES_MAX, (find) => {
      const found = find(first)
      if (found instanceof GomqError) return then(found)
      // A chunk that was discarded during the read is no loss: the reader asks again.
      if (found === null && state.jobs.outputs.pinned.has(first))
        return then(
          new GomqError('OFFSET_OUT_OF_RANGE', 'a part of the output or the steps of the job is no longer in the log'),
        )
      answer(whileFound(offsets, (offset) => decodedAt(offset, find, ({ value }) => value)))
    })
  }
}

/** An imported call has the results of its children. Only a worker of the job could read those. */
function withoutChildResults(record: Uint8Array): Uint8Array {
  const step = decodeStep(record)
  return step.kind === 'call' && step.results.length > 0 ? encodeStep({ ...step, results: [] }) : record
}

function whileFound(offsets: readonly number[], chunkAt: (offset: number) => Uint8Array | undefined): Uint8Array[] {
  const chunks: Uint8Array[] = []
  for (const offset of offsets) {
    const chunk = chunkAt(offset)
    if (chunk === undefined) break
    chunks.push(chunk)
  }
  return chunks
}
