import { NEEDS_FEATURE_LEVEL } from '@gomq/protocol/internal'
import type { GroupMessage } from '../groups/group-message.js'
import * as internal from '../member-keys.js'
import { causesOf, fieldOf, messageOf } from '../thrown-value.js'
import { runsOnce } from './last-attempt.js'

const [WAIT_MS_MIN, WAIT_MS_MAX] = [2_000, 300_000]

/** Most memory for refused checkpoints. Beyond it the oldest is forgotten, and its job repeats a step. */
const BYTES_MAX = 16 * 1024 * 1024
/** Memory of an entry beside its checkpoint. */
const ENTRY_BYTES = 256

/**
 * The jobs of a worker whose handlers need a feature level that not all brokers allow yet. That is not the job's fault,
 * so it is postponed. Its refused checkpoint is saved before the handler runs again, so the step is not repeated.
 */
export class LevelWaits {
  /** By the offset of the job. */
  readonly #checkpoints = new Map<number, Uint8Array>()
  #bytes = 0
  #sinceMs: number | undefined

  get hasCheckpoints(): boolean {
    return this.#checkpoints.size > 0
  }

  /** Called with what a handler has thrown. @returns whether the job is to wait, and not to fail */
  handleThrown(job: GroupMessage, thrown: unknown): boolean {
    if (![thrown, ...causesOf(thrown)].some(isLevelRefusal)) return false
    if (job.jobId === undefined || runsOnce(job)) return false
    const checkpoint = job[internal.unsavedCheckpoint]
    if (checkpoint === undefined) return true
    this.#take(job.offset)
    this.#checkpoints.set(job.offset, checkpoint)
    this.#bytes += ENTRY_BYTES + checkpoint.length
    while (this.#bytes > BYTES_MAX) this.#take(this.#checkpoints.keys().next().value!)
    return true
  }

  /** How long the next job waits. The time doubles, because a level may be held for days. */
  nextWaitMs(nowMs: number): number {
    this.#sinceMs ??= nowMs
    return Math.min(Math.max(nowMs - this.#sinceMs, WAIT_MS_MIN), WAIT_MS_MAX)
  }

  /** Saves the job's refused checkpoint, if it has one. @throws GomqError  as `job.saveCheckpoint` does */
  async saveCheckpoint(job: GroupMessage): Promise<void> {
    const checkpoint = this.#take(job.offset)
    // Another worker may have come further meanwhile.
    if (checkpoint === undefined || job[internal.checkpoint] !== undefined) return
    await job[internal.sendCheckpoint](checkpoint)
    // A thread gets only the record.
    job[internal.handleUpdated]({ ...job[internal.record], checkpoint })
  }

  #take(offset: number): Uint8Array | undefined {
    const checkpoint = this.#checkpoints.get(offset)
    if (this.#checkpoints.delete(offset)) this.#bytes -= ENTRY_BYTES + checkpoint!.length
    return checkpoint
  }
}

/** Goes by the fields that an error keeps when it comes from a thread. */
function isLevelRefusal(error: unknown): boolean {
  return fieldOf(error, 'code') === 'UNSUPPORTED_FEATURE' && messageOf(error).includes(NEEDS_FEATURE_LEVEL)
}
