import {
  GomqError,
  type GroupSettingsPart,
  nounsOf,
  type Offset,
  type PinChange,
  queueOf,
  shown,
  upgradeOfLabels,
  validateGroupName,
} from '@gomq/protocol'
import { noSuchGroup } from '../../access/group-access.js'
import type { Principal } from '../../access/principal.js'
import type { Reply } from '../../calls/reply.js'
import { offsetsOf } from '../../collections/flat-ranges.js'
import type { EngineContext } from '../../context/engine-context.js'
import type { LogReads } from '../../log/log-reads.js'
import type { ControlRecord } from '../../state/control-record.js'
import { withoutStatedDefaults } from '../../state/groups/group-defaults.js'
import { historyOf, withTeamSettings } from '../../state/groups/group-history.js'
import type { Group } from '../../state/groups/groups.js'
import { withImpliedLimit, withMergedLimits } from '../../state/groups/merged-limits.js'
import { withAuthor } from '../../state/groups/setting-authors.js'
import { changeByOperator } from '../../state/groups/setting-pins.js'
import type { ConsumerGroups } from '../consumer-groups.js'
import { ProducerSettings } from './producer-settings.js'
import { type FindQueued, TenantCommands } from './tenant-commands.js'
import { UnstartedCancelling } from './unstarted-cancelling.js'

/** Changes to a group. Missing fields stay as they are. */
export interface GroupChange extends GroupSettingsPart, PinChange {
  /** Whether the group is paused: nothing is dispatched. */
  readonly isPaused?: boolean | undefined
  /** The author of the change, as text for people. */
  readonly by?: string | undefined
  /** Whether the author is a team, see `isTeamOf`. */
  readonly isByTeam?: boolean | undefined
  /** Whether the settings came with the use of a queue, and not from an operator. */
  readonly isImplicit?: boolean
  /** Only for a new queue; see `GroupHistory.isProvisional`. */
  readonly isProvisional?: boolean | undefined
  /** Offset of a stored message that a new group will not get, because the group starts later; null: there is none. */
  readonly passedOver?: number | null
}

/** Records of schedules that are stored together with another change. */
export interface ScheduleChanges {
  readonly records: readonly ControlRecord[]
  readonly mayHaveMore: boolean
  /** To call when the records have committed. */
  handleCommitted(): void
}

/** The commands of operators for groups. Each takes effect when its record has committed. */
export class GroupCommands {
  readonly tenants: TenantCommands
  readonly #context: EngineContext
  readonly #consumerGroups: ConsumerGroups
  readonly #ofProducers = new ProducerSettings()
  readonly #unstarted: UnstartedCancelling
  readonly #removeSchedules: (group: string) => ScheduleChanges

  constructor(
    context: EngineContext,
    consumerGroups: ConsumerGroups,
    reads: LogReads,
    findQueued: FindQueued,
    removeSchedules: (group: string) => ScheduleChanges,
  ) {
    this.#removeSchedules = removeSchedules
    this.tenants = new TenantCommands(context, consumerGroups, reads, findQueued)
    this.#unstarted = new UnstartedCancelling(context, consumerGroups, reads)
    this.#context = context
    this.#consumerGroups = consumerGroups
  }

  /**
   * Creates or changes a group.
   * @param position  where a new group begins; the end of the log by default. If it is the start of the log, the topics
   *   that are added to a group begin there too
   * @throws GomqError INVALID_ARGUMENT, INVALID_FILTER, INVALID_TOPIC, LIMIT_EXCEEDED
   */
  put(
    name: string,
    change: GroupChange,
    position: Offset | undefined,
    nowMs: number,
    onCommitted?: Reply<undefined>,
  ): void {
    const { delivery } = this.#context
    const { records } = this.#consumerGroups
    const known = records.latest(name)
    const isPaused = change.isPaused ?? known?.isPaused ?? false
    const { by = 'an operator' } = change
    const { settings, pins } = this.settingsAfter(name, change, nowMs)
    const changed = historyOf(
      known,
      { settings, isPaused, pins },
      { by, atMs: nowMs, isOperator: true },
      change.passedOver,
    )
    const signed = withAuthor(name, known, changed, 'operators', change.isImplicit ? {} : change)
    const merged = withMergedLimits(name, known, { settings, history: signed }, change)
    const noted = withoutStatedDefaults(known, merged, change)
    const history = (change.isByTeam && withTeamSettings(noted ?? known?.history, change)) || noted
    const { isProvisional } = change
    const group = { settings, isPaused, history: isProvisional ? { ...history!, isProvisional } : history }
    const more = change.isPaused === false ? records.endOfPause(name, null, nowMs) : []
    const reply = this.#consumerGroups.afterRecall(name, onCommitted)
    const newFrom = position !== undefined && position <= delivery.logStartOffset ? position : undefined
    if (known !== undefined)
      return records.changeSettings(name, group, { isOperator: true, more, newFrom }, nowMs, reply)
    const start = position === undefined || this.#ownsMessages(name) ? delivery.highWatermark : position
    records.create(name, group, change, start, nowMs, onCommitted)
  }

