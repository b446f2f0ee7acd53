import { baseOffsetOf, continuesUnit, type Epoch, epochOf, nextOffsetOf, type Offset } from '@gomq/protocol'
import type { Replica } from '../cluster-view.js'
import { INBOX_MESSAGES_MAX } from '../limits.js'
import type { Outage, ReplicaMessage } from '../messages.js'
import type { DiskReport } from './disk-condition.js'
import type { LogView } from './log-view.js'
import type { Emit, LinkId } from './ready.js'
import type { RecordKeeper } from './record-keeper.js'
import type { CopyMarks } from './stale-copy-marks.js'

type Of<K extends ReplicaMessage['kind']> = Extract<ReplicaMessage, { kind: K }>

/** The parts of the replica that a follower uses. */
export interface FollowerContext {
  readonly self: Replica
  readonly log: LogView
  readonly records: RecordKeeper
  readonly emit: Emit
  readonly copies: CopyMarks
  /** Offset up to which the broker's state has applied the log. */
  appliedOffset(): Offset
  /** Called if the leader of this epoch lacks records that have committed here. This copy does not follow it. */
  onRefused(epoch: Epoch, reason: string): void
}

/**
 * A copy that follows a leader. It handles messages one after the other: each one waits until the disk has finished the
 * change that the previous one asked for, even if the previous one arrived over another link. So nothing is appended to
 * a log that is being truncated.
 *
 *     hello -> (persist) welcome -> cut or reset -> (disk) synced -> [snapshot, chunks ->] append, append, ...
 */
export class Follower {
  readonly #context: FollowerContext
  #link: LinkId | undefined
  #epoch: Epoch = 0 as Epoch
  #inbox: ReplicaMessage[] = []
  /** Whether the log or the snapshot is being changed. */
  #isBusy = false
  #isCompacting = false
  /** The link whose message caused the latest change of the log or the snapshot. */
  #changedFor: LinkId | undefined
  /** The step to run when the disk has finished, or when the replica's record ({@link RecordKeeper}) is saved. */
  #waiting:
    | { readonly for: 'disk' | 'record'; readonly then: () => void; readonly link: LinkId | undefined }
    | undefined
  #hasWelcomed = false
  #isAligned = false
  /** The end of the log after all requested changes. */
  #end: Offset = 0 as Offset
  #lastEpoch: Epoch = 0 as Epoch
  /**
   * Set if the link closed during a transfer while the disk was busy. The transfer is abandoned when the disk has
   * finished.
   */
  #mustAbandon = false
  #receiving: 'cleaned' | 'snapshot' | undefined
  #leaderHighWatermark: Offset = 0 as Offset
  #leaderOutage: Outage | undefined
  #reported: Offset = -1 as Offset
  /**
   * Set while the log is being filled, that is, copied anew from the leader. `begin`: the offset at which the snapshot
   * begins. `target`: the offset that the log must reach before the snapshot's state is complete.
   */
  #fill: { readonly begin: Offset; readonly target: Offset | undefined } | undefined

  constructor(context: FollowerContext) {
    this.#context = context
  }

  /** The link to the current leader. */
  get link(): LinkId | undefined {
    return this.#link
  }
  /** Whether leader and follower have agreed where the follower's log continues, or the log is being emptied. */
  get isFollowing(): boolean {
    return this.#isAligned || (this.#link !== undefined && this.#context.records.current.isFilling)
  }
  /** Whether this copy removes deleted values before it follows. */
  get isCompacting(): boolean {
    return this.#isCompacting
  }
  /** Why no publish can commit, according to the leader. */
  get leaderOutage(): Outage | undefined {
    return this.#leaderOutage
  }
  /** Whether the disk is changing the log. This broker must not become the leader meanwhile. */
  get isBusy(): boolean {
    return this.#isBusy
  }

  /**
   * Follows the leader of a new link. The caller has accepted this leader and has put `epoch` into the replica's record
   * (R3). Messages over the old link are ignored.
   */
  follow(link: LinkId, epoch: Epoch): void {
    this.leave()
    this.#link = link
    this.#epoch = epoch
    this.#hasWelcomed = false
    this.#whenIdle(() => this.#whenSaved(() => this.#welcome()))
  }

