import { BoundedMap } from '@gomq/protocol'
import { CLIENT_IDS_REMEMBERED_MAX, INSTANCES_PER_CLIENT_MAX } from '../limits.js'

/** Memory for a client id with one process, and the most that all may take, as a share of the budget. */
const [CLIENT_BYTES, CLIENT_IDS_SHARE] = [400, 1 / 16]

/** The fields of CONNECT that identify the client's process. Both are null if the client does not send them. */
export interface Attempt {
  readonly instance?: number | null | undefined
  readonly attempt?: number | null | undefined
}

/** A process with the client id, and the number of its last CONNECT. */
interface Instance {
  readonly id: number
  attempt: number
}

/**
 * What to do with a CONNECT. `late`: a later CONNECT of the same process has already arrived. `replaced`: a newer
 * process has the session.
 */
export type Admission = 'admitted' | 'late' | 'replaced'

/**
 * Decides which process may use a client id. A process that connects for the first time is the newest and takes over
 * the session. It does not become newer by reconnecting. A CONNECT that was delayed in the network cannot take the
 * session from a later connection of the same process. This state is not stored: after a restart of the broker all
 * connections are new, so no CONNECT can be late.
 */
export class ClientInstances {
  /** The processes of each client id, the oldest first. The map is ordered by the time of the last CONNECT. */
  readonly #byClient: Map<string, Instance[]>

  /** @param budgetBytes  memory for the tables that clients fill; with little, fewer client ids are remembered */
  constructor(budgetBytes: number = Number.POSITIVE_INFINITY) {
    const fitting = Math.ceil((CLIENT_IDS_SHARE * budgetBytes) / CLIENT_BYTES)
    this.#byClient = new BoundedMap(Math.min(fitting, CLIENT_IDS_REMEMBERED_MAX))
  }

  /**
   * Checks a CONNECT, and remembers it if it is admitted.
   * @param current  instance number of the open connection with this client id; undefined: there is no connection;
   *   null: its client sent no number
   */
  admit(clientId: string, { instance, attempt }: Attempt, current: number | null | undefined): Admission {
    if (instance == null || attempt == null) return 'admitted'
    const known = this.#byClient.get(clientId) ?? []
    const at = known.findIndex(({ id }) => id === instance)
    if (at < 0) {
      known.push({ id: instance, attempt })
      if (known.length > INSTANCES_PER_CLIENT_MAX) known.shift()
    } else {
      if (attempt <= known[at]!.attempt) return 'late'
      if (known.findIndex(({ id }) => id === current) > at) return 'replaced'
      known[at]!.attempt = attempt
    }
    this.#byClient.delete(clientId)
    this.#byClient.set(clientId, known)
    return 'admitted'
  }
}
