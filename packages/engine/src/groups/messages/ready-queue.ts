import { baseOffsetOf, GROUP_PRIORITY_MAX, nextOffsetOf } from '@gomq/protocol'
import { countOf, offsetsOf, pairsOf } from '../../collections/flat-ranges.js'
import { GROUP_CLAIMED_MAX, READ_BYTES_MAX } from '../../limits.js'
import type { BacklogPlaces } from '../../state/groups/group-backlogs.js'
import { BacklogReader, type BacklogReaderPort } from '../backlogs/backlog-reader.js'
import { Backlogs } from '../backlogs/backlogs.js'
import type { TopicBatch } from '../group-reads.js'
import type { Demand } from '../tenants/aside-lanes.js'
import { TenantQueues, type TenantQueuesPort, type TenantTurn } from '../tenants/tenant-queues.js'
import type { BatchSlice } from './batch-slice.js'
import { FormerTopicClaims } from './former-topic-claims.js'
import { PriorityLevel } from './priority-level.js'
import { Redeliveries } from './redeliveries.js'

/** Where the next messages come from. The first slice has them. */
export type Source = PriorityLevel | Redeliveries | TenantTurn

/** What the ready queue needs from its group. */
export interface ReadyQueuePort extends Omit<BacklogReaderPort, 'handleBatches' | 'handleFilled'>, TenantQueuesPort {
  readonly highWatermark: number
  /** Most ranges of offsets in the queue of a backlog. */
  readonly queueRangesMax: number
  /** Most tenants that have a backlog at one time. */
  readonly tenantsMax: number
  /** Whether the topic is one of the group's, or has left it and may return. */
  hasUnfinished(topic: string): boolean
  /** Whether a record, committed or pending, says that the message is to be dispatched again. */
  isKnown(offset: number): boolean
  /** See `MessageExpiry.watch`. */
  watch(slice: BatchSlice): () => boolean
  /** Called when a read has changed the backlog of a key. */
  handleKeyFilled(name: string): void
  /** Whether so many messages have gone into backlogs that a record must come before more do. */
  waitsForRecord(): boolean
  /** How far the backlogs fill the group's part of the memory. */
  backlogsFill(): number
  /** Absent members may have the first `count` new messages of each level and backlog, if these are below `end`. */
  unrecorded(): { readonly count: number; readonly end: number }
  /** Whether new messages have to wait. */
  isWindowFull(): boolean
  /** Bytes of new messages that are worth reading ahead. */
  bufferBytes(): number
}

/**
 * The messages that a group can dispatch: the highest priority first, and within a priority the redeliveries that
 * are read before new messages. Reads ahead for both.
 *
 * The priority of a redelivery is stored only in a queue. Elsewhere it begins at the highest level, and moves one level
 * down each time that a read of the level's topics does not find it.
 *
 * In a group with tenants all these messages go on to {@link TenantQueues} at once, which chooses among them.
 */
export class ReadyQueue {
  readonly #port: ReadyQueuePort
  #levels: PriorityLevel[] = []
  #backlogs!: Backlogs
  #reader!: BacklogReader
  #formerClaims!: FormerTopicClaims
  #tenantQueues: TenantQueues | undefined
  #unrecorded!: Generator<void>
  /** The messages of {@link addReleased} that others could still pass are below this offset; 0: there are none. */
  #releasedEnd = 0

  /** The parameters are those of {@link restart}. */
  constructor(port: ReadyQueuePort, positions: readonly number[], stored: BacklogPlaces | undefined) {
    this.#port = port
    this.restart(positions, stored)
  }

  get backlogs(): Backlogs {
    return this.#backlogs
  }

  get reader(): BacklogReader {
    return this.#reader
  }

  /** Undefined: the group has no tenants. */
  get tenantQueues(): TenantQueues | undefined {
    return this.#tenantQueues
  }

