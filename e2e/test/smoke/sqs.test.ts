import type { ReceiveMessageRequest, SQS } from '@aws-sdk/client-sqs'
import { connect } from '@gomq/client'
import { beforeAll, describe, expect, test } from 'vitest'
import { gomqctl } from '../support/clients/gomqctl.js'
import { SQS_ARGS, sqsClient } from '../support/clients/sqs.js'
import { sharedBroker } from '../support/processes/shared-broker.js'

const broker = sharedBroker({ args: SQS_ARGS })
const PASSWORD = 'a password for tests'
const FIFO = { FifoQueue: 'true', ContentBasedDeduplication: 'true' }
let sqs: SQS
beforeAll(() => {
  sqs = sqsClient(broker)
})

async function create(QueueName: string, Attributes = {}): Promise<string> {
  return (await sqs.createQueue({ QueueName, Attributes })).QueueUrl!
}

async function receive(QueueUrl: string, more: Partial<ReceiveMessageRequest> = {}) {
  const { Messages = [] } = await sqs.receiveMessage({
    ...{ QueueUrl, MaxNumberOfMessages: 10, WaitTimeSeconds: 20, VisibilityTimeout: 600 },
    ...{ MessageAttributeNames: ['All'], MessageSystemAttributeNames: ['All'], ...more },
  })
  return Messages
}

async function api<Answer>(path: string, body?: object, method = body ? 'POST' : 'GET'): Promise<Answer> {
  const headers = { 'content-type': 'application/json', authorization: `Basic ${btoa(`root:${PASSWORD}`)}` }
  const response = await fetch(`${broker.httpUrl}/v1/${path}`, { method, headers, body: JSON.stringify(body) })
  if (!response.ok) throw new Error(await response.text())
  return (await response.json()) as Answer
}

const countsOf = (queue: string) => api(`jobs/counts?queue=${queue}`)
const errorOf = (call: Promise<unknown>) =>
  call.then(
    () => 'none',
    ({ name }: Error) => name,
  )
const redriveTo = (queue: string) => ({
  RedrivePolicy: JSON.stringify({ deadLetterTargetArn: `arn:aws:sqs:eu-west-1:1:${queue}`, maxReceiveCount: 1 }),
})

async function untilWorkers(queue: string, workers: number): Promise<void> {
  const queues = async () => (await api<{ items: object[] }>('queues')).items
  await expect.poll(queues).toContainEqual(expect.objectContaining({ name: queue, workers }))
}

