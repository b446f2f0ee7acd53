import { expect, test } from 'vitest'
import { completeGroupSettings } from '../../src/settings/group-settings.js'
import { attemptsMaxOf, REDRIVE_LABEL, upgradeOfLabels } from '../../src/settings/sqs-labels.js'

const QUEUE = '$queues/q'
const labels = {
  'sqs:CreatedTimestamp': '1',
  [REDRIVE_LABEL]: JSON.stringify({ deadLetterTargetArn: 'arn:aws:sqs:::dead', maxReceiveCount: 3 }),
}

test.each([
  [2, 2],
  [5, 3],
])('maxAttempts %i and maxReceiveCount 3 stay as given in any order, and %i applies', (maxAttempts, lower) => {
  for (const [first, second] of [
    [{ labels }, { maxAttempts }],
    [{ maxAttempts }, { labels }],
  ] as const) {
    const settings = completeGroupSettings(QUEUE, second, completeGroupSettings(QUEUE, first))
    expect(settings).toMatchObject({ maxAttempts, labels })
    expect(attemptsMaxOf(QUEUE, settings)).toBe(lower)
    const removed = completeGroupSettings(QUEUE, { labels: { [REDRIVE_LABEL]: null } }, settings)
    expect(attemptsMaxOf(QUEUE, removed)).toBe(maxAttempts)
  }
})

test.each(['$queues/dead', 'group'])('a policy with the target dead does not limit %s', (name) => {
  expect(attemptsMaxOf(name, { maxAttempts: 5, labels })).toBe(5)
})

test.each([1, 3, 1000])('an upgrade happens once, and changes neither maxAttempts %i nor the policy', (maxAttempts) => {
  const old = { ...completeGroupSettings(QUEUE, { maxAttempts }), labels }
  const upgraded = completeGroupSettings(QUEUE, upgradeOfLabels(QUEUE, old, 7)!, old)
  expect(upgraded).toMatchObject({ maxAttempts, labels: { ...labels, 'sqs:RetentionFromOffset': '7' } })
  expect(upgradeOfLabels(QUEUE, upgraded, 9)).toBeUndefined()
})
