import type { TestBrokerOptions } from '@gomq/broker/testing'
import type { QueueOptions } from '@gomq/client'
import { admin } from '@gomq/client/admin'
import { expect, test } from 'vitest'
import { queueWorld } from '../../../support/clients/queue-world.js'
import { sqsClient } from '../../../support/clients/sqs.js'
import { collectWarnings } from '../../../support/clients/warnings.js'

const RATE = { count: 10, perMs: 60_000 }

async function world(options?: TestBrokerOptions, name = 'q') {
  const { broker, mq, other } = await queueWorld(options)
  const { groups } = admin(mq)
  const deploy = async (settings: QueueOptions) => {
    const worker = other.queue(name, settings).work(() => {})
    await worker.ready
    await worker.close()
  }
  return { broker, mq, groups, deploy, queue: mq.queue(name), get: () => groups.get(`$queues/${name}`) }
}

test.each([
  ['inWorkMax', 20, 2],
  ['ackTimeoutMs', 5000, 9000],
  ['maxAttempts', 3, 1],
  ['maxInterruptions', 3, false],
  ['retry', { delaysMs: [5] }, { firstMs: 1, maxMs: 9 }],
  ['rate', false, RATE],
  ['rate', RATE, false],
  ['keep', { done: { count: 5 } }, { done: { count: 7 }, dead: { count: 1 } }],
  ['tenants', { rate: RATE }, { inWorkMax: 2 }],
  ['deadLetterTopic', 'a', 'b'],
  ['events', true, false],
] as const)('%s of %j in the code is pinned at %j, and returns after a restart', async (name, code, pinned) => {
  const { broker, queue, deploy, get } = await world()
  await deploy({ [name]: code })
  const before = (await get())[name]
  await queue.set({ [name]: pinned, pin: true })
  const during = (await get())[name]
  expect(during).not.toEqual(before)
  await broker.crash()
  await broker.start()
  await deploy({ [name]: code })
  expect((await get())[name]).toEqual(during)
  await queue.unpin([name])
  expect((await get())[name]).toEqual(before)
  expect((await get()).pins).toBeUndefined()
})

test('unpinning returns to the latest deployment, whose other settings apply at once', async () => {
  const { queue, deploy, get } = await world()
  await deploy({ inWorkMax: 20 })
  await queue.set({ inWorkMax: 2, rate: RATE, pin: true })
  await deploy({ inWorkMax: 25, maxAttempts: 4 })
  await deploy({ inWorkMax: 30 })
  expect(await get()).toMatchObject({ inWorkMax: 2, maxAttempts: 4, declared: { inWorkMax: 30 } })
  await queue.unpin(['inWorkMax'])
  const pins = [{ setting: 'rate', by: expect.stringContaining('shop'), unpinned: { rate: false } }]
  expect(await get()).toMatchObject({ inWorkMax: 30, rate: RATE, pins })
})

test("the code's value outlives a change that was pinned only later", async () => {
  const { queue, deploy, get } = await world()
  await deploy({ inWorkMax: 20 })
  await queue.set({ inWorkMax: 2, maxAttempts: 7 })
  await queue.set({ inWorkMax: 2, maxAttempts: 1, pin: true })
  await queue.set({ maxAttempts: 2, pin: true })
  await queue.unpin()
  expect(await get()).toMatchObject({ inWorkMax: 20, maxAttempts: 7 })
})

test('a change without pin gets a warning, and applies after unpinning', async () => {
  const { queue, groups, get } = await world({}, 'plain')
  const warnings = collectWarnings()
  await queue.set({ inWorkMax: 3, pin: true })
  await queue.set({ inWorkMax: 2, rate: RATE, pin: true })
  expect(warnings).toEqual([])
  await queue.set({ inWorkMax: 9 })
  expect(warnings).toEqual([expect.stringContaining('keeps its inWorkMax, which an operator has pinned')])
  expect(await groups.set('$queues/plain', { ratePerSec: 5 })).toMatchObject({
    inWorkMax: 2,
    rate: RATE,
    ratePerSec: 0,
  })
  await queue.unpin()
  expect(await get()).toMatchObject({ inWorkMax: 9, ratePerSec: 5 })
})