  /** Closes the link if its leader's epoch is older than `epoch`. */
  fence(epoch: Epoch): void {
    if (this.#epoch < epoch) this.leave()
  }

  /** Closes the link. A change that the disk is making continues. */
  leave(): void {
    if (this.#link === undefined) return
    this.#context.emit({ kind: 'closeLink', link: this.#link })
    this.#link = undefined
    this.#inbox = []
    this.#isAligned = false
    this.#leaderOutage = undefined
    this.#reported = -1 as Offset
    if (this.#waiting?.for === 'record') this.#waiting = undefined
    if (this.#receiving === undefined) return
    this.#receiving = undefined
    if (this.#isBusy) this.#mustAbandon = true
    else this.#abandon()
  }

  /** Queues a message from the leader. Closes the link if too many messages are waiting. */
  handleMessage(message: ReplicaMessage): void {
    this.#inbox.push(message)
    if (this.#inbox.length > INBOX_MESSAGES_MAX) this.leave()
    else this.#drain()
  }

  /**
   * Called when more of a large message has arrived. Repeats the last confirmation as a heartbeat, except while a
   * snapshot is being received: the leader then counts each confirmation as the answer to one part.
   */
  handleProgress(): void {
    if (this.#isAligned && !this.#isBusy && this.#waiting === undefined && this.#receiving !== 'snapshot')
      this.#report()
  }

  /** A disk that hangs holds up the welcome. So a confirmation of nothing carries the fault to the leader (R28). */
  handleFault(): void {
    if (!this.#hasWelcomed) this.#send({ kind: 'synced', offset: 0 as Offset })
  }

  /** Reports the disk. While messages wait for the disk, the report is this follower's heartbeat (R28). */
  reportDisk(report: DiskReport): void {
    this.#send({ kind: 'disk', ...report, isBusy: this.#waiting !== undefined })
  }

  /** Called when the disk has finished the requested change. */
  handleLogChanged(): void {
    this.#isBusy = false
    this.#isCompacting = false
    if (this.#mustAbandon) this.#abandon()
    else this.#resume('disk')
  }

  /**
   * Called when the requested change failed because the disk is full or data was damaged. The log is
   * unchanged. Abandons the transfer and closes the link; the leader tries again over the next link.
   */
  handleLogUnchanged(): void {
    this.#isBusy = false
    this.#isCompacting = false
    this.#mustAbandon = false
    if (this.#link !== undefined && this.#link === this.#changedFor) {
      this.#receiving = undefined
      this.#waiting = undefined
      this.leave()
    } else this.#resume('disk')
  }

  /** Called after each save of the replica record. Newer changes may still be unsaved. */
  handlePersisted(): void {
    if (this.#context.records.isSettled) this.#resume('record')
    if (this.#isAligned) this.#reportIfRisen()
  }

  /** Confirms a part of the snapshot that was stored. */
  handleChunkTaken(): void {
    if (this.#receiving === 'snapshot') this.#report()
  }

  handleSynced(): void {
    if (!this.#isAligned || this.#isBusy || this.#receiving !== undefined) return
    this.#commit()
    this.#reportIfRisen()
  }

  #welcome(): void {
    const { log, self, records } = this.#context
    // The process ended while this log was being filled. Its state is lost, so the log is discarded.
    if (records.current.isFilling && this.#fill === undefined) {
      this.#change({ kind: 'reset', to: 0 as Offset }, () => {
        this.#fill = { begin: 0 as Offset, target: undefined }
        this.#welcome()
      })
      return
    }
    this.#hasWelcomed = true
    this.#send({
      kind: 'welcome',
      id: self.id,
      storeId: self.storeId,
      logStartOffset: log.logStartOffset,
      logEndOffset: log.logEndOffset,
      highWatermark: log.highWatermark,
      epochStarts: log.epochStarts,
      appliedOffset: this.#context.appliedOffset(),
      ...(records.current.isBehind === true && { isBehind: true }),
    })
  }

  #drain(): void {
    while (this.#waiting === undefined && !this.#isBusy && this.#link !== undefined) {
      const message = this.#inbox.shift()
      if (message === undefined) return
      this.#process(message)
    }
  }

  #process(message: ReplicaMessage): void {
    if (message.kind === 'refuse') {
      // Over the next link, this copy says that it lacks records, and the leader sends them.
      this.#context.copies.handleBehind(`the leader of epoch ${message.epoch} says that ${message.reason}`)
      return this.leave()
    }
    if (message.kind === 'cut' && !this.#isAligned) return this.#cut(message)
    if (message.kind === 'reset' && !this.#isAligned) return this.#reset(message.offset)
    if (!this.#isAligned) return this.leave()
    if (message.kind === 'handover') return this.#context.emit({ kind: 'readView' })
    if (message.kind === 'snapshot' && this.#receiving === undefined) return this.#beginSnapshot(message)
    if (message.kind === 'chunk' && this.#receiving === 'snapshot') return this.#takeChunk(message)
    if (message.kind === 'append' && this.#receiving === undefined) return this.#append(message)
    if (message.kind === 'cleaned' && this.#receiving === undefined) return this.#beginCleaned(message)
    if (message.kind === 'cleanedBatches' && this.#receiving === 'cleaned')
      return this.#change({ kind: 'addCleaned', batches: message.batches }, () => this.#report())
    if (message.kind === 'cleanedEnd' && this.#receiving === 'cleaned') {
      this.#receiving = undefined
      return this.#change({ kind: 'finishCleaned' }, () => this.#handleGrown())
    }
    // The message is not allowed in this state.
    this.leave()
  }

  /**
   * Truncates the log where it diverges from the leader's (R13). The leader's high watermark may be used only
   * afterwards.
   */
  #cut({ offset, highWatermark, tombstonesTo }: Of<'cut'>): void {
    const { log } = this.#context
    if (offset < log.highWatermark) return this.#refuse(offset)
    if (offset > log.logEndOffset) return this.leave()
    const align = () => {
      this.#align(highWatermark)
      this.#commit()
      this.#report()
    }
    // Only now is the whole log committed, and the state has the policies under which the others compacted (R21).
    const compact = () => {
      if (tombstonesTo === undefined || tombstonesTo <= (log.compaction?.compactedTo ?? 0)) return align()
      this.#leaderHighWatermark = highWatermark
      this.#commit()
      this.#isCompacting = true
      this.#change({ kind: 'compact', to: tombstonesTo }, align)
    }
    if (offset === log.logEndOffset) compact()
    else this.#change({ kind: 'truncate', to: offset }, compact)
  }

  #reset(offset: Offset): void {
    const { log, records } = this.#context
    // A leader with all committed records never resets this log below its high watermark. If the leader's log begins
    // after this log's end, it resets to that higher offset. Otherwise the two logs share an epoch, and it sends `cut`
    // instead of `reset`.
    if (offset < log.highWatermark && !records.current.isFilling) return this.#refuse(offset)
    records.update({ isFilling: true, highWatermark: 0 as Offset })
    this.#whenSaved(() =>
      this.#change({ kind: 'reset', to: offset }, () => {
        this.#fill = { begin: offset, target: undefined }
        this.#align(offset)
        this.#report()
      }),
    )
  }

  /** Refuses to remove committed records, whichever leader asks for it (R24). */
  #refuse(offset: Offset): void {
    const { highWatermark } = this.#context.log
    const reason = `everything up to ${highWatermark} has committed here, and the leader's log differs from ${offset} on`
    this.#send({ kind: 'refuse', epoch: this.#epoch, reason })
    this.#context.onRefused(this.#epoch, reason)
    this.leave()
  }

  #beginSnapshot({ beginOffset }: Of<'snapshot'>): void {
    this.#receiving = 'snapshot'
    this.#context.records.update({ isFilling: true })
    this.#whenSaved(() => {
      this.#fill = { begin: beginOffset, target: undefined }
      this.#context.emit({ kind: 'beginSnapshot', beginOffset })
    })
  }

  #takeChunk({ bytes }: Of<'chunk'>): void {
    if (bytes.byteLength > 0) return this.#context.emit({ kind: 'addChunk', bytes })
    this.#change({ kind: 'finishSnapshot' }, () => {
      this.#report()
      this.#receiving = undefined
    })
  }

  #append(message: Of<'append'>): void {
    if (this.#fill !== undefined && this.#fill.target === undefined) {
      const begin = this.#fill.begin
      // The first append after the snapshot sets the target. The snapshot's state is complete when this log has reached
      // the leader's high watermark in that append.
      this.#fill = { begin, target: Math.max(begin, message.highWatermark) as Offset }
    }
    if (!this.#takes(message.batches)) return this.leave()
    for (const batch of message.batches) this.#context.emit({ kind: 'append', batch })
    this.#leaderOutage = message.outage
    if (message.highWatermark > this.#leaderHighWatermark) this.#leaderHighWatermark = message.highWatermark
    this.#commit()
    if (message.batches.length === 0) this.#report()
    else this.#reportIfRisen()
  }

  /**
   * Whether batches continue the log: there is no gap, no epoch is older than the last one or newer than the leader's,
   * and the last atomic unit is complete (R26). Their checksums were verified when they arrived.
   */
  #takes(batches: readonly Uint8Array[]): boolean {
    const last = batches.at(-1)
    if (last === undefined) return true
    for (const batch of batches) {
      const epoch = epochOf(batch)
      const isNext = baseOffsetOf(batch) === this.#end && nextOffsetOf(batch) > this.#end
      if (!isNext || epoch < this.#lastEpoch || epoch > this.#epoch) return false
      this.#end = nextOffsetOf(batch)
      this.#lastEpoch = epoch
    }
    return !continuesUnit(last)
  }

  #align(leaderHighWatermark: Offset): void {
    const { log } = this.#context
    this.#isAligned = true
    this.#leaderHighWatermark = leaderHighWatermark
    this.#end = log.logEndOffset
    this.#lastEpoch = log.epochStarts.at(-1)?.epoch ?? (0 as Epoch)
  }

  #abandon(): void {
    this.#mustAbandon = false
    this.#isBusy = true
    this.#context.emit({ kind: 'abandon' })
  }

  #beginCleaned({ endOffset, epochStarts }: Of<'cleaned'>): void {
    if (endOffset <= this.#end || epochStarts.some(({ epoch }) => epoch > this.#epoch)) return this.leave()
    this.#receiving = 'cleaned'
    this.#change({ kind: 'beginCleaned', endOffset, epochStarts })
  }

  #handleGrown(): void {
    this.#align(this.#leaderHighWatermark)
    this.#commit()
    this.#report()
  }

