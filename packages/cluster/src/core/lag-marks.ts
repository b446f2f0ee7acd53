import type { Offset } from '@gomq/protocol'
import type { Replica } from '../cluster-view.js'

interface Mark {
  readonly atMs: number
  readonly end: Offset
}

/**
 * Remembers when each copy was last caught up with the leader. A copy was caught up at a given time if it has by now
 * confirmed the offset up to which the leader had synced at that time.
 *
 *    ends: 100 at 0 ms, 180 at 250 ms, 260 at 500 ms; a copy that has confirmed 200 was caught up at 250 ms
 */
export class LagMarks {
  readonly #keptMs: number
  readonly #beganAtMs: number
  #marks: Mark[] = []
  #level: Map<string, number> = new Map()

  constructor(keptMs: number, nowMs: number) {
    this.#keptMs = keptMs
    this.#beganAtMs = nowMs
  }

  /** Records the offset up to which the leader has synced its log. */
  handleTick(end: Offset, nowMs: number): void {
    this.#marks.push({ atMs: nowMs, end })
    // The newest entry that is older than `keptMs` stays, so that a lag above the limit can be recognised.
    while (this.#marks[1] !== undefined && this.#marks[1].atMs < nowMs - this.#keptMs) this.#marks.shift()
  }

  /** Records that a copy has confirmed everything below `synced`. */
  handleSynced(replica: Replica, synced: Offset): void {
    this.#level.set(keyOf(replica), synced)
  }

  /**
   * The last moment at which the copy had everything that the leader had. If that is unknown, the time at which the
   * leader was elected.
   */
  levelAtMs(replica: Replica): number {
    const synced = this.#level.get(keyOf(replica))
    if (synced === undefined) return this.#beganAtMs
    const mark = this.#marks.findLast(({ end }) => end <= synced)
    return mark?.atMs ?? this.#beganAtMs
  }
}

function keyOf({ id, storeId }: Replica): string {
  return `${id}:${storeId}`
}
