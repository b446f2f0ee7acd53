import {
  ATOMIC_UNIT_BYTES_MAX,
  differingSetting,
  GomqError,
  type GroupSettings,
  type GroupSettingsPart,
  type Offset,
  PacketType,
  recordCountOf,
} from '@gomq/protocol'
import { type Reply, recordsOf } from '../calls/reply.js'
import type { EngineContext } from '../context/engine-context.js'
import { SEEK_KEPT_RETRIES_MAX } from '../limits.js'
import type { ControlRecord } from '../state/control-record.js'
import { changeBacklogs } from '../state/groups/group-backlogs.js'
import { withDefaults } from '../state/groups/group-defaults.js'
import type { KnownGroup } from '../state/groups/group-history.js'
import type { GroupProgress } from '../state/groups/group-records.js'
import { extraBytesOfGroup } from '../state/groups/groups.js'
import type { TenantRecord } from '../state/groups/tenant-limits.js'
import {
  cursorsAfterChange,
  periodsAfterSeek,
  priorityLevels,
  type TopicCursors,
} from '../state/groups/topic-periods.js'
import { PendingCancellations } from './cancellations.js'
import type { GroupCoordinator } from './group-coordinator.js'
import { keptBySeek } from './kept-by-seek.js'
import type { SettleAnswer } from './outcome-handler.js'

const NO_MESSAGES = { opened: [], done: [], retries: [], dead: [] }

/** A group as it will be when all pending records have committed. */
export type LatestGroup = KnownGroup & TopicCursors

interface SettingsChange {
  readonly isOperator: boolean
  /** Where topics begin that the group never had; by default where the group stands. */
  readonly newFrom?: number | undefined
  /** Records to append with the change. */
  readonly more?: readonly ControlRecord[]
}

/** What {@link GroupRecords} needs from the groups. */
export interface GroupRecordsPort {
  /** The {@link GroupCoordinator} of a group; undefined: this leader has not created it yet. */
  coordinatorOf(name: string): GroupCoordinator | undefined
  /** Called when the progress record of the group has committed. */
  handleWritten(coordinator: GroupCoordinator): void
  /** Called when records that create, change or delete the group have committed. */
  handleChanged(name: string, records: readonly ControlRecord[]): void
}

/** Appends the control records of groups: their progress, and changes of the groups themselves. */
export class GroupRecords {
  /** Groups whose progress is not recorded yet. */
  readonly dirty: Set<GroupCoordinator> = new Set()
  /**
   * Groups with a pending change, and the requests that wait for it. The progress of these groups is not recorded
   * meanwhile, because that would undo the change.
   */
  readonly changing: Map<string, (() => void)[]> = new Map()
  readonly cancellations: PendingCancellations = new PendingCancellations()
  readonly #context: EngineContext
  readonly #port: GroupRecordsPort
  /** Groups whose progress is not recorded yet either, but can wait for the next record. */
  readonly #putOff = new Set<GroupCoordinator>()
  /** Undefined: {@link handleLater} is not asked for. Otherwise whether a record was appended since then. */
  #hasWritten: boolean | undefined

  constructor(context: EngineContext, port: GroupRecordsPort) {
    this.#context = context
    this.#port = port
  }

  /** Whether a request must wait for a pending change of the group. If so, `again` is called afterwards. */
  defers(name: string, again: () => void): boolean {
    const waiting = this.changing.get(name)
    waiting?.push(again)
    return waiting !== undefined
  }

