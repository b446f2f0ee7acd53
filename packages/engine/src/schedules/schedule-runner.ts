import {
  completeScheduleSettings,
  FEATURE_LEVEL_SCHEDULE_SPREAD,
  GomqError,
  type GroupSettingsPart,
  hasJobDefaults,
  hasNextRun,
  isDelayed,
  isOfQueue,
  jobTopicOf,
  laneOf,
  type ScheduleSettings,
  type ScheduleSettingsPart,
  splitJobDefaults,
  topicOf,
  validateJobTopic,
  validateScheduleName,
  withJobDefaults,
} from '@gomq/protocol'
import { noSuchSchedule } from '../access/schedule-access.js'
import { mappedReply, type Reply, recordsOf } from '../calls/reply.js'
import { Deadlines } from '../collections/deadlines.js'
import type { Connection } from '../connections/connection.js'
import type { EngineContext } from '../context/engine-context.js'
import { needFeatureLevel, needLevelOfTraits } from '../context/feature-gate.js'
import type { ScheduleChanges } from '../groups/operating/group-commands.js'
import type { JobEnqueuer } from '../jobs/adding/job-enqueuer.js'
import { newJobId } from '../jobs/adding/job-id.js'
import { RECORDS_PER_BATCH, RUN_LATE_MS, RUN_RETRY_MS, SCHEDULES_PER_TURN, SCHEDULES_READ_PER_TURN } from '../limits.js'
import type { PublishHandler } from '../publishing/publish-handler.js'
import type { ScheduleContent } from '../state/delays/schedule-pin.js'
import type { ScheduleProgress, ScheduleRecord } from '../state/delays/schedule-records.js'
import type { Schedule } from '../state/delays/schedules.js'
import { extraBytesOfSchedule } from '../state/delays/schedules.js'
import { checkJobDefaults, jobDefaultsIn } from '../state/groups/job-defaults.js'
import { delayMsOf, isByWrongClock, type NextRun, RunTimes } from '../time/run-times.js'
import { CatchUp } from './catch-up.js'
import { changedFields, droppedFields } from './dropped-fields.js'
import {
  afterDeclaration,
  afterPin,
  differingParts,
  isSameBytes,
  type PinnedContent,
  type PinRequest,
} from './pinned-parts.js'
import type { AnsweredSchedule } from './schedule-warning.js'
import { messageOfRun, type Run, scheduledMessage } from './scheduled-message.js'

/** Checks whether the user may change a schedule with this topic and owner; throws an error if not. */
export type MayPublish = (topic: string, owner?: string) => void

/** The settings and the message of a schedule that is to be created or changed. */
export interface WantedSchedule {
  readonly name: string
  readonly settings: ScheduleSettingsPart
  /** A batch of one record. */
  readonly message: Uint8Array
  /** For the schedule of a queue: the producer's settings. Missing: it keeps its defaults. */
  readonly queueSettings?: GroupSettingsPart | null | undefined
  /** Becomes the owner of a queue's schedule that is new, or is unchanged and has none. */
  readonly user?: string | undefined
  /** Given by an operator. Without it, the parts that are pinned stay as they are. */
  readonly pin?: PinRequest | undefined
}

/** What {@link ScheduleRunner} needs in addition to the context. */
export interface SchedulingPort {
  readonly publishHandler: PublishHandler
  readonly jobs: Pick<JobEnqueuer, 'addOwn'>
  /** The offsets among `offsets` whose messages a group has not finished. */
  openIn(group: string, message: Uint8Array, offsets: readonly number[]): number[]
  /** Whether a worker of the group is connected, or has asked for a job over HTTP of late. */
  hasWorkers(group: string, nowMs: number): boolean
}

/**
 * Handles changes of schedules, and their runs. The message of a run and the new state of the schedule are stored as
 * one atomic unit, so that a crash cannot separate them.
 *
 * A schedule does not run while one of its records is pending. So if the disk hangs, at most one run is pending, and
 * the others count as missed.
 */
