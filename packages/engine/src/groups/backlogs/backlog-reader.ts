import { baseOffsetOf, type GroupSettings, nextOffsetOf, presentRanges, tenantOf } from '@gomq/protocol'
import { filterRanges, offsetsOf } from '../../collections/flat-ranges.js'
import { ScatteredOffsets } from '../../collections/scattered-offsets.js'
import type { JobsOfGroup } from '../../job-table/job-port.js'
import { BACKLOG_READ_BYTES_MAX, KEYS_READ_BYTES_MAX } from '../../limits.js'
import { keyAt, orderNameOf } from '../../records/message-key.js'
import type { FormerBacklogs } from '../../state/groups/group-backlogs.js'
import type { GroupTopics } from '../../state/groups/group-topics.js'
import type { GroupReads, TopicBatch } from '../group-reads.js'
import type { Backlog, Backlogs } from './backlogs.js'
import { formerlyDispatchedTo } from './first-new.js'

/** What a {@link BacklogReader} needs from its group. */
export interface BacklogReaderPort {
  readonly reads: GroupReads
  readonly jobs: JobsOfGroup
  settings(): GroupSettings
  topics(): GroupTopics
  former(): readonly FormerBacklogs[]
  /** The batch without compression. */
  open(batch: Uint8Array): Uint8Array
  /** Whether new messages have expired, or were removed. */
  isGone(batch: TopicBatch): boolean
  /** Whether a change of the group is pending. Until it has committed, no message may leave a backlog. */
  isChanging(): boolean
  /** Called with the batches of a read, whose messages in [from, to) may be dispatched soon. */
  handleBatches(batches: readonly TopicBatch[], from: number, to: number): void
  /** Called when a read has changed a backlog. It may have ended. */
  handleFilled(backlog: Backlog): void
  /** Called for messages that an earlier leader may have dispatched. They are in no backlog any more. */
  handleInherited(from: number, to: number): void
}

/** Finds the messages of backlogs in the log. One read fills the queues of all backlogs that it passes. */
export class BacklogReader {
  readonly #backlogs: Backlogs
  readonly #port: BacklogReaderPort
  /** Backlogs whose first message is needed. Sparse ones are apart, so that they take at most every second read. */
  readonly #wanted = [new Set<Backlog>(), new Set<Backlog>()] as const
  #turn = 0
  /** Claimed messages whose tenant and key are not known yet. */
  readonly #claims = { unread: new ScatteredOffsets() }
  /** All claimed messages that were given to {@link inherit}. */
  readonly #claimed = new ScatteredOffsets()
  readonly #inheriting = new Set<Backlog>()

  constructor(backlogs: Backlogs, port: BacklogReaderPort) {
    this.#backlogs = backlogs
    this.#port = port
  }

  isWanted(backlog: Backlog): boolean {
    return this.#wanted[0].has(backlog) || this.#wanted[1].has(backlog)
  }

  /** Reads until the queue of the backlog has a message, or the backlog has ended. */
  want(backlog: Backlog): void {
    if (!this.isWanted(backlog)) this.#wanted[backlog.isSparse ? 1 : 0].add(backlog)
    this.read()
  }

  /** Begins the next read, if one is needed and none is pending. */
  read(): void {
    const port = this.#port
    if (this.#wanted[0].size + this.#wanted[1].size === 0 || port.reads.isPending(this) || port.isChanging()) return
    this.#turn = this.#wanted[1 - this.#turn]!.size > 0 ? 1 - this.#turn : this.#turn
    const [first] = this.#wanted[this.#turn]!
    const from = first!.readTo
    port.reads.read(this, from, BACKLOG_READ_BYTES_MAX, this.#wants, (batches, nextOffset) => {
      if (!port.isChanging()) this.#fill(batches, from, nextOffset)
    })
  }

  /** Reads the backlogs again that have messages below `to`, because these may have been removed. */
  review(to: number): void {
    for (const backlog of this.#backlogs.table.values()) {
      if (backlog.from >= to) continue
      this.#backlogs.rewind(backlog)
      if (!this.isWanted(backlog)) this.#wanted[1].add(backlog)
      this.#port.handleFilled(backlog)
    }
  }

  /**
   * The messages of a batch that the group had not dispatched when its topics, tenants or order last changed.
   * @returns half-open ranges of record positions, for the offsets from `from` on
   */
  newIn({ batch, topic }: TopicBatch, from: number): number[] {
    const base = baseOffsetOf(batch)
    const first = this.#port.topics().firstNewFrom(topic, from)
    const ranges = first < nextOffsetOf(batch) ? presentRanges(batch, Math.max(0, first - base)) : []
    const former = this.#port.former()
    if (former.length === 0 || former.every(({ reach }) => Math.max(...reach) <= base)) return ranges
    const readable = this.#port.open(batch)
    return filterRanges(ranges, (index) => {
      const own = this.#port.jobs.topicAt(base + index, topic)
      return base + index >= formerlyDispatchedTo(former, own, keyAt(readable, index))
    })
  }

  /**
   * Takes messages out of their backlogs that an earlier leader has dispatched without recording it. The earlier
   * messages of these backlogs were dispatched, too.
   * @param claimed  half-open ranges below the reach of the group
   * @returns whether it is finished; if not, call it again when a read has ended
   */
  inherit(claimed: readonly number[]): boolean {
    const { unread } = this.#claims
    for (const offset of offsetsOf(claimed))
      if (!this.#claimed.has(offset)) for (const set of [unread, this.#claimed]) set.add(offset, offset + 1)
    const from = unread.min
    if (from !== undefined) {
      this.#port.reads.read(this.#claims, from, KEYS_READ_BYTES_MAX, this.#wants, (batches, nextOffset) => {
        for (const batch of batches) this.#learnClaims(batch)
        // Another member may have claimed earlier messages meanwhile.
        unread.remove(from, nextOffset)
      })
      return false
    }
    for (const backlog of this.#inheriting)
      if (backlog.from >= Math.min(backlog.inheritedTo, backlog.to)) this.#inheriting.delete(backlog)
      else this.want(backlog)
    return this.#inheriting.size === 0
  }

