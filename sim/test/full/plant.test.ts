import { crc32 } from '@gomq/protocol/node'
import { expect, it } from 'vitest'
import { settle } from '../../src/node/settle.js'
import { PLANTS } from '../../src/plant.js'
import { type SimulationOptions, simulate } from '../../src/simulation.js'

const SEEDS_MAX = 12
/** A change of the broker changes each run, and the search may then need all its seeds. */
const SEARCH_MS_MAX = 600_000
const STEPS = 100
/** Enough for a bug that does not depend on a rare fault. */
const FEW_STEPS = 30

/** How a planted bug is found. With only the faults that reveal it, fewer seeds are needed. */
interface Expected extends Partial<Pick<SimulationOptions, 'steps' | 'faults' | 'isGoverned'>> {
  readonly invariant: RegExp
  /** The seed that last revealed the bug. The search begins there to save time. */
  readonly seed: number
}

const EXPECTED: { readonly [plant in (typeof PLANTS)[number]]: Expected } = {
  'unsynced-acks': {
    invariant: /no lost write|one value per offset|nothing above what survives/,
    seed: 1,
    faults: ['crash'],
  },
  'no-dedupe': { invariant: /no duplicates/, seed: 2, steps: FEW_STEPS },
  'skipped-offset': { invariant: /no skipped message/, seed: 1, faults: ['cut', 'kill'] },
  'lost-acks': { invariant: /confirmed acks are final/, seed: 1, steps: FEW_STEPS },
  'wide-erasure': { invariant: /no lost write/, seed: 3, steps: FEW_STEPS },
  unpinned: { invariant: /retained is the newest/, seed: 6 },
  'wide-floor': { invariant: /no lost write/, seed: 1, steps: FEW_STEPS },
  'high-floors': { invariant: /no lost write/, seed: 1, steps: FEW_STEPS },
  'beyond-snapshot': {
    invariant: /the broker goes on|no duplicates|policies stay|no lost write/,
    seed: 13,
    faults: ['kill', 'crash'],
  },
  'parted-units': { invariant: /atomic units are whole/, seed: 8, faults: ['crash'] },
  'shared-file': {
    ...{ invariant: /the broker goes on|no lost write|one value per offset/, seed: 32 },
    ...{ steps: 200, faults: ['sleep'], isGoverned: false },
  },
  'forgotten-failures': { invariant: /every message is done or dead/, seed: 2, steps: FEW_STEPS },
  'heard-too-late': {
    invariant: /a message is done once|done is final/,
    seed: 23,
    steps: 500,
    faults: ['member-stands-still'],
  },
  'unacked-results': { invariant: /a message is done once/, seed: 2 },
  'foreign-acks': { invariant: /a client acknowledges its own messages/, seed: 2, steps: FEW_STEPS },
  'unclaimed-work': { invariant: /members keep their work/, seed: 23, faults: ['cut'] },
  'repeated-releases': { invariant: /each delayed message comes once/, seed: 6, steps: 300, faults: ['kill'] },
  'repeated-runs': { invariant: /each run comes once/, seed: 4, steps: 200 },
}

it.each(PLANTS)(
  `the simulator finds the planted bug '%s' of a broker or client within ${SEEDS_MAX} seeds`,
  async (plant) => {
    const { invariant, seed: first, ...options } = EXPECTED[plant]
    const found: string[] = []
    for (let seed = first; seed < first + SEEDS_MAX; seed++) {
      const { violations } = await simulate({ steps: STEPS, ...options, seed, crc32, settle, plant })
      found.push(...violations.map((violation) => violation.invariant))
      if (!found.some((each) => invariant.test(each))) continue
      if (seed !== first) console.log(`${plant}: begin with seed ${seed} to save time`)
      return
    }
    expect(found).toContainEqual(expect.stringMatching(invariant))
  },
  SEARCH_MS_MAX,
)

it.each([
  { plant: 'forgotten-failures', invariant: 'each job has one end', faults: [] },
  { plant: 'unclaimed-work', invariant: 'no job runs twice while its worker lives', faults: ['worker-cut-off'] },
  { plant: 'unpinned', invariant: 'a job keeps its value and traits', faults: [] },
] as const)('the simulator finds the planted bug $plant in a queue', async ({ invariant, ...options }) => {
  const found: string[] = []
  for (let seed = 1; seed <= SEEDS_MAX && !found.includes(invariant); seed++) {
    const { violations } = await simulate({ steps: 300, ...options, seed, crc32, settle, hasQueue: true })
    found.push(...violations.map((violation) => violation.invariant))
  }
  expect(found).toContain(invariant)
})
