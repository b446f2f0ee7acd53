import { expect, test } from 'vitest'
import { SQS_ARGS, sqsClient } from '../../support/clients/sqs.js'
import { addUser, authorizationOf, ROOT } from '../../support/clients/users.js'
import { BROKER_MAIN, BrokerProcess } from '../../support/processes/broker-process.js'
import { Release } from '../../support/released/release.js'

/** The releases that kept the two limits of a queue in another way. */
const VERSIONS = ['0.7.0', '0.8.0']
const args = [...SQS_ARGS, '--mqtt', 'off']
const policy = (maxReceiveCount: number) => ({
  RedrivePolicy: JSON.stringify({ deadLetterTargetArn: 'arn:aws:sqs:us-east-1:000000000000:dead', maxReceiveCount }),
})

/** An SQS application, and a worker of the release that shares its queue `mail`. */
function programsOf(broker: BrokerProcess, release: Release, key = {}) {
  const sqs = () => sqsClient(broker, key)
  return {
    sqs,
    create: (QueueName: string, Attributes = {}) => sqs().createQueue({ QueueName, Attributes }),
    policyOf: async (QueueUrl: string) =>
      (await sqs().getQueueAttributes({ QueueUrl, AttributeNames: ['RedrivePolicy'] })).Attributes,
    /** Runs one job. @returns its `maxAttempts` */
    async work(maxAttempts: number) {
      await using mq = await (await release.client()).connect(broker.url, { connectTimeoutMs: 60_000 })
      const queue = mq.queue('mail', { maxAttempts })
      await queue.work((job) => job.maxAttempts).ready
      return await (await queue.add('x')).result()
    },
  }
}

test.each(VERSIONS)('an SQS application starts beside a worker after each upgrade from %s', async (version) => {
  using release = new Release(version)
  await using broker = await BrokerProcess.start({ main: release.broker, args })
  const { sqs, create, policyOf, work } = programsOf(broker, release)
  await create('dead')
  for (const name of ['mail', 'alone']) await create(name, policy(3))
  for (const count of [4, 12]) {
    await work(5)
    await broker.restart({ main: BROKER_MAIN })
    await work(6)
    await create('mail', policy(3))
    expect(await work(5)).toBe(3)
    expect(await policyOf('mail')).toEqual(policy(3))
    for (const name of ['mail', 'alone'])
      await expect(create(name, policy(5))).rejects.toMatchObject({ name: 'QueueNameExists' })

    const [client, QueueUrl] = [sqs(), 'alone']
    await client.setQueueAttributes({ QueueUrl, Attributes: policy(count) })
    await client.sendMessage({ QueueUrl, MessageBody: String(count) })
    for (const from of [...Array(count).fill(QueueUrl), 'dead']) {
      const asked = { QueueUrl: from, WaitTimeSeconds: 20, VisibilityTimeout: from === 'dead' ? 3600 : 0 }
      expect((await client.receiveMessage(asked)).Messages).toMatchObject([{ Body: String(count) }])
    }
    await broker.restart({ main: release.broker })
  }
})

test('an application that may only send starts although 0.8.0 has overwritten its count, and changes nothing', async () => {
  using release = new Release('0.8.0')
  await using broker = await BrokerProcess.start({ main: release.broker, args })
  const { create, work } = programsOf(broker, release)
  await create('dead')
  await create('mail', policy(3))
  await work(5)
  await broker.restart({ main: BROKER_MAIN })
  await addUser(broker.httpUrl, { ...ROOT, administer: ['#'] })
  await addUser(broker.httpUrl, { name: 'sender', password: ROOT.password, publish: ['#'] }, ROOT)
  const answer = await fetch(`${broker.httpUrl}/v1/tokens`, {
    method: 'POST',
    headers: { 'content-type': 'application/json', authorization: authorizationOf(ROOT) },
    body: JSON.stringify({ user: 'sender', name: 'sdk', sqs: true }),
  })
  const sender = programsOf(broker, release, (await answer.json()) as object)
  await sender.create('mail', policy(3))
  expect(await sender.policyOf('mail')).toEqual(policy(5))
})

test.each(VERSIONS)('a retry cancels the dead-letter copy that %s has made, and no other', async (version) => {
  using release = new Release(version)
  await using broker = await BrokerProcess.start({ main: release.broker, args })
  const { sqs, create } = programsOf(broker, release)
  await create('dead')
  await create('mail', policy(1))
  await using mq = await (await release.client()).connect(broker.url, { connectTimeoutMs: 60_000 })
  const receive = (QueueUrl: string) =>
    sqs().receiveMessage({ QueueUrl, MaxNumberOfMessages: 10, VisibilityTimeout: 0 })
  await mq.queue('mail').add('stays')
  const job = await mq.queue('mail').add('retried')
  await expect.poll(() => receive('mail').then(() => mq.queue('mail').counts())).toMatchObject({ dead: 2 })
  await broker.restart({ main: BROKER_MAIN })
  await job.retry()
  await expect.poll(() => mq.queue('dead').counts()).toMatchObject({ queued: 1, cancelled: 1 })
  await broker.restart({ main: release.broker })
  await expect.poll(() => receive('dead')).toMatchObject({ Messages: [{ Body: 'stays' }] })
})
