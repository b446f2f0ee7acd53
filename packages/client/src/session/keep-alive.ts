/** The broker closes a connection on which it has heard nothing for this many intervals. So does the client. */
const SILENT_INTERVALS = 1.5

/** Milliseconds in which the client still reads a connection that the broker has closed. It may hold the reason. */
const LAST_READ_MS = 50

/** Milliseconds that the broker has to answer a ping, if it has probably closed the connection. */
const PROBE_MS = 1_000

/**
 * Decides when to send a ping, and when a silent connection counts as dead. While no request waits for the broker, the
 * keep-alive interval applies. While a request waits, `patienceMs` also limits the silence, so that the client can try
 * another broker sooner.
 */
export class KeepAlive {
  readonly #patienceMs: number
  #intervalMs = 0
  #lastHeardMs = 0
  #lastSentMs = 0
  #lastPingMs = 0
  /** Since when something has been waiting for the broker; undefined if nothing is. */
  #waitingSinceMs: number | undefined
  /** Since when the connection may be dead; undefined if there is no reason to think so. */
  #doubtedSinceMs: number | undefined
  /** When the connection is dead because an expected answer has not come. */
  #expectedMs = Number.POSITIVE_INFINITY
  /** When the client leaves the connection because it was itself silent for too long. */
  #staleMs = Number.POSITIVE_INFINITY
  /** Whether that silence is a fact. A jump of the wall clock only suggests it, and a packet disproves that. */
  #isSurelyStale = false

  /**
   * @param patienceMs  milliseconds of silence after which the connection is dead while something waits. A ping is sent
   *   after half of it
   */
  constructor(patienceMs: number) {
    this.#patienceMs = patienceMs
  }

  /**
   * Starts the timers for a new connection. With 0 seconds there are no pings, and silence does not end the connection.
   */
  start(keepAliveSec: number, nowMs: number): void {
    this.#intervalMs = keepAliveSec * 1000
    this.#lastHeardMs = this.#lastSentMs = this.#lastPingMs = nowMs
    this.#waitingSinceMs = undefined
    this.#doubtedSinceMs = undefined
    this.#expectedMs = this.#staleMs = Number.POSITIVE_INFINITY
    this.#isSurelyStale = false
  }

  /** Records that a packet, or part of a packet, has arrived from the broker. */
  heard(nowMs: number): void {
    this.#lastHeardMs = nowMs
    this.#doubtedSinceMs = undefined
    this.#expectedMs = Number.POSITIVE_INFINITY
    if (!this.#isSurelyStale) this.#staleMs = Number.POSITIVE_INFINITY
  }

  /** The connection is dead if nothing arrives until `deadlineMs`, whatever the keep-alive interval is. */
  expect(deadlineMs: number): void {
    this.#expectedMs = Math.min(this.#expectedMs, deadlineMs)
  }

  /**
   * Marks the connection as possibly dead: a ping is due at once, and the broker has `patienceMs` to answer. It has
   * only a second if the machine has slept for longer than the broker keeps a silent connection.
   */
  doubt(nowMs: number, sleptMs: number = 0): void {
    this.#doubtedSinceMs ??= nowMs
    // Before the sleep, the client may have been silent for half an interval.
    if (this.#isTooLong(sleptMs + this.#intervalMs / 2)) this.#staleMs = Math.min(this.#staleMs, nowMs + PROBE_MS)
  }

  /** Called after this process was paused for `ms`. Silence during that time proves nothing about the broker. */
  handleStoodStill(ms: number): void {
    this.#lastHeardMs += ms
    this.#expectedMs += ms
    if (!this.#isSurelyStale) this.#staleMs += ms
    if (this.#waitingSinceMs !== undefined) this.#waitingSinceMs += ms
    if (this.#doubtedSinceMs !== undefined) this.#doubtedSinceMs += ms
  }

  /** Records that a packet was sent. If the process was frozen before, it may come too late for the broker. */
  sent(nowMs: number): void {
    if (!this.#isSurelyStale && this.#isTooLong(nowMs - this.#lastSentMs)) {
      this.#isSurelyStale = true
      this.#staleMs = nowMs + LAST_READ_MS
    }
    this.#lastSentMs = nowMs
    this.#waitingSinceMs ??= nowMs
  }

  /** Whether the broker has probably closed the connection, because the client was frozen or asleep. */
  isStale(nowMs: number): boolean {
    return this.#staleMs !== Number.POSITIVE_INFINITY || this.#isTooLong(nowMs - this.#lastSentMs)
  }

  /** Milliseconds since data last arrived from the broker. */
  silenceMs(nowMs: number): number {
    return nowMs - this.#lastHeardMs
  }

  /** When {@link handleTick} has something to do; undefined for never. */
  nextDeadlineMs(): number | undefined {
    if (this.#intervalMs > 0) return Math.min(this.#pingDueMs(), this.#deadMs(), this.#expectedMs, this.#staleMs)
    return this.#expectedMs === Number.POSITIVE_INFINITY ? undefined : this.#expectedMs
  }

  /**
   * Returns what to do now. If it returns `'ping'`, the ping counts as sent. `'dead'`: the broker was silent for too
   * long. `'stale'`: the client was.
   *
   * @param isIdle  whether nothing waits for the broker
   */
  handleTick(nowMs: number, isIdle: boolean): 'dead' | 'stale' | 'ping' | 'nothing' {
    if (isIdle) this.#waitingSinceMs = undefined
    if (nowMs >= this.#staleMs) return 'stale'
    if (nowMs >= this.#expectedMs) return 'dead'
    if (this.#intervalMs === 0) return 'nothing'
    if (nowMs >= this.#deadMs()) return 'dead'
    if (nowMs < this.#pingDueMs()) return 'nothing'
    this.#lastPingMs = nowMs
    return 'ping'
  }

  /**
   * When the next ping is due. Normally: when nothing was sent, or nothing was received, for half an interval, and the
   * last ping is at least that old. While a request waits: after half of `patienceMs`. If the connection may be dead:
   * at once.
   */
  #pingDueMs(): number {
    if (this.#doubtedSinceMs !== undefined && this.#lastPingMs < this.#doubtedSinceMs) return this.#doubtedSinceMs
    const dueMs = Math.max(Math.min(this.#lastHeardMs, this.#lastSentMs), this.#lastPingMs) + this.#intervalMs / 2
    if (this.#waitingSinceMs === undefined) return dueMs
    return Math.min(dueMs, Math.max(this.#waitsFromMs(), this.#lastPingMs) + this.#patienceMs / 2)
  }

  #deadMs(): number {
    const silentMs = this.#lastHeardMs + this.#intervalMs * SILENT_INTERVALS
    const deadMs = Math.min(silentMs, (this.#doubtedSinceMs ?? Number.POSITIVE_INFINITY) + this.#patienceMs)
    return this.#waitingSinceMs === undefined ? deadMs : Math.min(deadMs, this.#waitsFromMs() + this.#patienceMs)
  }

  #isTooLong(silenceMs: number): boolean {
    return this.#intervalMs > 0 && silenceMs > this.#intervalMs * SILENT_INTERVALS
  }

  #waitsFromMs(): number {
    return Math.max(this.#lastHeardMs, this.#waitingSinceMs!)
  }
}