export class ScheduleRunner {
  readonly #context: EngineContext
  readonly #port: SchedulingPort
  /** Times of the next runs, by schedule name. */
  readonly #due = new Deadlines<string>()
  /**
   * Schedules with pending records, in their future state; undefined: removed. Each record has an entry object of its
   * own, so that two pending removals can be told apart.
   */
  readonly #pending = new Map<string, { readonly schedule: Schedule | undefined }>()
  /** Committed schedules whose last pending record removes them. They have freed their capacity already. */
  readonly #leaving = new Set<string>()
  /** The schedules that {@link start} has yet to put into {@link #due}; undefined: none. */
  #unplanned: Iterator<Schedule> | undefined
  readonly #catchUp: CatchUp
  /** Schedules whose runs cannot be published at the moment. */
  readonly #failing = new Set<string>()
  /** Schedules whose next run was computed by an earlier leader or a wrong clock and must be computed again. */
  #inherited: string[] = []
  /** The pending calls of {@link afterPassedRuns}, in order. */
  #deferred: { readonly atMs: number; readonly run: (nowMs: number) => void }[] = []
  #lastTickMs: number | undefined
  /** Whether the clock jumped ahead by more than a day between the last two ticks. */
  #isDoubtful = false

  constructor(context: EngineContext, port: SchedulingPort) {
    this.#context = context
    this.#port = port
    this.#catchUp = new CatchUp(context.options.isClockMoved === true)
  }

  /** When {@link handleTick} must be called next; undefined: not before another input. */
  get nextDeadlineMs(): number | undefined {
    return this.#isDoubtful ? 0 : this.#due.nextMs
  }

  /**
   * Called when this broker becomes the leader, and after its clock was wrong. Missed runs are published as soon as
   * clients can connect.
   */
  start(nowMs: number): void {
    this.#catchUp.handleOutage(nowMs)
    this.#inherited = []
    this.#unplanned = this.#context.state.schedules.values()
    this.#planSome(nowMs)
  }

