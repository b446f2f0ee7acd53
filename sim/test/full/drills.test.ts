import { crc32 } from '@gomq/protocol/node'
import { beforeAll, describe, expect, test } from 'vitest'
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

describe('when etcd returns to a minority', () => {
  const violations = runDrill('etcd-minority', 'connected brokers serve')
  test('brokers that reach each other go on serving', () => expect(violations).toEqual([]))
})

describe('when the smaller disks fill', () => {
  const violations = runDrill('unequal-disks', 'a broker returns once the log fits')
  test('a retention policy brings their brokers back', () => expect(violations).toEqual([]))
})

describe('while a minority is away', () => {
  const violations = runDrill('first-use', 'a majority offers every feature')
  test('a feature can be used for the first time', () => expect(violations).toEqual([]))
})

describe('when etcd is wiped amid other faults', () => {
  // In about one run of four, the longest log lacks committed records.
  const runs = Array.from({ length: 12 }, (_, i) => ({ seed: i + 1, brokers: i < 10 ? 3 : 5 }))
  test.each(runs)("the manual's steps keep what was acknowledged: seed $seed", async (run) => {
    const result = await simulate({ ...run, drill: 'wiped-etcd', hasQueue: true, steps: 20, crc32, settle })
    expect([result.violations, result.faults['drill']]).toEqual([[], 1])
  })
})

/**
 * Runs a drill before the tests of a suite, and returns a list that then has the violations of `rule`. An error or a
 * violation of another rule fails the suite, so that `test.fails` cannot hide it.
 */
function runDrill(drill: DrillName, rule: string): readonly string[] {
  const ofRule: string[] = []
  const others: string[] = []
  let played = 0
  beforeAll(async () => {
    for (const run of RUNS) {
      const { violations, faults } = await simulate({ ...run, drill, steps: 200, crc32, settle })
      played += faults['drill'] ?? 0
      for (const { invariant, detail } of violations) {
        const list = invariant === rule ? ofRule : others
        list.push(`seed ${run.seed}: ${invariant}: ${detail}`)
      }
    }
  })
  test(`all rules other than '${rule}' hold`, () => expect([others, played]).toEqual([[], RUNS.length]))
  return ofRule
}
