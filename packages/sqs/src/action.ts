import type { QueuePort } from './queue-port.js'
import type { Input } from './wire/input.js'
import type { SqsRequest } from './wire/protocol.js'

/** What an action works with. */
export interface Call {
  readonly request: SqsRequest
  readonly input: Input
  readonly port: QueuePort
}

/** Carries out a request. The result has the shape of the JSON protocol; fields that are undefined are left out. */
export type Action = (call: Call) => Promise<object> | Promise<void>
