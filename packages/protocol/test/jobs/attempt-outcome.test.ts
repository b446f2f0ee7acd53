import { expect, test } from 'vitest'
import {
  decodeOutcome,
  encodeOutcome,
  isFailure,
  isPostponed,
  isRelease,
  OUTCOMES,
  type OutcomeFields,
  type ReportedOutcome,
  settleOutcomeOf,
} from '../../src/jobs/attempt-outcome.js'
import { SeededRandom } from '../../src/testing/seeded-random.js'

const details = { code: 'EPIPE', causes: null, stack: null }
const RETURNED = { outcome: 'returned', delayMs: null, reason: null } as const
const ERROR = { reason: 'no', details, lacksRoom: false }

test.each<[ReportedOutcome, OutcomeFields]>([
  [OUTCOMES.done, { outcome: 'done', delayMs: null, reason: null }],
  [
    { kind: 'retry', delayMs: 5, ...ERROR },
    { outcome: 'retry', delayMs: 5, ...ERROR },
  ],
  [
    { kind: 'dead', delayMs: null, ...ERROR },
    { outcome: 'dead', delayMs: null, ...ERROR },
  ],
  [OUTCOMES.unstarted, { ...RETURNED, isUnstarted: true }],
  [OUTCOMES.released, RETURNED],
  [
    { kind: 'handedOver', ...ERROR },
    { ...RETURNED, ...ERROR },
  ],
  [
    { kind: 'handedOver', reason: '' },
    { ...RETURNED, reason: '' },
  ],
  [
    { kind: 'postponed', delayMs: 0 },
    { ...RETURNED, delayMs: 0 },
  ],
  [
    { kind: 'paused', delayMs: 5, whole: 'tenant' },
    { ...RETURNED, delayMs: 5, pauses: 'tenant' },
  ],
  [
    { kind: 'paused', delayMs: 5, whole: 'group', lacksRoom: true },
    { ...RETURNED, delayMs: 5, pauses: 'group', lacksRoom: true },
  ],
  [
    { kind: 'waitsForCapacity', delayMs: 5 },
    { ...RETURNED, delayMs: 5, lacksRoom: true },
  ],
])('a SETTLE has these fields for %j', (outcome, fields) => {
  expect(encodeOutcome(outcome)).toEqual(fields)
  expect(decodeOutcome(fields)).toEqual(outcome)
})

test('any fields decode to an outcome of one family, which survives a round trip', () => {
  const random = new SeededRandom(1)
  const kinds = new Set<string>()
  for (let i = 0; i < 1_000; i++) {
    const fields: OutcomeFields = {
      outcome: random.pick(['done', 'retry', 'dead', 'returned', 'returned', 'returned']),
      delayMs: random.pick([null, null, 0, 7]),
      reason: random.pick([null, '', 'no']),
      details: random.pick([undefined, null, details]),
      pauses: random.pick([undefined, null, 'tenant', 'group']),
      lacksRoom: random.pick([undefined, null, false, true]),
      isUnstarted: random.pick([undefined, null, false, true]),
    }
    const outcome = decodeOutcome(fields)
    kinds.add(outcome.kind)
    expect(decodeOutcome(encodeOutcome(outcome))).toEqual(outcome)
    expect(settleOutcomeOf(outcome)).toBe(fields.outcome)
    expect(isFailure(outcome)).toBe(fields.outcome === 'retry' || fields.outcome === 'dead')
    expect(isRelease(outcome)).toBe(fields.outcome === 'returned' && fields.delayMs === null)
    expect(isPostponed(outcome)).toBe(fields.outcome === 'returned' && fields.delayMs !== null)
  }
  expect(kinds.size).toBe(9)
})

test('the message of a suspended job is done', () => {
  expect(settleOutcomeOf(OUTCOMES.suspended)).toBe('done')
})