  /** Whether there are changes that should not wait for a later record. */
  get isUrgent(): boolean {
    if (this.#context.jobPort.changes.hasUrgentChanges || !this.cancellations.isEmpty) return true
    for (const { name } of this.dirty) if (!this.changing.has(name)) return true
    return false
  }

  /**
   * Lets the changes so far, which must all be this group's, wait for the next record of any kind, or for a few
   * milliseconds. So the end of a job needs no sync of its own while more jobs are added.
   */
  putOff(coordinator: GroupCoordinator): void {
    if (this.#context.options.outbox.wakeLater === undefined) return
    this.dirty.delete(coordinator)
    this.#putOff.add(coordinator)
    this.#context.jobPort.changes.putOff()
    if (this.#hasWritten === undefined) this.#wakeLater()
  }

  /** Called in response to `Outbox.wakeLater`. Appends what has waited since it was asked for. */
  handleLater(nowMs: number): void {
    const hasWritten = this.#hasWritten
    this.#hasWritten = undefined
    if (hasWritten && this.#putOff.size > 0) this.#wakeLater()
    else this.flushPutOff(nowMs)
  }

  /** Appends what was {@link putOff put off}. */
  flushPutOff(nowMs: number): void {
    if (this.#putOff.size > 0) this.flush(nowMs)
  }

  /** Like {@link flush}, but what was put off may stay, if it fits into one atomic unit with these batches. */
  flushIfTooLargeFor(batches: readonly Uint8Array[], nowMs: number): void {
    const bytes = batches.reduce((sum, batch) => sum + batch.byteLength, this.#context.jobPort.changes.resultBytes)
    if (this.isUrgent || bytes > ATOMIC_UNIT_BYTES_MAX) this.flush(nowMs)
  }

  /** Like {@link flush}, unless all changes can wait. */
  flushIfUrgent(nowMs: number): void {
    if (this.isUrgent) this.write([], nowMs)
  }

  /** Like {@link flushIfUrgent}, but does nothing while a batch is pending. The engine flushes after its commit. */
  flushIfIdle(nowMs: number): void {
    if (this.#context.queue.isEmpty) this.flushIfUrgent(nowMs)
  }

  /** Appends the unrecorded progress of all groups as one control batch. Members get their answers when it commits. */
  flush(nowMs: number): void {
    this.#resume()
    if (this.#context.jobPort.changes.hasChanges || this.isUrgent) this.write([], nowMs)
  }

  /** Forgets all unrecorded progress, because this broker no longer leads. */
  clear(): void {
    this.dirty.clear()
    this.cancellations.take()
    this.#putOff.clear()
  }

  /**
   * Appends the unrecorded progress and the changes of jobs in one atomic unit with `batches` and the records in
   * `more`. @returns the base offset of each batch
   */
  write(
    batches: readonly { readonly batch: Uint8Array; readonly topic: string }[],
    nowMs: number,
    onCommitted?: () => void,
    more: readonly ControlRecord[] = [],
  ): Offset[] {
    const { queue, send, jobPort } = this.#context
    this.#resume()
    if (this.#hasWritten === false) this.#hasWritten = true
    const answers: SettleAnswer[] = []
    const written: { readonly coordinator: GroupCoordinator; readonly record: ControlRecord & GroupProgress }[] = []
    const leases: NonNullable<ReturnType<GroupCoordinator['httpLeases']['takeChanges']>>[] = []
    const beside: ControlRecord[] = []
    /** These come last, because a version that skips a record miscounts the offsets of those after it. */
    const skippable: ControlRecord[] = []
    for (const coordinator of this.dirty) {
      if (this.changing.has(coordinator.name)) continue
      this.dirty.delete(coordinator)
      answers.push(...coordinator.outcomeHandler.takeAnswers())
      written.push({
        coordinator,
        record: { kind: 'groupProgress', name: coordinator.name, ...coordinator.messages.progress.takeChanges() },
      })
      beside.push(...coordinator.messages.progress.takeBacklogs(), ...coordinator.pauses.takeRecords(nowMs))
      skippable.push(...coordinator.holders.roster.takeRecords(), ...coordinator.rates.bursts.takeRecords())
      const noted = coordinator.httpLeases.takeChanges()
      if (noted !== undefined) leases.push(noted)
    }
    const end = batches.reduce((offset: number, { batch }) => offset + recordCountOf(batch), queue.logEndOffset)
    const jobs = jobPort.changes.takeChanges(end)
    const cancelled = this.cancellations.take()
    const answer = () => {
      jobs?.handleCommitted()
      for (const { coordinator, record } of written) {
        coordinator.messages.progress.handleWritten(record)
        this.#port.handleWritten(coordinator)
      }
      for (const record of beside)
        if (record.kind === 'pauses') this.#port.coordinatorOf(record.name)?.pauses.handleCommitted(record.pauses)
      for (const { connectionId, notifyCancelled, recalls, ...settled } of answers) {
        const notify = () => {
          notifyCancelled?.()
          send(connectionId, { type: PacketType.SETTLED, ...settled })
        }
        if (recalls === undefined) notify()
        else recalls.whenOver(notify)
      }
      for (const noted of leases) noted.handleCommitted()
      for (const noted of cancelled) noted.onCommitted?.()
      onCommitted?.()
    }
    const progress = [...cancelled, ...written, ...leases].flatMap(({ record }) => record ?? [])
    const records = [...more, ...progress, ...beside, ...(jobs?.records ?? []), ...skippable]
    return queue.appendAtomic(jobs === undefined ? batches : [...batches, ...jobs.batches], records, nowMs, answer)
  }

  /**
   * Appends records that create, change or delete a group. Requests for the group wait meanwhile.
   * @param onCommitted  called when the records have committed
   * @throws GomqError LIMIT_EXCEEDED  nothing was changed
   */
  change(name: string, records: readonly ControlRecord[], nowMs: number, onCommitted?: Reply<undefined>): void {
    const settings = records.findLast((record) => record.kind === 'group')?.settings
    if (settings !== undefined) this.#checkCapacity(name, settings)
    this.#appendChange(name, records, this.#hold(name, nowMs), nowMs, onCommitted)
  }

  /**
   * Whether a seek to `position` moves the group back: for some priority, tenant or key, the group has read past that
   * offset. Such a seek keeps the unfinished messages below `position`. Any other seek drops them.
   */
  isSeekBack(name: string, position: number): boolean {
    const coordinator = this.changing.has(name) ? undefined : this.#port.coordinatorOf(name)
    const positions = (coordinator ?? this.latest(name))?.positions ?? []
    const backlogs = coordinator === undefined ? this.#context.state.backlogs.of(name) : coordinator.backlogPlaces
    return position < Math.max(...positions, ...(backlogs?.reach ?? []))
  }

  /** @throws GomqError LIMIT_EXCEEDED  too many retries would have to stay */
  checkSeekBack(name: string, position: number): void {
    const count = this.#context.state.groups.get(name)!.waiting.countIn(0, position)
    if (count > SEEK_KEPT_RETRIES_MAX)
      throw new GomqError(
        'LIMIT_EXCEEDED',
        `${count} messages below offset ${position} wait for a retry, and a seek back keeps at most ${SEEK_KEPT_RETRIES_MAX}; move the group further back, or purge it first`,
      )
  }

  /** Moves an existing group to a position for which {@link isSeekBack} is true. */
  seekBack(name: string, position: number, nowMs: number, onCommitted?: Reply<undefined>): void {
    const group = this.#context.state.groups.get(name)!
    const waiting = this.#hold(name, nowMs)
    const kept = keptBySeek(this.#context, group, position, this.latest(name)!.positions.length, nowMs)
    const records: ControlRecord[] = [
      { kind: 'seekGroup', name, position },
      { kind: 'groupProgress', name, ...kept },
    ]
    this.#appendChange(name, records, waiting, nowMs, onCommitted)
  }

  /** @param waiting  from {@link #hold} */
  #appendChange(
    name: string,
    records: readonly ControlRecord[],
    waiting: (() => void)[],
    nowMs: number,
    onCommitted: Reply<undefined> | undefined,
  ): void {
    const ofJobs = this.#context.jobPort.changing(name, records)
    const changes = [...records, ...(ofJobs?.records ?? [])]
    const all = [...this.#droppedJobs(name, records, onCommitted?.by), ...changes, ...recordsOf(onCommitted, undefined)]
    this.#context.queue.appendControl(all, nowMs, () => {
      ofJobs?.handleCommitted()
      // Another change may be pending by now.
      if (this.changing.get(name) === waiting) this.changing.delete(name)
      for (const record of records)
        if (record.kind === 'group' && record.history) this.#context.options.outbox.groupChanged?.(name, record.history)
      this.#port.handleChanged(name, changes)
      onCommitted?.(undefined)
      for (const run of waiting) run()
    })
  }

  /**
   * Creates a group at `position`. A queue whose events are being read gets them, unless `given` says otherwise.
   * @throws GomqError  as {@link change}
   */
  create(
    name: string,
    group: KnownGroup,
    given: GroupSettingsPart,
    position: number,
    nowMs: number,
    onCommitted?: Reply<undefined>,
  ): void {
    const { isPaused } = group
    const history = withDefaults(name, group.history, given)
    const { jobPort } = this.#context
    const getsEvents = jobPort.of(name).rules.ownsMessages && given.events == null && jobPort.awaitsEvents(name)
    const settings = getsEvents ? { ...group.settings, events: true } : group.settings
    const records: ControlRecord[] = [
      { kind: 'group', name, settings, isPaused },
      { kind: 'seekGroup', name, position },
      // The history comes after `seekGroup`, because a seek clears `history.passedOver`: the offset of the first
      // message that the group does not get because it was stored before the group was created.
      { kind: 'group', name, settings, isPaused, history },
    ]
    this.change(name, records, nowMs, onCommitted)
  }

  /** The record that ends a pause which consumers have asked for, if there is one. @param tenant  null: the group's */
  endOfPause(name: string, tenant: string | null, nowMs: number): TenantRecord[] {
    const pauses = this.#port.coordinatorOf(name)?.pauses
    const { tenantLimits } = this.#context.state
    const untilMs = pauses?.untilMsOf(tenant) ?? tenantLimits.pausesOf(name).get(tenant) ?? 0
    pauses?.handleEnded(tenant)
    return untilMs > nowMs ? [{ kind: 'pauses', name, atMs: nowMs, pauses: [[tenant, 0]] }] : []
  }

  /** The group with all pending changes, so that a change does not undo the previous one. */
  latest(name: string): LatestGroup | undefined {
    const { state, queue } = this.#context
    let group: LatestGroup | undefined = state.groups.get(name)
    if (group === undefined && !this.changing.has(name)) return undefined
    for (const record of queue.records.named(name)) {
      if (record.kind === 'group')
        group = { positions: [], periods: [], ...group, ...record, history: record.history ?? group?.history }
      else if (record.kind === 'forgetGroup') group = undefined
      else if (group !== undefined && record.kind === 'groupProgress') group = { ...group, positions: record.positions }
      else if (group !== undefined && record.kind === 'seekGroup') {
        const positions = priorityLevels(group.settings).map(() => record.position)
        group = { ...group, positions, periods: periodsAfterSeek(group.periods, record.position) }
      }
    }
    return group
  }

  /** As {@link latest}, but the positions may be behind. It decodes no record unless the group is changing. */
  latestSettings(name: string): LatestGroup | undefined {
    return this.changing.has(name) ? this.latest(name) : this.#context.state.groups.get(name)
  }

  /**
   * Changes the settings of an existing group. If its topics or priorities change, each topic continues where it was.
   * @throws GomqError  as {@link change}
   */
  changeSettings(
    name: string,
    changed: KnownGroup,
    { isOperator, newFrom, more = [] }: SettingsChange,
    nowMs: number,
    onCommitted?: Reply<undefined>,
  ): void {
    const record = { kind: 'group', name, ...changed } as const
    const known = this.latest(name)!
    const { filters, priorities } = changed.settings
    const backlogs = this.#port.coordinatorOf(name)?.backlogPlaces ?? this.#context.state.backlogs.of(name)
    const closes = backlogs !== undefined && changeBacklogs(known.settings, changed.settings)
    const last = closes ? [...more, { kind: 'backlogsClosed', name, settings: known.settings } as const] : more
    if (differingSetting(known.settings, { filters, priorities }) === undefined)
      return this.change(name, [record, ...last], nowMs, onCommitted)
    const coordinator = this.changing.has(name) ? undefined : this.#port.coordinatorOf(name)
    const before = { ...known, positions: coordinator?.positions ?? known.positions }
    const end = { endedAtMs: Math.max(1, nowMs), isEndedByOperator: isOperator }
    const from = newFrom ?? (backlogs && Math.max(...backlogs.reach))
    const { positions, periods } = cursorsAfterChange(before, changed.settings, end, from)
    const progress = { kind: 'groupProgress', name, positions, ...NO_MESSAGES } as const
    this.change(name, [{ ...record, periods }, progress, ...last], nowMs, onCommitted)
  }

  #wakeLater(): void {
    this.#hasWritten = false
    this.#context.options.outbox.wakeLater!()
  }

  #resume(): void {
    if (this.#putOff.size === 0) return
    for (const coordinator of this.#putOff) this.dirty.add(coordinator)
    this.#putOff.clear()
  }

  #checkCapacity(name: string, settings: GroupSettings): void {
    const { budget } = this.#context
    const known = this.latestSettings(name)
    const extraBytes = extraBytesOfGroup(settings) - extraBytesOfGroup(known?.settings)
    if (extraBytes <= 0) return
    const refusal = budget.capacities.groups.book(null, { count: Number(known === undefined), extraBytes })
    if (refusal !== undefined) throw refusal
  }

  /**
   * The records that end the jobs which a deletion or a seek drops. The seek that creates a group drops none. A seek
   * back drops only new jobs of a priority, tenant or key that has not reached the position.
   */
  #droppedJobs(group: string, [first, second]: readonly ControlRecord[], by: string | undefined): ControlRecord[] {
    const { jobPort, queue } = this.#context
    if (first?.kind === 'seekGroup') {
      const skipsNothing =
        second?.kind === 'groupProgress' && first.position <= Math.min(...this.latest(group)!.positions)
      return skipsNothing ? [] : jobPort.of(group).dropping('seek', first.position, by)
    }
    return first?.kind === 'forgetGroup' ? jobPort.of(group).dropping('delete', queue.logEndOffset, by) : []
  }

  /**
   * Stops dispatching messages and recording progress until the group has changed.
   * @returns the list for requests that wait for the change
   */
  #hold(name: string, nowMs: number): (() => void)[] {
    // The progress so far must come before the change in the log.
    const coordinator = this.#port.coordinatorOf(name)
    if (coordinator !== undefined) this.dirty.add(coordinator)
    this.flush(nowMs)
    const waiting: (() => void)[] = []
    this.changing.set(name, waiting)
    return waiting
  }
}
