import { type Call, errorPacketOf, GomqError, isJobsFull, type TransactPacket } from '@gomq/protocol'
import type { Connection } from '../../connections/connection.js'
import type { EngineContext } from '../../context/engine-context.js'
import { REFUSALS_PER_CONNECTION_MAX } from '../../limits.js'

/**
 * Keeps the order of pipelined transactions. A refusal may be lost with the connection, and the resent transaction
 * would then be stored behind later ones. So a refusal that the client may not have yet is logged before them.
 *
 *     call 7   refused                                  both answers are lost
 *     call 8   [the answer to call 7][the jobs of 8]
 *     call 7   refused again, by any leader
 */
export class RefusedCalls {
  readonly #context: EngineContext
  readonly #refused = new WeakMap<Connection, { readonly call: Call; readonly error: GomqError }[]>()

  constructor(context: EngineContext) {
    this.#context = context
  }

  /** Runs a transaction, and notes its refusal. */
  watch(connection: Connection, packet: TransactPacket, run: () => void): void {
    try {
      run()
    } catch (error) {
      const { call } = packet
      if (call != null && error instanceof GomqError && isFinal(packet, error)) {
        const open = this.#refused.get(connection) ?? []
        open.push({ call, error })
        while (open.length > REFUSALS_PER_CONNECTION_MAX || (open[0]?.call.number ?? call.floor) < call.floor)
          open.shift()
        this.#refused.set(connection, open)
      }
      throw error
    }
  }

  /**
   * Appends the refusals of earlier calls, before this transaction overtakes them. The client resends no call below its
   * `floor`, so those are left out.
   */
  storeBefore(connection: Connection, { call: later }: TransactPacket, nowMs: number): void {
    const refused = this.#refused.get(connection)
    if (refused === undefined) return
    this.#refused.delete(connection)
    const { calls, queue } = this.#context
    for (const { call, error } of refused) {
      if (call.number < (later?.floor ?? 0)) continue
      const answer = errorPacketOf(0, error)
      calls.remember(connection, call, answer, (record, onCommitted) =>
        queue.appendControl([record], nowMs, onCommitted),
      )
    }
  }
}

/**
 * Whether a resend must get the same refusal. Not for follow-up jobs that found no capacity: the client retries them as
 * the same call, and holds later ones back itself.
 */
function isFinal({ isFollowUp }: TransactPacket, error: GomqError): boolean {
  return !(isFollowUp && isJobsFull(error))
}
