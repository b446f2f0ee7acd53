import type { DecodedRecord, GroupSettingsPart, Offset, OffsetRanges } from '@gomq/protocol'
import { type JobDefaults, type JobHolder, type ListedWorker, type PinChange, queueTopics } from '@gomq/protocol'
import { checkSetsGroup, isTeamOf } from '../../access/group-access.js'
import type { Principal } from '../../access/principal.js'
import type { Reply } from '../../calls/reply.js'
import { offsetsOf } from '../../collections/flat-ranges.js'
import type { EngineContext } from '../../context/engine-context.js'
import type { WorkerRun } from '../../job-table/job-port.js'
import { isForDisk } from '../../job-table/job-port.js'
import { CAUSES } from '../../records/causes.js'
import { DEAD_LETTER_HEADERS } from '../../records/dead-letter.js'
import { headerOf } from '../../records/stored-record.js'
import { type GroupTopics, topicsOf } from '../../state/groups/group-topics.js'
import { defaultsInForce } from '../../state/groups/job-defaults.js'
import type { ConsumerGroups } from '../consumer-groups.js'
import type { GroupCoordinator } from '../group-coordinator.js'
import type {
  HandedState,
  LetterError,
  MessageHolder,
  MessageNotes,
  MessagesOfGroup,
  Saver,
  WaitFacts,
  Worker,
} from '../group-port.js'
import { httpDelivery } from '../holders/deliveries.js'
import { HTTP_WORKER_CLIENT_ID } from '../http-workers/http-worker.js'
import { parseReceipt } from '../http-workers/receipt.js'
import type { GroupCommands } from './group-commands.js'
import { groupView } from './group-view.js'
import { type GroupNow, messageState } from './message-state.js'
import { messageStatus } from './message-status.js'
import { MessageWaitReasons } from './message-wait-reasons.js'
import { PlannedHolds } from './planned-holds.js'

/** Answers the questions of jobs about the messages of a group, and carries out their commands. */
export class JobMessages implements MessagesOfGroup {
  readonly #context: EngineContext
  readonly #groups: ConsumerGroups
  readonly #commands: GroupCommands
  readonly #name: string

  constructor(context: EngineContext, groups: ConsumerGroups, commands: GroupCommands, name: string) {
    this.#context = context
    this.#groups = groups
    this.#commands = commands
    this.#name = name
  }

