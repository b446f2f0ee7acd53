const ATTEMPTS = 'give maxAttempts to the worker'
const RETRY = 'give retry to the worker'
const ID = 'publish with dedupeId'

/** Options of BullMQ and pg-boss that a program may still pass after a move, and what to use in their place. */
export const FOREIGN_OPTIONS: ReadonlyMap<string, string> = new Map([
  ['attempts', ATTEMPTS],
  ['retryLimit', ATTEMPTS],
  ['backoff', RETRY],
  ['retryDelay', RETRY],
  ['retryBackoff', RETRY],
  ['jobId', `${ID}, or give unique to group.add`],
  ['deduplication', ID],
  ['singletonKey', ID],
  ['limiter', 'give rate: { count, perMs } to the worker'],
  ['lifo', 'the oldest message goes first; for urgent ones, give priorities to the worker'],
  ['opts', 'put options such as delayMs into the message itself'],
  ['priority', 'publish to a topic of its own, and give priorities to the worker'],
  ['startAfter', 'publish with delayMs or deliverAt'],
  ['repeat', 'use schedule()'],
  ['removeOnComplete', 'set a retention policy'],
])
