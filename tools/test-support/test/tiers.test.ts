import { expect, test } from 'vitest'
import { runsInMode, tierOf } from '../src/tiers.js'

test.for([
  ['packages/storage/test/writing/full-disk.test.ts', 'quick'],
  ['e2e/test/smoke/kill-nine.test.ts', 'quick'],
  ['packages/storage/test/full/fuzz/opfuzz.test.ts', 'full'],
  ['e2e/test/full/contract/groups.test.ts', 'full'],
  ['e2e/test/nightly/installing/bundles.test.ts', 'nightly'],
])('%s is in the tier %s', ([path, tier]) => expect(tierOf(path!)).toBe(tier))

test.for<[string, string[]]>([
  ['sim/test/a.test.ts', ['quick', 'package', 'test']],
  ['sim/test/full/a.test.ts', ['full', 'test']],
  ['sim/test/nightly/a.test.ts', ['nightly', 'test']],
])('%s runs in the modes %j', ([path, modes]) => {
  expect(['quick', 'full', 'nightly', 'package', 'test'].filter((mode) => runsInMode(path, mode))).toEqual(modes)
})
