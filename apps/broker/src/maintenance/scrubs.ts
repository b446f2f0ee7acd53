import type { CommittedState } from '@gomq/engine'
import type { Offset } from '@gomq/protocol'
import type { Log } from '@gomq/storage'
import type { BrokerLog } from '../broker-log.js'
import type { Stats } from '../measuring/stats.js'
import type { Scheduler } from '../scheduler.js'
import type { SnapshotWriter } from './snapshot-writer.js'

/**
 * A change of the leader makes a scrub fail, so the first failure is tried again soon. The wait doubles with each
 * further failure, up to this share of the deadline.
 */
const RETRY_FIRST_MS = 1_000
const RETRY_SHARE = 1 / 24

/** How long a scrub waits for the sealed batches to commit, and how often it polls. */
const COMMIT_WAIT_MS = 1_000
const COMMIT_CHECK_MS = 20

/** How long a scrub waits for the archive to copy what it will clean, and how often it asks the archive to hurry. */
const ARCHIVE_WAIT_MS = 10_000
const ARCHIVE_HURRY_MS = 1_000

/** While the archive is behind, a periodic scrub is put off until this share of the deadline has passed. */
const PUT_OFF_SHARE = 3 / 4

/** Options and dependencies of {@link Scrubs}. */
export interface ScrubsOptions {
  readonly log: Log
  readonly snapshots: SnapshotWriter
  readonly scheduler: Scheduler
  readonly brokerLog: BrokerLog
  /** Milliseconds within which a removed message must leave all files. */
  readonly withinMs: number
  /** The offset up to which the log is applied to the state. */
  appliedOffset(): Offset
  /** The archive, and the offset below which it needs nothing from the log. */
  readonly archive?: { readonly copiedTo: Offset; hurry(): void } | undefined
  /** Unpins the retained messages that have expired. */
  forgetExpired(): Promise<void>
  /** Whether the log's files may hold a removed message. */
  hasRemoved(): Promise<boolean>
  /** Rewrites the segments with a removed message, at least up to `neededTo`. Returns whether none was left out. */
  rewrite(neededTo: Offset): Promise<boolean>
  isStopped(): boolean
}

/**
 * Gets removed messages out of all files by a deadline. It looks for removed messages twice within the deadline, on
 * request, and when a policy begins to compact: readers get a replaced value for as long as it is in the files. Only if
 * there are any does it write:
 *
 *     seal the active segment -> replace both snapshots -> rewrite the segments that hold removed messages
 *
 * Each broker does this by itself, and stores nothing about it: after a start it checks again.
 */
export class Scrubs {
  readonly #options: ScrubsOptions
  /** No file holds a message that was removed before this time, ms since 1970. */
  #cleanAsOfMs: number
  #scrubbedTo = 0
  /** The compacting policies that have reached the whole log, by {@link compactionsOf}. */
  #compacted: ReadonlySet<string> | undefined
  /** Other brokers have removed tombstones below this offset, so this log must not keep the values that they hide. */
  tombstonesTo = 0
  #failed: { readonly atMs: number; readonly request: string; readonly waitMs: number } | undefined

  constructor(options: ScrubsOptions) {
    const { log, scheduler } = options
    this.#options = options
    // Nothing was removed before it was stored.
    const oldest = log.sealedSegments.find(({ lastTimeMs }) => lastTimeMs > 0)
    const activeMs = log.timeBefore(log.sealedSegments.at(-1)?.endOffset ?? log.logStartOffset)
    this.#cleanAsOfMs = oldest?.firstTimeMs ?? (activeMs || scheduler.nowMs())
  }