  /**
   * Calls `run` when the runs over which a test has moved the clock have committed; at once with a real clock. If the
   * time had really passed, these runs would have come before a request that arrives now.
   */
  afterPassedRuns(nowMs: number, run: (nowMs: number) => void): void {
    if (this.#deferred.length === 0 && !this.#hasPassedRun(nowMs)) run(nowMs)
    else this.#deferred.push({ atMs: nowMs, run })
  }

  /**
   * Creates or changes a schedule. Changes nothing if the schedule is already the same, or was set by a newer version
   * of the program. So each process of a deployment can call this when it starts.
   *
   * @param connection   the client; undefined: the caller has already checked the permission to publish
   * @param onCommitted  called with the current schedule when its records have committed
   * @throws GomqError  the schedule was refused
   */
  put(
    { name, settings: part, message: batch, queueSettings, user, pin }: WantedSchedule,
    connection: Connection | undefined,
    mayPublish: MayPublish,
    nowMs: number,
    onCommitted?: Reply<AnsweredSchedule>,
  ): void {
    validateScheduleName(name)
    const known = this.#find(name)
    const replaced = known && { ...known, ...(pin === undefined && known.pin?.declared) }
    const settings = withKnownStart(this.#settingsOf(part, replaced?.settings), replaced, nowMs)
    // Invalid settings must cause an error, even if they change nothing.
    this.#timesOf({ name, settings }).first(nowMs)
    if (isDelayed(batch))
      throw new GomqError(
        'INVALID_ARGUMENT',
        'the message of a schedule cannot have a delay; choose the time with cron or everyMs',
      )
    const topic = this.#port.publishHandler.checkAllowed(connection, batch, undefined, true)
    if (isOfQueue(topic)) validateJobTopic(laneOf(topic), topic)
    needLevelOfTraits(this.#context, topic, nowMs)
    if (settings.spreadMs !== undefined)
      needFeatureLevel(this.#context, FEATURE_LEVEL_SCHEDULE_SPREAD, "a schedule's spreadMs", nowMs)
    const wanted = { settings, message: scheduledMessage(batch, this.#context.options.crc32) }
    if (known !== undefined) mayPublish(topicOf(known.message), known.user)
    if (known !== undefined && settings.version < known.settings.version) return this.#whenSettled(name, onCommitted)
    const next = pin ? afterPin(known, wanted, pin, nowMs) : afterDeclaration(known, wanted)
    const notes = known && {
      held: differingParts(wanted, next),
      dropped: droppedFields(known, next, part),
      changes: changedFields(known, next),
    }
    // A user who changes a schedule without an owner must not lock out the program that has set it.
    const owner = known?.user ?? (known === undefined || isLike(known, wanted) ? user : undefined)
    const reply = onCommitted && mappedReply(onCommitted, (schedule: AnsweredSchedule) => ({ ...schedule, ...notes }))
    const jobDefaults = queueSettings ? storedDefaultsOf(topic, queueSettings) : known?.jobDefaults
    this.#store(name, { ...next, jobDefaults }, owner, nowMs, reply)
  }

  /**
   * Returns a schedule to what a program last declared. Calling it again does nothing.
   * @throws GomqError  as {@link pause}
   */
  unpin(name: string, mayPublish: MayPublish, nowMs: number, onCommitted?: Reply<AnsweredSchedule>): void {
    const { pin, user, settings, jobDefaults } = this.#of(name, mayPublish)
    if (pin === undefined) return this.#whenSettled(name, onCommitted)
    const { message } = pin.declared
    mayPublish(topicOf(message), user)
    const declared = { settings: { ...pin.declared.settings, version: settings.version }, message }
    this.#store(name, { ...declared, pin: undefined, jobDefaults }, user, nowMs, onCommitted)
  }

  /** Stores the checked content of a schedule, unless it has that already. */
  #store(
    name: string,
    content: PinnedContent & Pick<Schedule, 'jobDefaults'>,
    owner: string | undefined,
    nowMs: number,
    onCommitted: Reply<AnsweredSchedule> | undefined,
  ): void {
    const { reserve } = this.#context
    const { settings, message, pin, jobDefaults } = content
    const known = this.#find(name)
    const topic = topicOf(message)
    const user = isOfQueue(topic) ? owner : undefined
    const awaitsWorkers = (isOfQueue(topic) && settings.missed !== 'all') || undefined
    // A declaration keeps the list of pinned parts, and an operator's change makes a new one.
    const isSame =
      known !== undefined &&
      isLike(known, content) &&
      pin?.parts === known.pin?.parts &&
      jobDefaults === known.jobDefaults
    const isStored =
      user === known?.user &&
      awaitsWorkers === known?.awaitsWorkers &&
      (!pin || !known?.pin || isLike(pin.declared, known.pin.declared))
    if (isSame && (isStored || reserve.diskFullError !== undefined)) return this.#whenSettled(name, onCommitted)
    this.#checkCapacity(
      Number(known === undefined),
      extraBytesOfSchedule({ name, ...content }) - extraBytesOfSchedule(known),
    )
    const times = this.#timesOf({ name, settings })
    const firstMs = times.first(nowMs)
    reserve.bookSchedule(message.byteLength + (pin?.declared.message.byteLength ?? 0))
    const { lastMs, nextMs, publishedMs, offset } = known ?? NEW_PROGRESS
    // Processes that start together each give their own "now". The second must not take away the first run.
    const isFirstDue =
      known !== undefined && publishedMs === null && hasNextRun(known) && Math.max(nextMs, firstMs) <= nowMs
    const movedMs = known && movedMsOf(known, settings)
    // Changing a schedule does not shift its runs. One that had ended has missed none.
    const next =
      movedMs !== undefined && hasNextRun({ ...known!, isPaused: false })
        ? { lastMs: lastMs + movedMs, nextMs: nextMs + movedMs }
        : !known || isFirstDue
          ? { lastMs: Math.min(nowMs, firstMs - 1), nextMs: firstMs }
          : { lastMs, nextMs: times.next(lastMs, nowMs) }
    const change = known && { expectsRuns: movedMs !== 0 || !isSameBytes(known.message, message) }
    const isPaused = known?.isPaused ?? false
    const runCount = known?.runCount ?? (settings.maxRuns === undefined ? undefined : 0)
    this.#append(
      {
        kind: 'schedule',
        name,
        settings,
        isPaused,
        message,
        ...next,
        publishedMs,
        offset,
        awaitsWorkers,
        pin,
        ...(jobDefaults !== undefined && { jobDefaults }),
        ...(user !== undefined && { user }),
        ...(runCount !== undefined && { runCount }),
      },
      nowMs,
      onCommitted && mappedReply(onCommitted, (schedule: Schedule) => ({ ...schedule, ...change })),
    )
  }

  /**
   * Stops the runs until the schedule is resumed. Runs in the pause do not count as missed. Calling it again does
   * nothing.
   * @throws GomqError NO_SUCH_SCHEDULE, NOT_AUTHORIZED
   */
  pause(name: string, mayPublish: MayPublish, nowMs: number, onCommitted?: Reply<Schedule>): void {
    const schedule = this.#of(name, mayPublish)
    if (schedule.isPaused) return this.#whenSettled(name, onCommitted)
    this.#append({ kind: 'schedule', ...schedule, isPaused: true }, nowMs, onCommitted)
  }

  /** Continues the schedule with the next run from now on. @throws GomqError  as {@link pause} */
  resume(name: string, mayPublish: MayPublish, nowMs: number, onCommitted?: Reply<Schedule>): void {
    const schedule = this.#of(name, mayPublish)
    if (!schedule.isPaused) return this.#whenSettled(name, onCommitted)
    const nextMs = this.#timesOf(schedule).next(schedule.lastMs, nowMs)
    this.#append({ kind: 'schedule', ...schedule, isPaused: false, nextMs }, nowMs, onCommitted)
  }

  /**
   * Publishes the message now, even if the schedule is paused. Does not change the next run.
   * @throws GomqError  as {@link pause}
   */
  run(name: string, mayPublish: MayPublish, nowMs: number, onCommitted?: Reply<Schedule>): void {
    const schedule = this.#of(name, mayPublish)
    this.#publish(schedule, { name, dueMs: nowMs, firstMs: nowMs }, schedule, nowMs, onCommitted)
  }

  /** Removes a schedule. Its published messages stay. @throws GomqError  as {@link pause} */
  remove(name: string, mayPublish: MayPublish, nowMs: number, onCommitted?: Reply<Schedule>): void {
    this.#of(name, mayPublish)
    this.#append({ kind: 'removeSchedule', name }, nowMs, onCommitted)
  }

  /** Removes one batch of the schedules that add jobs to a queue. The caller must append the records at once. */
  removeOfQueue(group: string): ScheduleChanges {
    const names = new Set<string>()
    for (const name of Iterator.concat(
      this.#pending.keys(),
      this.#context.state.schedules.namesOfQueue(group).from(''),
    )) {
      const schedule = this.#find(name)
      if (schedule && laneOf(topicOf(schedule.message)) === group) names.add(name)
      if (names.size === RECORDS_PER_BATCH) break
    }
    const records = [...names].map((name): ScheduleRecord => ({ kind: 'removeSchedule', name }))
    const expected = records.map((record) => this.#expect(record))
    return {
      records,
      mayHaveMore: records.length === RECORDS_PER_BATCH,
      handleCommitted: () => {
        for (const { settle } of expected) settle()
        this.#runDeferred(this.#context.delivery.nowMs)
      },
    }
  }

  /** Called when the disk has space again. Retries the failed runs at once. */
  handleDiskSpace(): void {
    for (const name of this.#failing) this.#due.set(name, 0)
    if (this.#failing.size > 0) this.#context.turns.wake()
  }

  /** Runs up to {@link SCHEDULES_PER_TURN} schedules that are due. */
  handleTick(nowMs: number): void {
    const lastTickMs = this.#lastTickMs ?? nowMs
    this.#lastTickMs = nowMs
    // A clock that has jumped ahead may soon be set back. A deadline that was computed with the wrong time would then
    // be too far away. So after a jump, `nextDeadlineMs` asks for the next tick at once.
    this.#isDoubtful = isByWrongClock(nowMs, lastTickMs) && this.#context.state.schedules.count > 0
    if (isByWrongClock(lastTickMs, nowMs)) this.start(nowMs)
    for (let left = SCHEDULES_PER_TURN; left > 0; left--) {
      if (this.#followsPendingRun(nowMs)) return
      const name = this.#due.takeDue(nowMs)
      if (name === undefined) return
      this.#runDue(name, nowMs)
    }
    if ((this.nextDeadlineMs ?? Number.POSITIVE_INFINITY) <= nowMs) this.#context.turns.wake()
  }

  handleWake(nowMs: number): void {
    this.handleTick(nowMs)
    // Runs that are due must not wait for the calendar.
    if (this.#unplanned !== undefined) return this.#planSome(nowMs)
    for (const name of this.#inherited.splice(-SCHEDULES_PER_TURN)) this.#computeAnew(name, nowMs)
    if (this.#inherited.length > 0) this.#context.turns.wake()
  }

  /** Forgets the pending changes. Called when this broker is no longer the leader. */
  clear(): void {
    this.#pending.clear()
    this.#leaving.clear()
    this.#unplanned = undefined
    this.#deferred = []
    this.#inherited = []
  }

  #planSome(nowMs: number): void {
    for (let left = SCHEDULES_READ_PER_TURN; left > 0 && this.#unplanned !== undefined; left--) {
      const { done, value: schedule } = this.#unplanned.next()
      if (done) this.#unplanned = undefined
      // The commit of a pending record sets the due time.
      else if (hasNextRun(schedule) && !this.#pending.has(schedule.name)) {
        this.#due.set(schedule.name, schedule.nextMs)
        if (schedule.nextMs > nowMs) this.#inherited.push(schedule.name)
      }
    }
    if (this.#unplanned !== undefined || this.#inherited.length > 0) this.#context.turns.wake()
  }

  #runDue(name: string, nowMs: number): void {
    const schedule = this.#context.state.schedules.get(name)
    // The next due time is set when the pending record has committed.
    if (schedule === undefined || this.#pending.has(name)) return
    const { settings, runCount, nextMs: firstMs } = schedule
    try {
      const isOpen = this.#openRuns(schedule).length > 0
      if (isOpen && this.#catchUp.awaitsHandler(name, firstMs, nowMs)) {
        this.#due.set(name, nowMs + 1)
        return this.#context.turns.wake()
      }
      const times = this.#timesOf(schedule)
      const isEach = this.#catchUp.isEach(name, settings, firstMs, isOpen)
      const endMs = this.#catchUp.endMs(firstMs, nowMs)
      const dueMs = isEach ? firstMs : times.latest(firstMs, Math.min(endMs, settings.endAt ?? endMs))
      const nextMs = times.next(dueMs, isEach ? dueMs : endMs)
      this.#catchUp.handleRun(name, nextMs, nowMs)
      const next = { lastMs: dueMs, nextMs }
      const skipReason =
        (isOpen && 'unfinished') ||
        (this.#catchUp.isDropped(settings, dueMs, endMs) && 'missed') ||
        (this.#awaitsWorker(schedule, dueMs, nowMs) && 'noWorker')
      if (skipReason) this.#append({ kind: 'scheduleRun', name, ...progressOf(schedule), ...next, skipReason }, nowMs)
      else {
        const run = { name, dueMs, firstMs: settings.missed === 'skip' ? dueMs : firstMs }
        this.#publish(schedule, run, runCount === undefined ? next : { ...next, runCount: runCount + 1 }, nowMs)
      }
    } catch (error) {
      if (!(error instanceof GomqError)) throw error
      // The disk or the table of jobs is full, or this broker does not know the time zone.
      this.#due.set(name, nowMs + RUN_RETRY_MS)
      this.#catchUp.handleOutage(nowMs)
      if (!this.#failing.has(name)) this.#context.options.outbox.scheduleFailed?.(name, error)
      this.#failing.add(name)
      this.#runDeferred(nowMs)
    }
  }

  /** Whether the last run is a job that no worker is there to start. It then stands for the run at `dueMs` too. */
  #awaitsWorker({ awaitsWorkers, offset }: Schedule, dueMs: number, nowMs: number): boolean {
    if (!awaitsWorkers || offset === null || this.#catchUp.isPassed(dueMs)) return false
    const job = this.#context.state.jobs.get(offset)
    return job?.stage === 'queued' && !this.#port.hasWorkers(job.attributes.group, nowMs)
  }

  /** Whether the clock is a test's, and a run that was due at `atMs` has not committed although it can. */
  #hasPassedRun(atMs: number): boolean {
    if (!this.#catchUp.isPassed(atMs)) return false
    for (const schedule of this.#context.state.schedules.values())
      if (hasNextRun(schedule) && schedule.nextMs <= atMs && !this.#failing.has(schedule.name)) return true
    return false
  }

  #runDeferred(nowMs: number): void {
    while (this.#deferred.length > 0 && !this.#hasPassedRun(this.#deferred[0]!.atMs)) this.#deferred.shift()!.run(nowMs)
  }

  /**
   * Whether the first due run must wait, because a schedule with a pending record has an earlier run. So the runs over
   * which a test has moved the clock come in the order of their times. That record's commit wakes the engine.
   */
  #followsPendingRun(nowMs: number): boolean {
    const dueMs = this.#due.nextMs
    if (dueMs === undefined || dueMs > nowMs || !this.#catchUp.isPassed(dueMs)) return false
    return [...this.#pending.values()].some(
      ({ schedule }) => schedule && hasNextRun(schedule) && schedule.nextMs < dueMs,
    )
  }

  /** Offsets of the runs that the group of `skipWhileOpen` has not finished. */
  #openRuns({ settings: { skipWhileOpen }, message, runOffsets }: Schedule): number[] {
    return skipWhileOpen === null ? [] : this.#port.openIn(skipWhileOpen, message, runOffsets)
  }

  /** Stores the message of a run together with the new state of the schedule. @throws GomqError  it was not stored */
  #publish(
    schedule: Schedule,
    run: Run,
    next: Pick<ScheduleProgress, 'lastMs' | 'nextMs' | 'runCount'>,
    nowMs: number,
    onCommitted?: Reply<Schedule>,
  ): void {
    const { options, queue } = this.#context
    const jobId = isOfQueue(topicOf(schedule.message)) ? newJobId(options.random) : undefined
    const batch = messageOfRun(schedule.message, { ...run, jobId }, nowMs, options.crc32)
    this.#port.publishHandler.check(undefined, batch, undefined, true)
    const { defaults } = splitJobDefaults(schedule.jobDefaults ?? '')
    const job = jobId === undefined ? undefined : this.#port.jobs.addOwn(batch, jobId, defaults, nowMs)
    const { name } = schedule
    const progress = progressOf({ ...next, publishedMs: run.dueMs, offset: queue.logEndOffset })
    const openOffsets = this.#openRuns(schedule)
    const open = openOffsets.length > 0 && { openOffsets }
    this.#append({ kind: 'scheduleRun', name, ...progress, ...open }, nowMs, onCommitted, batch, job)
  }

  /**
   * Computes the next run again, because the previous leader may have had a wrong clock or other time zone data. Missed
   * runs are not affected.
   */
  #computeAnew(name: string, nowMs: number): void {
    const schedule = this.#context.state.schedules.get(name)
    if (schedule === undefined || !hasNextRun(schedule) || schedule.nextMs <= nowMs || this.#pending.has(name)) return
    const wasWrong = isByWrongClock(schedule.lastMs, nowMs)
    const lastMs = wasWrong ? nowMs : schedule.lastMs
    try {
      const times = this.#timesOf(schedule)
      const nextMs = wasWrong ? times.next(lastMs, nowMs) : times.nextInstead(schedule.nextMs, lastMs, nowMs)
      if (nextMs !== schedule.nextMs)
        this.#append({ kind: 'scheduleRun', name, ...progressOf(schedule), lastMs, nextMs }, nowMs)
    } catch (error) {
      if (!(error instanceof GomqError)) throw error
    }
  }

  /** Appends a record of a schedule, after the message of its run if there is one. */
  #append(
    record: ScheduleRecord,
    nowMs: number,
    onCommitted?: Reply<Schedule>,
    batch?: Uint8Array,
    job?: ReturnType<JobEnqueuer['addOwn']>,
  ): void {
    const { changed, settle } = this.#expect(record)
    const handleCommitted = () => {
      job?.handleCommitted()
      settle()
      onCommitted?.(changed)
      this.#runDeferred(this.#context.delivery.nowMs)
    }
    const batches = batch === undefined ? [] : [{ batch, topic: topicOf(batch) }]
    this.#context.queue.appendAtomic(
      batches,
      [record, ...(job ? [job.record] : []), ...recordsOf(onCommitted, changed)],
      nowMs,
      handleCommitted,
    )
  }

  /** Notes a record that is about to be appended. Its schedule does not run until `settle` is called at its commit. */
  #expect(record: ScheduleRecord): { readonly changed: Schedule; settle(): void } {
    const { kind, ...change } = record
    const { name } = change
    this.#failing.delete(name)
    const changed = { runOffsets: [], ...this.#find(name), ...change } as Schedule
    const pending = { schedule: kind === 'removeSchedule' ? undefined : changed }
    this.#pending.set(name, pending)
    this.#due.delete(name)
    if (kind === 'removeSchedule' && this.#context.state.schedules.get(name) !== undefined) this.#leaving.add(name)
    else this.#leaving.delete(name)
    const settle = () => {
      if (this.#pending.get(name) !== pending) return
      this.#pending.delete(name)
      this.#leaving.delete(name)
      const schedule = this.#context.state.schedules.get(name)
      if (schedule !== undefined && hasNextRun(schedule)) this.#setDue(schedule)
    }
    return { changed, settle }
  }

  #setDue({ name, lastMs, nextMs }: Schedule): void {
    const { delivery, turns } = this.#context
    this.#due.set(name, nextMs)
    if (isByWrongClock(lastMs, delivery.nowMs)) this.#inherited.push(name)
    // A further missed run need not wait for the next tick.
    if (nextMs <= delivery.nowMs || this.#inherited.length > 0) turns.wake()
  }

  /** Calls `run` with the schedule when all its pending records have committed. */
  #whenSettled(name: string, run: ((schedule: Schedule) => void) | undefined): void {
    const { queue, state } = this.#context
    const schedule = this.#find(name)!
    // A pending record may remove the schedule.
    const settled = () => run?.(state.schedules.get(name) ?? schedule)
    if (this.#pending.has(name)) queue.waitFor(queue.logEndOffset, settled)
    else settled()
  }

  /** The schedule as it will be when all pending records have committed. */
  #find(name: string): Schedule | undefined {
    const pending = this.#pending.get(name)
    return pending !== undefined ? pending.schedule : this.#context.state.schedules.get(name)
  }

  /** @throws GomqError NO_SUCH_SCHEDULE, NOT_AUTHORIZED */
  #of(name: string, mayPublish: MayPublish): Schedule {
    const schedule = this.#find(name)
    if (schedule === undefined) throw noSuchSchedule(name)
    mayPublish(topicOf(schedule.message), schedule.user)
    return schedule
  }

  /** Checks the settings that a user has given. @param known  the present settings of the schedule */
  #settingsOf(part: ScheduleSettingsPart, known: ScheduleSettings | undefined): ScheduleSettings {
    const settings = completeScheduleSettings(part)
    const { cron, timeZone, version } = settings
    if (cron === null) return settings
    const isZoneKept = known !== undefined && (known.timeZone === timeZone || version < known.version)
    return {
      ...settings,
      ...this.#context.options.readCron?.(cron, part.timeZone == null ? null : timeZone, isZoneKept),
    }
  }

  #timesOf({ name, settings }: Pick<Schedule, 'name' | 'settings'>): RunTimes {
    return new RunTimes(name, settings, this.#context.options.nextRun ?? NO_CALENDAR)
  }

  #checkCapacity(count: number, extraBytes: number): void {
    if (count === 0 && extraBytes <= 0) return
    const refusal = this.#context.budget.capacities.schedules.book(null, { count, extraBytes }, -this.#leaving.size)
    if (refusal !== undefined) throw refusal
  }
}

/** How far the clock of a client may be ahead of the broker's when it means "now". */
const CLOCK_AHEAD_MS = 1_000

const NEW_PROGRESS = { publishedMs: null, offset: null, lastMs: 0, nextMs: 0 }

const NO_CALENDAR: NextRun = () => {
  throw new GomqError('UNSUPPORTED_FEATURE', 'this broker has no calendar; give everyMs in place of cron')
}

function progressOf({ lastMs, nextMs, publishedMs, offset, runCount }: ScheduleProgress): ScheduleProgress {
  return { lastMs, nextMs, publishedMs, offset, ...(runCount !== undefined && { runCount }) }
}

/**
 * A program may give "now" as the start of its interval each time it starts. Counting from there would put the next run
 * off again and again, so a schedule that has started keeps its start.
 */
function withKnownStart(settings: ScheduleSettings, known: Schedule | undefined, nowMs: number): ScheduleSettings {
  const { startAt, everyMs, ...others } = settings
  const isNow = startAt !== undefined && nowMs - RUN_LATE_MS <= startAt && startAt <= nowMs + CLOCK_AHEAD_MS
  if (!isNow || everyMs === null || known?.settings.everyMs !== everyMs) return settings
  if (!hasNextRun({ ...known, isPaused: false }) || (known.settings.startAt ?? 0) > nowMs) return settings
  return { ...others, everyMs, ...(known.settings.startAt !== undefined && { startAt: known.settings.startAt }) }
}

/** See `Schedule.jobDefaults`. @throws GomqError INVALID_ARGUMENT */
function storedDefaultsOf(topic: string, settings: GroupSettingsPart): string | undefined {
  if (!isOfQueue(topic)) return undefined
  checkJobDefaults(settings)
  const stored = withJobDefaults(jobTopicOf(laneOf(topic), {}), jobDefaultsIn(settings))
  return hasJobDefaults(stored) ? stored : undefined
}

/**
 * How far new settings move all runs of a schedule; undefined: it gets other runs. So a new spread neither repeats nor
 * skips the run of a cron expression.
 */
function movedMsOf({ name, settings: known }: Schedule, settings: ScheduleSettings): number | undefined {
  const { cron, timeZone, everyMs, startAt, spreadMs } = settings
  if (known.cron !== cron || known.timeZone !== timeZone || known.everyMs !== everyMs || known.startAt !== startAt)
    return undefined
  if (known.spreadMs === spreadMs) return 0
  return cron === null ? undefined : delayMsOf(name, settings) - delayMsOf(name, known)
}

function isLike(one: ScheduleContent, other: ScheduleContent): boolean {
  return one.settings.version === other.settings.version && differingParts(one, other).length === 0
}
