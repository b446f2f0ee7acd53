import { admin } from '@gomq/client/admin'
import { expect, test } from 'vitest'
import { SQS_ARGS, sqsClient } from '../../support/clients/sqs.js'
import { ClusterProcesses, PATIENT } from '../../support/processes/cluster-processes.js'
import { skipWithoutEtcd } from '../../support/processes/etcd-process.js'

skipWithoutEtcd()

test('a follower serves a signed SQS client under its own address, and a receipt outlives the leader', async () => {
  await using cluster = await ClusterProcesses.start({ args: [...SQS_ARGS, ...PATIENT] })
  await cluster.settled()
  const leader = await cluster.leader()
  const follower = cluster.others(leader)[0]!
  const password = 'a password for tests'
  await admin(leader.url).users.add('root', { password, publish: ['#'], subscribe: ['#'], administer: ['#'] })
  const key = await admin(leader.url, { username: 'root', password }).tokens.add('worker', { sqs: true })
  const sqs = sqsClient(follower, key)

  const { QueueUrl } = await sqs.createQueue({ QueueName: 'mail', Attributes: { VisibilityTimeout: '600' } })
  expect(QueueUrl).toBe(`${follower.httpUrl}/000000000000/mail`)
  await expect(sqsClient(follower, { ...key, token: 'wrong' }).listQueues()).rejects.toThrow('does not match')
  await sqs.sendMessage({ QueueUrl, MessageBody: 'x' })
  const { Messages } = await sqs.receiveMessage({ QueueUrl, WaitTimeSeconds: 20 })

  // Without a leader, each answer must be one that SDKs repeat.
  await leader.kill()
  const deletion = () =>
    sqs.deleteMessage({ QueueUrl, ReceiptHandle: Messages![0]!.ReceiptHandle }).then(
      () => 'deleted',
      ({ name, $metadata }) => `${$metadata.httpStatusCode} ${name}`,
    )
  await expect.poll(deletion).not.toBe('503 ServiceUnavailable')
  const { Attributes } = await sqs.getQueueAttributes({ QueueUrl, AttributeNames: ['All'] })
  expect(Attributes).toMatchObject({ ApproximateNumberOfMessages: '0', ApproximateNumberOfMessagesNotVisible: '0' })
})

test('a planned handover fails no request at a follower, and repeats none', async () => {
  await using cluster = await ClusterProcesses.start({ args: [...SQS_ARGS, ...PATIENT] })
  await cluster.settled()
  const leader = await cluster.leader()
  const followers = cluster.others(leader)
  const sqs = sqsClient(followers[0]!)
  const { QueueUrl } = await sqs.createQueue({ QueueName: 'mail' })
  const calls = followers.flatMap((follower) => {
    const client = sqsClient(follower)
    const [headers, body] = [{ 'content-type': 'application/json' }, '{"queue":"mail","body":"x"}']
    const add = async () => {
      const answer = await fetch(`${follower.httpUrl}/v1/jobs`, { method: 'POST', headers, body })
      expect(answer.status, await answer.text()).toBe(200)
    }
    return [add, add, add, () => client.sendMessage({ QueueUrl, MessageBody: 'x' })]
  })
  const poll = sqs.receiveMessage({
    ...((await sqs.createQueue({ QueueName: 'idle' })) as { QueueUrl: string }),
    WaitTimeSeconds: 20,
  })
  const ask = async ({ httpUrl }: typeof leader, path: string, body?: object) => {
    const post = { method: 'POST', headers: { 'content-type': 'application/json' }, body: JSON.stringify(body) }
    return (await fetch(`${httpUrl}/v1/${path}`, body && post)).json() as Promise<{ id: string }>
  }
  const { id } = await ask(leader, 'jobs', { queue: 'awaited', body: 'x' })
  const waits = followers.map((follower) =>
    Promise.all([
      ask(follower, 'groups/take', { queue: 'idle', waitMs: 20_000 }),
      ask(follower, `jobs?id=${id}&waitMs=20000`),
    ]),
  )
  const take = ask(leader, 'groups/take', { queue: 'idle', waitMs: 20_000 })
  let [sent, sentMax] = [0, Number.POSITIVE_INFINITY]
  const stop = async () => {
    await expect.poll(() => sent).toBeGreaterThan(100)
    await leader.stop()
    sentMax = sent + 50
  }
  const callers = calls.map(async (call) => {
    for (; sent < sentMax; sent++) await call()
  })
  await Promise.all([poll, stop(), ...callers])
  await sqs.purgeQueue({ QueueUrl: 'awaited' })
  expect(await take).toEqual({ items: [] })
  for (const answers of waits) expect(await answers).toMatchObject([{ items: [] }, { id }])
  const { Attributes } = await sqs.getQueueAttributes({ QueueUrl, AttributeNames: ['All'] })
  expect(Attributes).toMatchObject({ ApproximateNumberOfMessages: String(sent) })
})
