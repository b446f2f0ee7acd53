import { expect, test } from 'vitest'
import { against, useCleanEnvironment } from '../../harness/run.js'

useCleanEnvironment()

const POLICY = {
  filter: 'a/#',
  maxAgeMs: 604_800_000,
  maxBytes: 1024 ** 3,
  maxCount: null,
  isAckedRemoved: false,
  isCompacted: true,
  tombstoneMs: 86_400_000,
  before: 12,
}

test('policies are shown in the units that people write', async () => {
  expect((await against('policy ls', [{ items: [POLICY] }], true)).stdout).toBe(
    'FILTER  AGE  BYTES  COUNT  ACKED  COMPACT  TOMBSTONE  BEFORE\n' +
      'a/#     7d   1GiB   -      no     yes      1d         12\n',
  )
  expect(await against('policy get a/#', [{ items: [{ ...POLICY, isCompacted: false }] }])).toMatchObject({
    requests: [['GET /v1/policies?filter=a%2F%23']],
    stdout: 'a/#\t7d\t1GiB\t\tno\tno\t\t12\n',
  })
})

test('only limits that were given are sent', async () => {
  expect((await against('policy set a --replace', [POLICY])).requests).toEqual([['PUT /v1/policies', { filter: 'a' }]])
  const line = 'policy --max-age 1s set a --max-bytes 1KiB --max-count 3 --acked --compact --tombstone 0 --replace'
  const limits = {
    maxAgeMs: 1000,
    maxBytes: 1024,
    maxCount: 3,
    isAckedRemoved: true,
    isCompacted: true,
    tombstoneMs: 0,
  }
  expect((await against(line, [POLICY])).requests).toEqual([['PUT /v1/policies', { filter: 'a', ...limits }]])
})

test('set asks the broker to keep the limits that it leaves out', async () => {
  expect((await against('policy set a --max-count 3', [POLICY])).requests).toEqual([
    ['PUT /v1/policies', { filter: 'a', maxCount: 3, ifExists: 'merge' }],
  ])
})

test('set without limits keeps the messages of a new filter for ever, and does not drop the limits of a policy', async () => {
  expect((await against('policy set a', [{ code: 'NO_SUCH_POLICY', detail: 'none' }, POLICY])).requests[1]).toEqual([
    'PUT /v1/policies',
    { filter: 'a', ifExists: 'merge' },
  ])
  expect(await against('policy set a/#', [{ items: [POLICY] }])).toMatchObject({
    exitCode: 64,
    stderr: expect.stringMatching(/older than 7 days.*give --replace/),
  })
})

test.each(['delete', 'remove', 'rm'])('policy %s removes a policy', async (verb) => {
  expect((await against(`policy ${verb} a/+`, [POLICY])).requests).toEqual([['DELETE /v1/policies?filter=a%2F%2B']])
})

test.each([
  [
    {},
    'messages of a/# are removed once they are older than 7 days, or older than the newest 1GiB; only the last message of each topic and key is kept; compaction leaves all messages without a key, unless you give --compact-by-topic',
  ],
  [
    { maxAgeMs: 1000, maxBytes: null, isCompacted: false },
    'messages of a/# are removed once they are older than 1 second',
  ],
  [
    { maxAgeMs: null, maxBytes: null, maxCount: 9, isCompacted: false },
    'messages of a/# are removed once they are older than the newest 9',
  ],
  [
    { maxAgeMs: null, maxBytes: null, isCompacted: false, isAckedRemoved: true },
    'messages of a/# are removed once they are acknowledged by every durable subscription and group',
  ],
  [
    { maxAgeMs: null, maxBytes: null },
    'messages of a/#: only the last message of each topic and key is kept; compaction leaves all messages without a key, unless you give --compact-by-topic',
  ],
  [
    { maxAgeMs: null, maxBytes: null, isCompactedByTopic: true },
    'messages of a/#: only the last message of each topic and key is kept; of those without a key, the last one of each topic',
  ],
  [{ maxAgeMs: null, maxBytes: null, isCompacted: false }, 'messages of a/# are kept for ever'],
])('a policy with %j is described in a sentence', async (change, words) => {
  expect((await against('policy set a/# --replace', [{ ...POLICY, ...change }])).stderr).toBe(`${words}\n`)
})

test('a dry run shows what would be removed: sizes on a terminal, bytes in a pipe', async () => {
  const answer = {
    dryRun: true,
    before: 12,
    deadBytes: 2048,
    liveBytes: 100,
    policy: { ...POLICY, maxAgeMs: 86_400_000, maxBytes: null, isCompacted: false },
    effect: [{ fate: 'removed', noun: 'message', count: 3 }],
  }
  const line = 'policy set a --max-age 1d --dry-run --replace'
  expect(await against(line, [answer], true)).toMatchObject({
    requests: [['PUT /v1/policies?dryRun=true', { filter: 'a', maxAgeMs: 86_400_000 }]],
    stdout: 'REMOVED  KEPT  BEFORE\n2KiB     100B  12\n',
    stderr:
      'nothing is changed; 3 messages would be removed\nthe policy would be: messages of a are removed once they are older than 1 day\n',
  })
  expect((await against(line, [answer])).stdout).toBe('2048\t100\t12\n')
  expect((await against(`${line} --json`, [answer], true)).stdout).toBe(`${JSON.stringify(answer)}\n`)
})
