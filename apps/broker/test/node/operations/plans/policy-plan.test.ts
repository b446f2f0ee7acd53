import { effectText } from '@gomq/api'
import { expect, test } from 'vitest'
import { scene } from '../../../harness/queue-scene.js'

async function withPreviews() {
  const world = await scene()
  const preview = async (policy: object) => {
    const answer = await world.send('PUT', '/v1/policies?dryRun=true', { filter: 't', ...policy })
    return { words: effectText(answer), deadBytes: answer['deadBytes'], liveBytes: answer['liveBytes'] }
  }
  const publish = (more: object = {}) => world.send('POST', '/v1/publish', { topic: 't', body: 1, ...more })
  return { ...world, preview, publish }
}

test('a policy says why it removes nothing of a batch that is above its limit', async () => {
  const { send, preview, take, settle } = await withPreviews()
  await send('PUT', '/v1/groups', { name: 'g', filters: ['t'] })
  await send('POST', '/v1/publish/batch', { topic: 't', messages: [1, 2, 3].map((body) => ({ body })) })
  await settle(await take({ name: 'g' }), 'done')
  const words = [expect.stringMatching(/^nothing would be removed: a policy removes whole batches/)]
  for (const policy of [{ maxCount: 2 }, { maxBytes: 1 }, { isAckedRemoved: true }])
    expect(await preview(policy)).toMatchObject({ words, deadBytes: 0 })
  expect((await preview({ maxCount: 3 })).words).toEqual([expect.stringMatching(/^nothing would be removed, skipped/)])
})

test('a retained message counts neither as removed nor among the removed bytes', async () => {
  const { preview, publish } = await withPreviews()
  await publish({ retain: true })
  await publish()
  expect(await preview({ maxCount: 1 })).toMatchObject({
    words: ['nothing would be removed: a retained message stays until it is replaced'],
    deadBytes: 0,
  })
})

test('compaction counts the bytes of replaced values, and no tombstone that must outlast its value', async () => {
  const { preview, publish } = await withPreviews()
  await publish({ key: 'a', body: 'x'.repeat(1000) })
  await publish({ key: 'a', body: '' })
  await publish({ key: 'alone', body: '' })
  await expect
    .poll(() => preview({ isCompacted: true, tombstoneMs: 1 }))
    .toMatchObject({
      words: ['2 stored messages of t would be removed'],
      deadBytes: expect.toSatisfy((bytes) => bytes > 1000),
      liveBytes: expect.toSatisfy((bytes) => bytes < 200),
    })
})
