import fc from 'fast-check'
import { beforeAll, expect, test } from 'vitest'
import { type Breach, KNOWN_FAULTS, RULES } from '../../src/testing/rules.js'
import { compare } from './comparison.js'
import { longJobPrograms, programOf } from './steps.js'

/** Each seed gives one random program. More than the least run only until each known fault is found. */
const SEEDS = { first: 3, least: 6, most: 200 }

const pause = { is: 'returned', delayMs: 1_000, pauses: 'tenant' } as const
/** Random steps have found these two, and find them too seldom. */
const laterPause = programOf({ tenants: { inWorkMax: 0 } }, [
  { does: 'add', jobs: [{ tenant: 'a' }, { tenant: 'a' }] },
  { does: 'churn', rounds: 3, outcome: pause, newJob: undefined },
  { does: 'add', jobs: [{ tenant: 'b', priority: 9 }] },
  { does: 'work', job: 0, outcome: pause },
  { does: 'crash' },
])

const loop = programOf({}, [
  { does: 'add', jobs: [{}, {}] },
  { does: 'loop', rounds: 45, ways: [['suspend']], exclusive: undefined },
])

const retriedChild = programOf({}, [
  { does: 'add', jobs: [{ key: 'a' }, { key: 'a', after: [0] }] },
  { does: 'work', job: 0, outcome: { is: 'dead', error: 'no' } },
  // Unlike a plain retry, this queues the child behind its parent.
  { does: 'update', job: 0, update: { delayMs: 1_000 } },
])

const breaches: Breach[] = []
const breachOf = (rule: string) => breaches.find((breach) => breach.rule === rule)

// Any other error fails this hook, so `test.fails` cannot take it for a known fault.
beforeAll(() => {
  breaches.push(...compare(laterPause, RULES), ...compare(loop, RULES))
  const isMissing = () => !Object.keys(KNOWN_FAULTS).every(breachOf)
  for (let i = 0; i < (isMissing() ? SEEDS.most : SEEDS.least); i++) {
    const [program] = fc.sample(longJobPrograms, { seed: SEEDS.first + i, numRuns: 1, unbiased: true })
    breaches.push(...compare(program!, RULES))
  }
})

for (const rule of RULES) {
  const check = () => expect(breachOf(rule)?.text).toBeUndefined()
  // The broker still breaks these rules, for the reasons in the table.
  if (rule in KNOWN_FAULTS) test.fails(`${rule} (known fault: ${KNOWN_FAULTS[rule]})`, check)
  else test(rule, check)
}

test('a retried child does not wait for the key of its parent', () => expect(compare(retriedChild)).toEqual([]))
