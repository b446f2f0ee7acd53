// This folder serves only clients of 0.13.0, which send an outcome in the middle of its handler and may update the
// payload afterwards. Delete it after 0.14, with `hold` and `unhold` in QUEUEREQ and all that only it uses.

import type { JobHolder, QueuereqPacket } from '@gomq/protocol'
import { checkWorksIn } from '../../access/group-access.js'
import type { Principal } from '../../access/principal.js'
import type { Connection } from '../../connections/connection.js'
import type { EngineContext } from '../../context/engine-context.js'
import type { GroupPort } from '../../groups/group-port.js'
import type { CommandWaits } from '../operating/command-waits.js'

/**
 * Keeps the next attempt of a job from starting while the handler that released it may update the payload. A hold
 * is not stored: a new leader waits for the group's members, and they repeat their holds before they join.
 */
export class JobHolds {
  readonly #context: EngineContext
  readonly #groups: GroupPort
  readonly #waits: CommandWaits

  constructor(context: EngineContext, groups: GroupPort, waits: CommandWaits) {
    this.#context = context
    this.#groups = groups
    this.#waits = waits
  }

  /** Handles `hold` and `unhold`. Skips a job that is gone. @throws GomqError NOT_AUTHORIZED */
  handle(connection: Connection, principal: Principal, packet: QueuereqPacket): void {
    const { action, group, holder, holdMs, otherJobs } = packet
    if (holder == null) return
    const stored = this.#context.state.groups.get(group)
    if (action === 'hold' && stored !== undefined) checkWorksIn(principal, stored)
    for (const { id, dispatchId } of [{ id: packet.id ?? '', dispatchId: holder.dispatchId }, ...(otherJobs ?? [])]) {
      const attempt = { member: holder.member, dispatchId }
      if (action === 'unhold') this.#unhold(connection, id, attempt)
      else if (stored !== undefined) this.#hold(connection, group, id, attempt, holdMs ?? 0)
    }
  }

  /** Does nothing if another attempt has or holds the job. */
  #hold(connection: Connection, name: string, id: string, holder: JobHolder, ms: number): void {
    const { jobs, connections } = this.#context
    const job = jobs.withId(id)
    if (job?.attributes.group !== name) return
    const [{ rowId, offset }, group] = [job, this.#groups.of(name)]
    const earlier = jobs.holds.get(id)
    const isTaken = group.holderOf(offset).member !== undefined || (earlier !== undefined && !isOf(earlier, holder))
    if (isTaken && !group.isHeldBy(offset, holder)) return
    const hold = { holder, connectionId: connection.id, release: this.#waits.withhold(name, [rowId], false) }
    earlier?.release()
    jobs.holds.set(id, hold)
    const lasts = () => jobs.holds.get(id) === hold
    this.#waits.waitWhile(
      () => lasts() && (connections.get(connection.id) !== undefined || group.isDisconnected(holder.member)),
      () => lasts() && this.#unhold(connection, id, holder),
      ms,
    )
  }

  /** Does nothing unless this attempt holds the job, over this connection. */
  #unhold(connection: Connection, id: string, holder: JobHolder): void {
    const { jobs } = this.#context
    const hold = jobs.holds.get(id)
    if (hold?.connectionId !== connection.id || !isOf(hold, holder)) return
    jobs.holds.delete(id)
    hold.release()
  }
}

function isOf({ holder }: { readonly holder: JobHolder }, { member, dispatchId }: JobHolder): boolean {
  return holder.member === member && holder.dispatchId === dispatchId
}