  get topics(): GroupTopics | undefined {
    const [{ records }, name] = [this.#groups, this.#name]
    const group = records.latestSettings(name)
    return group && topicsOf(group)
  }

  get pausedUntilMs(): number {
    return (
      this.#coordinator?.pauses.untilMsOf(null) ?? this.#context.state.tenantLimits.pausesOf(this.#name).get(null) ?? 0
    )
  }

  get members(): ReadonlySet<Worker> | undefined {
    return this.#coordinator?.members
  }

  get inWork(): number {
    return this.#coordinator?.holders.inWork ?? 0
  }

  held(): Pick<OffsetRanges, 'has'> | undefined {
    return this.#coordinator?.holders.heldLookup
  }

  heldOffsets(): number[] {
    return [...offsetsOf(this.#coordinator?.holders.held.toArray() ?? [])]
  }

  stateOf(offset: number, member?: null): HandedState | undefined {
    const now = this.#at(this.#nowMs)
    return now && messageState(now, offset, member)
  }

  holderOf(offset: number): MessageHolder {
    const { kind = 'none', member, isInWork = false, isStarted = false } = this.#coordinator?.holders.of(offset) ?? {}
    return { member, isInWork, mayBeInWork: kind !== 'none', isStarted }
  }

  isHeldBy(offset: number, holder: JobHolder | string): boolean | undefined {
    if (!this.prepare()) return undefined
    if (typeof holder === 'string') return this.#coordinator?.httpLeases.receiptOf(offset) === holder
    const { member, kind = 'none' } = this.#coordinator?.holders.of(offset) ?? {}
    if (member === undefined) return kind === 'none' ? false : undefined
    return member.memberId === holder.member && member.heldWithin(holder.dispatchId, offset, offset + 1).length > 0
  }

  deliveryOf(holder: JobHolder | string): JobHolder {
    return typeof holder === 'string' ? httpDelivery(parseReceipt(holder)!.delivery) : holder
  }

  wasLastRunBy(offset: number, saver: Saver, run: Partial<Pick<WorkerRun, 'worker' | 'process'>>): boolean {
    if (typeof saver === 'string')
      return run.worker === HTTP_WORKER_CLIENT_ID && this.#coordinator?.httpLeases.wasLast(offset, saver) === true
    if (run.worker === saver.worker) return true
    // A client without an id of its own gets a new one with each connection.
    const member = [...(this.#coordinator?.members ?? [])].find(({ memberId }) => memberId === saver.member)
    return run.process !== undefined && run.process === member?.process
  }

  isDisconnected(member: number): boolean {
    return this.#coordinator?.holders.disconnected.has(member) === true
  }

  workers(): ListedWorker[] {
    const now = this.#at(this.#nowMs)
    const members = now ? groupView(now.group, now.coordinator, this.#context).members : []
    return members.map(({ clientId, host = null, pid = null, inWork }) => ({ clientId, host, pid, inWork }))
  }

  notesOf(offset: number): MessageNotes {
    const messages = this.#coordinator?.messages
    // A message that is set aside keeps its key before any record says so, and no member has it.
    const isAside = messages?.aside.has(offset) === true && !messages.attempts.has(offset)
    return {
      isLoading: messages?.isLoading ?? false,
      isNoted: isAside || (messages?.progress.isNoted(offset) ?? false),
      isUnrecorded: !isAside && (messages?.progress.isUnrecorded(offset) ?? false),
      isDying: messages?.dying.unread.has(offset) ?? false,
    }
  }

  orderNameOf(offset: number): string | undefined {
    return this.#coordinator?.messages.locks.keyOf(offset)
  }

  attemptOf(offset: number): number {
    return this.#coordinator!.messages.attempts.attemptOf(offset)
  }

  hasMissed(topic: string, offset: number): boolean {
    const now = this.#at(this.#nowMs)
    return now !== undefined && this.#statusOf({ ...now, coordinator: undefined }, topic, offset) === 'missed'
  }

  errorIn(letter: DecodedRecord): LetterError | undefined {
    const header = (name: keyof typeof DEAD_LETTER_HEADERS) => headerOf(letter, DEAD_LETTER_HEADERS[name])
    // A message that is a dead letter itself gets no new one, and its headers report another group.
    if (header('group') !== this.#name) return undefined
    const error = header('cause')
    return { error, code: header('code'), causes: header('causes'), isForgotten: error === CAUSES.forgotten }
  }

  waitsOf(offsets: readonly number[], nowMs: number): WaitFacts {
    return new MessageWaitReasons(this.#context, this.#at(nowMs)!, offsets)
  }

  plannedHolds(nowMs: number): PlannedHolds | undefined {
    return this.#coordinator && new PlannedHolds(this.#context.state, this.#coordinator, nowMs)
  }

  get reach(): readonly number[] {
    return this.#coordinator?.messages.ready.reach ?? []
  }

  whyStranded(topic: string, offset: number, nowMs: number): string | undefined {
    const now = this.#at(nowMs)
    // The first worker creates the group.
    if (now === undefined) return undefined
    // Its dead letter waits for disk space.
    if (this.notesOf(offset).isDying && this.#context.reserve.letterBytes <= 0) return undefined
    const status = this.#statusOf(now, topic, offset)
    if (status === 'inWork' || status === 'waiting') return undefined
    if (status !== 'ahead' && status !== 'returned') return `its message is ${status}`
    return now.coordinator?.dispatchLoop.couldDispatch(topic, offset, nowMs)
      ? 'a free member does not get it'
      : undefined
  }

  makeQueue(settings: Parameters<GroupCommands['useQueue']>[1], principal: Principal | undefined, nowMs: number): void {
    if (principal === undefined) this.#commands.makeQueue(this.#name, {}, nowMs)
    else this.#commands.useQueue(this.#name, settings, principal, nowMs)
  }

  defaultsInForce(defaults: JobDefaults): JobDefaults {
    return defaultsInForce(this.#groups.records.latestSettings(this.#name), defaults)
  }

  set(settings: GroupSettingsPart & PinChange, principal: Principal, reply: Reply<undefined>): void {
    const [name, { filters }] = [this.#name, queueTopics(this.#name)]
    const deadLetterTopic = settings.deadLetterTopic ?? undefined
    checkSetsGroup(principal, name, this.#groups.records.latest(name)?.settings, { deadLetterTopic }, filters)
    // Labels are set only over HTTP, where the broker checks the permissions that some of them need.
    const change = { ...settings, labels: null, by: reply.by, isByTeam: isTeamOf(principal, filters) }
    this.#commands.put(name, change, undefined, this.#nowMs, reply)
  }

  delete(reply: Reply<undefined>): void {
    this.#commands.remove(this.#name, this.#nowMs, reply)
  }

  setPaused(isPaused: boolean, by: string | undefined, nowMs: number, reply: Reply<undefined>): void {
    this.#commands.put(this.#name, { isPaused, by }, undefined, nowMs, reply)
  }

  keyQueues(): Iterable<[holder: number, ranges: readonly number[]]> {
    return this.#coordinator?.messages.locks.keyQueues() ?? []
  }

  firstBehindKey(isWanted: (holder: number) => boolean): number {
    return this.#coordinator?.messages.locks.firstBehindKey(isWanted) ?? Number.POSITIVE_INFINITY
  }

  reviewHeldBack(offset?: number): void {
    const coordinator = this.#coordinator
    if (coordinator === undefined) return
    if (offset !== undefined && coordinator.messages.aside.has(offset))
      coordinator.messages.commands.handlePriority(offset)
    this.#groups.dispatchLater(coordinator)
  }

  reviewDiskHolds(): void {
    const coordinator = this.#coordinator
    coordinator?.recalls.recall((offset) => isForDisk(coordinator.messages.jobs.holdOf(offset)))
    this.reviewHeldBack()
  }

  recall(offsets: readonly number[]): void {
    if (this.#coordinator === undefined || offsets.length === 0) return
    const wanted = new Set(offsets)
    this.#coordinator.recalls.recall((offset) => wanted.has(offset))
    this.#groups.dispatchLater(this.#coordinator)
  }

  reviewKey(orderName: string, offsets: readonly number[]): void {
    if (this.#coordinator === undefined) return
    this.#coordinator.messages.locks.reviewKey(orderName, offsets)
    this.#groups.dispatchLater(this.#coordinator)
  }

  prepare(): boolean {
    return this.#groups.ifReady(this.#name, this.#nowMs) !== undefined
  }

  whenReady(run: () => void): void {
    this.#groups.whenReady(this.#name, () => run())
  }

  whenMembersAreKnown(run: () => void): void {
    this.#groups.whenMembersAreKnown(this.#name, () => run())
  }

  cancel(offsets: readonly number[]): void {
    if (this.#coordinator === undefined) this.#groups.records.cancellations.add(this.#name, offsets)
    else this.#coordinator.cancel(offsets, this.#nowMs)
  }

  retryNow(offsets: readonly number[]): void {
    this.#coordinator!.messages.commands.retryNow(offsets, this.#nowMs)
    this.#groups.dispatchLater(this.#coordinator!)
  }

  retryAt(offset: number, dueMs: number): boolean {
    return this.#coordinator!.messages.commands.retryAt(offset, dueMs)
  }

  revive(offsets: readonly number[]): void {
    this.#coordinator!.messages.commands.revive(offsets)
    this.#groups.dispatchLater(this.#coordinator!)
  }

  resume(offset: number): () => void {
    const coordinator = this.#coordinator!
    const makeReady = coordinator.messages.commands.resume(offset)
    return () => {
      makeReady()
      if (coordinator === this.#coordinator) this.#groups.dispatchLater(coordinator)
    }
  }

  failByChild(offset: number): void {
    this.#coordinator?.messages.commands.failByChild(offset)
  }

  discard(offsets: readonly number[]): void {
    this.#coordinator!.messages.commands.discard(offsets, this.#nowMs)
  }

  handleUpdated(offset: number, changed: { readonly priority: boolean; readonly value: boolean }): void {
    const coordinator = this.#coordinator
    if (coordinator === undefined) return
    if (changed.priority) coordinator.messages.commands.handlePriority(offset)
    // A message in work is read anew in any case. Frequent saves must not keep its group from reading the others.
    if (changed.value && !coordinator.holders.of(offset).isInWork) coordinator.messages.ready.readAnew()
    this.#groups.dispatchLater(coordinator)
  }

  get #coordinator(): GroupCoordinator | undefined {
    return this.#groups.coordinatorOf(this.#name)
  }

  get #nowMs(): number {
    return this.#context.delivery.nowMs
  }

  #at(nowMs: number): GroupNow | undefined {
    const { state } = this.#context
    const group = state.groups.get(this.#name)
    return group && { state, group, coordinator: this.#coordinator, nowMs }
  }

  #statusOf(now: GroupNow, topic: string, offset: number) {
    return messageStatus(this.#context.jobPort, now, topic, offset as Offset)?.state
  }
}
