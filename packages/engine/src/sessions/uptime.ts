import type { EngineContext } from '../context/engine-context.js'
import { holderRecordsAfterOutage } from '../groups/holders/outage-records.js'
import type { Idling } from '../groups/idling.js'
import { RECORDS_PER_BATCH, UPTIME_RECORD_MS_MAX, UPTIME_RECORD_MS_MIN } from '../limits.js'
import type { ControlRecord } from '../state/control-record.js'
import type { RosterEntry } from '../state/groups/rosters.js'
import type { Timed } from '../time/timed.js'
import type { SessionExpiry } from './session-expiry.js'

/** A record without effect, which every version reads. Its batch has the time. */
const HEARTBEAT: ControlRecord = { kind: 'retentionTick', floors: [] }

/** A shorter time without a leader, in ms, is not worth a record for each session. */
const OUTAGE_MS_MIN = 1000

/** While the broker runs, less time than this many ms and this share of a timer's rest is not worth a record. */
const WORTH_MS = 60_000
const WORTH_SHARE = 1 / 8

/**
 * Keeps time in which no broker ran from counting against clients. The append time of the log's last batch says when a
 * broker last ran. A new leader gives the time since then back to each timer that was running. So that this is not too
 * much, a leader with running timers appends a record from time to time, and when it stops.
 *
 * Restarting each timer would be simpler, but then nothing would expire on a broker that restarts daily.
 */
export class Uptime implements Timed {
  readonly #context: EngineContext
  readonly #sessions: SessionExpiry
  readonly #groups: Idling
  #startedMs = 0
  #nextMs = 0

  constructor(context: EngineContext, sessions: SessionExpiry, groups: Idling) {
    this.#context = context
    this.#sessions = sessions
    this.#groups = groups
  }

  get nextDeadlineMs(): number {
    return this.#nextMs
  }

  /**
   * Appends the first records of a leader: `first`, and those that make up for an outage. Their batches get the time
   * at which the outage began. If only some of them are stored, the next leader still sees the outage.
   * @param onCommitted  called when all have committed
   */
  start(first: readonly ControlRecord[], nowMs: number, onCommitted: () => void): void {
    const { queue, options, state } = this.#context
    const fromMs = options.lastAppendTimeMs
    this.#startedMs = nowMs
    this.#nextMs = nowMs + UPTIME_RECORD_MS_MIN
    const downMs = nowMs - fromMs < OUTAGE_MS_MIN ? 0 : Math.ceil(nowMs - fromMs)
    const timers =
      downMs === 0 ? [] : [this.#sessions, this.#groups].flatMap((each) => [...each.recordsAfterOutage(fromMs, nowMs)])
    const records = [...timers, ...holderRecordsAfterOutage(state, fromMs, downMs)]
    if (records.length > 0) this.#append([...first, ...records], fromMs)
    queue.appendControl(records.length > 0 ? [HEARTBEAT] : first, nowMs, onCommitted)
  }

  handleTick(nowMs: number): void {
    if (nowMs < this.#nextMs) return
    // The pauses grow with the run, so that even a broker that crashes every few minutes counts half of its time.
    this.#nextMs = nowMs + Math.min(nowMs - this.#startedMs, UPTIME_RECORD_MS_MAX)
    this.#note(nowMs, (ms, leftMs) => ms > 0 && ms >= Math.min(WORTH_MS, WORTH_SHARE * leftMs))
  }

  /** Records that a broker has run until now, if a timer depends on it. */
  shutdown(nowMs: number): void {
    this.#note(nowMs, (ms) => ms > 0)
  }

  /** @param isWorth  whether so much time is worth a record, for a timer that has `leftMs` to run */
  #note(nowMs: number, isWorth: (ms: number, leftMs: number) => boolean): void {
    const idle = this.#groups.takeRecords(nowMs, isWorth)
    if (idle.length > 0) return this.#append(idle, nowMs)
    const { firstExpiryMs } = this.#sessions
    if (firstExpiryMs === undefined && !this.#groups.awaitsTopic(nowMs) && !this.#hasLeases()) return
    const leftMs = (firstExpiryMs ?? Number.POSITIVE_INFINITY) - nowMs
    if (isWorth(nowMs - this.#context.queue.lastAppendMs, leftMs)) this.#append([HEARTBEAT], nowMs)
  }

  /** Whether HTTP workers or absent members hold messages. They may do so for hours. */
  #hasLeases(): boolean {
    const { state, queue } = this.#context
    const isAwaited = ({ untilMs }: RosterEntry) => untilMs > queue.lastAppendMs
    return [...state.groups.values()].some(
      ({ name }) =>
        state.taken.of(name)?.leases.size || [...(state.rosters.of(name)?.members.values() ?? [])].some(isAwaited),
    )
  }

  #append(records: readonly ControlRecord[], atMs: number): void {
    let batch: ControlRecord[] = []
    for (const [at, record] of records.entries()) {
      batch.push(record)
      // The settings and the leases of a group may be large.
      const isLarge = record.kind === 'group' || record.kind === 'groupProgress'
      if (!isLarge && batch.length < RECORDS_PER_BATCH && at < records.length - 1) continue
      this.#context.queue.appendControl(batch, atMs)
      batch = []
    }
  }
}
