import type { JobreqPacket } from '@gomq/protocol'
import { PacketType } from '@gomq/protocol'
import type { Principal } from '../../access/principal.js'
import type { Connection } from '../../connections/connection.js'
import type { EngineContext } from '../../context/engine-context.js'
import { OUTPUT_PAGE_BYTES } from '../../limits.js'
import type { OpenRead, OutputReads } from './output-reads.js'

/** The requests of each connection that stay open: JOBREQ `output` with `creditBytes`. */
export class OpenReads {
  readonly #send: EngineContext['send']
  readonly #reads: OutputReads
  /** By request id. */
  readonly #byConnection = new WeakMap<Connection, Map<number, OpenRead>>()

  constructor(send: EngineContext['send'], reads: OutputReads) {
    this.#send = send
    this.#reads = reads
  }

  /** See {@link OutputReads.read}. Without `creditBytes` it is only that. */
  read(
    connection: Connection,
    principal: Principal,
    packet: JobreqPacket,
    then: Parameters<OutputReads['read']>[2],
  ): void {
    const { requestId, creditBytes } = packet
    if (creditBytes == null) return this.#reads.read(principal, packet, then)
    const all = this.#byConnection.get(connection) ?? new Map<number, OpenRead>()
    const open: OpenRead = {
      creditBytes: Math.min(creditBytes, OUTPUT_PAGE_BYTES),
      isWithdrawn: false,
      waiter: undefined,
      push: (offsets, chunks) =>
        this.#send(connection.id, { type: PacketType.PAGES, pages: [{ requestId, offsets, chunks }] }),
    }
    this.#byConnection.set(connection, all.set(requestId, open))
    const answer: typeof then = (found) => {
      all.delete(requestId)
      if (!open.isWithdrawn) then(found)
    }
    try {
      this.#reads.read(principal, packet, answer, open)
    } catch (error) {
      all.delete(requestId)
      throw error
    }
  }

  /** Handles WITHDRAW. */
  withdraw(connection: Connection, requestId: number): void {
    const all = this.#byConnection.get(connection)
    const open = all?.get(requestId)
    if (open === undefined) return
    all!.delete(requestId)
    this.#reads.withdraw(open)
  }

  handleClosed(connection: Connection): void {
    for (const requestId of this.#byConnection.get(connection)?.keys() ?? []) this.withdraw(connection, requestId)
  }
}