  /** Lets {@link inherit} also take the first messages of a backlog: those below `to`, and at most `countMax`. */
  addInherited(backlog: Backlog, to: number, countMax: number = backlog.inheritedLeft): void {
    if (backlog.from >= to) return
    backlog.inheritedTo = Math.max(backlog.inheritedTo, to)
    backlog.inheritedLeft = countMax
    this.#backlogs.rewind(backlog)
    this.#inheriting.add(backlog)
  }

  /** Whether {@link inherit} has got this message, so that it is in no backlog. */
  isInherited(offset: number): boolean {
    return this.#claimed.has(offset)
  }

  /** Passes on a message that an earlier leader has taken in its turn: to the backlog of its key, if there is one. */
  passInherited({ batch, topic }: TopicBatch, index: number): void {
    const offset = baseOffsetOf(batch) + index
    const [, ofKey] = this.#backlogsOf(batch, topic, index)
    if (ofKey === undefined) this.#port.handleInherited(offset, offset + 1)
    else this.#backlogs.add(ofKey.level, 'key', ofKey.name, offset, offset + 1)
  }

  readonly #wants = (topic: string): boolean => this.#port.topics().levelOf(topic) >= 0

  #learnClaims({ batch, topic }: TopicBatch): void {
    const base = baseOffsetOf(batch)
    for (const offset of offsetsOf(this.#claims.unread.within(base, nextOffsetOf(batch)))) {
      if (presentRanges(batch, offset - base, offset - base + 1).length === 0) continue
      for (const backlog of this.#backlogsOf(batch, topic, offset - base))
        if (backlog !== undefined) this.addInherited(backlog, offset + 1)
    }
  }

  /** The backlogs of a message's tenant and key. */
  #backlogsOf(batch: Uint8Array, ofBatch: string, index: number): [Backlog | undefined, Backlog | undefined] {
    const [{ jobs }, offset] = [this.#port, baseOffsetOf(batch) + index]
    // A forgotten job has no tenant, and never runs.
    const traits = jobs.traitsAt(offset)
    if (jobs.rules.ownsMessages && traits === undefined) return [undefined, undefined]
    const { table } = this.#backlogs
    const settings = this.#port.settings()
    const { tenants } = settings
    const hasKeys = table.sizeOf('key') > 0
    const key = hasKeys || tenants?.by === 'key' ? keyAt(this.#port.open(batch), index) : null
    const level = this.#port.topics().levelOf(ofBatch)
    const orderName = hasKeys ? orderNameOf(settings, jobs.topicAt(offset, ofBatch), key) : undefined
    return [
      tenants && table.get(level, 'tenant', traits ? (traits.tenant ?? '') : tenantOf(tenants.by, ofBatch, key)),
      orderName === undefined ? undefined : table.get(level, 'key', orderName),
    ]
  }

  /** @param end  the read has covered [from, end) */
  #fill(batches: readonly TopicBatch[], from: number, end: number): void {
    const backlogs = this.#backlogs
    const passed: Backlog[] = []
    for (const backlog of backlogs.behind)
      if (backlog.readTo >= from && backlog.readTo < end && backlogs.hasCapacity(backlog)) passed.push(backlog)
    const filling = new Set(passed)
    let used = 0
    while (used < batches.length && filling.size > 0) this.#fillFrom(batches[used++]!, from, filling)
    for (const backlog of filling) backlogs.handleRead(backlog, end)
    const filledTo = passed.reduce((to, { readTo }) => Math.max(to, readTo), from)
    this.#port.handleBatches(batches.slice(0, used), from, filledTo)
    for (const backlog of passed) {
      const wasWanted = this.#wanted[0].delete(backlog) || this.#wanted[1].delete(backlog)
      if (wasWanted && backlog.isBehind && backlog.queue.isEmpty) this.#wanted[1].add(backlog)
      this.#port.handleFilled(backlog)
    }
  }

  /** @param filling  the backlogs that take messages; those whose queue gets full are removed */
  #fillFrom(found: TopicBatch, from: number, filling: Set<Backlog>): void {
    const backlogs = this.#backlogs
    const { batch, topic } = found
    const isGone = this.#port.isGone(found)
    for (const index of offsetsOf(this.newIn(found, from))) {
      const offset = baseOffsetOf(batch) + index
      for (const backlog of this.#backlogsOf(batch, topic, index)) {
        if (backlog === undefined || offset < backlog.readTo || offset >= backlog.to || !filling.has(backlog)) continue
        if (isGone || offset < backlog.inheritedTo) {
          backlogs.handleRemoved(backlog, 1)
          if (isGone) continue
          if (--backlog.inheritedLeft === 0) backlog.inheritedTo = offset + 1
          if (backlog.kind === 'key') this.#port.handleInherited(offset, offset + 1)
          else this.passInherited(found, index)
        } else if (backlogs.hasCapacity(backlog)) backlog.queue.add(offset, offset + 1)
        else {
          filling.delete(backlog)
          backlogs.handleRead(backlog, offset)
        }
      }
    }
  }
}
