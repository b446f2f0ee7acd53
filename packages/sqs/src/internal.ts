export { answerRequest, errorAnswer } from './door.js'
export type { QueuePort } from './queue-port.js'
export { redriveTargetIn } from './queues/queue-attributes.js'
export type { SqsAnswer, SqsRequest } from './wire/protocol.js'
