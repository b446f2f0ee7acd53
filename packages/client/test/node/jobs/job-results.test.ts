import type { ListedJob } from '@gomq/protocol'
import { expect, test, vi } from 'vitest'
import { endsOf } from '../../../src/node/jobs/job-results.js'

test.for([
  ['MESSAGE_TOO_LARGE', 'MESSAGE_TOO_LARGE'],
  ['DISK_FULL', 'DISK_FULL'],
  ["a worker's own", 'INVALID_ARGUMENT'],
])('only the read of a result that was not stored throws, for the code %s', async ([code, thrown]) => {
  const lost = { id: 'a', state: 'done', result: null, error: 'no space', code }
  const page = [lost, { ...lost, id: 'b', error: null, code: null }, { ...lost, id: 'c', state: 'dead' }] as ListedJob[]
  const onMissing = vi.fn()
  const [child, ...others] = await Array.fromAsync(endsOf(async (index) => page.slice(index), onMissing))
  expect([child!.state, child!.error, child!.code]).toEqual(['done', 'no space', code])
  expect(others.map(({ result }) => result)).toEqual([undefined, undefined])
  expect(onMissing).not.toHaveBeenCalled()
  const error = { code: thrown, retriable: false, message: 'job a is done, but has no result: no space' }
  expect(() => child!.result).toThrow(expect.objectContaining(error))
  expect(onMissing.mock.calls).toMatchObject([[error]])
})