  /** Numbers for the metrics. */
  get stats(): { readonly scrubbedAsOfSeconds: number; readonly isScrubOverdue: number } {
    const { scheduler, withinMs } = this.#options
    return {
      scrubbedAsOfSeconds: Math.floor(this.#cleanAsOfMs / 1000),
      isScrubOverdue: Number(scheduler.nowMs() - this.#cleanAsOfMs > withinMs),
    } satisfies Stats
  }

  /** The last request that was carried out, named by the offset after its record; 0: none since the start. */
  get scrubbedTo(): number {
    return this.#scrubbedTo
  }

  /** Whether the log has all records below {@link tombstonesTo}, but has not compacted them. */
  get isCompactionDue(): boolean {
    const { log, appliedOffset } = this.#options
    return log.tombstones.compactedTo < this.tombstonesTo && this.tombstonesTo <= appliedOffset()
  }

  /** Called when the log gets files from another broker, which may not have scrubbed them yet. */
  handleReplaced(): void {
    this.#scrubbedTo = 0
  }

  /** Scrubs, if a scrub is due. Must not run beside another task of the cleaner. */
  async runIfDue({ erasures, policies }: CommittedState): Promise<void> {
    const { log, scheduler, withinMs } = this.#options
    const nowMs = scheduler.nowMs()
    const requestAt = erasures.scrubAt
    // The clock may have been set back.
    const hasPassed = (sinceMs: number, waitMs: number) => Math.abs(nowMs - sinceMs) >= waitMs
    const compactedTo = this.isCompactionDue ? this.tombstonesTo : 0
    const isAsked = requestAt > this.#scrubbedTo || compactedTo > 0
    const compactions = compactionsOf(policies, Number.POSITIVE_INFINITY)
    this.#compacted ??= compactionsOf(policies, log.tombstones.compactedTo)
    if (!isAsked && compactions.isSubsetOf(this.#compacted) && !hasPassed(this.#cleanAsOfMs, withinMs / 2)) return
    const request = `${requestAt} ${compactedTo}`
    const failed = this.#failed?.request === request ? this.#failed : undefined
    if (failed !== undefined && !hasPassed(failed.atMs, failed.waitMs)) return
    const waitMs = Math.min(failed === undefined ? RETRY_FIRST_MS : 2 * failed.waitMs, withinMs * RETRY_SHARE)
    this.#failed = { atMs: nowMs, request, waitMs }
    const isUrgent = isAsked || hasPassed(this.#cleanAsOfMs, withinMs * PUT_OFF_SHARE)
    const outcome = await this.#scrub(erasures.erasedAt, isUrgent)
    if (outcome !== 'failed') this.#failed = undefined
    if (outcome !== 'done') return
    this.#cleanAsOfMs = nowMs
    this.#scrubbedTo = requestAt
    this.#compacted = compactions
    log.tombstones.handleScrubbed(compactedTo as Offset)
    // The leader asks again if that was not enough. A request that has come meanwhile needs its own scrub.
    if (this.tombstonesTo === compactedTo) this.tombstonesTo = 0
  }

  async #scrub(erasedAt: number, isUrgent: boolean): Promise<'done' | 'later' | 'failed'> {
    const { log, snapshots, scheduler, brokerLog, appliedOffset, hasRemoved, rewrite, isStopped } = this.#options
    await this.#options.forgetExpired()
    const wantedTo = appliedOffset()
    if (snapshots.olderBeginOffset >= erasedAt && !(await hasRemoved())) return 'done'
    if (!isUrgent && this.#options.archive !== undefined && !(await this.#isArchived(wantedTo))) return 'later'
    await log.seal()
    const sealedTo = log.sealedSegments.at(-1)?.endOffset ?? log.logStartOffset
    for (let waitedMs = 0; appliedOffset() < sealedTo && waitedMs < COMMIT_WAIT_MS; waitedMs += COMMIT_CHECK_MS)
      if (!isStopped()) await new Promise<void>((resolve) => scheduler.schedule(COMMIT_CHECK_MS, resolve))
    // The segment with the last applied batch can be cleaned only when all of it has committed.
    const neededTo = log.sealedSegments.find(({ endOffset }) => endOffset >= wantedTo)?.endOffset ?? sealedTo
    if (isStopped() || neededTo < wantedTo || appliedOffset() < neededTo) return 'later'
    if (this.#options.archive !== undefined && !(await this.#isArchived(neededTo)) && (!isUrgent || isStopped()))
      return 'later'
    await snapshots.replaceAll()
    if (snapshots.olderBeginOffset >= neededTo && (await rewrite(neededTo))) {
      brokerLog.info({ offset: wantedTo }, 'all removed messages are out of the files')
      return 'done'
    }
    if (!isStopped())
      brokerLog.warn(
        {},
        'removed messages may still be in the files, because a segment is damaged or a snapshot could not be written; it is tried again',
      )
    return 'failed'
  }

  /** Waits a while for the archive. Returns whether it has copied everything below `offset`. */
  async #isArchived(offset: Offset): Promise<boolean> {
    const { scheduler, isStopped } = this.#options
    const archive = this.#options.archive!
    for (let waitedMs = 0; archive.copiedTo < offset; waitedMs += COMMIT_CHECK_MS) {
      if (waitedMs >= ARCHIVE_WAIT_MS || isStopped()) return false
      if (waitedMs % ARCHIVE_HURRY_MS === 0) archive.hurry()
      await new Promise<void>((resolve) => scheduler.schedule(COMMIT_CHECK_MS, resolve))
    }
    return true
  }
}

/** A text for each policy that began to compact by offset `to`. The text changes when the policy may remove more. */
function compactionsOf(policies: CommittedState['policies'], to: number): Set<string> {
  const compacting = [...policies.values()].filter(
    ({ policy, compactsSince = 0 }) => policy.isCompacted && compactsSince <= to,
  )
  return new Set(compacting.map(({ policy, compactsSince }) => `${compactsSince} ${policy.tombstoneMs}`))
}