  /** Raises the high watermark to the leader's, but not above the synced offset. */
  #commit(): void {
    const { log, emit, records, copies } = this.#context
    const point = Math.min(this.#leaderHighWatermark, log.syncedOffset) as Offset
    if (point > log.highWatermark) emit({ kind: 'commit', offset: point })
    if (records.current.isBehind === true && this.#isWhole) copies.handleWhole()
  }

  /**
   * Whether this copy has everything that has committed. The leader's high watermark covers all committed records only
   * after a record of its own epoch has committed.
   */
  get #isWhole(): boolean {
    const { log, records } = this.#context
    const last = log.epochStarts.at(-1)
    const isOfReign = last?.epoch === this.#epoch && this.#leaderHighWatermark > last.startOffset
    return isOfReign && log.syncedOffset >= this.#leaderHighWatermark && !records.current.isFilling
  }

  #reportIfRisen(): void {
    if (this.#confirmable() > this.#reported) this.#report()
  }

  #report(): void {
    this.#reported = this.#confirmable()
    this.#send({ kind: 'synced', offset: this.#reported })
  }

  /**
   * The offset that this copy can confirm: everything below is on its disk (R4). A restart discards a log that is still
   * being filled. Such a copy must not join the in-sync set. So it confirms a lower offset until the saved replica
   * record says that the log is complete.
   */
  #confirmable(): Offset {
    const { log, records } = this.#context
    const target = this.#fill?.target
    if (target !== undefined && log.syncedOffset >= target && records.current.isFilling)
      records.update({ isFilling: false })
    if (records.isSettled && !records.current.isFilling) {
      this.#fill = undefined
      return log.syncedOffset
    }
    if (this.#fill === undefined) return log.syncedOffset
    return Math.max(0, Math.min(log.syncedOffset, (target ?? this.#fill.begin) - 1)) as Offset
  }

  #change(ready: Parameters<Emit>[0], then: () => void = () => undefined): void {
    this.#isBusy = true
    this.#changedFor = this.#link
    this.#waiting = { for: 'disk', then, link: this.#link }
    this.#context.emit(ready)
  }

  #whenIdle(then: () => void): void {
    if (!this.#isBusy) then()
    else this.#waiting = { for: 'disk', then, link: this.#link }
  }

  #whenSaved(then: () => void): void {
    if (this.#context.records.isSettled) then()
    else this.#waiting = { for: 'record', then, link: this.#link }
  }

  #resume(cause: 'disk' | 'record'): void {
    const waiting = this.#waiting
    if (waiting?.for === cause) {
      this.#waiting = undefined
      if (waiting.link === this.#link && this.#link !== undefined) waiting.then()
    }
    this.#drain()
  }

  #send(message: ReplicaMessage): void {
    if (this.#link !== undefined) this.#context.emit({ kind: 'send', link: this.#link, message })
  }
}
