import { expect, test } from 'vitest'
import {
  type JobDefaults,
  jobTopicOf,
  jobTraitsOf,
  splitJobDefaults,
  withJobDefaults,
} from '../../src/jobs/job-topics.js'
import { JOB_TRAITS, type JobTraits } from '../../src/jobs/job-trait-table.js'

const GROUP = '$queues/emails'

test.each<[JobTraits, string]>([
  [{}, '$0'],
  [{ kind: 'a/b%' }, '$0//a%2Fb%25'],
  [{ retry: { delaysMs: [500, 5000] } }, '$0////500,5000'],
  [{ attemptTimeoutMs: 30_000 }, '$0/////30000'],
  [{ maxInterruptions: 0 }, '$0///////0'],
  [
    { priority: 9, tenant: 'acme', kind: 'welcome', maxAttempts: 3, retry: { firstMs: 1000, maxMs: 60_000 } },
    '$9/acme/welcome/3/1000..60000',
  ],
])('the traits %j are stored as %s', (traits, levels) => {
  expect(jobTopicOf(GROUP, traits)).toBe(`${GROUP}/${levels}`)
  expect(jobTraitsOf(`${GROUP}/${levels}`)).toEqual({ priority: 0, ...traits })
})

test('each trait has a position of its own, and only that of the defaults is skipped', () => {
  const positions = [...JOB_TRAITS.map(({ position }) => position), 6]
  expect(new Set(positions)).toEqual(new Set(positions.keys()))
})

test.each<[JobTraits, JobDefaults, string, JobDefaults?]>([
  [{ kind: 'a' }, {}, '$0//a'],
  [{}, { maxAttempts: 3 }, '$0///3///a/'],
  [{}, { keepMs: 0 }, '$0//////0/'],
  [{}, { maxInterruptions: 0, keepMs: 7 }, '$0//////i7/0/'],
  [{ maxInterruptions: 2 }, { maxAttempts: 1, maxInterruptions: 0 }, '$0///1///a/2/', { maxAttempts: 1 }],
  [{ maxAttempts: 3 }, { maxAttempts: 5 }, '$0///3', {}],
  [{ tenant: '$a', attemptTimeoutMs: 9 }, { maxAttempts: 1, retry: { firstMs: 1, maxMs: 2 } }, '$0/$a//1/1..2/9/ar/'],
  [
    { maxAttempts: 3 },
    { maxAttempts: 5, retry: { delaysMs: [500] }, keepMs: 70 },
    '$0///3/500//r70/',
    { retry: { delaysMs: [500] }, keepMs: 70 },
  ],
])('a job with %j and the defaults %j has the stored topic %s', (traits, given, text, defaults = given) => {
  const own = jobTopicOf(GROUP, traits)
  expect(withJobDefaults(own, given)).toBe(`${GROUP}/${text}`)
  expect(splitJobDefaults(`${GROUP}/${text}`)).toEqual({ own, defaults })
})
