import { OffsetRanges } from '@gomq/protocol'
import { countOf } from '../../collections/flat-ranges.js'
import { Ranking } from '../../collections/ranking.js'
import { BACKLOGS_QUEUED_MAX } from '../../limits.js'
import { type BacklogKind, BacklogTable, type StoredBacklog } from '../../state/groups/backlog-table.js'

/** A queue may always have this many ranges, however many backlogs there are. */
const QUEUE_RANGES_MIN = 4

/**
 * A backlog of the leader. Only the offsets of its first messages are in memory.
 *
 *     dispatched | queue | to be read again |
 *                ^from   ^readTo            ^to
 */
export class Backlog implements StoredBacklog {
  readonly level: number
  readonly kind: BacklogKind
  readonly name: string
  /** All messages of the backlog below {@link readTo}. */
  readonly queue: OffsetRanges = new OffsetRanges()
  readTo: number
  to: number
  count = 0
  /** An earlier leader has dispatched the messages below this offset, without recording it. They are never queued. */
  inheritedTo = 0
  /** At most so many more of these. */
  inheritedLeft: number = Number.POSITIVE_INFINITY
  /** Whether the last read has found no message for the empty queue, so that the next one may be far away. */
  isSparse = false
  /** Whether a record names the backlog. */
  isRecorded = false

  constructor(level: number, kind: BacklogKind, name: string, from: number) {
    this.level = level
    this.kind = kind
    this.name = name
    this.readTo = from
    this.to = from
  }

  get from(): number {
    return this.queue.min ?? this.readTo
  }

  /** Whether some messages are not in the queue. */
  get isBehind(): boolean {
    return this.readTo < this.to
  }
}

/**
 * The messages that a group has read past without dispatching them, by tenant and by key. The cost of a backlog does
 * not grow with its messages. {@link BacklogReader} fills the queues.
 */
export class Backlogs {
  readonly table: BacklogTable<Backlog> = new BacklogTable()
  /** The backlogs that are {@link Backlog.isBehind behind}. */
  readonly behind: Set<Backlog> = new Set()
  /** The sum of the backlogs' counts. */
  count = 0
  /** Number of messages that were added since the last record. */
  unrecorded = 0
  readonly #queueRangesMax: number
  /** For each level, the backlogs by their first offset. A rank is corrected only when it is the lowest. */
  readonly #lowest: Ranking<Backlog>[] = []
  readonly #changed = new Set<Backlog>()

  /**
   * @param stored     the backlogs in the log
   * @param positions  of the group; no backlog has a message below the position of its level
   */
  constructor(stored: Iterable<StoredBacklog>, positions: readonly number[], queueRangesMax: number) {
    this.#queueRangesMax = queueRangesMax
    for (const { level, kind, name, from, to, count } of stored) {
      const backlog = this.#create(level, kind, name, Math.min(Math.max(from, positions[level]!), to - 1))
      backlog.to = to
      backlog.isRecorded = true
      this.#setCount(backlog, count)
      this.behind.add(backlog)
    }
  }

  /** The lowest offset in the backlogs of a level; infinity: there are none. */
  lowestOf(level: number): number {
    const ranking = this.#lowest[level]
    for (let first = ranking?.first; first !== undefined; first = ranking!.first) {
      if (ranking!.lowest === first.from) return first.from
      ranking!.set(first, first.from)
    }
    return Number.POSITIVE_INFINITY
  }

  /** Adds the messages in [from, to), which come after all others of the backlog. */
  add(level: number, kind: BacklogKind, name: string, from: number, to: number): Backlog {
    const backlog = this.table.get(level, kind, name) ?? this.#create(level, kind, name, from)
    if (!backlog.isBehind) {
      const fits = from >= backlog.inheritedTo && (from === backlog.to || this.hasCapacity(backlog))
      if (fits) backlog.queue.add(from, to)
      else this.behind.add(backlog)
      backlog.readTo = fits ? to : from
    }
    backlog.to = to
    this.unrecorded += to - from
    this.#setCount(backlog, backlog.count + to - from)
    this.#changed.add(backlog)
    return backlog
  }

  /** Whether the queue may get another range. */
  hasCapacity({ queue }: Backlog): boolean {
    const share = Math.max(QUEUE_RANGES_MIN, BACKLOGS_QUEUED_MAX / this.table.size)
    return queue.count < Math.min(this.#queueRangesMax, share)
  }

  /** Removes the queued messages below `to`, because they are dispatched or gone. */
  removeBelow(backlog: Backlog, to: number): void {
    this.handleRemoved(backlog, backlog.queue.remove(0, to))
    this.#endIfEmpty(backlog)
  }

  /** Called when a read has passed messages that do not go into the queue. */
  handleRemoved(backlog: Backlog, count: number): void {
    this.#setCount(backlog, Math.max(1, backlog.count - count))
    this.#changed.add(backlog)
  }

  /** Records that the log was searched for the messages of the backlog up to an offset. */
  handleRead(backlog: Backlog, to: number): void {
    backlog.readTo = Math.min(to, backlog.to)
    backlog.isSparse = backlog.queue.isEmpty
    if (backlog.isBehind) return
    this.behind.delete(backlog)
    const count = countOf(backlog.queue.toArray())
    if (count !== backlog.count) this.#changed.add(backlog)
    this.#setCount(backlog, count)
    this.#endIfEmpty(backlog)
  }

  /** Empties the queue, so that its messages are read again. */
  rewind(backlog: Backlog): void {
    backlog.readTo = backlog.from
    backlog.queue.clear()
    this.behind.add(backlog)
  }

  /** The backlogs that have changed since the last call, for the next record. */
  takeChanged(): StoredBacklog[] {
    const changed: StoredBacklog[] = []
    for (const backlog of this.#changed) {
      const { level, kind, name, from, to, count } = backlog
      changed.push({ level, kind, name, from, to, count })
      backlog.isRecorded = true
    }
    this.#changed.clear()
    this.unrecorded = 0
    return changed
  }

  #create(level: number, kind: BacklogKind, name: string, from: number): Backlog {
    const backlog = new Backlog(level, kind, name, from)
    this.table.set(backlog)
    const ranking = (this.#lowest[level] ??= new Ranking())
    ranking.set(backlog, from)
    return backlog
  }

  #setCount(backlog: Backlog, count: number): void {
    this.count += count - backlog.count
    backlog.count = count
  }

  #endIfEmpty(backlog: Backlog): void {
    if (backlog.from < backlog.to) return
    this.#setCount(backlog, 0)
    this.table.delete(backlog)
    this.#lowest[backlog.level]!.delete(backlog)
    if (backlog.isRecorded) this.#changed.add(backlog)
    else this.#changed.delete(backlog)
  }
}
