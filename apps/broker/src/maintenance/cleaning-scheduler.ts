import { type CommittedState, pagedPinsOf, type RetentionRules, retentionRulesOf, type WantedFloor } from '@gomq/engine'
import type { Offset } from '@gomq/protocol'
import type { Cleaner, CleaningRules, Log, SegmentDamage, SurveyRules } from '@gomq/storage'
import type { BrokerLog } from '../broker-log.js'
import { DISK_TAIL_BYTES_MIN, DISK_TAIL_SHARE, SCRUB_WITHIN_MS_DEFAULT } from '../limits.js'
import type { Stats } from '../measuring/stats.js'
import type { Scheduler, Timer } from '../scheduler.js'
import { ExpiredRetained } from './expired-retained.js'
import { gatherPages, gatherPinned } from './pinned-offsets.js'
import type { PolicyDryRun } from './policy-dry-run.js'
import { agedFloors, halved, type PolicyCommand, raiseFloors, raiseTransientFloor } from './raise-floors.js'
import { Scrubs, type ScrubsOptions } from './scrubs.js'
import type { SnapshotWriter } from './snapshot-writer.js'
import { pressesMore, type TransientPressure } from './transient-pressure.js'

type Pins = Pick<CleaningRules, 'pinned' | 'pinnedPages'>

/** Options and dependencies of the cleaning. */
export interface CleaningSchedulerOptions {
  readonly log: Log
  readonly cleaner: Cleaner & { close?(): Promise<void> }
  readonly snapshots: SnapshotWriter
  readonly scheduler: Scheduler
  readonly brokerLog: BrokerLog
  /** Milliseconds from the end of one cleaning to the start of the next. */
  readonly intervalMs: number
  readonly segmentBytes: number
  /** Milliseconds within which a removed message must leave all files; a day by default. */
  readonly scrubWithinMs?: number | undefined
  /** The archive. What it has not copied yet is cleaned only if the disk is nearly full, or for an urgent scrub. */
  readonly archive?: ScrubsOptions['archive']
  /** The offset up to which the log is applied to the state; the high watermark by default. */
  appliedOffset?(): Offset
  /**
   * The state with the policies and the pinned messages. The cleaning reads it in slices, and it may change in between.
   * Undefined while this broker has no committed state; then nothing is cleaned.
   */
  committedState(): CommittedState | undefined
  /** Whether this broker may raise floors; true by default. */
  mayRaiseFloors?(): boolean
  readonly policies: PolicyCommand
  /** Called at each cleaning for each segment that is skipped because it is damaged. */
  onDamage?(damage: SegmentDamage): void
  /** Reports the log start offset after a cleaning. */
  handleLogStart(offset: Offset): void
  /** Whether publishes are refused because the disk is nearly full; false by default. */
  isDiskLow?(): boolean
  /** Bytes that delayed messages may still use on a nearly full disk; none by default. */
  spareBytes?(): number
  /** `none` by default. */
  transientPressure?(): TransientPressure
  /** Appends a record without effect to move the log end, if this broker leads. Settles when it has committed. */
  moveOn?(): Promise<void>
}

/**
 * Keeps the size of the log within its limits. Each cleaning searches the log for messages that the policies remove,
 * and raises the floors of the policies with a record in the log. The bytes are removed only after this record has
 * committed. Reading and appending continue meanwhile.
 *
 *     rules -> survey -> engine raises floors with a record -> committed -> pinned offsets -> clean -> segments replaced, start of the log moved -> engine told
 *
 * A member raises no floors. It uses the floors that its leader has written to the log.
 *
 * If a cleaning fails, the error is logged and nothing is lost; the next one starts from the beginning.
 */
export class CleaningScheduler {
  readonly #options: CleaningSchedulerOptions
  readonly scrubs: Scrubs
  readonly #intervalMs: number
  /** The last request for a scrub for which a cleaning was started. */
  #requestAt = 0
  /** The last offset of {@link compactUpTo} for which a cleaning was started. */
  #compactingTo = 0
  #timer: Timer | undefined
  /** Settles when the last queued task has ended; see {@link alone}. */
  #last: Promise<void> = Promise.resolve()
  #isStopped = false
  #isFull = false
  /** Log end offset when the disk became nearly full. Everything below it is made cleanable. */
  #wantedTo: Offset | undefined
  /** Bytes appended since then. */
  #tailBytes = 0
  /** The pressure at the last {@link reviewPressure}, and whether a cleaning for it has not ended. */
  #reviewed: TransientPressure = 'none'
  #isHurrying = false
  /** A cleaning under this pressure has had all transient batches below `to` removed, and within its reach. */
  #transientCleaned: { readonly to: number; readonly under: TransientPressure } = { to: 0, under: 'short' }
  /** Stops waiting for floors to commit. */
  #stopWaiting: () => void = () => undefined
  #removedBytes = 0
  #rewrittenBytes = 0
  /** Whether the cleaner has skipped a damaged segment. */
  #hasSkipped = false
  /** Bytes that the cleaner may still rewrite. Starts at one segment, and grows by the bytes that are appended. */
  #budgetBytes: number
  /** The pinned offsets of the last cleaning, and the numbers that change when they do. */
  readonly #pinned = new WeakMap<CommittedState, { readonly version: string; readonly pins: Pins }>()

