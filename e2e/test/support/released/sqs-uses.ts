import type { Message, SQS } from '@aws-sdk/client-sqs'
import { connect as today } from '@gomq/client'
import { expect } from 'vitest'
import { sqsClient } from '../clients/sqs.js'
import { addUser, authorizationOf, connectOptionsOf, ROOT } from '../clients/users.js'
import type { BrokerProcess } from '../processes/broker-process.js'
import type { HostedBroker, RunningBroker } from './hosted-broker.js'
import { HOUR_MS } from './queue-jobs.js'
import { describeQueues, HALVES, type LeftQueues, leaveHalves } from './queue-uses.js'

const LOGIN = connectOptionsOf(ROOT)
const MessageAttributes = {
  'content-type': { DataType: 'String', StringValue: 'text/plain' },
  cents: { DataType: 'Number.int', StringValue: '250' },
  seal: { DataType: 'Binary', BinaryValue: Uint8Array.of(0, 255) },
}

/** The state that {@link leaveSqs} created. */
interface LeftSqs extends LeftQueues {
  readonly key: { readonly accessKeyId: string; readonly token: string }
  /** The attributes and tags of each queue. */
  readonly described: object
  /** The receipt of the message that is in flight, by queue. */
  readonly receipts: Readonly<Record<string, string | undefined>>
}

/**
 * Creates an access key, standard and FIFO queues, and messages that are waiting, delayed, in flight, deleted, redriven
 * and purged. Then kills the broker.
 * @param connect  from the release that writes the data
 */
export async function leaveSqs(
  broker: BrokerProcess,
  connect: typeof today,
  beforeKill: () => Promise<void>,
): Promise<LeftSqs> {
  await addUser(broker.httpUrl, { ...ROOT, administer: ['#'], publish: ['#'], subscribe: ['#'] })
  const answer = await fetch(`${broker.httpUrl}/v1/tokens`, {
    method: 'POST',
    headers: { 'content-type': 'application/json', authorization: authorizationOf(ROOT) },
    body: JSON.stringify({ user: ROOT.name, name: 'sdk', sqs: true }),
  })
  const key = (await answer.json()) as LeftSqs['key']
  const sqs = sqsClient(broker, key)
  const receipts: Record<string, string | undefined> = {}
  let described = {}
  const left = await leaveHalves(broker, await connect(broker.url, LOGIN), beforeKill, async (half) => {
    const create = async (name: string, attributes = {}) => {
      const Attributes = { VisibilityTimeout: '3600', ...attributes }
      await sqs.createQueue({ QueueName: `${half}-${name}`, Attributes, tags: { team: 'shop' } })
      return queueOf(sqs, `${half}-${name}`)
    }
    const mail = await create('mail', { MaximumMessageSize: '2048' })
    await mail.send('deleted')
    await mail.delete((await mail.receive()).ReceiptHandle)
    await mail.send('in flight')
    receipts[mail.name] = (await mail.receive()).ReceiptHandle
    await mail.send('abandoned')
    await mail.receive()
    await mail.send('waiting', { MessageAttributes, MessageGroupId: 'acme' })
    await (await create('delayed', { DelaySeconds: '900' })).send('delayed')
    await (await create('brief', { MessageRetentionPeriod: '3600' })).send('expired')

    const fifo = await create('orders.fifo', { FifoQueue: 'true', ContentBasedDeduplication: 'true' })
    await fifo.send('purged', { MessageGroupId: 'a' })
    await fifo.receive()
    await sqs.purgeQueue({ QueueUrl: fifo.QueueUrl })
    for (const body of ['first', 'second']) await fifo.send(body, { MessageGroupId: 'a' })
    receipts[fifo.name] = (await fifo.receive()).ReceiptHandle

    const deadLetterTargetArn = (await (await create('dead')).attributes())?.QueueArn
    const source = await create('source', {
      RedrivePolicy: JSON.stringify({ deadLetterTargetArn, maxReceiveCount: 1 }),
    })
    await source.send('redriven')
    await source.receive({ VisibilityTimeout: 0 })
    await source.send('received once')
    expect(await source.receive()).toMatchObject({ Body: 'received once' })
    await expect
      .poll((await queueOf(sqs, `${half}-dead`)).attributes)
      .toMatchObject({ ApproximateNumberOfMessages: '1' })
    described = await describeSqs(sqs)
  })
  // The next broker starts ten minutes after this time, and deduplication ids last only for five.
  return { ...left, writtenAtMs: left.writtenAtMs - 590_000, key, described, receipts }
}

