import { crc32 } from '@gomq/protocol/node'
import { describe, expect, test } from 'vitest'
import type { DrillName } from '../../src/drills/drill-table.js'
import { settle } from '../../src/node/settle.js'
import { simulate } from '../../src/simulation.js'

/** Most seeds reach the hard case of a drill. With five, no test depends on what one seed does. */
const RUNS = [
  { seed: 1, brokers: 3, hasQueue: true },
  { seed: 2, brokers: 3, hasQueue: true },
  { seed: 3, brokers: 3, hasQueue: true },
  { seed: 4, brokers: 5, hasQueue: true },
  { seed: 5, brokers: 3, isGoverned: false },
]

describe.each<[string, DrillName]>([
  ['brokers that reach each other go on serving when etcd returns to a minority', 'etcd-minority'],
  ['a retention policy brings back the brokers whose smaller disks have filled', 'unequal-disks'],
  ['a feature can be used for the first time while a minority is away', 'first-use'],
])('%s', (_, drill) => {
  test.each(RUNS)('seed $seed', async (run) => {
    const { violations, faults } = await simulate({ ...run, drill, steps: 200, crc32, settle })
    expect([violations, faults['drill']]).toEqual([[], 1])
  })
})

describe('when etcd is wiped amid other faults', () => {
  // In about one run of four, the longest log lacks committed records.
  const runs = Array.from({ length: 12 }, (_, i) => ({ seed: i + 1, brokers: i < 10 ? 3 : 5 }))
  test.each(runs)("the manual's steps keep what was acknowledged: seed $seed", async (run) => {
    const result = await simulate({ ...run, drill: 'wiped-etcd', hasQueue: true, steps: 20, crc32, settle })
    expect([result.violations, result.faults['drill']]).toEqual([[], 1])
  })
})
