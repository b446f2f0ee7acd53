import type { Offset } from '@gomq/protocol'
import type { Replica } from '../cluster-view.js'
import { APPEND_BYTES_MAX, BUSY_MS_MAX, CHUNK_BYTES, CHUNKS_IN_FLIGHT_MAX, WINDOW_BYTES } from '../limits.js'
import type { Outage, ReplicaMessage } from '../messages.js'
import type { LogPiece } from '../replica-log.js'
import type { Compaction } from './compaction.js'
import type { DiskCondition, DiskReport } from './disk-condition.js'
import { alignmentOf } from './divergence.js'
import type { LogView } from './log-view.js'
import type { Emit, LinkId } from './ready.js'
import { RefillDelay } from './refill-delay.js'

type Welcome = Extract<ReplicaMessage, { kind: 'welcome' }>

/**
 * The state of a link to a follower.
 *
 *     closed -> opening -> greeting (hello) -> aligning (cut or reset) -> [snapshot ->] streaming
 */
export type ProgressState = 'closed' | 'opening' | 'greeting' | 'aligning' | 'snapshot' | 'streaming'

/** The leader's knowledge of one copy of the log, and the link over which the leader sends it the missing records. */
export class FollowerProgress {
  readonly replica: Replica
  /** The follower's replication address; undefined if it is not registered. */
  address: string | undefined
  /**
   * When the follower's last answer arrived, in monotonic ms. Initially the time at which this leader first saw the
   * follower; for the previous leader, the time of its last message.
   */
  heardAtMs: number
  readonly #log: LogView
  readonly #emit: Emit
  #state: ProgressState = 'closed'
  #link: LinkId | undefined
  #synced: Offset = 0 as Offset
  #hasConfirmed = false
  #isGone = false
  #isBehind = false
  /** The reason that the follower gave for refusing to follow, such as committed records that this log lacks. */
  refusal: string | undefined
  /** What the follower has last said of its disk. */
  disk: DiskCondition | undefined
  /** The follower's last `disk` message. */
  report: (DiskReport & { readonly isBusy: boolean }) | undefined
  /** What the follower has said of its compaction over this link. */
  compaction: Compaction | undefined
  /** Until when the leader may rely on the follower's promise over this link, in monotonic ms (R29). */
  promisedUntilMs: number = Number.NEGATIVE_INFINITY
  /** Why no publish can commit; sent to the follower with each `append`. */
  #outage: Outage | undefined
  #needsSnapshot = false
  /** The version of the log's removed tombstones when the follower's log was last known to need none of them. */
  #tombstonesVersion: number | undefined
  /** Whether this link only empties the follower's log. */
  #isEmptying = false
  readonly #refill = new RefillDelay()
  #isPaused = false
  #next: Offset = 0 as Offset
  #isReading = false
  #inFlight: { readonly end: Offset; readonly bytes: number }[] = []
  #bytesInFlight = 0
  /** End of the cleaned stretch that is being sent. */
  #cleanedEnd: Offset | undefined
  /** End of the last cleaned stretch that was sent. The follower confirms a stretch only as a whole. */
  #cleanedUntil: Offset = 0 as Offset
  #openedAtMs = 0
  /** Begin offset of the snapshot that was sent over this link. */
  #snapshotBegin: Offset = 0 as Offset
  #snapshot: { bytes: number; position: number; chunksInFlight: number; isEnded: boolean } | undefined

  constructor(replica: Replica, log: LogView, emit: Emit, heardAtMs: number) {
    this.replica = replica
    this.#log = log
    this.#emit = emit
    this.heardAtMs = heardAtMs
  }

  get state(): ProgressState {
    return this.#state
  }
  /** Undefined while the link is closed. */
  get link(): LinkId | undefined {
    return this.#link
  }
  /**
   * The offset that the follower has confirmed in this epoch (R4). It does not decrease while the copy counts for
   * commits: confirmed records are on its disk, and only a later leader could remove them.
   */
  get syncedOffset(): Offset {
    return this.#synced
  }
  /** Whether the follower has confirmed anything in this epoch. */
  get hasConfirmed(): boolean {
    return this.#hasConfirmed
  }

  /** Whether the follower has answered over the current link. */
  get isLinked(): boolean {
    return this.#state !== 'closed' && this.#state !== 'opening' && this.#state !== 'greeting'
  }

  /** Whether the follower's process is known to have ended: its host answers, but refuses connections to its port. */
  get isGone(): boolean {
    return this.#isGone
  }

  /**
   * Whether the follower lacked records that it had confirmed (R25), according to its last welcome. It does not count
   * as in sync until it has caught up.
   */
  get isBehind(): boolean {
    return this.#isBehind
  }

