import { GomqError } from '@gomq/protocol'
import type { ReasonCode } from './reason-code.js'

/** An error for which MQTT 5 has a reason code of its own. */
export class MqttError extends GomqError {
  readonly reasonCode: ReasonCode

  constructor(reasonCode: ReasonCode, message: string) {
    super('PROTOCOL_ERROR', message)
    this.reasonCode = reasonCode
  }
}

/** Throws GomqError MALFORMED_FRAME for a packet that cannot be decoded. `what` describes the fault. */
export function malformed(what: string): never {
  throw new GomqError('MALFORMED_FRAME', `an MQTT packet is malformed: ${what}`)
}

/** Throws GomqError PROTOCOL_ERROR for a packet that breaks a rule of MQTT. `what` describes the fault. */
export function forbidden(what: string): never {
  throw new GomqError('PROTOCOL_ERROR', `an MQTT packet breaks the protocol: ${what}`)
}
