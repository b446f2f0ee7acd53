import { expect, test } from 'vitest'
import { jobTopicOf, jobTraitsOf } from '../../src/jobs/job-topics.js'
import { JOB_TRAITS, type JobTraits } from '../../src/jobs/job-trait-table.js'

const GROUP = '$queues/emails'

test.each<[JobTraits, string]>([
  [{}, '$0'],
  [{ kind: 'a/b%' }, '$0//a%2Fb%25'],
  [{ retry: { delaysMs: [500, 5000] } }, '$0////500,5000'],
  [{ attemptTimeoutMs: 30_000 }, '$0/////30000'],
  [
    { priority: 9, tenant: 'acme', kind: 'welcome', maxAttempts: 3, retry: { firstMs: 1000, maxMs: 60_000 } },
    '$9/acme/welcome/3/1000..60000',
  ],
])('the traits %j are stored as %s', (traits, levels) => {
  expect(jobTopicOf(GROUP, traits)).toBe(`${GROUP}/${levels}`)
  expect(jobTraitsOf(`${GROUP}/${levels}`)).toEqual({ priority: 0, ...traits })
})

test('each trait has a position of its own, and none is skipped', () => {
  expect(new Set(JOB_TRAITS.map(({ position }) => position))).toEqual(new Set(JOB_TRAITS.keys()))
})
