import {
  Attribute,
  attributesOf,
  BatchBuilder,
  baseTimestampMsOf,
  JOB_HEADER,
  jobTraitsOf,
  NO_PRODUCER,
  RESULTS_PREFIX,
  readableBatch,
} from '@gomq/protocol'
import { mayChangeJob } from '../../access/job-access.js'
import type { Principal } from '../../access/principal.js'
import type { EngineContext } from '../../context/engine-context.js'
import type { DelayedMessages } from '../../delays/delayed-messages.js'
import type { GroupPort } from '../../groups/group-port.js'
import { RESULT_TTL_MS } from '../../job-table/job-results.js'
import { storedRecord } from '../../records/stored-record.js'
import type { ControlRecord } from '../../state/control-record.js'
import type { JobRow } from '../../state/jobs/job-transition.js'
import { recordOfNewValue } from '../../state/jobs/job-updates.js'
import { hasCheckpoint } from '../../state/jobs/jobs.js'
import { diagnosisOf } from '../maintenance/job-diagnosis.js'
import type { CommandWaits } from '../operating/command-waits.js'
import type { NewJob } from './job-duplicates.js'

/** The parts with which {@link JobReplacer} works. */
interface ReplacerParts {
  readonly groups: GroupPort
  readonly delayed: DelayedMessages
  readonly waits: CommandWaits
}

/** A new payload of a job. The caller must append the batch and the record at once, in one atomic unit. */
export interface Replacement {
  readonly batch: { readonly batch: Uint8Array; readonly topic: string }
  readonly record: ControlRecord
  handleCommitted(): void
}

/**
 * Gives a waiting job the payload of a new job with its `unique` name, in the stored form of an update. Unlike an
 * update, an add never waits: if the old payload may still run, the new job is stored as a job of its own.
 *
 *     [940 in $results][812 has the copy 940]
 */
export class JobReplacer {
  readonly #context: EngineContext
  readonly #parts: ReplacerParts
  /** By row id, the jobs whose last new payload has not committed. No worker gets them, and none is published. */
  readonly #pending = new Map<number, { count: number; release(): void }>()

  constructor(context: EngineContext, parts: ReplacerParts) {
    this.#context = context
    this.#parts = parts
  }

  /** Whether an open job is sure to start from the beginning with the next payload that it gets. */
  mayReplace(principal: Principal, job: JobRow, nowMs: number): boolean {
    const { jobs, state } = this.#context
    const { groups } = this.#parts
    const { rowId, attributes, stage, offset } = job
    if (!mayChangeJob(principal, attributes) || attributes.ttlMs > 0 || job.wait !== undefined) return false
    if (job.attempt > 0 || jobs.hasSuspended(rowId) || hasCheckpoint(state.jobs, rowId)) return false
    if (jobs.outputs.of(rowId) !== undefined || groups.isErasing || this.#isBusy(job, nowMs)) return false
    if (jobs.committed(rowId) === undefined) return true
    if (jobs.isPending(rowId) || diagnosisOf(state, groups, job, nowMs, nowMs) !== 'open') return false
    if (stage !== 'queued') return true
    const messages = groups.of(attributes.group)
    return messages.prepare() && !messages.holderOf(offset).mayBeInWork && !messages.notesOf(offset).isDying
  }

  /**
   * Replaces the payload of a job that {@link mayReplace} allows, or that the same atomic unit adds.
   * @param at  the offset that the batch will have
   */
  replace(rowId: number, by: NewJob, at: number): Replacement {
    const { jobs, state } = this.#context
    const job = jobs.get(rowId)!
    const hold = this.#pending.getOrInsertComputed(rowId, () => ({ count: 0, release: this.#hold(job) }))
    hold.count++
    return {
      batch: this.#batchFor(job, by),
      record: recordOfNewValue(state.jobs.updates, job, at),
      handleCommitted: () => {
        if (--hold.count === 0 && this.#pending.delete(rowId)) hold.release()
      },
    }
  }

  /** Whether a command is changing the job, or its turn has come while a new payload was being stored. */
  #isBusy({ rowId, stage, dueMs }: JobRow, nowMs: number): boolean {
    const withheld = this.#context.jobs.withheld.get(rowId)
    if (!this.#pending.has(rowId)) return withheld !== undefined || this.#parts.delayed.isLeaving(rowId)
    // Otherwise a steady stream of new payloads would keep the job from starting.
    const isDue = stage === 'delayed' && this.#context.jobs.committed(rowId) !== undefined && dueMs <= nowMs
    return withheld!.count > 1 || withheld!.waiting.length > 0 || isDue
  }

  #hold({ rowId, offset, stage, attributes: { group } }: JobRow): () => void {
    const { groups, delayed, waits } = this.#parts
    const [release, free] = [waits.withhold(group, [rowId], false), delayed.takeOut(rowId)]
    return () => {
      delayed.forgetRead([rowId])
      if (stage === 'queued') groups.of(group).handleUpdated(offset, { priority: false, value: true })
      free()
      release()
    }
  }

  /** The message of the new job, with the id of the earlier job. That job gets no key if it has none. */
  #batchFor({ rowId, attributes }: JobRow, { batch, position }: NewJob): Replacement['batch'] {
    const { jobs, options } = this.#context
    const record = storedRecord(
      options.inflate ? readableBatch(batch, options.inflate, options.crc32) : batch,
      position,
    )
    const key = jobs.keyHashOf(rowId) === undefined ? null : record.key
    const id = record.headers?.[JOB_HEADER] === undefined ? undefined : jobs.idOf(rowId)!
    const headers = id === undefined ? record.headers : { ...record.headers, [JOB_HEADER]: id }
    const topic = RESULTS_PREFIX + attributes.group
    const flags = (attributesOf(batch) & Attribute.QOS_MASK) | (key === null ? 0 : Attribute.KEYED)
    const builder = new BatchBuilder(topic, flags, RESULT_TTL_MS)
    builder.append({ ...record, key, headers, checkpoint: undefined })
    return {
      batch: builder.finish({ baseTimestampMs: baseTimestampMsOf(batch), ...NO_PRODUCER }, options.crc32),
      topic,
    }
  }
}

/** What decides who runs a job, and after which others. */
export interface JobRoute {
  readonly topic: string
  /** As in `Jobs.orderKeys`; undefined: the job has no key. */
  readonly keyHash: number | undefined
}

/** Whether the payload of a later job may run in place of an earlier one's. */
export function fitsInto(earlier: JobRoute, later: JobRoute): boolean {
  const [one, other] = [jobTraitsOf(earlier.topic), jobTraitsOf(later.topic)]
  return one.kind === other.kind && one.tenant === other.tenant && (earlier.keyHash ?? later.keyHash) === later.keyHash
}
