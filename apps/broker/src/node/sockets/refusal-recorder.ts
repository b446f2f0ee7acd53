import { performance } from 'node:perf_hooks'
import type { GomqError } from '@gomq/protocol'
import { type Broker, recordRefusal } from '../../broker.js'
import type { BrokerLog } from '../../broker-log.js'
import { pacedLog } from '../../paced-log.js'
import { printable } from '../../printable.js'

/** Records a connection that was refused before the engine saw it. The message names the option that would help. */
export type RefusalRecorder = (remote: string, refusal: Pick<GomqError, 'code' | 'message'>, protocol?: string) => void

/** Writes refusals to the log and the metrics, and on a leader to the clients' history. Few devices show the reason. */
export function refusalRecorder(broker: Broker, log: BrokerLog): RefusalRecorder {
  // Apart, so that failed handshakes cannot hide a limit.
  const [limits, others] = [pacedLog(log, () => performance.now()).warn, pacedLog(log, () => performance.now()).info]
  return (remote, refusal, protocol = 'other') => {
    const { code, message } = refusal
    const write = code === 'LIMIT_EXCEEDED' ? limits : others
    write({ remote, code, reason: printable(message) }, 'a client was refused')
    recordRefusal(broker, remote, refusal, protocol)
  }
}
