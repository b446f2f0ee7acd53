import {
  Attribute,
  BATCH_RECORDS_MAX,
  BatchBuilder,
  type BatchIds,
  type BatchJobs,
  type Crc32,
  columnOf,
  isOfQueue,
  type JobColumns,
  NO_PRODUCER,
  type Random,
  type RecordInput,
  shortTopicOf,
  topicOfDelayed,
} from '@gomq/protocol'
import { BATCH_BYTES_MAX, SPREAD_BATCH_BYTES_MAX } from '../../session/limits.js'
import { fitsIds, newBatchIds } from '../../session/publishing/batch-ids.js'
import type { MessageId, PublishRequest } from '../../session/publishing/publish-request.js'
import type { JobRequest } from '../jobs/job-options.js'

/** A message of a transaction without its content. */
export interface BatchEntry extends Pick<PublishRequest, 'topic' | 'attributes' | 'ttlMs' | 'dedupe' | 'timestampMs'> {
  /** 0: none. */
  readonly delay: number
  readonly job: JobRequest | undefined
}

/** The content of a {@link BatchEntry}. */
export type EntryRecord = Omit<RecordInput, 'timestampDeltaMs'>

type Settings = JobRequest['settings']

/** A batch of a transaction that still takes messages. Either all of them are jobs, or none. */
export class OpenBatch {
  readonly entries: BatchEntry[] = []
  readonly #first: BatchEntry
  readonly #isMixing: boolean
  readonly #builder: BatchBuilder
  #bytesMax: number
  /** Of the first message that has one. */
  #dedupe: MessageId | undefined
  /** The first job with a `unique` name. */
  #named: JobRequest | undefined

  /** @param isMixing  whether the batch takes jobs of a queue that differ, and lists the differences in columns */
  constructor(first: BatchEntry, isMixing: boolean) {
    const { topic, attributes, ttlMs, delay, job } = first
    this.#first = first
    this.#isMixing = isMixing
    this.#builder = isMixing
      ? new BatchBuilder(shortTopicOf(topic), attributes & ~Attribute.KEYED, ttlMs, delay)
      : new BatchBuilder(topic, attributes, ttlMs, delay)
    // The broker reads a whole batch for one job.
    this.#bytesMax = job !== undefined && isOfQueue(job.group) ? BATCH_BYTES_MAX : Number.POSITIVE_INFINITY
  }

  /** A retained message needs a batch of its own, because the broker finds it by the offset of its batch. */
  takes({ topic, attributes, ttlMs, delay, dedupe, job }: BatchEntry, { value }: EntryRecord): boolean {
    const first = this.#first
    const builder = this.#builder
    if (builder.byteLength + value.length > this.#bytesMaxWith(delay) || builder.recordCount === BATCH_RECORDS_MAX)
      return false
    if (ttlMs !== first.ttlMs || attributes & Attribute.RETAIN || !this.#takesJob(job)) return false
    if (job?.laterParent !== first.job?.laterParent) return false
    if (this.#isMixing)
      return (
        topic.startsWith(builder.topic) &&
        (attributes & ~Attribute.KEYED) === builder.attributes &&
        fitsIds(this.#dedupe ?? dedupe, dedupe ?? this.#dedupe)
      )
    const isAlike = topic === first.topic && attributes === first.attributes && delay === first.delay
    return isAlike && job?.keepMs === first.job?.keepMs && fitsIds(this.#dedupe, dedupe)
  }

  add(entry: BatchEntry, { key, value, isText = false, headers }: EntryRecord): void {
    this.entries.push(entry)
    this.#bytesMax = this.#bytesMaxWith(entry.delay)
    this.#dedupe ??= entry.dedupe
    if (entry.job?.name != null) this.#named ??= entry.job
    this.#builder.append({ timestampDeltaMs: entry.timestampMs - this.#first.timestampMs, key, value, isText, headers })
  }

  /** The batch names no producer, because the transaction as a whole is stored once or not at all. */
  finish(crc32: Crc32): Uint8Array {
    return this.#builder.finish({ baseTimestampMs: this.#first.timestampMs, ...NO_PRODUCER }, crc32)
  }

  ids(random: Random): BatchIds | null {
    if (this.#dedupe === undefined) return null
    return { ...newBatchIds(this.#dedupe, random), ids: this.entries.map(({ dedupe }) => dedupe?.dedupeId ?? '') }
  }

  /** @param earlier  by queue, the settings of its previous batch, which need not be repeated; the call updates it */
  jobs(earlier: Map<string, Settings>): BatchJobs | null {
    if (this.#first.job === undefined) return null
    const { group, keepMs, after, laterParent, onChildFailure, borrowed, isExclusive, checkpoint } = this.#first.job
    const own = this.#first.job.settings
    const settings = areEqual(own, earlier.get(group)) ? undefined : (own ?? {})
    earlier.set(group, own)
    const { isUniqueWhileWaiting, sharesName, isReplacing } = this.#named ?? {}
    const ids = this.entries.map(({ job }) => job!.id)
    const names = this.#named === undefined ? null : this.entries.map(({ job }) => job!.name)
    const columns = this.#columns()
    return {
      group,
      keepMs,
      after,
      ids,
      names,
      isUniqueWhileWaiting,
      settings,
      sharesName,
      columns,
      laterParent,
      onChildFailure,
      borrowed,
      isExclusive,
      checkpoint,
      isReplacing,
      steps: this.#first.job.steps,
    }
  }

  #bytesMaxWith(delay: number): number {
    return delay === this.#first.delay ? this.#bytesMax : SPREAD_BATCH_BYTES_MAX
  }

  /** A job with `after`, a checkpoint or steps, or an exclusive one, needs a batch of its own. */
  #takesJob(job: JobRequest | undefined): boolean {
    const first = this.#first.job
    if (first === undefined || job === undefined) return first === job
    if (first.group !== job.group || first.after !== null || job.after !== null) return false
    if (!areEqual(first.settings, job.settings)) return false
    if (first.isExclusive || job.isExclusive || first.checkpoint || job.checkpoint) return false
    if (first.steps || job.steps) return false
    const named = job.name === null ? job : (this.#named ?? job)
    if (named.isReplacing !== job.isReplacing) return false
    return named.isUniqueWhileWaiting === job.isUniqueWhileWaiting && named.sharesName === job.sharesName
  }

  /** Undefined if the batch itself says everything. */
  #columns(): JobColumns | undefined {
    const { entries } = this
    const first = this.#first
    const isPlain = ({ topic, delay, dedupe, job }: BatchEntry) =>
      topic === this.#builder.topic &&
      delay === first.delay &&
      job!.keepMs === first.job!.keepMs &&
      fitsIds(this.#dedupe, dedupe)
    if (!this.#isMixing || entries.every(isPlain)) return undefined
    return {
      topics: columnOf(entries.map(({ topic, delay }) => (delay > 0 ? topicOfDelayed(topic) : topic))),
      keepMs: columnOf(entries.map(({ job }) => job!.keepMs)),
      delays: columnOf(entries.map(({ delay }) => delay)),
    }
  }
}

function areEqual(one: Settings, other: Settings): boolean {
  return one === other || JSON.stringify(one ?? null) === JSON.stringify(other ?? null)
}
