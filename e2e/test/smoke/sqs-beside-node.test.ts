import { connect, jobKind } from '@gomq/client'
import { expect, test } from 'vitest'
import { z } from 'zod'
import { gomqctl } from '../support/clients/gomqctl.js'
import { SQS_ARGS, sqsClient } from '../support/clients/sqs.js'
import { sharedBroker } from '../support/processes/shared-broker.js'

const broker = sharedBroker({ args: [...SQS_ARGS, '--message-bytes-max', '20MiB'] })
const BODY = '{"cents": 5, "page": 0}'
const text = (StringValue: string) => ({ DataType: 'String', StringValue })
const AS_JSON = { 'content-type': text('application/json') }

async function send(QueueName: string, MessageAttributes = {}, MessageBody = BODY) {
  const sqs = sqsClient(broker)
  const { QueueUrl } = await sqs.createQueue({ QueueName })
  return (await sqs.sendMessage({ QueueUrl, MessageBody, MessageAttributes })).MessageId!
}

async function receive(QueueUrl: string) {
  const request = { QueueUrl, WaitTimeSeconds: 20, MessageAttributeNames: ['All'] }
  return (await sqsClient(broker).receiveMessage(request)).Messages![0]!
}

test.each<[string, object, unknown]>([
  ['nothing', {}, BODY],
  ['a-text-schema', { schema: z.string() }, BODY],
  ['an-object-schema', { schema: z.object({ cents: z.number() }) }, { cents: 5 }],
  ['kinds', { kinds: { refund: jobKind() } }, { cents: 5, page: 0 }],
])('a worker with %s gets JSON in the form that it expects', async (name, options, value) => {
  await using mq = await connect(broker.url)
  await send(name, { ...AS_JSON, 'gomq-kind': text('refund') })
  expect(
    await new Promise(
      (got) =>
        void mq
          .queue(name, options)
          .work((job) => got(job.value))
          .on('dead', () => got('dead')),
    ),
  ).toEqual(value)
})

test('a checkpoint keeps the input of parsed JSON, and broken or undeclared JSON is dead', async () => {
  await using mq = await connect(broker.url)
  await Promise.all([send('saved', AS_JSON), send('saved', AS_JSON, '{'), send('saved')])
  const schema = z.object({ cents: z.number().transform((cents) => 100 * cents), page: z.number() })
  const [queue, seen] = [mq.queue('saved', { schema }), [] as unknown[]]
  await queue.work(async (job) => {
    if (job.value.page > 0) return void seen.push(job.value)
    await job.update({ value: { ...job.value, page: 1 } })
    await job.postpone(1)
  })
  await expect.poll(() => queue.counts()).toMatchObject({ done: 1, dead: 2 })
  expect(seen).toEqual([{ cents: 500, page: 1 }])
})

test('the type of a job arrives beside ten headers, and all can be sent on', async () => {
  await using mq = await connect(broker.url)
  const headers = Object.fromEntries([...'abcdefghij'].map((name) => [name, name]))
  await mq.queue('from').add({ cents: 5 }, { kind: 'a/b', headers })
  const { MessageAttributes } = await receive('from')
  expect(MessageAttributes).toMatchObject({ ...AS_JSON, 'gomq-kind': text('a/b'), j: text('j') })
  for (const attributes of [MessageAttributes, { 'gomq-kind': text('x'.repeat(129)) }]) {
    await send('to', attributes)
    expect(await receive('to')).toMatchObject({ Body: BODY, MessageAttributes: attributes })
  }
})

test('two underscores stand for a slash, unless a queue has that very name', async () => {
  await using mq = await connect(broker.url)
  for (const name of ['shop/a', 'shop/b', 'shop__b', 'shop/c__d']) await mq.queue(name).add(name)
  await send('shop__a')
  expect(await mq.queue('shop/a').counts()).toMatchObject({ queued: 2 })
  const sqs = sqsClient(broker)
  const { QueueUrls = [] } = await sqs.listQueues({ QueueNamePrefix: 'shop__' })
  expect(await Promise.all(QueueUrls.map(receive))).toMatchObject([{ Body: 'shop/a' }, { Body: 'shop__b' }])

  const { Attributes } = await sqs.getQueueAttributes({ QueueUrl: QueueUrls[0], AttributeNames: ['QueueArn'] })
  const RedrivePolicy = JSON.stringify({ deadLetterTargetArn: Attributes!.QueueArn, maxReceiveCount: 1 })
  const { QueueUrl } = await sqs.createQueue({ QueueName: 'source', Attributes: { RedrivePolicy } })
  expect((await sqs.listDeadLetterSourceQueues({ QueueUrl: QueueUrls[0] })).queueUrls).toEqual([QueueUrl])
})

test("gomqctl and the console's search find a job by its MessageId", async () => {
  const id = await send('found', {}, 'to ann')
  for (const words of [
    ['jobs', 'show', id, '--queue', 'found'],
    ['search', id],
  ])
    expect((await gomqctl(broker, words)).stdout).toContain('to ann')
})

test("the refusal of encryption names the Terraform module's switch", async () => {
  const creating = sqsClient(broker).createQueue({ QueueName: 'sealed', Attributes: { SqsManagedSseEnabled: 'true' } })
  await expect(creating).rejects.toThrow('set sqs_managed_sse_enabled')
})

test('the log names a dead job that is too large for the dead-letter queue', async () => {
  await using mq = await connect(broker.url)
  const sqs = sqsClient(broker)
  const policy = { deadLetterTargetArn: 'arn:aws:sqs:us-east-1:000000000000:large-dead', maxReceiveCount: 1 }
  await sqs.createQueue({ QueueName: 'large-dead' })
  await sqs.createQueue({ QueueName: 'large', Attributes: { RedrivePolicy: JSON.stringify(policy) } })
  const job = await mq.queue('large').add(new Uint8Array(17 * 1024 * 1024))
  mq.queue('large').work((own) => own.fail())
  await expect(job.result()).rejects.toMatchObject({ code: 'JOB_DEAD' })
  await expect.poll(() => broker.stderr.split('\n').find((line) => line.includes('gets no copy'))).toContain(job.id)
})

test('the log warns of a change through SQS that a pin keeps out', async () => {
  await using mq = await connect(broker.url)
  await mq.queue('pinned').set({ ackTimeoutMs: 9000, pin: true })
  await sqsClient(broker).setQueueAttributes({ QueueUrl: 'pinned', Attributes: { VisibilityTimeout: '60' } })
  await expect.poll(() => broker.stderr).toContain('keeps its ackTimeoutMs')
})

test('the log warns if a pin keeps the limit of a removed redrive policy', async () => {
  await using mq = await connect(broker.url)
  const sqs = sqsClient(broker)
  await sqs.createQueue({ QueueName: 'limited-dead' })
  const RedrivePolicy = JSON.stringify({
    deadLetterTargetArn: 'arn:aws:sqs:us-east-1:000000000000:limited-dead',
    maxReceiveCount: 1,
  })
  await sqs.createQueue({ QueueName: 'limited', Attributes: { RedrivePolicy } })
  await mq.queue('limited').set({ maxAttempts: 1, pin: true })
  await sqs.setQueueAttributes({ QueueUrl: 'limited', Attributes: { RedrivePolicy: '' } })
  await expect.poll(() => broker.stderr).toContain('limited keeps its maxAttempts')
})
