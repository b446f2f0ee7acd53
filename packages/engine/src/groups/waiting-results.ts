import { errorPacketOf, GomqError, type SettlePacket } from '@gomq/protocol'
import type { Connection } from '../connections/connection.js'
import type { EngineContext } from '../context/engine-context.js'
import type { ResultSize } from '../job-table/job-port.js'
import { isSmallResult } from '../log/disk-reserve.js'
import type { Timed } from '../time/timed.js'
import type { GroupCoordinator } from './group-coordinator.js'
import type { Member } from './members/member.js'
import { rangeSetOf } from './range-sets.js'

/** Milliseconds between two checks of the space. */
const CHECK_MS = 250

const SEND_AGAIN = 'the disk of the broker had no space for the results of finished jobs; report them again'

/** A member and its group, for as long as one connection lasts. */
interface Membership {
  readonly member: Member
  readonly coordinator: GroupCoordinator
}

/** What a SETTLE or a TRANSACT says of the jobs that one member has finished. */
interface Report extends Pick<SettlePacket, 'requestId' | 'messages'> {
  readonly results?: readonly ResultSize[] | null | undefined
  /** Set for a TRANSACT: its connection, and all members whose messages wait with it. */
  readonly transaction?: { readonly connection: Connection; readonly members: readonly Member[] } | undefined
}

/**
 * The SETTLE and TRANSACT packets whose results do not fit on the disk. The broker keeps only their sizes, and does not
 * answer. So the worker keeps the jobs and their results, and sends them to the next leader too. When there is space,
 * the broker asks for the packet again.
 */
export class WaitingResults implements Timed {
  nextDeadlineMs: number | undefined
  readonly #context: EngineContext
  readonly #lasts: (membership: Membership) => boolean
  /** By the offset of the first result, so that a member has at most one for each of its jobs. */
  readonly #dropped = new Map<Membership, Map<number, Report>>()

  constructor(context: EngineContext, lasts: (membership: Membership) => boolean) {
    this.#context = context
    this.#lasts = lasts
  }

  /** @returns whether the packet must wait. Nothing of it is handled then */
  defers(membership: Membership, report: Report, nowMs: number): boolean {
    if (!report.results?.some(({ value }) => !isSmallResult(value))) return false
    const results = heldBy(membership.member, report)
    if (membership.coordinator.messages.jobs.admitResults(results) !== undefined) return false
    // The values are views of a frame.
    const sizes = results.map(({ offset, value }) => ({ offset, value: value && { byteLength: value.byteLength } }))
    const { requestId, messages, transaction } = report
    const dropped = { requestId, messages, results: sizes, transaction }
    this.#dropped.getOrInsertComputed(membership, () => new Map()).set(sizes[0]!.offset, dropped)
    this.nextDeadlineMs ??= nowMs + CHECK_MS
    return true
  }

  handleTick(nowMs: number): void {
    if (nowMs < (this.nextDeadlineMs ?? Number.POSITIVE_INFINITY)) return
    let askedBytes = 0
    for (const [membership, all] of this.#dropped) {
      const { member, coordinator } = membership
      for (const [offset, dropped] of all) {
        if (!this.#lasts(membership)) break
        for (const each of dropped.transaction?.members ?? [member]) each.excusedMs = nowMs
        const bytes = coordinator.messages.jobs.admitResults(heldBy(member, dropped), askedBytes)
        if (bytes === undefined) continue
        askedBytes += bytes
        all.delete(offset)
        this.#askAgain(member, dropped.requestId, nowMs)
      }
      if (all.size > 0 && this.#lasts(membership)) continue
      this.#dropped.delete(membership)
      // A member's outcomes end with it, but the commit of a transaction still waits for an answer.
      for (const { requestId, transaction } of all.values())
        if (transaction) this.#answer(transaction.connection, requestId)
    }
    this.nextDeadlineMs = this.#dropped.size === 0 ? undefined : nowMs + CHECK_MS
  }

  /** Every client repeats on its next connection what has no answer. */
  #askAgain({ connection, repeatsResults }: Member, requestId: number, nowMs: number): void {
    if (repeatsResults && requestId !== 0) this.#answer(connection, requestId)
    else this.#context.disconnect(connection, 'CONNECTION_LOST', SEND_AGAIN, nowMs)
  }

  #answer(connection: Connection, requestId: number): void {
    const error = new GomqError('DISK_FULL', SEND_AGAIN, { subcode: 'RESULT_WAITS' })
    if (this.#context.connections.get(connection.id) === connection)
      this.#context.send(connection.id, errorPacketOf(requestId, error))
  }
}

/** The results of the jobs that the member still has. No others would be stored. */
function heldBy(member: Member, { messages, results }: Report): ResultSize[] {
  const held: number[] = []
  for (let i = 0; i < messages.length; i += 3)
    for (const bound of member.heldWithin(messages[i]!, messages[i + 1]!, messages[i + 2]!)) held.push(bound)
  const offsets = rangeSetOf(held)
  return results?.filter(({ offset }) => offsets.has(offset)) ?? []
}
