import { type ErrorSubcode, GomqError } from '@gomq/protocol'
import type { Connection } from './connection.js'

/** The refusals that {@link tableFull} has made. */
const ofFullTables = new WeakSet<object>()

/** The refusal of a request that can succeed later, when one of the broker's tables has capacity. */
export function tableFull(message: string, subcode?: ErrorSubcode): GomqError {
  const error = new GomqError('LIMIT_EXCEEDED', message, { subcode })
  ofFullTables.add(error)
  return error
}

/**
 * Runs a request that may have the token of a FENCEREQ. Its sender must know whether to wait or to give a message up,
 * so it gets TABLE_FULL where other clients get LIMIT_EXCEEDED.
 *
 * @throws GomqError PRODUCER_FENCED  the connection does not hold the token
 */
export function runFenced(connection: Connection, token: number | null | undefined, run: () => void): void {
  if (token == null) return run()
  if (!connection.fences?.has(token))
    throw new GomqError('PRODUCER_FENCED', 'another relay has taken over, or the connection is new; nothing is changed')
  try {
    run()
  } catch (error) {
    throw ofFullTables.has(error as object) ? new GomqError('TABLE_FULL', (error as Error).message) : error
  }
}
