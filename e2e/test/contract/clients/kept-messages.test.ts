import type { Message } from '@gomq/client'
import { expect, test } from 'vitest'
import { reachableBufferBytes } from '../../support/audits/reachable-buffers.js'
import { allOf, startJobWorld } from '../../support/clients/job-world.js'

const COUNT = 300
const values = Array.from({ length: COUNT }, (_, i) => Buffer.alloc(100, i))

/** Expects that the first, a middle and the last item each hold their own bytes, and at most 4 KiB. */
async function expectSmall(items: readonly unknown[]): Promise<void> {
  expect(items.length).toBe(COUNT)
  for (const index of [0, COUNT / 2, COUNT - 1]) {
    const bytes = await reachableBufferBytes(items[index])
    expect(bytes).toBeGreaterThanOrEqual(100)
    expect(bytes).toBeLessThanOrEqual(4096)
  }
}

test.for(['one by one', 'together', 'compressed'])('a kept message that was stored %s holds 4 KiB', async (how) => {
  const { mq } = await startJobWorld({}, { compression: how === 'compressed' ? 'deflate' : 'none' })
  if (how === 'one by one') await Promise.all(values.map((value, i) => mq.publish(`a/${i}`, value)))
  else await mq.publishAll('a/b', values)
  const kept = await allOf(await mq.subscribe('a/#', { from: 'earliest', untilEnd: true }))
  expect(kept.map(({ value }) => value)).toEqual(values)
  await expectSmall(kept)
})

test('a kept message of a group holds 4 KiB', async () => {
  const { mq } = await startJobWorld()
  const kept: Message[] = []
  await mq.worker('a/#', { group: 'g', concurrency: COUNT }, (message) => void kept.push(message)).ready
  await mq.publishAll('a/b', values)
  await expect.poll(() => kept.length).toBe(COUNT)
  await expectSmall(kept)
})

test('a kept job, its result and its entry in a list each hold 4 KiB', async () => {
  const queue = (await startJobWorld()).mq.queue<Uint8Array, Uint8Array>('q')
  const jobs = await queue.addAll(values.map((value) => ({ value })))
  const kept: unknown[] = []
  const keep = (job: { value: Uint8Array }) => {
    kept.push(job)
    return job.value
  }
  queue.work(keep, { concurrency: COUNT })
  await expectSmall(await Promise.all(jobs.map((job) => job.result())))
  await expectSmall(kept)
  await expectSmall(await allOf(queue.jobs({ states: ['done'] })))
})

test('a kept chunk of output holds 4 KiB', async () => {
  const queue = (await startJobWorld()).mq.queue('q')
  queue.work(async (job) => void (await Promise.all(values.map((value) => job.write(value)))))
  const job = await queue.add(1)
  await job.result()
  await expectSmall((await allOf(job.output())).filter(({ type }) => type === 'chunk'))
})
