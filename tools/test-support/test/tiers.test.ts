import { existsSync } from 'node:fs'
import { expect, test } from 'vitest'
import { SLOW_FILES } from '../src/slow-files.js'
import { runsInMode, tierOf } from '../src/tiers.js'

test.for([
  ['packages/storage/test/writing/full-disk.test.ts', 'quick'],
  ['e2e/test/contract/queues/queues.test.ts', 'quick'],
  ['e2e/test/smoke/kill-nine.test.ts', 'quick'],
  ['e2e/test/contract/full/full-broker.test.ts', 'full'],
  ['sim/test/full/cluster.test.ts', 'full'],
  ['packages/storage/test/fuzz/opfuzz.test.ts', 'full'],
  ['packages/postgres/test/outbox.test.ts', 'full'],
  ['e2e/test/released/stored/released-data.test.ts', 'full'],
  ['e2e/test/nightly/installing/bundles.test.ts', 'nightly'],
])('%s is in the tier %s', ([path, tier]) => expect(tierOf(path!)).toBe(tier))

test.for<[string, string[]]>([
  ['packages/storage/test/writing/full-disk.test.ts', ['quick', 'package', 'test']],
  ['e2e/test/released/stored/released-data.test.ts', ['full', 'test']],
  [SLOW_FILES[0]!, ['full', 'package', 'test']],
  ['packages/storage/test/fuzz/opfuzz.test.ts', ['full', 'test']],
])('%s runs in the modes %j', ([path, modes]) => {
  expect(['quick', 'full', 'nightly', 'package', 'test'].filter((mode) => runsInMode(path, mode))).toEqual(modes)
})

test('each slow file exists, and runs in the full tier', () => {
  const exists = (path: string) => existsSync(new URL(`../../../${path}`, import.meta.url))
  expect(SLOW_FILES.filter((path) => !exists(path) || tierOf(path) !== 'full')).toEqual([])
})
