import { expect, test } from 'vitest'
import { JobsByHandler } from '../../../src/jobs/flows/jobs-by-handler.js'

test('the handler with the most jobs loses them first, and the others keep theirs', () => {
  const holds = new JobsByHandler()
  for (const [offset, rowIds] of [[10], [20, 21, 22], [30, 31]].entries())
    holds.add({ group: 'g', offsets: [offset] }, rowIds)
  expect([...holds.largestFirst()[0]!]).toEqual([20, 21, 22])
  expect([10, 20, 30].map((rowId) => holds.has(rowId))).toEqual([true, false, true])
})