describe('without users', () => {
  test('a message comes back unchanged, and its deletion ends the job', async () => {
    const [QueueUrl, MessageBody, MessageGroupId] = [await create('plain'), '\ufeffü\r\n😀<&>', '/'.repeat(128)]
    const MessageAttributes = {
      'gomq-job': { DataType: 'Number.long', StringValue: '12' },
      'content-type': { DataType: 'String', StringValue: 'application/msgpack' },
      bytes: { DataType: 'Binary', BinaryValue: Uint8Array.of(0, 255) },
      long: { DataType: 'String', StringValue: 'x'.repeat(100_000) },
    }
    const { MessageId, MD5OfMessageAttributes } = await sqs.sendMessage({
      QueueUrl,
      MessageBody,
      MessageAttributes,
      MessageGroupId,
    })
    const [got] = await receive(QueueUrl)
    expect(got).toMatchObject({ MessageId, Body: MessageBody, MD5OfMessageAttributes, Attributes: { MessageGroupId } })
    expect(got!.MessageAttributes).toEqual(MessageAttributes)
    await sqs.deleteMessage({ QueueUrl, ReceiptHandle: got!.ReceiptHandle })
    expect(await countsOf('plain')).toMatchObject({ done: 1, inWork: 0 })
  })

  test('attributes and tags are changed one by one, and govern later messages', async () => {
    const given = { QueueName: 'set', Attributes: { VisibilityTimeout: '0' }, tags: { a: '1', b: '2' } }
    const { QueueUrl } = await sqs.createQueue(given)
    await sqs.setQueueAttributes({ QueueUrl, Attributes: { DelaySeconds: '900' } })
    await sqs.tagQueue({ QueueUrl, Tags: { c: '' } })
    await sqs.untagQueue({ QueueUrl, TagKeys: ['a', 'sqs:DelaySeconds'] })
    await sqs.sendMessage({ QueueUrl, MessageBody: 'later' })
    await sqs.sendMessage({ QueueUrl, MessageBody: 'now', DelaySeconds: 0 })
    expect((await sqs.listQueueTags({ QueueUrl })).Tags).toEqual({ b: '2', c: '' })
    expect((await sqs.getQueueAttributes({ QueueUrl, AttributeNames: ['All'] })).Attributes).toMatchObject({
      VisibilityTimeout: '0',
      ApproximateNumberOfMessages: '1',
      ApproximateNumberOfMessagesDelayed: '1',
    })
    expect(await errorOf(create('set', { DelaySeconds: '1' }))).toBe('QueueNameExists')
  })

  test('queues are listed in pages', async () => {
    const urls = await Promise.all(['page-1', 'page-2', 'page-3', 'page-4'].map((name) => create(name)))
    const query = { QueueNamePrefix: 'page', MaxResults: 2 }
    const { QueueUrls, NextToken } = await sqs.listQueues(query)
    const last = await sqs.listQueues({ ...query, NextToken })
    expect([QueueUrls, last.QueueUrls, last.NextToken]).toEqual([urls.slice(0, 2), urls.slice(2), undefined])
  })

  test('an old receipt deletes its message, but cannot hide it', async () => {
    const QueueUrl = await create('late')
    await sqs.sendMessage({ QueueUrl, MessageBody: 'x' })
    const old = { QueueUrl, ReceiptHandle: (await receive(QueueUrl))[0]!.ReceiptHandle }
    await sqs.changeMessageVisibility({ ...old, VisibilityTimeout: 0 })
    expect(await receive(QueueUrl)).toMatchObject([{ Attributes: { ApproximateReceiveCount: '2' } }])
    await expect(sqs.changeMessageVisibility({ ...old, VisibilityTimeout: 9 })).rejects.toThrow('not available')
    await sqs.deleteMessage(old)
    expect(await countsOf('late')).toMatchObject({ done: 1, inWork: 0 })
  })

  test('a FIFO queue keeps the order of each group, and drops duplicates until a purge', async () => {
    const QueueUrl = await create('orders.fifo', FIFO)
    const Entries = ['a1', 'a1', 'a\0', 'a2', 'b1'].map((body, i) => ({
      Id: `${i}`,
      MessageBody: body,
      MessageGroupId: body[0],
    }))
    const bodies = async () => (await receive(QueueUrl)).map(({ Body }) => Body)
    const { Failed, Successful } = await sqs.sendMessageBatch({ QueueUrl, Entries })
    expect((await sqs.sendMessageBatch({ QueueUrl, Entries })).Successful).toEqual(Successful)
    expect(Failed).toMatchObject([{ Id: '2', Code: 'InvalidMessageContents', SenderFault: true }])
    const heads = (await receive(QueueUrl)).map(({ Body, ReceiptHandle }) => ({ Id: Body, ReceiptHandle }))
    expect((await sqs.deleteMessageBatch({ QueueUrl, Entries: heads })).Successful).toEqual([
      { Id: 'a1' },
      { Id: 'b1' },
    ])
    expect(await bodies()).toEqual(['a2'])
    await sqs.purgeQueue({ QueueUrl })
    await sqs.sendMessageBatch({ QueueUrl, Entries })
    expect(await bodies()).toEqual(['a1', 'b1'])
  })

  test('a job from Node.js arrives as JSON, and keeps its id in the dead-letter queue', async () => {
    const [dead, source] = [await create('dead'), await create('source', redriveTo('dead'))]
    await using mq = await connect(broker.url)
    await mq.queue('source').add({ to: 'ada' })
    const [first] = await receive(source, { VisibilityTimeout: 0 })
    expect(await receive(source, { WaitTimeSeconds: 0 })).toEqual([])
    expect(await receive(dead)).toMatchObject([{ MessageId: first!.MessageId, Body: '{"to":"ada"}' }])
    expect(await countsOf('source')).toMatchObject({ dead: 1 })
  })

  test('a poll whose client has gone takes nothing', async () => {
    const [QueueUrl, abort] = [await create('gone'), new AbortController()]
    const poll = errorOf(sqs.receiveMessage({ QueueUrl, WaitTimeSeconds: 20 }, { abortSignal: abort.signal }))
    await untilWorkers('gone', 1)
    abort.abort()
    await poll
    await sqs.sendMessage({ QueueUrl, MessageBody: 'x' })
    expect(await receive(QueueUrl)).toMatchObject([{ Attributes: { ApproximateReceiveCount: '1' } }])
  })

  test('a deletion ends the polls, and no later request makes the queue again', async () => {
    const QueueUrl = await create('deleted')
    const poll = receive(QueueUrl)
    await untilWorkers('deleted', 1)
    await sqs.deleteQueue({ QueueUrl })
    expect(await poll).toEqual([])
    expect(await errorOf(receive(QueueUrl))).toBe('QueueDoesNotExist')
    expect(await errorOf(sqs.sendMessage({ QueueUrl, MessageBody: 'x' }))).toBe('QueueDoesNotExist')
  })

  test('a Node.js worker gets messages, and prevents a deletion, which then purges nothing', async () => {
    const [QueueUrl, seen] = [await create('shared'), [] as unknown[]]
    await using mq = await connect(broker.url)
    await using _worker = await mq.queue('shared').work((job) => void seen.push(job.value))
    await sqs.sendMessage({ QueueUrl, MessageBody: 'now' })
    await sqs.sendMessage({ QueueUrl, MessageBody: 'later', DelaySeconds: 900 })
    await expect.poll(() => seen).toEqual(['now'])
    expect(await errorOf(sqs.deleteQueue({ QueueUrl }))).toBe('UnsupportedOperation')
    expect(await countsOf('shared')).toMatchObject({ delayed: 1 })
    expect(await api('groups?name=$queues/shared')).toMatchObject({
      items: [
        {
          maxAttempts: 1000,
          tenants: { by: { topicLevel: 4 } },
          labels: { 'sqs:CreatedTimestamp': expect.any(String) },
        },
      ],
    })
  })

  test('a form to the URL of a queue is answered in XML, if it is a signed POST from no foreign page', async () => {
    const [url, headers] = [await create('form'), { authorization: 'any' }]
    const body = new URLSearchParams({ Action: 'SendMessage', MessageBody: 'x' })
    for (const refused of [
      await fetch(`${url}?${body}`, { headers }),
      await fetch(`${broker.httpUrl}/?${body}`),
      await fetch(url, { method: 'POST', body }),
      await fetch(url, { method: 'POST', body, headers: { ...headers, origin: 'https://other.example' } }),
    ])
      expect([refused.status, await refused.text()]).toEqual([403, expect.stringContaining('<ErrorResponse')])
    expect(await (await fetch(url, { method: 'POST', body, headers })).text()).toContain('<SendMessageResult>')
    expect(await countsOf('form')).toMatchObject({ queued: 1 })
  })
})