  /**
   * Checks whether a follower has committed records that this log lacks, and describes them; undefined if there are
   * none. This happens only if the leader was elected with an older copy of its data directory (R24).
   */
  lackOf(welcome: Welcome, counts: boolean): string | undefined {
    const { highWatermark, id } = welcome
    const { logEndOffset } = this.#log
    const { kind, offset } = alignmentOf(this.#log, welcome, counts)
    if (highWatermark <= logEndOffset && (kind === 'reset' || offset >= highWatermark)) return undefined
    return `the log ends at ${logEndOffset}, or differs from ${offset} on, and ${id} has committed up to ${highWatermark}`
  }

  /**
   * Whether an open link has been silent for longer than `lagMs`. A follower that is busy with its disk gets more time.
   */
  isSilent(lagMs: number, nowMs: number): boolean {
    if (this.#state === 'closed' || this.#state === 'opening') return false
    const isBusy = this.#state === 'aligning' || this.#state === 'snapshot' || this.#synced < this.#cleanedUntil
    return nowMs - Math.max(this.heardAtMs, this.#openedAtMs) > (isBusy ? Math.max(lagMs, BUSY_MS_MAX) : lagMs)
  }

  /** Whether the follower may join the in-sync set: it follows, and has everything below `floor` on its disk (R11). */
  isCaughtUp(floor: Offset): boolean {
    return this.#state === 'streaming' && this.#hasConfirmed && this.#synced >= floor
  }

  open(link: LinkId): void {
    this.#link = link
    this.#state = 'opening'
    this.#emit({ kind: 'openLink', link, address: this.address! })
  }

  /** Closes the link, even if the transport has closed it already. */
  close(): void {
    if (this.#link === undefined) return
    // The snapshot is closed even if it is still being opened.
    if (this.#state === 'snapshot') this.#emit({ kind: 'closeSnapshot', link: this.#link })
    this.#emit({ kind: 'closeLink', link: this.#link })
    this.#link = undefined
    this.#state = 'closed'
    this.compaction = undefined
    this.promisedUntilMs = Number.NEGATIVE_INFINITY
    this.#isReading = false
    this.#inFlight = []
    this.#bytesInFlight = 0
    this.#cleanedEnd = undefined
    this.#cleanedUntil = 0 as Offset
    this.#snapshotBegin = 0 as Offset
    this.#snapshot = undefined
  }

  /** Called when the link could not be opened because the follower's port refuses connections. */
  handleGone(): void {
    this.#isGone = true
    this.report = undefined
    this.close()
  }

  /** Sends `hello` over the link, which has just opened. */
  handleOpened(hello: ReplicaMessage, nowMs: number): void {
    this.#isGone = false
    this.#state = 'greeting'
    this.#openedAtMs = nowMs
    this.send(hello)
  }

  /**
   * Handles the follower's description of its log, and tells the follower where to continue.
   *
   * An in-sync copy is never emptied. If its log does not match, or is shorter than it had confirmed, its disk has lost
   * records, and it is refused. A copy that is not in sync simply gets lost records again; for example, a restart
   * discards a log that was still being copied. So does an in-sync copy that itself reports missing records, because it
   * will not lead before it has them again.
   *
   * @param isInSync  whether the follower is in the in-sync set, or being added or removed
   * @param inSyncTombstonesTo  the in-sync copies have removed tombstones below this offset
   * @returns the reason if the follower is refused
   */
  handleWelcome(welcome: Welcome, isInSync: boolean, inSyncTombstonesTo = 0): string | undefined {
    this.#isBehind = welcome.isBehind === true
    const counts = isInSync && !this.#isBehind
    const alignment = alignmentOf(this.#log, welcome, counts)
    // `hasLess` is also true if the leader's log start has moved past a copy that is catching up. That copy has lost
    // nothing, and begins again.
    const hasLess = welcome.logEndOffset < this.#synced || alignment.offset < this.#synced
    if (hasLess && !counts) {
      this.#tombstonesVersion = undefined
      this.#synced = 0 as Offset
      this.#hasConfirmed = false
    } else if (hasLess)
      return `the log ends at ${welcome.logEndOffset}, or differs from ${alignment.offset} on, but ${this.#synced} was confirmed in this epoch`
    if (counts && (alignment.kind === 'reset' || alignment.offset < this.#log.highWatermark))
      return `the log of ${welcome.id} fits only up to ${alignment.offset}, below what has committed, ${this.#log.highWatermark}, though it is in sync`
    const { kind, offset } = alignment
    // A follower that has committed more than `offset` gets the cut, which it refuses (R24).
    const keepsRecords = kind === 'cut' && offset > welcome.logStartOffset && offset >= welcome.highWatermark
    const refills = !isInSync && this.#refill.isOver
    if (refills) this.#refill.handleEmptied()
    this.#isEmptying = !counts && keepsRecords && (refills || this.#missesTombstones(offset))
    if (this.#isEmptying) {
      // No follower empties its log to an offset below its high watermark, unless it is being filled. So the log first
      // moves up, and the next link moves it to the start.
      this.#state = 'aligning'
      this.send({
        kind: 'reset',
        offset: Math.max(welcome.highWatermark, this.#log.removedTombstones?.to ?? 0) as Offset,
      })
      return undefined
    }
    this.#tombstonesVersion = this.#log.removedTombstones?.version
    // The follower can rebuild its state from its own log if it has applied everything below its log start, or if the
    // log is sent from offset 0. Otherwise it needs a snapshot.
    const hasState = kind === 'cut' ? welcome.appliedOffset >= welcome.logStartOffset : offset === 0
    this.#needsSnapshot = !counts && (offset < this.#log.snapshotNeededFrom || !hasState)
    this.#state = 'aligning'
    this.#next = offset
    const { highWatermark, removedTombstones } = this.#log
    const tombstonesTo = Math.min(offset, Math.max(removedTombstones?.to ?? 0, inSyncTombstonesTo)) as Offset
    const compacts = !counts && keepsRecords && offset <= highWatermark && tombstonesTo > 0
    if (kind === 'cut') this.send({ kind, offset, highWatermark, ...(compacts && { tombstonesTo }) })
    else this.send({ kind, offset })
    return undefined
  }

  /**
   * Handles an offset that the follower has confirmed.
   * @returns whether its confirmed offset has increased, or it has started to follow
   */
  handleSynced(offset: Offset, nowMs: number): boolean {
    this.heardAtMs = nowMs
    this.refusal = undefined
    if (this.#state === 'snapshot') {
      if (this.#snapshot !== undefined && this.#snapshot.chunksInFlight > 0) this.#snapshot.chunksInFlight--
      this.#continueSnapshot()
      return false
    }
    if (this.#state === 'aligning') {
      if (this.#isEmptying) {
        this.close()
        return false
      }
      if (this.#needsSnapshot) {
        this.#state = 'snapshot'
        this.#emit({ kind: 'openSnapshot', link: this.#link! })
        return false
      }
      this.#state = 'streaming'
    }
    if (this.#state !== 'streaming' || offset > this.#next) return false
    while (this.#inFlight[0] !== undefined && this.#inFlight[0].end <= offset)
      this.#bytesInFlight -= this.#inFlight.shift()!.bytes
    const hasRisen = offset > this.#synced || !this.#hasConfirmed
    this.#hasConfirmed = true
    if (offset > this.#synced) this.#synced = offset
    this.readOn()
    return hasRisen
  }

  /** Sends only heartbeats while `isPaused`, so that the follower keeps space for its cleaner (R28). */
  setPaused(isPaused: boolean): void {
    if (isPaused === this.#isPaused) return
    this.#isPaused = isPaused
    this.readOn()
  }

  /**
   * Called at each tick. Once the leader's log fits on the disk of a follower that is full or asks for a refill,
   * closes the link, so that the next one empties the copy (R28).
   * @param logBytes  size of the leader's log; undefined if the copy must be kept
   */
  refillIfFits(logBytes: number | undefined, nowMs: number): void {
    const logBytesMax = this.report?.logBytesMax ?? (this.report?.needsRefill ? Number.POSITIVE_INFINITY : 0)
    this.#refill.handleTick(logBytes !== undefined && logBytes < logBytesMax, nowMs)
    if (this.#refill.isOver && this.#state === 'streaming') this.close()
  }

  /**
   * Reads more of the log for this follower, if more was written and fewer than `WINDOW_BYTES` are unconfirmed. The
   * batches need not be synced here yet: the follower syncs them at the same time (docs/decisions/0026). Calling it
   * again does nothing.
   */
  readOn(): void {
    if (this.#state !== 'streaming' || this.#isReading || this.#bytesInFlight >= WINDOW_BYTES) return
    if (this.#next >= this.#log.writtenOffset) return
    // A cleaned stretch is sent to its end, because no heartbeat can interrupt it.
    if (this.#isPaused && this.#cleanedEnd === undefined) return
    this.#isReading = true
    this.#emit({ kind: 'readLog', link: this.#link!, from: this.#next, bytesMax: APPEND_BYTES_MAX })
  }

  /**
   * Sends the follower a piece of the log. If the cleaner has meanwhile removed control records that the follower
   * needs, the follower needs a snapshot, and the link must be closed. So it must if the follower has missed a
   * tombstone.
   * @returns whether the link can continue
   */
  handleLogRead(piece: LogPiece): boolean {
    this.#isReading = false
    const { snapshotNeededFrom } = this.#log
    if (this.#next < snapshotNeededFrom && this.#snapshotBegin < snapshotNeededFrom) return false
    if (this.#missesTombstones(this.#next)) return false
    const { batches, nextOffset, cleaned } = piece
    if (cleaned !== undefined) {
      this.#cleanedEnd = this.#cleanedUntil = cleaned.endOffset
      this.send({ kind: 'cleaned', endOffset: cleaned.endOffset, epochStarts: cleaned.epochStarts })
    }
    if (this.#cleanedEnd === undefined) this.#append(batches)
    else if (batches.length > 0) this.send({ kind: 'cleanedBatches', batches })
    if (this.#cleanedEnd !== undefined && nextOffset >= this.#cleanedEnd) {
      this.#cleanedEnd = undefined
      this.send({ kind: 'cleanedEnd' })
    }
    const bytes = batches.reduce((sum, batch) => sum + batch.byteLength, 0)
    this.#inFlight.push({ end: nextOffset, bytes })
    this.#bytesInFlight += bytes
    const hasMoved = nextOffset > this.#next
    this.#next = nextOffset
    // If nothing was read, the next attempt follows when the log has more.
    if (hasMoved) this.readOn()
    return true
  }

  /** Begins to send the snapshot, which is undefined if there is none. @returns whether the link can continue */
  handleSnapshotOpened(snapshot: { readonly beginOffset: Offset; readonly bytes: number } | undefined): boolean {
    if (snapshot === undefined) return false
    this.#snapshotBegin = snapshot.beginOffset
    this.#snapshot = { bytes: snapshot.bytes, position: 0, chunksInFlight: 0, isEnded: false }
    this.send({ kind: 'snapshot', beginOffset: snapshot.beginOffset, bytes: snapshot.bytes })
    this.#continueSnapshot()
    return true
  }

  handleSnapshotRead(bytes: Uint8Array): void {
    if (this.#snapshot === undefined) return
    this.#isReading = false
    this.#snapshot.position += bytes.byteLength
    this.#snapshot.chunksInFlight++
    this.send({ kind: 'chunk', bytes })
    this.#continueSnapshot()
  }

  /**
   * Sends a heartbeat, which the follower answers. While a snapshot is being sent, its parts serve as heartbeats.
   * @param outage  why no publish can commit; the follower passes it on to clients and operators
   */
  beat(outage: Outage | undefined): void {
    this.#outage = outage
    if (this.#state === 'streaming' && this.#cleanedEnd === undefined) this.#append([])
  }

  /** Asks the follower not to stand for election (R29). */
  askPromise(askedMs: number): void {
    if (this.isLinked) this.send({ kind: 'askPromise', askedMs })
  }

  /** Sends a message over the link, if it is open. */
  send(message: ReplicaMessage): void {
    if (this.#link !== undefined) this.#emit({ kind: 'send', link: this.#link, message })
  }

  /** Whether a copy that ends at `offset` may hold a value whose tombstone this log can no longer send (R21). */
  #missesTombstones(offset: Offset): boolean {
    const removed = this.#log.removedTombstones
    return removed !== undefined && offset < removed.to && removed.version !== this.#tombstonesVersion
  }

  #append(batches: readonly Uint8Array[]): void {
    const outage = this.#outage
    this.send({ kind: 'append', highWatermark: this.#log.highWatermark, batches, ...(outage && { outage }) })
  }

  #continueSnapshot(): void {
    const snapshot = this.#snapshot
    if (snapshot === undefined || this.#isReading) return
    if (snapshot.position < snapshot.bytes) {
      if (snapshot.chunksInFlight >= CHUNKS_IN_FLIGHT_MAX) return
      this.#isReading = true
      const length = Math.min(CHUNK_BYTES, snapshot.bytes - snapshot.position)
      this.#emit({ kind: 'readSnapshot', link: this.#link!, position: snapshot.position, length })
    } else if (!snapshot.isEnded) {
      snapshot.isEnded = true
      snapshot.chunksInFlight++
      this.send({ kind: 'chunk', bytes: new Uint8Array(0) })
    } else if (snapshot.chunksInFlight === 0) {
      this.#snapshot = undefined
      this.#emit({ kind: 'closeSnapshot', link: this.#link! })
      this.#state = 'streaming'
      this.readOn()
    }
  }
}