test('a pin outlives producers, pauses and a purge, and is deleted with its queue', async () => {
  const { mq, queue, groups, deploy, get } = await world()
  await queue.set({ inWorkMax: 2, pin: true })
  await mq.queue('q', { inWorkMax: 5 }).add(1)
  await Promise.all([queue.pause(), queue.set({}), queue.resume()])
  await groups.purge('$queues/q')
  await deploy({ inWorkMax: 20 })
  expect((await get()).inWorkMax).toBe(2)
  await queue.delete()
  await expect(queue.unpin()).rejects.toMatchObject({ code: 'NO_SUCH_GROUP' })
  await deploy({ inWorkMax: 20 })
  expect((await get()).inWorkMax).toBe(20)
})

test('an SQS program leaves pins alone, and still starts', async () => {
  const { broker, queue, get } = await world({ http: true, options: { sqs: 'on' } })
  const sqs = sqsClient({ httpUrl: broker.httpUrl! })
  await sqs.createQueue({ QueueName: 'dead' })
  const RedrivePolicy = JSON.stringify({
    deadLetterTargetArn: 'arn:aws:sqs:us-east-1:000000000000:dead',
    maxReceiveCount: 5,
  })
  const Attributes = { VisibilityTimeout: '60', RedrivePolicy }
  const { QueueUrl } = await sqs.createQueue({ QueueName: 'q', Attributes })
  await queue.set({ ackTimeoutMs: 9000, maxAttempts: 2, pin: true })
  await sqs.createQueue({ QueueName: 'q', Attributes })
  await sqs.setQueueAttributes({ QueueUrl, Attributes })
  const warnings: unknown[] = []
  sqs.middlewareStack.add(
    (next) => async (request) => {
      const answer = await next(request)
      warnings.push(Object(answer.response).headers['gomq-warning'])
      return answer
    },
    { step: 'initialize' },
  )
  for (const VisibilityTimeout of ['9', '60'])
    await sqs.setQueueAttributes({ QueueUrl, Attributes: { VisibilityTimeout } })
  await sqs.setQueueAttributes({ QueueUrl, Attributes: { RedrivePolicy } })
  const kept = ['ackTimeoutMs', 'maxAttempts'].map((name) => expect.stringContaining(`the queue q keeps its ${name}`))
  expect(warnings).toEqual([undefined, ...kept])
  const inForce = await sqs.getQueueAttributes({ QueueUrl, AttributeNames: ['VisibilityTimeout'] })
  expect(inForce.Attributes).toEqual({ VisibilityTimeout: '9' })
  const labels = { 'sqs:RedrivePolicy': RedrivePolicy }
  expect(await get()).toMatchObject({ ackTimeoutMs: 9000, maxAttempts: 2, labels })
  await queue.unpin()
  expect(await get()).toMatchObject({
    ackTimeoutMs: 60_000,
    maxAttempts: 1000,
    labels: { 'sqs:RedrivePolicy': RedrivePolicy },
  })
})

test('a wrong request to pin or unpin is refused', async () => {
  const { queue, groups } = await world()
  await expect(queue.set({ pin: true })).rejects.toThrow('nothing to pin')
  await expect(queue.set({ inWorkMax: 1, pin: 'no' as never })).rejects.toThrow('true or false')
  await expect(queue.unpin('rate' as never)).rejects.toThrow('give a list')
  await expect(groups.set('$queues/q', { unpin: ['speed' as never] })).rejects.toThrow('cannot unpin')
  await expect(groups.set('g', { filters: ['t'], inWorkMax: 1, pin: true })).rejects.toThrow('of a queue')
})

test('the admin client warns of a change that a pin keeps out', async () => {
  const { queue, groups } = await world()
  await queue.set({ maxInterruptions: 2, inWorkMax: 2, pin: true })
  const warnings = collectWarnings()
  await groups.set('$queues/q', { maxInterruptions: 9, inWorkMax: 9 })
  await expect.poll(() => String(warnings)).toContain('which an operator has pinned')
})