  /** The settings and pins that {@link put} would give a group. @throws GomqError  as that does */
  settingsAfter(name: string, change: GroupChange, nowMs: number): ReturnType<typeof changeByOperator> {
    validateGroupName(name)
    const known = this.#consumerGroups.records.latest(name)
    const author = { by: change.by ?? 'an operator', atMs: nowMs }
    return changeByOperator(name, known, withImpliedLimit(name, known, change), author)
  }

  /**
   * Calls `then` when the members of an earlier leader have had their time to come back. If a topic leaves the group
   * before that, they lose the messages of it that they got in that leader's last moments.
   */
  whenMembersAreKnown(name: string, then: () => void): void {
    this.#consumerGroups.whenMembersAreKnown(name, () => then())
  }

  /** Calls `then` when no member can start a message that this leader or an earlier one has recalled. */
  afterAllRecalls(name: string, then: () => void): void {
    this.#consumerGroups.afterAllRecalls(name, then)
  }

  /**
   * Makes the group of a queue unless it exists. It is in the log before what follows. A provisional queue gets the
   * settings as a new one does.
   * @throws GomqError  as {@link put}
   */
  makeQueue(
    name: string,
    settings: GroupSettingsPart & Pick<GroupChange, 'isProvisional'>,
    nowMs: number,
    by: string = settings.isProvisional ? 'a reader of its events' : 'its first job',
  ): void {
    if (this.#isNew(name, settings.isProvisional))
      this.put(name, { ...settings, owner: null, by, isImplicit: true }, undefined, nowMs)
  }

  /**
   * Like {@link makeQueue}, and gives the queue those of a producer's settings that it takes.
   * @throws GomqError  as {@link put}; NOT_AUTHORIZED
   */
  useQueue(
    name: string,
    { isProvisional, ...given }: GroupSettingsPart & Pick<GroupChange, 'isProvisional'>,
    principal: Principal,
    nowMs: number,
  ): void {
    if (this.#isNew(name, isProvisional))
      return this.makeQueue(name, { ...this.#ofProducers.ofNewQueue(name, given, principal), isProvisional }, nowMs)
    if (isProvisional || Object.keys(given).length === 0) return
    const known = this.#consumerGroups.records.latestSettings(name)!
    const change = this.#ofProducers.takeChange(name, known, given, principal, nowMs)
    if (Object.keys(change).length > 0)
      this.put(name, { ...change, by: 'a producer', isImplicit: true }, undefined, nowMs)
  }

  #isNew(name: string, isProvisional: boolean | undefined): boolean {
    const known = this.#consumerGroups.records.latestSettings(name)
    return known === undefined || (known.history?.isProvisional === true && !isProvisional)
  }

  /** Corrects the queues of earlier releases. In 0.5.0 a change could turn off the order of keys. */
  upgradeQueues(nowMs: number): void {
    const { state, queue } = this.#context
    for (const { name, settings } of state.groups.values()) {
      const change = upgradeOfLabels(name, settings, queue.logEndOffset)
      if (change === undefined && (settings.orderBy === 'key' || !this.#ownsMessages(name))) continue
      try {
        this.put(name, { ...change, by: 'the broker', isImplicit: true }, undefined, nowMs)
      } catch (error) {
        // A queue without capacity for one more label must not keep the broker from leading. Its jobs do not expire.
        if (!(error instanceof GomqError)) throw error
      }
    }
  }

  /** Pauses or resumes a group. Its consumers stay members. @throws GomqError NO_SUCH_GROUP */
  pause(name: string, isPaused: boolean, nowMs: number, onCommitted?: Reply<undefined>): void {
    const { settings } = this.#consumerGroups.records.latest(name) ?? this.#of(name)
    const { records } = this.#consumerGroups
    const more = isPaused ? [] : records.endOfPause(name, null, nowMs)
    const reply = this.#consumerGroups.afterRecall(name, onCommitted)
    records.change(name, [{ kind: 'group', name, settings, isPaused }, ...more], nowMs, reply)
  }

  /**
   * Moves the group to `position`. Its members lose their current messages, and retries from `position` on start
   * anew. The unfinished messages and jobs below `position` are dropped, unless the group moves back.
   * @throws GomqError NO_SUCH_GROUP, OFFSET_OUT_OF_RANGE, LIMIT_EXCEEDED
   */
  seek(name: string, position: Offset, nowMs: number, onCommitted?: Reply<undefined>): void {
    const { records } = this.#consumerGroups
    if (this.planSeek(name, position).isBack) return records.seekBack(name, position, nowMs, onCommitted)
    this.#cancelRunningJobs(name, position, nowMs, onCommitted?.by)
    records.change(name, [{ kind: 'seekGroup', name, position }], nowMs, onCommitted)
  }

  /** Checks a {@link seek}, and reports whether it moves the group back. Changes nothing. @throws GomqError  as that */
  planSeek(name: string, position: Offset): { readonly isBack: boolean } {
    this.#of(name)
    if (this.#ownsMessages(name))
      throw new GomqError(
        'INVALID_ARGUMENT',
        `the queue ${shown(queueOf(name))} has no position to move; retry or remove its jobs`,
      )
    const { highWatermark, logStartOffset } = this.#context.delivery
    if (position > highWatermark)
      throw new GomqError(
        'OFFSET_OUT_OF_RANGE',
        `offset ${position} is outside the log, ${logStartOffset} to ${highWatermark}`,
      )
    const { records } = this.#consumerGroups
    const isBack = records.isSeekBack(name, position)
    if (isBack) records.checkSeekBack(name, position)
    return { isBack }
  }

  /**
   * Drops everything that the group has not finished, also its delayed and blocked jobs. Dead messages stay.
   * @param isReset  for a queue: also forgets its `dedupeId`s, and frees the keys of jobs that HTTP workers have
   * @throws GomqError NO_SUCH_GROUP, INVALID_ARGUMENT
   */
  purge(name: string, nowMs: number, onCommitted?: Reply<undefined>, isReset = false): void {
    this.#of(name)
    if (isReset && !this.#ownsMessages(name))
      throw new GomqError(
        'INVALID_ARGUMENT',
        'only a queue can be reset, because a group shares its topics; leave out reset',
      )
    const { delivery, jobPort } = this.#context
    const position = delivery.highWatermark
    const records: ControlRecord[] = [
      { kind: 'seekGroup', name, position, ...(isReset && { isReset }) },
      ...jobPort.of(name).dropping('purge', position),
    ]
    this.#cancelRunningJobs(name, position, nowMs, onCommitted?.by)
    this.#consumerGroups.records.change(name, records, nowMs, onCommitted)
  }

  /** The check of {@link remove} that no purge can satisfy. @throws GomqError SUBSCRIPTION_IN_USE */
  checkHasNoMembers(name: string): void {
    const members = this.#consumerGroups.coordinatorOf(name)?.members.size ?? 0
    const { group, consumer } = nounsOf(name)
    if (members > 0)
      throw new GomqError(
        'SUBSCRIPTION_IN_USE',
        `the ${group} has ${members === 1 ? `1 ${consumer}; stop it` : `${members} ${consumer}s; stop them`} first, then remove the ${group}`,
      )
  }

  /**
   * Deletes a group. A queue's schedules go with it, because their next run would make it again.
   * @throws GomqError NO_SUCH_GROUP; SUBSCRIPTION_IN_USE  it has consumers or leases
   */
  remove(name: string, nowMs: number, onCommitted?: Reply<undefined>): void {
    this.#of(name)
    const coordinator = this.#consumerGroups.coordinatorOf(name)
    this.checkHasNoMembers(name)
    const nouns = nounsOf(name)
    if (coordinator?.httpLeases.isEmpty === false || this.#context.state.taken.of(name)?.leases.size)
      throw new GomqError(
        'SUBSCRIPTION_IN_USE',
        `workers have taken ${nouns.message}s of the ${nouns.group} over HTTP; stop them and wait for their leases to end, or purge the ${nouns.group}, then remove it`,
      )
    this.#forget(name, nowMs, onCommitted)
  }

  /** Many schedules go first, batch by batch. A change of the group is pending all the time, so no consumer joins. */
  #forget(name: string, nowMs: number, onCommitted?: Reply<undefined>): void {
    const { records } = this.#consumerGroups
    const { queue, delivery } = this.#context
    const schedules = this.#ownsMessages(name) ? this.#removeSchedules(name) : undefined
    if (schedules?.mayHaveMore)
      records.change(name, schedules.records, nowMs, () => this.#forget(name, delivery.nowMs, onCommitted))
    else {
      this.#ofProducers.handleDeleted(name)
      records.change(name, [{ kind: 'forgetGroup', name }, ...(schedules?.records ?? [])], nowMs, onCommitted)
    }
    if (schedules?.records.length) queue.waitFor(queue.logEndOffset, schedules.handleCommitted)
  }

  /**
   * Dispatches dead messages again as if they were new. Ignores offsets of other messages.
   * @returns how many of the offsets belong to dead messages
   * @throws GomqError NO_SUCH_GROUP
   */
  redrive(name: string, offsets: Iterable<number>, nowMs: number, onCommitted?: Reply<number>): number {
    return this.#changeMessages(name, 'revive', offsets, nowMs, onCommitted)
  }

  /**
   * Discards dead messages permanently: they cannot be dispatched again, and retention may remove them. Their dead
   * letters stay. Ignores offsets of other messages.
   * @returns how many of the offsets belong to dead messages
   * @throws GomqError NO_SUCH_GROUP
   */
  discard(name: string, offsets: Iterable<number>, nowMs: number, onCommitted?: Reply<number>): number {
    return this.#changeMessages(name, 'discard', offsets, nowMs, onCommitted)
  }

  /**
   * Retries waiting messages at once. Ignores offsets of other messages.
   * @returns how many of the offsets belong to waiting messages
   * @throws GomqError NO_SUCH_GROUP
   */
  retryNow(name: string, offsets: Iterable<number>, nowMs: number, onCommitted?: Reply<number>): number {
    return this.#changeMessages(name, 'retryNow', offsets, nowMs, onCommitted)
  }

  /**
   * Cancels messages that wait for a retry. They count as done and do not become dead letters. Ignores offsets of other
   * messages.
   * @returns how many of the offsets belong to waiting messages
   * @throws GomqError NO_SUCH_GROUP
   */
  cancel(name: string, offsets: Iterable<number>, nowMs: number, onCommitted?: Reply<number>): number {
    return this.#changeMessages(name, 'cancel', offsets, nowMs, onCommitted)
  }

  /**
   * Like {@link cancel}, for any message that the group has not started. It may have to read the log first.
   * @param onCommitted  gets the number of cancelled messages
   * @param isDry        only counts them
   * @throws GomqError NO_SUCH_GROUP
   */
  cancelUnstarted(name: string, offsets: readonly number[], onCommitted: Reply<number>, isDry = false): void {
    this.#of(name)
    this.#unstarted.cancel(name, offsets, onCommitted, isDry)
  }

  /** Cancels the running jobs that a seek will pass. So their workers hear the same end as their callers. */
  #cancelRunningJobs(name: string, position: number, nowMs: number, by: string | undefined): void {
    const coordinator =
      this.#consumerGroups.ifReady(name, nowMs)?.coordinator ?? this.#consumerGroups.coordinatorOf(name)
    const offsets = [...offsetsOf(coordinator?.holders.running ?? [])].filter(
      (offset) => offset < position && coordinator!.messages.jobs.handleCancelled(offset, 'skipped', by),
    )
    if (offsets.length === 0) return
    coordinator!.cancel(offsets, nowMs)
    this.#consumerGroups.records.flush(nowMs)
  }

  #changeMessages(
    name: string,
    change: 'revive' | 'discard' | 'retryNow' | 'cancel',
    offsets: Iterable<number>,
    nowMs: number,
    onCommitted: Reply<number> | undefined,
  ): number {
    const group = this.#of(name)
    const areDead = change === 'revive' || change === 'discard'
    const messages = areDead ? group.dead : group.waiting
    const passedOver = areDead ? this.#comingBack(name) : this.#consumerGroups.coordinatorOf(name)?.holders.held
    const found = [...offsets].filter((offset) => messages.has(offset) && !passedOver?.has(offset))
    this.#consumerGroups.changeMessages(group, change, found, nowMs, onCommitted)
    return found.length
  }

  /** Dead messages whose redrive is pending. A member may finish them before the redrive has committed. */
  #comingBack(name: string): Set<number> {
    const offsets = new Set<number>()
    for (const record of this.#context.queue.records.named(name))
      if (record.kind === 'groupProgress')
        for (let i = 0; i < record.retries.length; i += 3) offsets.add(record.retries[i]!)
    return offsets
  }

  #ownsMessages(name: string): boolean {
    return this.#context.jobPort.of(name).rules.ownsMessages
  }

  #of(name: string): Group {
    const group = this.#context.state.groups.get(name)
    if (group !== undefined) return group
    throw new GomqError('NO_SUCH_GROUP', `${noSuchGroup(name).message}; see the list of ${nounsOf(name).group}s`)
  }
}
