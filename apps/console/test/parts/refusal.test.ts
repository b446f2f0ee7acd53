import { expect, test } from 'vitest'
import { refusalOf } from '../../src/parts/refusal.js'
import { RequestError } from '../../src/request-error.js'

const FIELDS = [
  { name: 'name', label: 'Name' },
  { name: 'publish', label: 'May publish' },
  { name: 'maxAttempts', label: 'Max attempts' },
  { name: 'retry.firstMs', label: 'First wait' },
  { name: 'retry.maxMs', label: 'Longest wait' },
]

test.for([
  ["The queue's maxAttempts is 0; it must be 1 or more.", 'maxAttempts', 'Max attempts is 0; it must be 1 or more.'],
  [
    'Retry.maxMs is 1; it must be at least firstMs.',
    'retry.maxMs',
    'Longest wait is 1ms; it must be at least “First wait”.',
  ],
  [
    'Retry.firstMs is 0; it must be a whole number of milliseconds from 1000 to 86400000, which is 1 day; else use deliverAt.',
    'retry.firstMs',
    'First wait is 0; it must be from 1s to 1d.',
  ],
  ['Name rule "ann" is odd; allow it with gomqctl users.', 'name', 'Name rule "ann" is odd.'],
  ['Publish has "firstMs", which is odd.', 'publish', 'May publish has "firstMs", which is odd.'],
  ['There is a user "ann" already; change it.', 'name', 'There is a user "ann" already; change it.'],
  ['Topic filter "a/#/b": it is wrong.', 'publish', 'Topic filter "a/#/b": it is wrong.'],
] as const)('%s stands at %s', ([message, name, text]) => {
  expect(refusalOf(new RequestError(message, 400, name), FIELDS)).toEqual({ name, text })
})

test.for([new RequestError('Name is "ann".', 400), new RequestError('The two differ.', 0, 'again')])(
  '$message concerns no field',
  (error) => {
    expect(refusalOf(error, FIELDS)).toBeUndefined()
  },
)
