import { isDeepStrictEqual } from 'node:util'
import { type JobUpdate, logLineOf, NEEDS_FEATURE_LEVEL, stallBackoffMs, updatedRecord } from '@gomq/protocol/internal'
import type { GroupMessage } from '../groups/group-message.js'
import * as internal from '../member-keys.js'
import { causesOf, fieldOf, messageOf } from '../thrown-value.js'
import { runsOnce } from './last-attempt.js'

/** Most memory for refused saves. Beyond it an attempt fails as with any other error. */
const BYTES_MAX = 64 * 1024 * 1024
/** Memory of an entry beside its bytes. */
const ENTRY_BYTES = 512

interface RefusedSave {
  readonly update: JobUpdate
  /** The checkpoint or payload that it was to replace. */
  readonly before: Uint8Array | undefined
  readonly bytes: number
}

/**
 * The jobs of a worker whose saves need a feature level that not all brokers allow yet. That is not the job's fault, so
 * it is postponed. Its handler runs again only when the save is stored, so this worker does not repeat the step.
 * A job whose output or suspension is refused for that reason is postponed too, and starts again from its checkpoint.
 */
export class LevelWaits {
  /** By the offset of the job. */
  readonly #saves = new Map<number, RefusedSave>()
  #bytes = 0
  #sinceMs: number | undefined

  get isEmpty(): boolean {
    return this.#saves.size === 0
  }

  /** Called with what a handler has thrown. @returns whether the job is to wait, and not to fail */
  handleThrown(job: GroupMessage, thrown: unknown): boolean {
    const { refusedSave: update, writeFailure, suspension } = job[internal.attempt]
    const unsaved = [writeFailure, ...(suspension ? [thrown, ...causesOf(thrown)] : [])].find(isLevelRefusal)
    if (unsaved !== undefined && !runsOnce(job)) {
      logWait(job, unsaved)
      return true
    }
    const refusal = update && [thrown, ...causesOf(thrown)].find(isLevelRefusal)
    if (update === undefined || refusal === undefined || runsOnce(job)) return false
    if (this.#saves.has(job.offset)) return true
    const before = replacedBy(update, job)
    const bytes = ENTRY_BYTES + (before?.length ?? 0) + (update.checkpoint ?? update.value!.bytes).length
    if (this.#bytes + bytes > BYTES_MAX) return false
    this.#saves.set(job.offset, { update, before, bytes })
    this.#bytes += bytes
    logWait(job, refusal)
    return true
  }

  /** How long the next job waits. The time doubles, because a level may be held for days. */
  nextWaitMs(nowMs: number): number {
    this.#sinceMs ??= nowMs
    return stallBackoffMs(nowMs - this.#sinceMs)
  }

  /** Stores the job's refused save, if it has one. @throws GomqError  as `job.saveCheckpoint` does */
  async save(job: GroupMessage): Promise<void> {
    const refused = this.#saves.get(job.offset)
    if (refused === undefined) return
    const { update, before, bytes } = refused
    // Another worker may have come further meanwhile.
    if (isDeepStrictEqual(replacedBy(update, job), before)) {
      const [record, { checkpoint, value }] = [job[internal.record], update]
      await (checkpoint ? job[internal.attempt].sendCheckpoint(checkpoint) : job[internal.attempt].sendUpdate(update))
      job[internal.handleUpdated](checkpoint ? { ...record, checkpoint } : updatedRecord(record, value!))
    }
    if (this.#saves.delete(job.offset)) this.#bytes -= bytes
  }
}

function logWait(job: GroupMessage, refusal: unknown): void {
  job[internal.attempt].log(logLineOf(`postponed: ${messageOf(refusal)}`))
}

/** A copy of the job's bytes that the update replaces. The originals may be a view of a large buffer. */
function replacedBy(update: JobUpdate, job: GroupMessage): Uint8Array | undefined {
  const bytes = update.checkpoint ? job[internal.attempt].checkpoint : job[internal.record].value
  return bytes && new Uint8Array(bytes)
}

/** Goes by the fields that an error keeps when it comes from a thread. */
function isLevelRefusal(error: unknown): boolean {
  return fieldOf(error, 'code') === 'UNSUPPORTED_FEATURE' && messageOf(error).includes(NEEDS_FEATURE_LEVEL)
}
