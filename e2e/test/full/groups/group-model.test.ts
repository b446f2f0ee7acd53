import { expect, test } from 'vitest'
import { isLong, rounds, seed } from '../../support/campaign.js'
import { playRound, ROUNDS_FOR_ALL_STEPS } from '../../support/group-model/round.js'

// Real workers and a real broker suffer faults (steps.ts) and write one history. A plain model reads the history
// (model.ts) and checks the rules of a group (rules.ts).
//
//   GOMQ_LONG=1                  30 minutes
//   GOMQ_SEED=7 GOMQ_ROUNDS=1    the round with this seed

const ROUNDS = rounds(Number.POSITIVE_INFINITY, ROUNDS_FOR_ALL_STEPS)
const CAMPAIGN_MS = 30 * 60_000
/** Rounds mostly wait. */
const AT_ONCE = 4
/** A campaign ends early after so many reports. */
const REPORTS_MAX = 30

test('a group keeps its rules over deployments, redrives, lost answers and crashes', async () => {
  const endMs = Date.now() + CAMPAIGN_MS
  const titles: string[] = []
  let played = 0

  const playRounds = async () => {
    while (played < ROUNDS && Date.now() < endMs && titles.length < REPORTS_MAX) {
      for (const report of await playRound(seed + played++)) {
        console.error(report)
        titles.push(report.split('\n')[0]!)
      }
    }
  }
  await Promise.all(Array.from({ length: AT_ONCE }, playRounds))

  if (isLong) console.log(`${played} rounds from seed ${seed}`)
  expect(titles).toEqual([])
})
