import { crc32 } from '@gomq/protocol/node'
import { describe, expect, it } from 'vitest'
import { settle } from '../../src/node/settle.js'
import { CLUSTER_PLANTS, type Plant } from '../../src/plant.js'
import { hunt } from '../../src/plant-hunt.js'
import { simulate } from '../../src/simulation.js'

const LONG = process.env['GOMQ_LONG'] === '1'
const SEED = 1
const SEEDS_MAX = 2
const STEPS = 300

/** How a planted bug is found. */
interface Expected {
  /** The faults that reveal the bug, if it needs any: they arrange which broker leads. */
  readonly faults: readonly string[]
  readonly invariant: RegExp
  /** The first seed to try, if the usual ones reveal the bug late or not at all. */
  readonly seed?: number
}

const DEPOSED = ['leader deposed unawares']
const LEFT_BEHIND = ['left behind and alone']
const OLD_FIRST = ['older copy of a disk is there first']

/**
 * The bugs of a cluster, and one of clients: the client sends unanswered messages again to the next leader, as new
 * ones.
 */
const PLANTS = [...CLUSTER_PLANTS, 'no-dedupe'] as const satisfies readonly Plant[]

const EXPECTED: { readonly [plant in (typeof PLANTS)[number]]: Expected } = {
  'early-confirmations': { faults: [], invariant: /committed is on f\+1 disks/ },
  // Visible only while one member is away: otherwise both others have what the leader lacks.
  'unsynced-leader': {
    faults: ['power fails behind a member', 'crash', 'kill', 'stop'],
    invariant: /committed is on f\+1 disks/,
    seed: 4,
  },
  // The member that follows two leaders learns from one of them that it has lost records that it had confirmed.
  'no-epoch-check': {
    faults: DEPOSED,
    invariant: /only older copies|the broker goes on|committed is on f\+1 disks|one committed prefix/,
  },
  // A candidate without records that the others have marked as committed takes its own log for an older copy.
  'stale-in-sync-set': { faults: LEFT_BEHIND, invariant: /only older copies|who leads has all that committed/ },
  'small-in-sync-set': { faults: ['kill', 'crash'], invariant: /committed is on f\+1 disks/ },
  'kept-identity': {
    faults: ['wipe'],
    invariant: /only older copies|who leads has all that committed|committed is on f\+1 disks/,
  },
  'no-truncation': { faults: DEPOSED, invariant: /the broker goes on|committed is on f\+1 disks|one committed prefix/ },
  'wide-truncation': {
    faults: DEPOSED,
    invariant: /only older copies|the broker goes on|committed is on f\+1 disks|one committed prefix/,
    seed: 5,
  },
  'unclean-election': { faults: LEFT_BEHIND, invariant: /only older copies|who leads has all that committed/ },
  'forgotten-marks': { faults: OLD_FIRST, invariant: /who leads has all that committed/ },
  'forgotten-tombstones': { faults: [], invariant: /all brokers agree on each key|no reader misses a deletion/ },
  'no-dedupe': { faults: ['lease revoked early'], invariant: /no duplicates/, seed: 3 },
}

const options = { seed: SEED, steps: STEPS, brokers: 3, crc32, settle }

describe('the simulator, with a planted bug of a cluster,', () => {
  it.each(PLANTS)(`finds '%s' within ${SEEDS_MAX} seeds of ${STEPS} steps`, async (plant) => {
    const { faults, invariant, seed = SEED } = EXPECTED[plant]
    const found = await hunt(plant, SEEDS_MAX, { ...options, seed, faults })
    expect(found?.caught.invariant).toMatch(invariant)
  })

  if (LONG)
    it.each(CLUSTER_PLANTS)("finds '%s' within 40 seeds of 600 steps, among all other faults", async (plant) => {
      expect(await hunt(plant, 40, { ...options, steps: 600 })).toBeDefined()
    })
})

it('without a planted bug, the faults that arrange which broker leads break nothing', async () => {
  // One run may end before each fault has had its turn.
  let missing = [...DEPOSED, ...LEFT_BEHIND, ...OLD_FIRST]
  for (let seed = 2; seed < 6 && missing.length > 0; seed++) {
    const { violations, faults } = await simulate({ ...options, seed, faults: missing })
    expect(violations).toEqual([])
    missing = missing.filter((name) => !faults[name])
  }
  expect(missing).toEqual([])
})
