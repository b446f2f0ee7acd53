import { Attribute, BATCH_RECORDS_MAX, BatchBuilder, type BatchIds, type Crc32, type Random } from '@gomq/protocol'
import { type BatchJobs, NO_PRODUCER } from '@gomq/protocol/internal'
import { fitsIds, newBatchIds } from '../../session/publishing/batch-ids.js'
import type { PublishRequest } from '../../session/publishing/publish-request.js'
import type { TransactionIds, TransactionJobs } from '../../session/publishing/transactions.js'
import type { JobRequest } from '../jobs/job-options.js'

/** The messages of a transaction, ready to be sent. */
export interface TransactionContent {
  readonly batches: readonly Uint8Array[]
  readonly ids: TransactionIds
  readonly jobs: TransactionJobs
}

/** Builds the batches of a transaction. Messages in a row with the same topic, options and group share a batch. */
export class TransactionBatches {
  readonly #tools: { readonly crc32: Crc32; readonly random: Random }
  readonly #batches: Uint8Array[] = []
  /** The ids and the jobs of each batch, the open one included. */
  readonly #ids: (BatchIds | null)[] = []
  readonly #jobs: (OpenJobs | null)[] = []
  /** The batch that still takes messages. */
  #builder: BatchBuilder | undefined
  #baseTimestampMs = 0

  constructor(tools: { readonly crc32: Crc32; readonly random: Random }) {
    this.#tools = tools
  }

  /** Copies a message into a batch. @param job  set if the message is a job */
  add(request: PublishRequest, job?: JobRequest): void {
    const { topic, attributes, ttlMs, delay, dedupe, timestampMs } = request
    if (
      this.#builder === undefined ||
      !takes(this.#builder, request) ||
      !fitsIds(this.#ids.at(-1) ?? undefined, dedupe) ||
      !fitsJobs(this.#jobs.at(-1) ?? undefined, job)
    ) {
      this.#finishBatch()
      this.#builder = new BatchBuilder(topic, attributes, ttlMs, delay)
      this.#baseTimestampMs = timestampMs
      this.#ids.push(dedupe === undefined ? null : newBatchIds(dedupe, this.#tools.random))
      this.#jobs.push(job ? { group: job.group, keepMs: job.keepMs, after: job.after, ids: [], names: null } : null)
    }
    request.timestampDeltaMs = timestampMs - this.#baseTimestampMs
    this.#builder.append(request)
    if (dedupe !== undefined) this.#ids.at(-1)!.ids.push(dedupe.dedupeId)
    if (job === undefined) return
    const jobs = this.#jobs.at(-1)!
    if (job.name !== null) jobs.names ??= jobs.ids.map(() => null)
    jobs.names?.push(job.name)
    jobs.ids.push(job.id)
  }

  /** Closes the open batch, and returns all batches. */
  finish(): TransactionContent {
    this.#finishBatch()
    const unlessEmpty = <T>(list: (T | null)[]) => (list.some((each) => each !== null) ? list : undefined)
    return { batches: this.#batches, ids: unlessEmpty(this.#ids), jobs: unlessEmpty(this.#jobs) }
  }

  /** The batch names no producer, because the transaction as a whole is stored once or not at all. */
  #finishBatch(): void {
    if (this.#builder === undefined) return
    const baseTimestampMs = this.#baseTimestampMs
    this.#batches.push(this.#builder.finish({ baseTimestampMs, ...NO_PRODUCER }, this.#tools.crc32))
    this.#builder = undefined
  }
}

interface OpenJobs extends BatchJobs {
  names: BatchJobs['names']
}

/**
 * Whether the message fits into the batch. A retained message needs a batch of its own, because the broker finds it by
 * the offset of its batch.
 */
function takes(builder: BatchBuilder, { topic, attributes, ttlMs, delay = 0 }: PublishRequest): boolean {
  return (
    builder.topic === topic &&
    builder.attributes === attributes &&
    builder.ttlMs === ttlMs &&
    builder.delay === delay &&
    (attributes & Attribute.RETAIN) === 0 &&
    builder.recordCount < BATCH_RECORDS_MAX
  )
}

/** Either all messages of a batch are jobs, or none. A job with `after` needs a batch of its own. */
function fitsJobs(jobs: BatchJobs | undefined, job: JobRequest | undefined): boolean {
  if (jobs === undefined || job === undefined) return jobs === job
  return jobs.group === job.group && jobs.keepMs === job.keepMs && jobs.after === null && job.after === null
}
