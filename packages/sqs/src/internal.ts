export { answerRequest, errorAnswer } from './door.js'
export type { MoveRoute, MoveTask, QueuePort } from './queue-port.js'
export { checkRedriveAllowed } from './queues/queue.js'
export type { SqsAnswer, SqsRequest } from './wire/protocol.js'
