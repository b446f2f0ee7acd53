import type { ListedJob } from '@gomq/protocol'
import { expect, test } from 'vitest'
import { endsOf, type JobEnd } from '../../../src/node/jobs/job-results.js'

/** Reads a child that is done without a result, and then a sound one. @returns how many children were read */
async function read(code: string, use: (child: JobEnd) => unknown): Promise<number> {
  const lost = { id: 'a', state: 'done', result: null, error: 'no room', code }
  const page = [lost, { ...lost, id: 'b', error: null, code: null }] as ListedJob[]
  let count = 0
  for await (const child of endsOf(async (index) => page.slice(index))) {
    count++
    if (use(child) === 'leaves') break
  }
  return count
}

test.for<[string, (child: JobEnd) => unknown]>([
  ['goes on', ({ state, result }) => [state, result]],
  ['leaves the loop', ({ result }) => result ?? 'leaves'],
])('a parent that reads only a dropped result, and %s, gets an error', async ([, use]) => {
  await expect(read('DISK_FULL', use)).rejects.toMatchObject({
    code: 'DISK_FULL',
    retriable: false,
    message: 'job a is done, but has no result: no room',
  })
})

test.for<[string, (child: JobEnd) => unknown]>([
  ['code', ({ result, code }) => [result, code]],
  ['error', ({ result, error }) => [result, error]],
  ['whole end', (child) => expect({ ...child }).toMatchObject({ state: 'done', result: undefined })],
  ['state alone', ({ state }) => state],
])('a parent that reads the %s of a child without a result goes on', async ([, use]) => {
  expect(await read('DISK_FULL', use)).toBe(2)
})

test('the same holds for a result that an older worker could not encode', async () => {
  await expect(read('INVALID_ARGUMENT', ({ result }) => result)).rejects.toMatchObject({ code: 'INVALID_ARGUMENT' })
})
