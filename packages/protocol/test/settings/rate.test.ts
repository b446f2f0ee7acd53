import { expect, test } from 'vitest'
import {
  completeGroupSettings,
  storedGroupSettings,
  toGroupFields,
  unappliedSettings,
} from '../../src/settings/group-settings.js'
import type { Rate } from '../../src/settings/rate.js'

const QUEUE = '$queues/q'
const BUDGET = { count: 1000, perMs: 86_400_000, burst: 1000, costPerJob: 250 }

const withRates = (rate: Rate) => ({ rate, tenants: { by: { topicLevel: 4 }, rate } })

test.for<[Partial<Rate>, Partial<Rate>, number | undefined]>([
  [{}, {}, 2000],
  [{}, { burst: 500 }, 500],
  [{}, { costPerJob: 100 }, undefined],
  [{}, { costPerJob: 0 }, 2000],
  [{}, { perMs: 60_000 }, undefined],
  [{}, { perMs: 3_600_000 }, undefined],
  [{ burst: 500 }, {}, 2000],
  [{ costPerJob: undefined }, {}, 2000],
])('a quota with %j that is replaced by a higher count with %j has the burst %s', ([old, more, burst]) => {
  const change = withRates({ count: 2000, perMs: BUDGET.perMs, ...more })
  const after = completeGroupSettings(QUEUE, change, completeGroupSettings(QUEUE, withRates({ ...BUDGET, ...old })))
  expect([after.rate!.burst, after.tenants!.rate!.burst]).toEqual([burst, burst])
  expect(unappliedSettings(after, { rate: change.rate })).toEqual([])
})

test.for<[Partial<Rate>, number | undefined]>([
  [{}, 1],
  [{ costPerJob: 250 }, undefined],
  [{ burst: 7 }, 7],
  [{ perMs: 3_600_000 }, undefined],
])('a stored quota with %j is spread as before, also after another change: its burst is %s', ([more, burst]) => {
  const rate = { count: 1000, perMs: BUDGET.perMs, ...more }
  const stored = storedGroupSettings(toGroupFields({ ...completeGroupSettings(QUEUE, {}), ...withRates(rate) }))
  const after = completeGroupSettings(QUEUE, stored, stored)
  expect([after.rate, after.tenants!.rate]).toEqual([rate, rate].map((each) => ({ ...each, burst })))
})
