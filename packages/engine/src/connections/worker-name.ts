import { partsOfProcess, workerText } from '@gomq/protocol'
import { partsOfSessionKey } from '../state/sessions/session-key.js'
import type { Connection } from './connection.js'

/** A worker as people see it. @param process  see `JoinPacket.process` */
export function workerNameOf({ clientId }: Pick<Connection, 'clientId'>, process: string | undefined): string {
  return workerText(partsOfSessionKey(clientId).clientId, partsOfProcess(process))
}