describe('with users', () => {
  const keyOf = (user: string, name: string) =>
    api<{ accessKeyId: string; token: string }>('tokens', { user, name, sqs: true })

  beforeAll(async () => {
    await create('secret')
    await api('users', { name: 'root', password: PASSWORD, administer: ['#'] })
    await api('users', { name: 'shop', publish: ['mail', 'sms'] })
  })

  test('the access key that gomqctl prints works until its token is revoked', async () => {
    const env = { GOMQ_USERNAME: 'root', GOMQ_PASSWORD: PASSWORD }
    const { stdout } = await gomqctl(broker, ['tokens', 'add', 'printed', '--sqs'], { env })
    const [, accessKeyId = '', token = ''] = /^AWS_ACCESS_KEY_ID=(.+)\nAWS_SECRET_ACCESS_KEY=(.+)\n$/.exec(stdout)!
    const client = sqsClient(broker, { accessKeyId, token })
    await client.listQueues()
    await api('tokens?name=printed', undefined, 'DELETE')
    expect(await errorOf(client.listQueues())).toBe('InvalidClientTokenId')
  })

  test('an unknown id, a wrong secret and a wrong clock are refused', async () => {
    const key = await keyOf('root', 'refused')
    expect(await errorOf(sqs.listQueues())).toBe('InvalidClientTokenId')
    expect(await errorOf(sqsClient(broker, { ...key, token: 'wrong' }).listQueues())).toBe('SignatureDoesNotMatch')
    for (const systemClockOffset of [-20 * 60_000, 20 * 60_000])
      expect(await errorOf(sqsClient(broker, key, { systemClockOffset }).listQueues())).toBe('RequestExpired')
  })

  test('a label over HTTP cannot redrive to a queue that its user may not fill', async () => {
    await api('users', { name: 'team', publish: ['team'], subscribe: ['team'] })
    const headers = { 'content-type': 'application/json', authorization: `Bearer ${(await keyOf('team', 'a')).token}` }
    const statusFor = async (target: string) => {
      const body = JSON.stringify({
        name: '$queues/team',
        labels: { 'sqs:RedrivePolicy': redriveTo(target).RedrivePolicy },
      })
      return (await fetch(`${broker.httpUrl}/v1/groups`, { method: 'PUT', headers, body })).status
    }
    expect([await statusFor('team'), await statusFor('secret')]).toEqual([200, 403])
  })

  test('a producer makes, finds and fills its own queues, and can do nothing else', async () => {
    const shop = sqsClient(broker, await keyOf('shop', 'producer'))
    const { QueueUrl } = await shop.createQueue({ QueueName: 'mail' })
    await shop.sendMessage({ QueueUrl, MessageBody: 'x' })
    await shop.getQueueAttributes({ QueueUrl, AttributeNames: ['All'] })
    expect((await shop.listQueues()).QueueUrls).toEqual([QueueUrl])
    expect(await errorOf(shop.getQueueUrl({ QueueName: 'secret' }))).toBe('QueueDoesNotExist')
    const refused = [
      shop.createQueue({ QueueName: 'other' }),
      shop.createQueue({ QueueName: 'sms', Attributes: redriveTo('mail') }),
      shop.receiveMessage({ QueueUrl }),
      shop.tagQueue({ QueueUrl, Tags: { a: 'b' } }),
      shop.purgeQueue({ QueueUrl }),
      shop.deleteQueue({ QueueUrl }),
    ]
    expect(await Promise.all(refused.map(errorOf))).toEqual(refused.map(() => 'AccessDenied'))
  })
})
