import { errorPacketOf, GomqError } from '@gomq/protocol'
import type { EngineContext } from './engine-context.js'

/**
 * Runs a deferred request, and sends a thrown `GomqError` to the client as the answer. Does nothing if the connection
 * has closed.
 */
export function answerErrors(
  { connections, send }: Pick<EngineContext, 'connections' | 'send'>,
  connectionId: number,
  requestId: number,
  run: () => void,
): void {
  if (connections.get(connectionId) === undefined) return
  try {
    run()
  } catch (error) {
    if (!(error instanceof GomqError)) throw error
    send(connectionId, errorPacketOf(requestId, error))
  }
}
