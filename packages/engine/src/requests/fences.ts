import {
  errorPacketOf,
  FENCE_RANGES_MAX,
  type FencereqPacket,
  GomqError,
  type LogRun,
  PacketType,
} from '@gomq/protocol'
import type { Connection } from '../connections/connection.js'
import type { EngineContext } from '../context/engine-context.js'
import { FENCES_PER_CONNECTION_MAX } from '../limits.js'
import type { OutboxLookback } from './outbox-lookback.js'

/**
 * Handles FENCEREQ: lets one sender at a time act under a name. No token is stored, because it ends with its
 * connection, and no connection outlives its leader.
 */
export class Fences {
  readonly #context: EngineContext
  readonly #lookback: OutboxLookback
  readonly #holders = new Map<string, { readonly connection: Connection; readonly token: number }>()
  /** The origin that this leader has given the log. It may not be committed yet. */
  #givenOrigin: LogRun | undefined

  constructor(context: EngineContext, lookback: OutboxLookback) {
    this.#context = context
    this.#lookback = lookback
  }

  /** @throws GomqError LIMIT_EXCEEDED, TABLE_FULL */
  handle(connection: Connection, { requestId, name, token, topics, agoMs, offset }: FencereqPacket): void {
    const { authorizer, options, queue, send } = this.#context
    if (token !== null) this.#take(connection, name, token)
    if (token !== null && this.#origin === undefined) this.#giveOrigin()
    const denied = topics.filter((topic) => authorizer.mayPublish(connection.identity, topic) !== undefined)
    const answer = (end: number | GomqError) => {
      if (end instanceof GomqError) return send(connection.id, errorPacketOf(requestId, end))
      const skipped = (options.skippedOffsets ?? []).slice(-FENCE_RANGES_MAX).flatMap(({ from, to }) => [from, to])
      send(connection.id, {
        type: PacketType.FENCERESP,
        requestId,
        logEndOffset: end,
        skipped,
        denied,
        origin: this.#origin,
      })
    }
    if (agoMs == null) answer(queue.logEndOffset)
    else this.#lookback.ask(connection, { agoMs, offset }, answer)
  }

  /** Frees the names of a connection that has ended. */
  handleClosed(connection: Connection): void {
    for (const name of connection.fences?.values() ?? []) this.#holders.delete(name)
    this.#lookback.handleClosed(connection)
  }

  get #origin(): LogRun | undefined {
    return this.#context.state.origin.run ?? this.#givenOrigin
  }

  #giveOrigin(): void {
    const { options, queue, delivery } = this.#context
    const run = options.logRuns?.at(-1)
    if (run === undefined) return
    this.#givenOrigin = { id: run.id, startOffset: queue.logEndOffset }
    queue.appendControl([{ kind: 'origin', ...this.#givenOrigin }], delivery.nowMs)
  }

  #take(connection: Connection, name: string, token: number): void {
    const fences = (connection.fences ??= new Map())
    const holder = this.#holders.get(name)
    if (fences.has(token)) throw new GomqError('INVALID_ARGUMENT', 'the token is in use; choose a new one each time')
    if (holder?.connection !== connection && fences.size >= FENCES_PER_CONNECTION_MAX)
      throw new GomqError(
        'LIMIT_EXCEEDED',
        `the client runs the relays of ${FENCES_PER_CONNECTION_MAX} outboxes, the limit; use a further client`,
      )
    holder?.connection.fences?.delete(holder.token)
    fences.set(token, name)
    this.#holders.set(name, { connection, token })
  }
}
