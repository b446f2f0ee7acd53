import { expect, test } from 'vitest'
import { isRepeatableOperation } from '../../../src/node/admin/repeatable-operations.js'

const [plain, withId, named] = [{ body: 1 }, { body: 1, dedupeId: 'a' }, { body: 1, unique: 'a' }]

test.for([
  ['cancelJob', { id: 'a' }, true],
  ['addJob', withId, true],
  ['addJob', plain, false],
  ['addJobs', { queue: 'q', jobs: [withId, withId] }, true],
  ['addJob', named, false],
  ['addJobs', { queue: 'q', jobs: [withId, plain] }, false],
  ['runSchedule', { name: 's' }, false],
  ['seekGroup', { name: 'g', to: 'earliest' }, false],
  ['changeUser', { name: 'ann', roles: [] }, true],
  ['changeUser', { name: 'ann', password: 'new' }, false],
] as const)('%s with %j is safe to repeat: %s', ([name, input, isSafe]) => {
  expect(isRepeatableOperation(name, input)).toBe(isSafe)
})
