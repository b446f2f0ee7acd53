import type { JobHolder } from '@gomq/protocol/internal'
import { checkWorksIn } from '../../access/group-access.js'
import type { Principal } from '../../access/principal.js'
import type { Connection } from '../../connection.js'
import type { EngineContext } from '../../engine-context.js'
import type { GroupPort, Saver } from '../../groups/group-port.js'
import type { CommandWaits } from './command-waits.js'
import { findJob, type JobAddress } from './job-address.js'

/** Keeps the next attempt of a postponed job from starting while its handler may still save a checkpoint. */
export class JobHolds {
  readonly #context: EngineContext
  readonly #groups: GroupPort
  readonly #waits: CommandWaits
  /** By {@link nameOf}: what frees the job. A hold is not stored, so it ends with the leader. */
  readonly #releases = new Map<string, () => void>()

  constructor(context: EngineContext, groups: GroupPort, waits: CommandWaits) {
    this.#context = context
    this.#groups = groups
    this.#waits = waits
  }

  /** Does nothing unless the worker has the job. @throws GomqError NO_SUCH_JOB, NOT_AUTHORIZED */
  hold(connection: Connection, principal: Principal, address: JobAddress, holder: JobHolder & Saver): void {
    const { jobs, state, connections } = this.#context
    const { key, kind, offset } = findJob(jobs, principal, address)
    const [group, name] = [state.groups.get(kind.group), nameOf(connection, address, holder)]
    if (group === undefined) return
    checkWorksIn(principal, group)
    if (this.#releases.has(name) || !this.#groups.of(kind.group).isHeldBy(offset, holder)) return
    this.#releases.set(name, this.#waits.withhold(kind.group, [key], false))
    this.#waits.waitWhile(
      () => this.#releases.has(name) && connections.get(connection.id) !== undefined,
      () => this.unhold(connection, address, holder),
    )
  }

  /** Does nothing unless this connection holds the job. */
  unhold(connection: Connection, address: JobAddress, holder: JobHolder): void {
    const name = nameOf(connection, address, holder)
    this.#releases.get(name)?.()
    this.#releases.delete(name)
  }
}

function nameOf(connection: Connection, { id }: JobAddress, { member, handout }: JobHolder): string {
  return `${connection.id} ${id} ${member} ${handout}`
}