  constructor(options: CleaningSchedulerOptions) {
    this.#options = options
    this.#budgetBytes = options.segmentBytes
    const { log, cleaner, intervalMs, scrubWithinMs: withinMs = SCRUB_WITHIN_MS_DEFAULT } = options
    const appliedOffset = () => options.appliedOffset?.() ?? log.highWatermark
    this.#intervalMs = Math.min(intervalMs, withinMs / 8)
    const expired = new ExpiredRetained(log, options.scheduler, () => this.#isStopped)
    this.scrubs = new Scrubs({
      ...options,
      withinMs,
      appliedOffset,
      forgetExpired: () => expired.forget(options.committedState()),
      hasRemoved: async () => {
        const rules = await this.#cleaningRules(appliedOffset())
        return rules === undefined || (await cleaner.hasRemoved!(log, rules))
      },
      rewrite: async (neededTo) => (await this.#clean(true, neededTo)) && !this.#hasSkipped,
      isStopped: () => this.#isStopped,
    })
  }

  /**
   * Counts since the broker started. `rewrittenBytes` are the bytes written to replace removed files. `cleanedBytes`
   * are the bytes of removed files minus `rewrittenBytes`.
   */
  get stats(): { readonly cleanedBytes: number; readonly rewrittenBytes: number } {
    return {
      cleanedBytes: this.#removedBytes,
      rewrittenBytes: this.#rewrittenBytes,
    } satisfies Stats
  }

  /** Schedules the cleanings. The first one runs after the interval. */
  start(): void {
    if (this.#isStopped) return
    this.#timer = this.#options.scheduler.schedule(this.#intervalMs, () => {
      void this.run().finally(() => this.start())
    })
  }

  /** Called when batches were applied to the state. Runs a cleaning at once if they ask for a scrub. */
  handleApplied(): void {
    const requestAt = this.#options.committedState()?.erasures.scrubAt ?? 0
    if (requestAt <= this.#requestAt) return
    this.#requestAt = requestAt
    void this.run()
  }

  /** Scrubs if the log has replaced values below `offset`. A repeated call leaves that to the next cleaning. */
  async compactUpTo(offset: Offset): Promise<void> {
    const policies = this.#options.committedState()?.policies.values() ?? []
    if (![...policies].some(({ policy }) => policy.isCompacted)) return
    this.scrubs.tombstonesTo = offset
    if (!this.scrubs.isCompactionDue) return
    if (offset === this.#compactingTo) return this.#last
    this.#compactingTo = offset
    this.#options.brokerLog.info({ offset }, 'other brokers have removed tombstones, so this one compacts its log now')
    await this.run()
  }

  /** Adds appended bytes to the budget for rewriting. */
  handleAppended(bytes: number): void {
    this.#budgetBytes += bytes
    this.#tailBytes += bytes
    if (this.#options.transientPressure?.() !== 'none') this.reviewPressure()
  }

  /**
   * Called when the log starts or stops waiting for disk space. While it waits, no floor can commit. Messages below the
   * existing floors can still be removed, which frees space.
   */
  handleFull(isFull: boolean): void {
    this.#isFull = isFull
    if (isFull) this.#stopWaiting()
  }

  /**
   * Called when publishes are accepted again. Resets `#wantedTo`, so that the new messages are made cleanable, too, if
   * the disk fills up again.
   */
  handleDiskSpace(): void {
    this.#wantedTo = undefined
  }

  /** Called after each check of the disk. Cleans at once if transient batches take space that others will need. */
  reviewPressure(): void {
    if (this.#isHurrying) return
    const pressure = this.#pressure
    const hasRisen = pressesMore(pressure, this.#reviewed)
    this.#reviewed = pressure
    if (hasRisen) this.#wantedTo = undefined
    else if (pressure === 'none' || !this.#isTailLong) return
    this.#isHurrying = true
    void this.run().finally(() => (this.#isHurrying = false))
  }

  /** The disk's pressure on transient batches; none if a cleaning would find none. */
  get #pressure(): TransientPressure {
    const { log, committedState, transientPressure } = this.#options
    const [pressure, storedTo] = [transientPressure?.() ?? 'none', committedState()?.transient.storedTo ?? 0]
    const { to, under } = this.#transientCleaned
    const hasAny = storedTo > log.logStartOffset && (storedTo > to || pressesMore(pressure, under))
    return hasAny && !this.#isFull ? pressure : 'none'
  }

  get #isTailLong(): boolean {
    return this.#tailBytes >= Math.max(DISK_TAIL_BYTES_MIN, DISK_TAIL_SHARE * (this.#options.spareBytes?.() ?? 0))
  }

  /** Runs a cleaning now, or after the current task. */
  run(): Promise<void> {
    return this.alone(() => this.#run())
  }

  /** See {@link PolicyDryRun}. It waits for a cleaning that is under way. */
  readonly dryRun: PolicyDryRun = (rules) => this.alone(() => this.#survey(rules))

  /** Ends the current cleaning, and starts no other. */
  async stop(): Promise<void> {
    this.#isStopped = true
    this.#timer?.cancel()
    await this.#options.cleaner.close?.()
    await this.#last
  }

  async #run(): Promise<void> {
    const { brokerLog, cleaner, committedState } = this.#options
    if (this.#isStopped) return
    try {
      const pressure = this.#pressure
      await this.#raiseFloors(pressure)
      await this.#reachEnd(pressure)
      const to = Math.min(committedState()?.transient.removedTo ?? 0, this.cleanableTo)
      if (!this.#isStopped && this.#needsCleaner()) await this.#clean(false, 0, pressure)
      if (pressure !== 'none') this.#transientCleaned = { to, under: pressure }
      const state = committedState()
      if (!this.#isStopped && state !== undefined && cleaner.hasRemoved !== undefined) await this.scrubs.runIfDue(state)
    } catch (error) {
      if (!this.#isStopped)
        brokerLog.error({ err: error }, 'the log could not be cleaned; nothing is lost, and it is tried again')
    }
  }

  /** Without a policy, the cleaner's thread need not start until a part of the log is cleanable. */
  #needsCleaner(): boolean {
    return this.cleanableTo > 0 || this.#options.committedState()?.policies.count !== 0
  }

  async #raiseFloors(pressure: TransientPressure): Promise<void> {
    const { log, scheduler, committedState, policies, mayRaiseFloors } = this.#options
    const state = committedState()
    if (state === undefined || this.#isFull || mayRaiseFloors?.() === false) return
    const known = retentionRulesOf(state)
    const floors = known.rules.length === 0 ? [] : (await this.#survey(known)).floors
    if (this.#isStopped || this.#isFull) return
    const parts = { log, policies, nowMs: () => scheduler.nowMs(), isStopped: () => this.#isStopped || this.#isFull }
    await this.#unlessFull(raiseFloors(parts, floors, known.version))
    if (state.transient.removedTo < state.transient.storedTo && !parts.isStopped())
      await this.#unlessFull(raiseTransientFloor(parts, pressure === 'short'))
    if (parts.isStopped()) return
    const forecast = state.groups.count === 0 ? [] : await this.#forecast(retentionRulesOf(state))
    if (parts.isStopped()) return
    await this.#unlessFull(
      policies((commands) => {
        commands.handleForecast(forecast)
        commands.handleScrubbed(this.scrubs.scrubbedTo)
      }),
    )
  }

  /** The floors that the policies would have with half of their limits. */
  async #forecast(known: RetentionRules): Promise<readonly WantedFloor[]> {
    const { log, cleaner } = this.#options
    if (known.rules.every(({ policy }) => (policy.maxAgeMs ?? policy.maxBytes ?? policy.maxCount) === null)) return []
    const rules = known.rules.map((rule) => ({ ...rule, policy: halved(rule.policy) }))
    return (await cleaner.survey(log, this.#surveyRules({ ...known, rules }))).floors
  }

  /**
   * Makes the whole log cleanable if the disk is nearly full, or presses on transient batches. Only sealed segments
   * below the two newest snapshots are cleaned.
   *
   * Normally only new messages cause new segments and snapshots, but a nearly full disk accepts no messages.
   * So this method seals the segment and writes two snapshots: when the disk fills up, and again when delayed messages
   * were published since. The second snapshot needs a new record after the first. The leader appends one; a member must
   * wait until it gets one from its leader.
   */
  async #reachEnd(pressure: TransientPressure): Promise<void> {
    const { log, snapshots, committedState, isDiskLow, moveOn } = this.#options
    const state = committedState()
    if ((isDiskLow?.() !== true && pressure === 'none') || this.#isFull || state === undefined) return
    if (this.#wantedTo === undefined || this.#isTailLong) {
      this.#wantedTo = log.logEndOffset
      this.#tailBytes = 0
      log.sealSoon()
    }
    for (let i = 0; i < 2 && snapshots.olderBeginOffset < this.#wantedTo && !this.#isStopped; i++) {
      await this.#unlessFull(moveOn?.() ?? Promise.resolve())
      if (snapshots.newestBeginOffset < log.highWatermark) await snapshots.renew()
    }
  }

  /** Settles with `work`, or when the log begins to wait for disk space, because nothing commits then. */
  async #unlessFull(work: Promise<void>): Promise<void> {
    const full = new Promise<void>((resolve) => {
      this.#stopWaiting = resolve
    })
    await Promise.race([work, full])
  }

  async #survey(known: RetentionRules): ReturnType<PolicyDryRun> {
    const { log, cleaner } = this.#options
    const rules = this.#surveyRules(known)
    const { floors, policies, damages } = await cleaner.survey(log, rules)
    this.#report(damages)
    return { floors: [...floors, ...(await agedFloors(log, rules))], policies }
  }

  /** Undefined if there is no state, or the cleaning has stopped. */
  async #cleaningRules(cleanableTo: Offset): Promise<CleaningRules | undefined> {
    const state = this.#options.committedState()
    if (state === undefined) return undefined
    // `cleanableTo` must be computed before the pinned offsets are collected. Then a message that becomes retained
    // meanwhile is above `cleanableTo`, and is not removed.
    const rules = { ...this.#surveyRules(retentionRulesOf(state)), cleanableTo }
    const { ranges: erased, erasedAt } = state.erasures
    const pins = await this.#pinnedBelow(cleanableTo, state)
    return pins && { ...rules, ...pins, erased, erasedAt }
  }

  /** Collects the pinned offsets only if they may have changed, so that an idle broker does not visit its jobs. */
  async #pinnedBelow(before: Offset, state: CommittedState): Promise<Pins | undefined> {
    if (before === 0) return { pinned: new Float64Array(0) }
    const { log, scheduler, appliedOffset } = this.#options
    const pinned = pagedPinsOf(state)
    // A leader applies some records when it appends them, and a retained message expires without any record.
    const version = [before, appliedOffset?.() ?? log.highWatermark, log.logEndOffset, pinned.count].join()
    const known = this.#pinned.get(state)
    if (known?.version === version) return known.pins
    const offsets = await gatherPinned(pinned, before, scheduler, () => this.#isStopped)
    if (offsets === undefined) return undefined
    const pins = { pinned: offsets, pinnedPages: await gatherPages(pinned.pages, scheduler) }
    this.#pinned.set(state, { version, pins })
    return pins
  }

  /**
   * @param neededTo  the log below it is cleaned even if it is not archived
   * @returns whether it has cleaned
   */
  async #clean(isScrub: boolean, neededTo = 0, pressure: TransientPressure = 'none'): Promise<boolean> {
    const { log, cleaner, committedState, handleLogStart, brokerLog, archive, isDiskLow } = this.#options
    if (committedState() === undefined) return false
    try {
      const isHeld = archive !== undefined && !this.#isFull && isDiskLow?.() !== true
      const heldFrom = isHeld ? Math.max(archive.copiedTo, neededTo) : Number.POSITIVE_INFINITY
      const rules = await this.#cleaningRules(Math.min(this.cleanableTo, heldFrom) as Offset)
      if (rules === undefined) return false
      const urgency = { isScrub, isDiskLow: !this.#isFull && (isDiskLow?.() === true || pressure === 'short') }
      const { damages, ...cleaned } = await cleaner.clean(log, { ...rules, ...urgency }, this.#budgetBytes)
      this.#report(damages)
      // Urgent work does not use the budget, or ordinary cleaning would rest for long after it.
      if (!isScrub && !urgency.isDiskLow) this.#budgetBytes -= cleaned.rewrittenBytes
      this.#removedBytes += cleaned.removedBytes
      this.#rewrittenBytes += cleaned.rewrittenBytes
      if (cleaned.removedBytes > 0) brokerLog.info(cleaned, 'the log was cleaned')
      return true
    } finally {
      // A cleaning may have moved the log start offset before it failed.
      handleLogStart(log.logStartOffset)
    }
  }

  #report(damages: readonly SegmentDamage[]): void {
    for (const damage of damages) this.#options.onDamage?.(damage)
    this.#hasSkipped = damages.length > 0
  }

  #surveyRules({ rules, former, transient }: RetentionRules): SurveyRules {
    return {
      rules,
      ...(former && { former }),
      ...(transient && { transient }),
      cleanableTo: this.cleanableTo,
      nowMs: this.#options.scheduler.nowMs(),
    }
  }

  /** The log may be cleaned below this offset. */
  get cleanableTo(): Offset {
    const { log, snapshots } = this.#options
    return Math.min(log.highWatermark, snapshots.olderBeginOffset) as Offset
  }

  /** Runs `work` when the cleaner has finished its current task. The next task waits for `work`. */
  alone<T>(work: () => Promise<T>): Promise<T> {
    const result = this.#last.then(work)
    this.#last = result.then(
      () => undefined,
      () => undefined,
    )
    return result
  }
}
