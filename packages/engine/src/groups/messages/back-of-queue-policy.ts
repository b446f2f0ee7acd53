import type { GroupSettings } from '@gomq/protocol'
import { retentionOf } from '@gomq/protocol'
import { deleteOffsets, type Group } from '../../state/groups/groups.js'
import { isInterruption, isPostponement, type Wait } from '../../state/groups/waits.js'
import { OffsetNumbers } from '../../state/offset-numbers.js'
import type { Pauses } from '../tenants/pauses.js'
import type { MessageParts } from './message-parts.js'

/** A job goes to the back from its third failure, postponement or release on, as in Amazon SQS. */
const RETURNS_TO_BACK = 3

interface BackOfQueuePolicyPort {
  readonly group: Group
  readonly pauses: Pauses
  settings(): GroupSettings
}

/** Decides which jobs go to the `BackOfQueue`, and how long they may stay there. */
export class BackOfQueuePolicy {
  readonly #states: MessageParts
  readonly #port: BackOfQueuePolicyPort
  /** How often handlers have released each job under this leader. The log does not count releases. */
  readonly #releases = new OffsetNumbers()

  constructor(states: MessageParts, port: BackOfQueuePolicyPort) {
    this.#states = states
    this.#port = port
  }

  countRelease(offset: number): void {
    this.#releases.set(offset, (this.#releases.get(offset) ?? 0) + 1)
  }

  /** Forgets the jobs in [from, to), which are done or dead. */
  forget(from: number, to: number): void {
    deleteOffsets(this.#releases, from, to)
  }

  /** Must be called once when a message is due. @returns whether it lets older jobs go first */
  goesToBack(offset: number, { reason, dueMs }: Wait): boolean {
    const { jobs, pausing } = this.#states
    const hasRun = reason === 'retry' || isPostponement(reason) || isInterruption(reason)
    if (!hasRun || !jobs.rules.ownsMessages || jobs.isHandedOver(offset)) return false
    if (reason === 'postponed' && jobs.pausesInRowAt(offset) > 0) return pausing.handleDue(offset)
    if (!this.keepsComingBack(offset)) return false
    if (reason !== 'postponed') return true
    // A delay that ends within a pause costs no place. Up to 0.9.0, that was all that the log said of a pausing job.
    const { pauses } = this.#port
    return dueMs > Math.max(pauses.untilMsOf(null), pauses.untilMsOf(jobs.traitsAt(offset)?.tenant ?? ''))
  }

  keepsComingBack(offset: number): boolean {
    if (!this.#states.jobs.rules.ownsMessages) return false
    const stored = this.#states.attempts.failuresOf(offset) + this.#states.jobs.postponementsAt(offset)
    return stored + (this.#releases.get(offset) ?? 0) >= RETURNS_TO_BACK
  }

  /** When half of the job's own time to live has passed. Below `fromOffset`, that stands for the retention period. */
  urgentMsOf(offset: number): number | undefined {
    // Each start of such a job stops the whole queue, so the others would expire in its place.
    if (this.#states.jobs.pausesInRowAt(offset) > 0) return undefined
    const ttlMs = this.#states.jobs.ttlMsAt(offset)
    if (ttlMs === 0 || offset < (retentionOf(this.#port.group.name, this.#port.settings().labels)?.fromOffset ?? 0))
      return undefined
    return (this.#states.jobs.storedAt(offset)?.atMs ?? 0) + ttlMs / 2
  }
}
