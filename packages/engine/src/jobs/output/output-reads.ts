import { GomqError } from '@gomq/protocol'
import {
  type JobreqPacket,
  type ListedJob,
  OUTPUT_CHUNKS_MAX,
  type OutputPage,
  offsetOfCursor,
} from '@gomq/protocol/internal'
import type { Principal } from '../../access/principal.js'
import type { EngineContext } from '../../engine-context.js'
import { OUTPUT_PAGE_BYTES, READ_BYTES_MAX } from '../../limits.js'
import { checkSeesJob, refusalToSeeJob } from '../operating/job-access.js'
import { findJob, type JobAddress } from '../operating/job-address.js'
import { noLongerKept, orFail } from '../operating/job-refusals.js'
import type { JobWaiters } from '../operating/job-waiters.js'
import { decodedAt, type RecordReads } from '../operating/record-reads.js'

/** Asks for the output behind the cursor `seen`. */
type OutputQuestion = JobAddress & Pick<JobreqPacket, 'seen' | 'waitMs'>

type Then = (answer: OutputPage | ListedJob | GomqError) => void

/**
 * Gives readers the committed output of jobs, for packets and for HTTP. A reader asks for each page, so the broker
 * keeps nothing for one that is slow or gone. It needs the permissions of the job's result.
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
  read(principal: Principal, question: OutputQuestion, then: Then): void {
    const { jobs, state, queue, delivery } = this.#context
    const last = offsetOfCursor(question.seen)
    const job = findJob(jobs, principal, question)
    const { key, kind } = job
    checkSeesJob(principal, kind)
    if (state.isErased(job)) throw noLongerKept()
    // Another caller is adding the job right now.
    if (jobs.isPending(key) && jobs.committed(key) === undefined)
      return queue.whenCommitted(() => orFail(then, () => this.read(principal, question, then)))
    const next = () => state.jobs.outputs.after(key, last, OUTPUT_CHUNKS_MAX, OUTPUT_PAGE_BYTES)
    const page = next()
    if (page.isReset || page.offsets.length > 0) return this.#load(page, then)
    const waiter = {
      key,
      principal,
      user: principal.user ?? null,
      wantsResult: true,
      seen: null,
      answer: then,
      refusal: () => refusalToSeeJob(principal, kind),
      handleOutput: () => this.#load(next(), then),
    }
    this.#waiters.add(waiter, question.waitMs, delivery.nowMs)
  }

  /** The page ends before the first chunk that was not read. */
  #load({ isReset, offsets }: Omit<OutputPage, 'chunks'>, then: Then): void {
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
        return then(new GomqError('OFFSET_OUT_OF_RANGE', 'a part of the output of the job is no longer in the log'))
      answer(whileFound(offsets, (offset) => decodedAt(offset, find, ({ value }) => value)))
    })
  }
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