  /** All redeliveries, as half-open ranges in no order. */
  get again(): number[] {
    const ofLevels = this.#levels.flatMap(({ redeliveries: { slices, unread } }) => [
      unread.toArray(),
      ...slices.map(({ offsets }) => offsets),
    ])
    return [...ofLevels, this.#tenantQueues?.again ?? []].flat()
  }

  get hasRedeliveries(): boolean {
    return this.#levels.some(({ redeliveries }) => !redeliveries.isEmpty)
  }

  /** The position of each level. Everything below was dispatched or is not for the group. */
  get positions(): number[] {
    return this.reach.map((reach, level) => Math.min(reach, this.#backlogs.lowestOf(level)))
  }

  /** How far each level has come. Everything below was dispatched, is in a backlog, or is not for the group. */
  get reach(): number[] {
    return this.#levels.map((level) => level.positionAt(this.#port.highWatermark))
  }

  /** Whether a group with tenants has yet to find the tenants of some messages, and can do so. */
  get isReadingAhead(): boolean {
    return this.#tenantQueues !== undefined && this.#levels.some((level) => this.#hasUnsorted(level))
  }

  /** Whether a group with tenants reads no new messages, because it cannot remember more backlogs. */
  get isFullOfTenants(): boolean {
    return this.#tenantQueues !== undefined && this.#hasManyTenants(false)
  }

  /**
   * Whether nothing is dispatched, because the tenants of messages that were released are not read yet. The lowest
   * offsets are read first, so other redeliveries that are added meanwhile prolong this.
   */
  get isReadingReleased(): boolean {
    return (
      this.#tenantQueues !== undefined &&
      this.#releasedEnd > 0 &&
      this.#levels.some((level) => this.#hasUnreadReleased(level))
    )
  }

  /**
   * Like {@link addAgain}, for messages that may not have started.
   * No later one of their priority and tenant passes them.
   */
  addReleased(from: number, to: number): void {
    this.addAgain(from, to)
    this.#releasedEnd = Math.max(this.#releasedEnd, to)
  }

  /** Adds the messages in [from, to), which were dispatched before. */
  addAgain(from: number, to: number): void {
    const { jobs } = this.#port
    if (!jobs.rules.ownsMessages) return this.#levels[0]!.redeliveries.add(from, to)
    for (let offset = from; offset < to; offset++) {
      const priority = jobs.traitsAt(offset)?.priority ?? GROUP_PRIORITY_MAX
      this.#levels[GROUP_PRIORITY_MAX - priority]!.redeliveries.add(offset, offset + 1)
    }
  }

  /** Moves a redelivery to the priority that its job has now. */
  handlePriority(offset: number): void {
    if (this.removeAgain(offset, offset + 1).length > 0) this.addAgain(offset, offset + 1)
  }

  /** Removes the redeliveries in [from, to). @returns those that were here, as half-open ranges */
  removeAgain(from: number, to: number): number[] {
    const removed = this.#levels.flatMap(({ redeliveries }) => redeliveries.remove(from, to))
    return [...removed, ...(this.#tenantQueues?.removeAgain(from, to) ?? [])]
  }

  /**
   * Does the reading that needs no free member. A group with tenants reads on to the end of the log, to find the
   * tenants that wait there.
   * @param isForced  whether to go beyond the limit of tenants
   * @returns whether it has taken any messages
   */
  readAhead(isForced = false): boolean {
    this.#reader.read()
    const queues = this.#tenantQueues
    if (queues === undefined) return false
    const port = this.#port
    const buffered = this.#bufferedCount
    for (let index = 0; index < this.#levels.length; index++) {
      const level = this.#levels[index]!
      const { redeliveries } = level
      const again: BatchSlice[] = []
      for (; redeliveries.count > 0; redeliveries.dropFirst())
        if (!port.endIfGone(redeliveries.slices[0]!)) again.push(redeliveries.slices[0]!)
      if (again.length > 0) queues.addAgain(index, again)
      if (!redeliveries.isEmpty) this.#readAgain(level)
      for (; level.count > 0 && !this.#hasManyTenants(isForced) && !port.waitsForRecord(); level.dropFirst())
        if (!port.isGone(level.slices[0]!)) queues.addNew(index, level.slices[0]!)
      if (!level.isTailing && level.isLow(port.readBytesMax())) this.#readLevel(level)
    }
    if (!this.isReadingReleased) this.#releasedEnd = 0
    return this.#bufferedCount < buffered
  }

  /** The source of the next messages; undefined: there are none, or they are being read. */
  next(demand: Demand): Source | undefined {
    // A member that is joining may claim the next messages.
    if (this.#isPassingOver) return undefined
    if (this.#tenantQueues !== undefined) return this.#nextTurn(this.#tenantQueues, demand)
    // This comes first for all levels: a message that ends lets the next one of its key into the highest level.
    for (const { redeliveries } of this.#levels)
      while (redeliveries.count > 0 && this.#port.endIfGone(redeliveries.slices[0]!)) redeliveries.dropFirst()
    if (this.#releasedEnd > 0 && !this.hasRedeliveries) this.#releasedEnd = 0
    /** Whether a higher level is being read. Lower levels then only read ahead. */
    let isWaiting = false
    let takesNew: boolean | undefined
    for (const level of this.#levels) {
      // Most queues use one of their ten levels. The first is never skipped, because its check updates the window.
      if (takesNew !== undefined && level.isIdle) continue
      const { redeliveries } = level
      if (this.#hasUnreadReleased(level)) {
        if (redeliveries.isOutOfOrder) redeliveries.release()
        isWaiting ||= redeliveries.count === 0
      }
      if (redeliveries.count > 0) return isWaiting ? undefined : redeliveries
      if (!redeliveries.isEmpty) this.#readAgain(level)
      takesNew = !this.#port.isWindowFull()
      if (takesNew) {
        // Messages are dropped first, because the rest of the buffer decides whether more must be read.
        this.#dropGone(level)
        if (!level.isTailing && level.isLow(this.#port.bufferBytes())) this.#readLevel(level)
        if (level.count > 0) return isWaiting ? undefined : level
      }
      isWaiting ||= !redeliveries.isEmpty || (takesNew && level.isBehind)
    }
    return undefined
  }

  /** Moves the positions past messages that are not for the group or are gone. For a group without members. */
  passGone(): void {
    if (this.#tenantQueues === undefined) for (const level of this.#levels) this.#passGone(level)
  }

  /** The level for new messages of a topic. The topic must belong to the group. */
  levelFor(topic: string): PriorityLevel {
    return this.#levels[this.#port.topics().levelOf(topic)]!
  }

  /**
   * Called for messages that an earlier leader has dispatched without recording it. It has then dispatched the earlier
   * ones, too: all of them, or those of the same backlog. The port gets these messages. Call it before anything is
   * dispatched.
   * @param claimed  half-open ranges, ascending
   * @returns whether it is finished; if not, call it again when a read has ended
   */
  inherit(claimed: readonly number[]): boolean {
    if (!this.#formerClaims.search(claimed, this.#port.topics(), this.#port.reads, this.#levels)) return false
    const to = claimed.at(-1) ?? 0
    if (to <= Math.min(...this.positions)) return true
    if (this.#tenantQueues !== undefined) {
      this.readAhead(true)
      if (to > Math.min(...this.reach) && !this.#hasManyTenants(true)) return false
    } else if (to > Math.min(...this.reach) && !this.#passOver(to)) return false
    const reach = Math.min(...this.reach)
    const reached = claimed.map((bound) => Math.min(bound, reach))
    return this.#backlogs.table.size === 0 || this.#reader.inherit(reached)
  }

  /** Like {@link inherit}, for all that an earlier leader may have dispatched without recording it. */
  inheritUnrecorded(): boolean {
    return this.#port.unrecorded().count === 0 || (!this.#isPassingOver && this.#unrecorded.next().done === true)
  }

  /** Whether a message that no record names may be new to the group, and is not known to be done. */
  mayBeNew(offset: number): boolean {
    if (this.#formerClaims.has(offset)) return true
    return offset >= Math.min(...this.positions) && !this.#reader.isInherited(offset)
  }

  /**
   * Inherits all messages up to `to`. If the range is larger than {@link GROUP_CLAIMED_MAX}, only those of
   * {@link inheritUnrecorded}.
   */
  #passOver(to: number): boolean {
    // Each member that waits calls this again after every read of the group. A new start would drop the pending read,
    // perhaps for ever.
    if (this.#isPassingOver) return false
    const from = Math.min(...this.reach)
    if (to - from > GROUP_CLAIMED_MAX) return this.inheritUnrecorded()
    // Also updates the `nextOffset` of each level.
    this.forgetRead()
    const levels = this.#levels
    const pass = this.#port.handleInherited

    const topics = this.#port.topics()
    const hasBacklogs = this.#backlogs.table.size > 0 || this.#port.former().length > 0

    const wants = (topic: string) => this.#port.topics().levelOf(topic) >= 0
    this.#port.reads.read(levels, from, READ_BYTES_MAX, wants, (batches, nextOffset) => {
      // The pending change has the positions from before this read.
      if (this.#port.isChanging()) return
      for (const { batch, topic } of batches) {
        const start = Math.max(topics.firstNewFrom(topic, this.levelFor(topic).nextOffset), baseOffsetOf(batch))
        const end = Math.min(nextOffsetOf(batch), to)
        if (start < end && !hasBacklogs) pass(start, end)
        else
          for (const index of offsetsOf(this.#reader.newIn({ batch, topic }, start)))
            if (baseOffsetOf(batch) + index < end) this.#reader.passInherited({ batch, topic }, index)
      }
      for (const level of levels) level.nextOffset = Math.max(level.nextOffset, Math.min(nextOffset, to))
    })
    return false
  }

  /**
   * Creates new levels and backlogs, also after the topics, priorities, tenants or order of the group have changed.
   * @param stored  the backlogs in the log; undefined: there are none
   */
  restart(positions: readonly number[], stored: BacklogPlaces | undefined): void {
    this.forgetRead()
    const { again } = this
    const port = this.#port
    this.#levels = (stored?.reach ?? positions).map(
      (position) => new PriorityLevel(position, port.highWatermark, new Redeliveries(port)),
    )
    for (const [index, level] of this.#levels.entries())
      if (!port.jobs.hasLevel(index)) level.advance(port.highWatermark, port.highWatermark)
    this.#releasedEnd = 0
    for (const [from, to] of pairsOf(again)) this.addReleased(from, to)
    this.#formerClaims = new FormerTopicClaims()
    this.#unrecorded = this.#passUnrecorded()
    this.#backlogs = new Backlogs(stored?.table.values() ?? [], positions, port.queueRangesMax)
    this.#reader = new BacklogReader(this.#backlogs, {
      ...port,
      handleBatches: (...read) => this.#tenantQueues?.reads.handleBatches(...read),
      handleFilled: (backlog) =>
        backlog.kind === 'key' ? port.handleKeyFilled(backlog.name) : this.#tenantQueues!.handleFilled(backlog),
    })
    this.#tenantQueues = port.settings().tenants && new TenantQueues(this.#backlogs, this.#reader, port)
  }

  /** Drops the buffered messages. They are read again when a member can take them. */
  forgetRead(): void {
    this.#tenantQueues?.reads.buffer.clear()
    this.#releaseLevels()
  }

  /** Called after a change of settings that needs no {@link restart}. The messages of tenants stay buffered. */
  handleSettings(): void {
    this.#releaseLevels()
    this.#tenantQueues?.reviewAll()
  }

  #releaseLevels(): void {
    this.#port.reads.forget()
    for (const level of this.#levels) {
      level.release(this.#port.highWatermark)
      // Workers that take one job and leave could pass these each time while they are read again.
      for (const { offsets } of this.#port.jobs.rules.ownsMessages ? level.redeliveries.slices : [])
        this.#releasedEnd = Math.max(this.#releasedEnd, offsets.at(-1)!)
      level.redeliveries.release()
    }
  }

  /** Like {@link forgetRead}, but lets {@link inherit} end a read that has dropped the buffers when it began. */
  readAnew(): void {
    if (!this.#isPassingOver) this.forgetRead()
  }

  /** Yields while it waits for a read. With more messages than a group can hold back, it never ends. */
  *#passUnrecorded(): Generator<void> {
    const { count, end } = this.#port.unrecorded()
    if (this.#tenantQueues === undefined) for (const level of this.#levels) yield* this.#passFirst(level, count, end)
    else for (this.readAhead(true); Math.min(...this.reach) < end; this.readAhead(true)) yield
    // Messages go from the backlog of their tenant to that of their key.
    for (const kind of ['tenant', 'key']) {
      const backlogs = [...this.#backlogs.table.values()].filter((each) => each.kind === kind && each.from < end)
      const total = backlogs.reduce((sum, backlog) => sum + Math.min(backlog.count, count), 0)
      while (total > GROUP_CLAIMED_MAX) yield
      for (const backlog of backlogs) this.#reader.addInherited(backlog, end, count)
      while (!this.#reader.inherit([])) yield
    }
  }

  *#passFirst(level: PriorityLevel, count: number, end: number): Generator<void> {
    for (let left = count; left > 0 && level.positionAt(this.#port.highWatermark) < end;) {
      const [slice] = level.slices
      if (slice === undefined) yield this.#readLevel(level)
      else if (this.#port.isGone(slice)) level.dropFirst()
      else {
        slice.open({ of: this.#port.open })
        const taken = slice.take(left, Number.MAX_SAFE_INTEGER)
        left -= countOf(taken)
        level.handleTaken(countOf(taken))
        for (const index of offsetsOf(taken)) this.#reader.passInherited(slice, index)
      }
    }
  }

  get #bufferedCount(): number {
    return this.#levels.reduce((sum, level) => sum + level.count + level.redeliveries.count, 0)
  }

  get #isPassingOver(): boolean {
    return this.#port.reads.isPending(this.#levels)
  }

  #nextTurn(queues: TenantQueues, demand: Demand): TenantTurn | undefined {
    if (this.isReadingReleased) return undefined
    queues.setTakesNew(!this.#port.isWindowFull())
    for (let index = 0; index < this.#levels.length; index++) {
      const level = this.#levels[index]!
      const turn = queues.next(index, demand)
      if (turn !== undefined) return turn
      if (queues.isReading(index) || !level.redeliveries.isEmpty || this.#hasUnsorted(level)) break
    }
    return undefined
  }

  #hasUnreadReleased({ redeliveries }: PriorityLevel): boolean {
    const end = this.#releasedEnd
    return end > 0 && (redeliveries.unread.min ?? end) < end
  }

  #hasUnsorted(level: PriorityLevel): boolean {
    return (level.count > 0 || level.isBehind) && !this.#hasManyTenants(false)
  }

  #hasManyTenants(isForced: boolean): boolean {
    const share = isForced ? 2 : 1
    const waiting = this.#backlogs.table.sizeOf('tenant')
    // Members that return must get their messages, so a forced read ignores the memory.
    if (!isForced && this.#port.backlogsFill() >= 1) return true
    return waiting >= share * this.#port.tenantsMax
  }

  #readAgain(level: PriorityLevel): void {
    const port = this.#port
    const { redeliveries } = level
    const index = this.#levels.indexOf(level)
    // The row of a job has its priority, which may no longer be that of its batch.
    const lower = port.jobs.rules.ownsMessages ? undefined : this.#levels[index + 1]?.redeliveries
    const wanted = {
      wants: (topic: string) => (lower ? port.topics().levelOf(topic) === index : port.hasUnfinished(topic)),
      isKnown: (offset: number) => lower === undefined && port.isKnown(offset),
    }
    port.reads.readAgain(redeliveries.unread, port.bufferBytes(), wanted, (found, missing) => {
      redeliveries.handleRead(found)
      if (lower !== undefined) for (const [first, to] of pairsOf(missing)) lower.add(first, to)
      else if (missing.length > 0) port.handleGone(missing)
    })
  }

  /** Drops messages that are gone. The position passes them, so no record is needed. */
  #dropGone(level: PriorityLevel): void {
    while (level.count > 0 && this.#port.isGone(level.slices[0]!)) level.dropFirst()
  }

  #passGone(level: PriorityLevel): void {
    if (level.isTailing || (level.first?.offset === level.nextOffset && !level.first.mayBeGone())) return
    this.#readLevel(level, () => {
      this.#dropGone(level)
      const [slice] = level.slices
      if (slice === undefined) return this.#passGone(level)
      level.release(this.#port.highWatermark)
      level.first = { offset: slice.firstOffset, mayBeGone: this.#port.watch(slice) }
    })
  }

  #readLevel(level: PriorityLevel, then?: () => void): void {
    const index = this.#levels.indexOf(level)
    const wants = (topic: string) => this.#port.topics().levelOf(topic) === index
    const bytesMax = this.#tenantQueues === undefined ? this.#port.bufferBytes() : this.#port.readBytesMax()
    const take = (batches: readonly TopicBatch[], nextOffset: number) => {
      for (const found of batches) level.add(found.batch, found.topic, this.#reader.newIn(found, level.nextOffset))
      level.advance(nextOffset, this.#port.highWatermark)
      then?.()
    }
    // With filters, the log's index skips the batches of other queues.
    const filters = this.#port.topics().filtersOf((each) => each === index)
    this.#port.reads.read(level, level.nextOffset, bytesMax, wants, take, filters)
  }
}
