export { answerRequest, errorAnswer } from './door.js'
export type { QueuePort } from './queue-port.js'
export { AccessKeys } from './signing/access-keys.js'
export type { SqsAnswer, SqsRequest } from './wire/protocol.js'
