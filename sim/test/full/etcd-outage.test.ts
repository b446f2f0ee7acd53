import { crc32 } from '@gomq/protocol/node'
import { expect, it } from 'vitest'
import { settle } from '../../src/node/settle.js'
import { simulate } from '../../src/simulation.js'

const OPTIONS = { steps: 20, brokers: 3, crc32, settle, hasEtcdOutage: true, stopsWhenCaught: true }
const QUICK = { ...OPTIONS, seed: 3, steps: 0, isGoverned: false }

it('R29: a cluster serves without etcd, and a restarted follower keeps its promise', async () => {
  const { violations, faults } = await simulate(QUICK)
  expect([violations, faults['etcd returns while a follower restarts']]).toEqual([[], 1])
})

it.each([
  ['no-promises', 'a sound majority serves'],
  ['forgotten-promises', 'no election against a promise'],
] as const)('the bug %s is found', async (plant, expected) => {
  const { violations } = await simulate({ ...QUICK, plant })
  expect(violations.map(({ invariant }) => invariant)).toContain(expected)
})

if (process.env['GOMQ_LONG'] === '1')
  it.each(Array.from({ length: 200 }, (_, i) => i + 1))('a cluster survives outages of etcd: seed %i', async (seed) => {
    expect((await simulate({ ...OPTIONS, seed })).violations).toEqual([])
  })
