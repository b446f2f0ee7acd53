import type { Trouble } from '@gomq/api'
import { expect, test } from 'vitest'
import { headlineOf } from '../src/headline.js'

type Subject = readonly [Trouble['subject'], string?]

function troublesOf(...subjects: Subject[]) {
  const troubles = subjects.map(([subject, group = null]) => ({ subject, group }) as Trouble)
  return { answer: { troubles, count: troubles.length, isLimited: false } }
}

const HEALTH = { answer: { status: 'ok' } } as const
const NONE = troublesOf()
const FAILED = { error: new Error('no answer'), isOld: true }

test.each([
  ['All is well.', HEALTH, NONE],
  ['No alerts for what you have access to.', HEALTH, { answer: { ...NONE.answer, isLimited: true } }],
  ['The broker does not answer.', { ...HEALTH, ...FAILED }, NONE],
  ['The state of the broker is not known.', HEALTH, { ...NONE, ...FAILED }],
  ['Overview', HEALTH, { ...NONE, isOld: true }],
  ['Overview', HEALTH, {}],
  ['Publishes are refused.', { answer: { status: 'ok', publishes: 'refused' } }, {}],
  ['The archive needs attention.', HEALTH, troublesOf(['archive'])],
  ['One group needs attention.', HEALTH, troublesOf(['group', 'a'], ['group', 'a'])],
  ['2 groups need attention.', HEALTH, troublesOf(['group', 'a'], ['missingGroup', 'b'])],
  ['The cluster and one queue need attention.', HEALTH, troublesOf(['queue', '$queues/a'], ['cluster'])],
  ['At least one group needs attention.', HEALTH, { answer: { ...troublesOf(['group', 'a']).answer, count: 2 } }],
] as const)('the headline says %j', (headline, health, troubles) => {
  expect(headlineOf(health, troubles, { answer: [] })).toBe(headline)
})

test.each([
  ['Overview', NONE, {}],
  ['Overview', NONE, { answer: [], isOld: true }],
  ['The state of the queues is not known.', NONE, FAILED],
  ['The archive needs attention.', troublesOf(['archive']), FAILED],
])('without a fresh list of queues the headline says %j', (headline, troubles, queues) => {
  expect(headlineOf(HEALTH, troubles, queues)).toBe(headline)
})

test('subscriptions that are behind are counted, and not blamed on the broker', () => {
  const { answer } = troublesOf(['broker'], ['broker'])
  const troubles = answer.troubles.map((one, at) => ({ ...one, subscription: { clientId: `c${at}`, name: 'n' } }))
  expect(headlineOf(HEALTH, { answer: { ...answer, troubles } }, {})).toBe('2 subscriptions need attention.')
})

test.each([
  [{}, 0, 'All is well.'],
  [{ stuckCount: 1 }, 0, 'No alerts, but some clients need attention.'],
  [{ droppingCount: 1 }, 0, 'No alerts, but some clients need attention.'],
  [{}, 1, 'No alerts, but some groups need attention.'],
  [{ refusedCount: 1 }, 1, 'No alerts, but some clients and groups need attention.'],
])('clients with %o, and %i groups that miss QoS 0: %s', (counts, groups, headline) => {
  const clients = { stuckCount: 0, droppingCount: 0, refusedCount: 0, ...counts }
  expect(headlineOf(HEALTH, NONE, { answer: [] }, clients, groups)).toBe(headline)
})
