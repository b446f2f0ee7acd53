import { crc32 } from '@gomq/protocol/node'
import { expect, it } from 'vitest'
import { WEAKNESSES } from '../../src/cluster/weak-disks.js'
import { settle } from '../../src/node/settle.js'
import { simulate } from '../../src/simulation.js'

const OPTIONS = { steps: 20, brokers: 3, crc32, settle, hasFailingDisk: true, stopsWhenCaught: true }
/** Without earlier faults, policies and the long absence that follows them. The campaign below has all three. */
const QUICK = { ...OPTIONS, steps: 0, isGoverned: false }
const SEEDS = [
  ['hung sync', 10],
  ['rotting disk', 5],
] as const

it.each([...SEEDS, ['hung read', 18] as const])(
  'R28: a cluster serves despite the %s of its leader',
  async (failure, seed) => {
    const { violations, faults } = await simulate({ ...QUICK, seed })
    expect([violations, faults[`${failure} of a leader`]]).toEqual([[], 1])
  },
)

it.each(SEEDS)('without R28, a %s is found to stop the cluster', async (_, seed) => {
  const { violations } = await simulate({ ...QUICK, seed, plant: 'unwatched-disk' })
  expect(violations.map(({ invariant }) => invariant)).toContain('a sound majority serves')
})

it.each([3, 4, 5, 6])('an erased key does not survive in a damaged segment: seed %i', async (seed) => {
  const { violations, faults } = await simulate({ ...QUICK, seed, diskScript: 'damaged erasure' })
  expect([violations, faults['damage beside an erasure']]).toEqual([[], 1])
})

it('R28: a broker is refilled if it must replay a damaged batch that the others have cleaned away', async () => {
  const { violations, trace } = await simulate({ ...QUICK, seed: 1, diskScript: 'damaged replay' })
  expect(violations).toEqual([])
  expect(trace.filter((line) => line.includes('has a snapshot'))).toHaveLength(1)
})

it.each(WEAKNESSES)('R28: a cluster makes progress (%s)', async (diskScript) => {
  expect((await simulate({ ...QUICK, seed: 1, diskScript })).violations).toEqual([])
})

it.each([
  ['full leader', 'unwatched-space', 'the sound brokers set the pace'],
  ['slow leader', 'unwatched-speed', 'the sound brokers set the pace'],
  ['slow follower', 'unwatched-speed', 'the sound brokers set the pace'],
  ['all slow', 'silent-saves', 'no needless election'],
  ['all slow', 'uncompared-disks', 'equal disks are not blamed'],
] as const)('with weak disks (%s), the bug %s is found', async (diskScript, plant, invariant) => {
  const options = { ...QUICK, seed: 1, diskScript }
  expect((await simulate({ ...options, plant })).violations).toContainEqual(expect.objectContaining({ invariant }))
})

if (process.env['GOMQ_LONG'] === '1')
  it.each(Array.from({ length: 200 }, (_, i) => i + 1))('a cluster survives a failing disk: seed %i', async (seed) => {
    expect((await simulate({ ...OPTIONS, seed })).violations).toEqual([])
  })
