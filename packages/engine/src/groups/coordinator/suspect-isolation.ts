import { offsetsOf } from '../../collections/flat-ranges.js'
import type { Connection } from '../../connections/connection.js'
import { SUSPECT_POLL_MS } from '../../limits.js'
import type { LostWork } from '../failures/shared-losses.js'
import type { Member } from '../members/member.js'
import type { GroupParts } from './group-parts.js'

/** Keeps the suspects of a crash apart, also from those of other groups in the same process. See `CrashSuspects`. */
export class SuspectIsolation {
  readonly #parts: GroupParts
  /** When the suspects that another group holds up are offered again. */
  nextMs: number = Number.POSITIVE_INFINITY

  constructor(parts: GroupParts) {
    this.#parts = parts
  }

  handleTick(): void {
    this.nextMs = Number.POSITIVE_INFINITY
  }

  /** Whether suspects with this limit must let those of another group run first on the connection. */
  mustWait(connection: Connection, limit: number): boolean {
    const { context, name, sharedLosses } = this.#parts
    const { waiting, haveCrashedAgain } = this.#parts.messages().suspects
    if (waiting.size > 0) return true
    if (!haveCrashedAgain || !sharedLosses.isHeldUp(name, connection, limit)) return false
    this.nextMs = Math.min(this.nextMs, context.delivery.nowMs + SUSPECT_POLL_MS)
    return true
  }

  /** Whether the message is a suspect of a crash, and the ready members of its kind have too many others. */
  waitsForSuspects(offset: number, kind: string): boolean {
    const { memberSet } = this.#parts
    const limit = this.#parts.messages().suspects.limitOf(offset)
    const isFit = (member: Member) => member.hasKind(kind) && memberSet.freeSlotsForSuspects(member, limit) > 0
    return limit !== undefined && memberSet.nextAmong(isFit) === undefined
  }

  /** What runs on a connection; without one, what members of earlier leaders were running. */
  lostWorkOf(connection: Connection | undefined): LostWork {
    const { suspects, inherited } = this.#parts.messages()
    return suspects.lostWorkOf(
      offsetsOf(connection ? this.#parts.memberSet.startedOn(connection) : inherited.leased.started),
    )
  }

  /** See `HeldSuspects.holdUp`. */
  holdUp(connection: Connection, limit: number): boolean {
    const { context, memberSet } = this.#parts
    return memberSet.holdUp(connection, limit, context.delivery.nowMs)
  }
}
