import { expect, test } from 'vitest'
import { against, useCleanEnvironment } from '../harness/run.js'

useCleanEnvironment()

const SHARE = { keeper: 'noPolicy', name: 'cams/#', topic: 'cams/1', topics: 1, bytes: 10 }
const USAGE = { isComplete: true, bytes: 900, ownBytes: 0, freeBytes: 0, lastsSec: null, keepers: [], topics: [SHARE] }

test('only a terminal gets the sums by prefix', async () => {
  const answers = [{ ...USAGE, prefixes: [{ ...SHARE, prefix: 'cams/', topics: 90, bytes: 900 }] }]
  expect((await against('disk', answers, true)).stdout).toMatch(/900 +cams\/# \(90 topics\)/)
  expect((await against('disk', answers)).stdout).toMatch(/^10\tcams\/1\t/)
  expect(JSON.parse((await against('disk --json', answers)).stdout)).toEqual(USAGE)
})