/** Checks that a broker says the same about the queues of {@link leaveSqs}, and delivers their messages. */
export async function expectSqs(broker: HostedBroker, left: LeftSqs): Promise<void> {
  await using mq = await today(broker.url, LOGIN)
  // Release 0.7.0 reported 1,000 for a job under a `maxReceiveCount` of 1.
  const queues = JSON.parse(JSON.stringify(left.queues))
  for (const half of HALVES)
    for (const job of queues[`${half}-source`].jobs) if ('maxAttempts' in job) job.maxAttempts = 1
  await expect.poll(() => describeQueues(broker, mq)).toMatchObject(queues)
  let sqs = clientSoonAfter(broker, left)
  expect(await describeSqs(sqs)).toMatchObject(left.described)
  for (const half of HALVES) {
    const [mail, fifo] = [await queueOf(sqs, `${half}-mail`), await queueOf(sqs, `${half}-orders.fifo`)]
    expect(await mail.take()).toMatchObject({
      Body: 'waiting',
      MessageAttributes,
      Attributes: { MessageGroupId: 'acme' },
    })
    for (const body of ['second', 'purged']) await fifo.send(body, { MessageGroupId: 'a' })
    for (const queue of [mail, fifo]) {
      expect(await queue.receive({ WaitTimeSeconds: 0 }), queue.name).toEqual({})
      await queue.delete(left.receipts[queue.name])
    }
    for (const Body of ['second', 'purged']) expect(await fifo.take()).toMatchObject({ Body })
  }

  // The period that was set before the upgrade holds for new jobs.
  for (const half of HALVES) await (await queueOf(sqs, `${half}-brief`)).send('expired too')

  const writtenAtMs = left.writtenAtMs + 3 * HOUR_MS
  await broker.pass()
  await broker.restart({ writtenAtMs })
  sqs = clientSoonAfter(broker, { ...left, writtenAtMs })
  for (const half of HALVES) {
    const take = async (name: string) => (await queueOf(sqs, `${half}-${name}`)).take()
    expect(await take('mail')).toMatchObject({ Body: 'abandoned', Attributes: { ApproximateReceiveCount: '2' } })
    expect(await take('delayed')).toMatchObject({ Body: 'delayed' })
    for (const name of ['mail', 'orders.fifo', 'brief', 'source']) {
      const queue = await queueOf(sqs, `${half}-${name}`)
      const bodies: unknown[] = []
      const afterReceive = async () => {
        bodies.push((await queue.receive({ WaitTimeSeconds: 0 })).Body)
        return mq.queue(queue.name).counts()
      }
      await expect.poll(afterReceive).toMatchObject({ queued: 0, inWork: 0, retrying: 0 })
      expect(bodies.filter(Boolean), name).toEqual([])
    }
    const [dead, bodies] = [await queueOf(sqs, `${half}-dead`), ['redriven', 'received once']]
    const copies = [await dead.receive(), await dead.receive()]
    expect(copies).toMatchObject(bodies.map((Body) => ({ Body, Attributes: { ApproximateReceiveCount: '2' } })))
    for (const { ReceiptHandle } of copies)
      await sqs.changeMessageVisibility({ QueueUrl: dead.QueueUrl, ReceiptHandle, VisibilityTimeout: 0 })
    await sqs.startMessageMoveTask({ SourceArn: (await dead.attributes())?.QueueArn })
    for (const Body of bodies)
      expect(await take('source')).toMatchObject({ Body, Attributes: { ApproximateReceiveCount: '1' } })
  }
}

/** Signs with the time of a broker that was started soon after the data was written. */
export function clientSoonAfter(
  broker: RunningBroker,
  { key, writtenAtMs }: Pick<LeftSqs, 'key' | 'writtenAtMs'>,
): SQS {
  const sqs = sqsClient(broker, key)
  const offsetMs = writtenAtMs + 600_000 - Date.now()
  // The SDK would correct its offset by the header `Date`, which has the real time.
  Object.defineProperty(sqs.config, 'systemClockOffset', { get: () => offsetMs, set: () => {} })
  return sqs
}

async function describeSqs(sqs: SQS): Promise<object> {
  const { QueueUrls = [] } = await sqs.listQueues()
  const described = QueueUrls.map(async (QueueUrl) => {
    const { name, attributes } = await queueOf(sqs, QueueUrl.split('/').at(-1)!)
    return [name, { attributes: await attributes(), tags: (await sqs.listQueueTags({ QueueUrl })).Tags }]
  })
  return Object.fromEntries(await Promise.all(described))
}

/** The calls of the SDK for one queue. */
export async function queueOf(sqs: SQS, name: string) {
  const { QueueUrl } = await sqs.getQueueUrl({ QueueName: name })
  const all = { MessageAttributeNames: ['All'], MessageSystemAttributeNames: ['All' as const] }
  const queue = {
    name,
    QueueUrl,
    attributes: async () => (await sqs.getQueueAttributes({ QueueUrl, AttributeNames: ['All'] })).Attributes,
    send: (MessageBody: string, more = {}) => sqs.sendMessage({ QueueUrl, MessageBody, ...more }),
    receive: async (more = {}): Promise<Message> =>
      (await sqs.receiveMessage({ QueueUrl, WaitTimeSeconds: 20, ...all, ...more })).Messages?.[0] ?? {},
    delete: (ReceiptHandle: string | undefined) => sqs.deleteMessage({ QueueUrl, ReceiptHandle }),
    take: async (): Promise<Message> => {
      const message = await queue.receive()
      await queue.delete(message.ReceiptHandle)
      return message
    },
  }
  return queue
}
