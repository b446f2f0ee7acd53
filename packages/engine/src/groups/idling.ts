import type { EngineContext } from '../context/engine-context.js'
import { GROUP_TOPIC_AWAY_MS } from '../limits.js'
import type { ControlRecord } from '../state/control-record.js'
import type { Group } from '../state/groups/groups.js'
import type { GroupCoordinator } from './group-coordinator.js'

/** What {@link Idling} needs from the groups. */
export interface IdlingPort {
  coordinatorOf(name: string): GroupCoordinator | undefined
  readonly records: { readonly changing: ReadonlyMap<string, unknown> }
}

/**
 * Makes two timers of groups count only while a broker runs: the expiry of a group without members, and the time for
 * which a group waits for a topic that has left it.
 */
export class Idling {
  readonly #context: EngineContext
  readonly #port: IdlingPort
  /** Groups for which this leader has recorded an idle time (true) or its end (false), committed or not. */
  readonly #isRecorded = new WeakMap<Group, boolean>()

  constructor(context: EngineContext, port: IdlingPort) {
    this.#context = context
    this.#port = port
  }

  /** Whether some group waits for a topic that has left it. */
  awaitsTopic(nowMs: number): boolean {
    for (const { periods } of this.#context.state.groups.values())
      if (periods.some(({ endedAtMs }) => isAwaited(endedAtMs, nowMs))) return true
    return false
  }

  /** The records that give the groups back the time from `fromMs` to `toMs` to wait for their topics. */
  *recordsAfterOutage(fromMs: number, toMs: number): Generator<ControlRecord> {
    for (const { name, settings, isPaused, periods: known } of this.#context.state.groups.values()) {
      if (!known.some(({ endedAtMs }) => isAwaited(endedAtMs, fromMs))) continue
      const periods = known.map((period) =>
        isAwaited(period.endedAtMs, fromMs)
          ? { ...period, endedAtMs: Math.min(toMs, period.endedAtMs + toMs - fromMs) }
          : period,
      )
      yield { kind: 'group', name, settings, isPaused, periods }
    }
  }

  /** The records from which the next leader learns for how long the groups have been idle. */
  takeRecords(nowMs: number, isWorth: (idleMs: number, leftMs: number) => boolean): ControlRecord[] {
    const records: ControlRecord[] = []
    for (const group of this.#context.state.groups.values()) {
      const { name, settings } = group
      const coordinator = settings.idleExpirySec > 0 ? this.#port.coordinatorOf(name) : undefined
      if (coordinator === undefined || !coordinator.isIdle || this.#port.records.changing.has(name)) continue
      const idleMs = Math.floor(nowMs - coordinator.emptySinceMs)
      if (!isWorth(idleMs, 1000 * settings.idleExpirySec - idleMs)) continue
      this.#isRecorded.set(group, true)
      records.push({ kind: 'groupIdle', name, idleMs })
    }
    return records
  }

  /** Must be called when a member joins, so that the next leader does not continue an idle time that has ended. */
  handleJoin(name: string, nowMs: number): void {
    const { state, queue } = this.#context
    const group = state.groups.get(name)!
    if (!(this.#isRecorded.get(group) ?? state.idleGroups.idleMsOf(name) > 0)) return
    this.#isRecorded.set(group, false)
    queue.appendControl([{ kind: 'groupIdle', name, idleMs: 0 }], nowMs)
  }
}

function isAwaited(endedAtMs: number, nowMs: number): boolean {
  return endedAtMs > 0 && nowMs < endedAtMs + GROUP_TOPIC_AWAY_MS
}
