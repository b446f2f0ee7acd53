const ATTEMPTS = 'give maxAttempts to the worker, or to one job of mq.queue'
const RETRY = 'give retry to the worker, or to one job of mq.queue'
const ID = 'publish with dedupeId'

/** Options of BullMQ and pg-boss that a program may still pass after a move, and what to use in their place. */
export const FOREIGN_OPTIONS: ReadonlyMap<string, string> = new Map([
  ['attempts', ATTEMPTS],
  ['retryLimit', ATTEMPTS],
  ['backoff', RETRY],
  ['retryDelay', RETRY],
  ['retryBackoff', RETRY],
  ['jobId', `${ID}, or give unique to the add of a queue or a group`],
  ['deduplication', ID],
  ['singletonKey', ID],
  ['limiter', 'give rate: { count, perMs } to the worker'],
  ['lifo', 'the oldest message goes first; for urgent ones, give priorities to the worker'],
  ['opts', 'put options such as delayMs into the message itself'],
  ['priority', 'a job of mq.queue has one; or publish to a topic of its own, and give priorities to the worker'],
  ['startAfter', 'publish with delayMs or deliverAt'],
  ['prefix', "put it into the names of your queues, as in mq.queue('staging/emails')"],
  ['repeat', 'use schedule()'],
  ['removeChildren', 'children stay unless you call job.remove({ children: true })'],
  ['removeOnComplete', 'use mq.queue, which removes ended jobs; for a topic, set a retention policy'],
  ['removeOnFail', 'give keep: { dead: { count, ms } } to the worker'],
])
