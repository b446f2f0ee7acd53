import type { Message } from '@aws-sdk/client-sqs'
import { admin } from '@gomq/client/admin'
import { COPY_HEADERS, tenantLevelOf } from '@gomq/protocol'
import { describe, expect, test } from 'vitest'
import { queueWorld } from '../../../support/clients/queue-world.js'
import { sqsClient } from '../../../support/clients/sqs.js'
import { collectWarnings } from '../../../support/clients/warnings.js'

const [MINUTE_MS, HOUR_MS, DAY_MS] = [60_000, 3_600_000, 86_400_000]
const FIFO = { FifoQueue: 'true', ContentBasedDeduplication: 'true' }
const arnOf = (name: string) => `arn:aws:sqs:us-east-1:000000000000:${name}`
const SourceArn = arnOf('dead')
const retention = (days: number) => ({ MessageRetentionPeriod: String(days * 86_400) })
const redrive = (maxReceiveCount: number) => ({
  RedrivePolicy: JSON.stringify({ deadLetterTargetArn: SourceArn, maxReceiveCount }),
})

/** A test broker with the SQS queues `dead` and `q`. A receive hides its message for an hour. */
async function sqsWorld(attributes = {}, options = {}) {
  const { mq, broker } = await queueWorld({ http: true, options: { sqs: 'on', ...options } })
  const sqs = sqsClient({ httpUrl: broker.httpUrl! })
  const open = (name: string) => {
    const [QueueUrl, node] = [`${broker.httpUrl}/0/${name}`, mq.queue(name)]
    const receive = async (more = {}): Promise<Message> => {
      const asked = { QueueUrl, WaitTimeSeconds: 20, VisibilityTimeout: 3600, ...more }
      return (await sqs.receiveMessage({ ...asked, MessageSystemAttributeNames: ['All'] })).Messages?.[0] ?? {}
    }
    return {
      QueueUrl,
      node,
      receive,
      receiveNow: () => receive({ WaitTimeSeconds: 0 }),
      fail: () => receive({ VisibilityTimeout: 0 }),
      send: (MessageBody: string, more = {}) => sqs.sendMessage({ QueueUrl, MessageBody, ...more }),
      delete: ({ ReceiptHandle }: Message) => sqs.deleteMessage({ QueueUrl, ReceiptHandle }),
      hide: ({ ReceiptHandle }: Message, VisibilityTimeout: number) =>
        sqs.changeMessageVisibility({ QueueUrl, ReceiptHandle, VisibilityTimeout }),
      set: (Attributes: Record<string, string>) => sqs.setQueueAttributes({ QueueUrl, Attributes }),
      attributes: async () => (await sqs.getQueueAttributes({ QueueUrl, AttributeNames: ['All'] })).Attributes,
      has: (counts: object) => expect.poll(() => node.counts()).toMatchObject(counts),
    }
  }
  const make = (QueueName: string, Attributes = {}) =>
    sqs.createQueue({ QueueName, Attributes }).then(() => open(QueueName))
  const get = async (path: string) => (await fetch(`${broker.httpUrl}/v1/${path}`)).text()
  const hasTask = (task: object) =>
    expect.poll(async () => (await sqs.listMessageMoveTasks({ SourceArn })).Results).toMatchObject([task])
  return {
    mq,
    broker,
    sqs,
    open,
    make,
    get,
    hasTask,
    dead: await make('dead', retention(14)),
    q: await make('q', attributes),
  }
}

describe('the door', () => {
  test('a changed visibility timeout lasts as long as it says', async () => {
    const { broker, q } = await sqsWorld()
    await q.send('x')
    await q.hide(await q.receive(), 10 * 3600)
    broker.moveClock(9 * HOUR_MS)
    expect(await q.receiveNow()).toEqual({})
    broker.moveClock(HOUR_MS)
    expect(await q.receive()).toMatchObject({ Body: 'x' })
  })

  test('duplicates are dropped for five minutes', async () => {
    const { broker, make } = await sqsWorld()
    const fifo = await make('q.fifo', FIFO)
    for (const queued of [1, 1, 2]) {
      await fifo.send('x', { MessageGroupId: 'a' })
      expect(await fifo.node.counts()).toMatchObject({ queued })
      broker.moveClock(3 * MINUTE_MS)
    }
  })

  test('an entry that fails while its batch runs is reported as failed', async () => {
    const { sqs, q } = await sqsWorld()
    for (const body of 'ab') await q.send(body)
    const messages = [await q.receive(), await q.receive()]
    await q.delete(messages[0]!)
    const Entries = messages.map(({ Body, ReceiptHandle }) => ({ Id: Body, ReceiptHandle, VisibilityTimeout: 9 }))
    expect(await sqs.changeMessageVisibilityBatch({ QueueUrl: q.QueueUrl, Entries })).toMatchObject({
      Failed: [{ Id: 'a' }],
      Successful: [{ Id: 'b' }],
    })
  })

  test('a receive waits for as long as its queue says', async () => {
    const { q } = await sqsWorld({ ReceiveMessageWaitTimeSeconds: '20' })
    await q.send('x', { DelaySeconds: 1 })
    expect(await q.receive({ WaitTimeSeconds: undefined })).toMatchObject({ Body: 'x' })
  })

  test('the groups of a standard queue take turns', async () => {
    const { q } = await sqsWorld()
    for (const group of 'aab') await q.send(group, { MessageGroupId: group })
    expect([await q.receive(), await q.receive()]).toMatchObject([{ Body: 'a' }, { Body: 'b' }])
  })
})

describe('retention', () => {
  test('is four days for all jobs of a queue that SQS has made, with an alert for an hour', async () => {
    const { broker, q, get } = await sqsWorld()
    await Promise.all([q.send('x'), q.node.add('y'), q.node.add('own', { ttlMs: 9 * DAY_MS })])
    broker.moveClock(4 * DAY_MS - HOUR_MS)
    await q.has({ queued: 3 })
    expect(await get('troubles')).not.toContain('GomqJobsExpired')
    broker.moveClock(HOUR_MS)
    await q.has({ queued: 1, cancelled: 2 })
    expect(await get('troubles')).toContain('GomqJobsExpired')
    broker.moveClock(HOUR_MS)
    expect(await q.receive()).toMatchObject({ Body: 'own' })
    expect(await get('troubles')).not.toContain('GomqJobsExpired')
  })

  test('is the current setting, and a queue from Node.js has none at first', async () => {
    const { broker, q, open } = await sqsWorld()
    const other = open('other')
    await other.node.add('x')
    await Promise.all([other.send('y'), q.send('z')])
    await q.set(retention(14))
    broker.moveClock(13 * DAY_MS)
    for (const queue of [other, q]) {
      await queue.fail()
      await queue.has({ retrying: 1, cancelled: 0 })
      await queue.set(retention(12))
      await queue.has({ queued: 0, retrying: 0 })
    }
  })

  test('lets an attempt end, and starts no other', async () => {
    const { broker, q } = await sqsWorld({ MessageRetentionPeriod: '600' })
    for (const body of 'ab') await q.send(body)
    const [a, b] = [await q.receive(), await q.receive()]
    broker.moveClock(11 * MINUTE_MS)
    await q.node.work(() => {})
    await Promise.all([q.delete(a), q.hide(b, 0)])
    await q.has({ done: 1, cancelled: 1 })
  })

  test('of a queue of release 0.7.0 spares jobs from Node.js, until the period is changed', async () => {
    const { mq, broker, q, dead } = await sqsWorld(redrive(1))
    for (const name of ['q', 'dead'])
      await admin(mq).groups.set(`$queues/${name}`, { labels: { 'sqs:RetentionFromOffset': null } })
    for (const value of ['copied', 'old']) await q.node.add(value)
    await broker.stop()
    await broker.start()
    await q.fail()
    await dead.has({ queued: 1 })
    await q.set(retention(4))
    await Promise.all([q.node.add('new'), q.send('sent')])
    broker.moveClock(15 * DAY_MS)
    await Promise.all([q.has({ queued: 2, cancelled: 1 }), dead.has({ queued: 0 })])
    await q.set(retention(5))
    await q.has({ queued: 1 })
    expect(await q.receive()).toMatchObject({ Body: 'old' })
  })

  test('is reported as the longest period if there is none', async () => {
    const { open, make } = await sqsWorld()
    await open('other').node.add('x')
    const other = await make('other', retention(4))
    expect(await other.attributes()).toMatchObject(retention(14))
    await other.set(retention(5))
    await expect(make('other', retention(4))).rejects.toThrow('a different value')
  })
})

describe('a redrive policy', () => {
  test.each([2, 3, 5])('and maxAttempts %i stay as given, and the lower one applies', async (maxAttempts) => {
    const { mq, q, dead, make, get } = await sqsWorld(redrive(3))
    const [lower, seen] = [Math.min(3, maxAttempts), [] as number[]]
    const warnings = collectWarnings()
    const worker = await mq.queue('q', { maxAttempts, retry: { delaysMs: [0] } }).work((job) => {
      seen.push(job.maxAttempts)
      throw new Error('no luck')
    })
    worker.on('dead', () => {})
    await worker.ready
    expect(warnings).toEqual(maxAttempts > 3 ? [expect.stringContaining('the lower one applies')] : [])
    await make('q', redrive(3))
    await expect(make('q', redrive(5))).rejects.toMatchObject({ name: 'QueueNameExists' })
    await q.set(redrive(3))
    const { id } = await q.node.add('x')
    await dead.has({ queued: 1 })
    await q.node.add('own', { maxAttempts: 4 })
    await dead.has({ queued: 2 })
    expect(seen).toEqual([...Array(lower).fill(lower), 4, 4, 4, 4])
    expect(await q.node.job(id).get()).toMatchObject({ maxAttempts: lower })
    expect(await q.attributes()).toMatchObject(redrive(3))
    await q.set({ RedrivePolicy: '' })
    expect(await get('groups?name=$queues/q')).toContain(`"maxAttempts":${maxAttempts},`)
  })

  test.each(['q', 'from-node'])('gives a message of %s all its receives, also when it is raised', async (name) => {
    const { open, dead } = await sqsWorld(redrive(11))
    const queue = open(name)
    await queue.node.add('x')
    await queue.set(redrive(11))
    await queue.fail()
    await queue.set(redrive(13))
    for (let count = 2; count <= 13; count++) expect(await queue.fail()).toMatchObject({ Body: 'x' })
    await dead.has({ queued: 1 })
  })

  test('and maxAttempts warn an operator if the other one is lower', async () => {
    const { broker } = await sqsWorld(redrive(3))
    const warningOf = async (change: object) => {
      const [headers, body] = [{ 'content-type': 'application/json' }, JSON.stringify({ name: '$queues/q', ...change })]
      return (await fetch(`${broker.httpUrl}/v1/groups`, { method: 'PUT', headers, body })).headers.get('gomq-warning')
    }
    const policy = (count: number) => ({ labels: { 'sqs:RedrivePolicy': redrive(count).RedrivePolicy } })
    expect(await warningOf({ maxAttempts: 4 })).toContain('the lower maxReceiveCount 3')
    expect(await warningOf(policy(5))).toContain('the lower maxAttempts 4')
    expect(await warningOf({ ...policy(6), maxAttempts: 6 })).toBeNull()
  })

  test('needs the consent of its target', async () => {
    const { q, dead, make } = await sqsWorld()
    await dead.set({ RedriveAllowPolicy: '{"redrivePermission":"denyAll"}' })
    await expect(q.set(redrive(1))).rejects.toThrow('does not allow the queue q')
    const RedriveAllowPolicy = JSON.stringify({ redrivePermission: 'byQueue', sourceQueueArns: [arnOf('q')] })
    await dead.set({ RedriveAllowPolicy })
    expect(await dead.attributes()).toMatchObject({ RedriveAllowPolicy })
    await q.set(redrive(1))
    await expect(make('other', redrive(1))).rejects.toThrow('does not allow the queue other')
  })

  test('holds for a message that was received too often before', async () => {
    const { q, dead } = await sqsWorld()
    const { MessageId } = await q.send('x')
    const { SentTimestamp } = (await q.fail()).Attributes!
    await q.set(redrive(1))
    expect(await q.receiveNow()).toEqual({})
    expect(await dead.receive()).toMatchObject({
      MessageId,
      Attributes: { SentTimestamp, ApproximateReceiveCount: '2', DeadLetterQueueSourceArn: arnOf('q') },
    })
  })

  test('loses no job in a full broker, where copies replace dead jobs', async () => {
    const { sqs, q, dead } = await sqsWorld(redrive(1), { 'jobs-max': '4' })
    for (const body of 'abcd') await q.send(body)
    for (const _ of 'abcd') await q.fail()
    await dead.has({ queued: 4 })
    await expect.poll(async () => (await q.node.counts()).dead).toBeLessThan(2)
    await sqs.startMessageMoveTask({ SourceArn })
    await Promise.all([q.has({ queued: 4 }), dead.has({ queued: 0 })])
  })

  test('leaves a job dead whose target is deleted', async () => {
    const { sqs, q, dead } = await sqsWorld(redrive(1))
    await sqs.deleteQueue({ QueueUrl: dead.QueueUrl })
    await q.send('x')
    await q.fail()
    await Promise.all([q.has({ dead: 1 }), dead.has({ queued: 0 })])
  })

  test('copies a message whose last visibility timeout ends after a crash, without a receive', async () => {
    const { broker, q, dead } = await sqsWorld(redrive(1))
    await q.send('x')
    await q.receive()
    await broker.crash()
    await broker.start()
    await dead.has({ queued: 0 })
    broker.moveClock(2 * HOUR_MS)
    await dead.has({ queued: 1 })
  })

  test.each([1, 5])('copies the dead job of a Node.js worker, which is moved back after %i days', async (days) => {
    const { broker, sqs, q, dead, hasTask } = await sqsWorld(redrive(1))
    const [value, runs] = [{ at: new Date(5) }, [] as object[]]
    const worker = await q.node.work((job) => {
      if (runs.push([job.value, job.key, job.attempt, job.id === id]) === 1) throw new Error('no luck')
    })
    worker.on('dead', () => {})
    await q.node.pause()
    const { id } = await q.node.add(value, { key: 'k' })
    await q.node.resume()
    await dead.has({ queued: 1 })
    broker.moveClock(days * DAY_MS)
    await q.has({ dead: Number(days === 1) })
    await sqs.startMessageMoveTask({ SourceArn })
    await hasTask({ Status: 'COMPLETED', ApproximateNumberOfMessagesMoved: 1 })
    await Promise.all([q.has({ done: 1, dead: 0 }), dead.has({ queued: 0 })])
    expect(runs).toEqual([true, days === 1].map((isOriginal) => [value, 'k', 1, isOriginal]))
  })
})

test('CreateQueue gives its attributes to a queue that only a reader of events has used', async () => {
  const { mq, sqs } = await sqsWorld()
  await (await mq.queue('read').events()).close()
  const create = (VisibilityTimeout: string) =>
    sqs.createQueue({ QueueName: 'read', Attributes: { VisibilityTimeout } })
  await create('77')
  await expect(create('78')).rejects.toThrow('already exists')
})

describe('a move task', () => {
  test('that a restart has interrupted says how many messages it has moved', async () => {
    const { broker, sqs, q, dead, hasTask } = await sqsWorld(redrive(1))
    await dead.node.addAll(Array.from({ length: 900 }, () => ({ value: 'x' })))
    await sqs.startMessageMoveTask({ SourceArn, DestinationArn: arnOf('q'), MaxNumberOfMessagesPerSecond: 1 })
    for (const moved of [60, 120]) {
      broker.moveClock(MINUTE_MS)
      await expect.poll(async () => (await q.node.counts()).queued).toBeGreaterThanOrEqual(moved)
    }
    await broker.crash()
    await broker.start()
    await hasTask({ Status: 'FAILED' })
    const [task] = (await sqs.listMessageMoveTasks({ SourceArn })).Results!
    expect(task!.ApproximateNumberOfMessagesMoved).toBe((await q.node.counts()).queued)
  })

  test('stays cancelled after a crash', async () => {
    const { broker, sqs, dead, hasTask } = await sqsWorld(redrive(1))
    await dead.node.addAll(Array.from({ length: 300 }, () => ({ value: 'x' })))
    const { TaskHandle } = await sqs.startMessageMoveTask({
      SourceArn,
      DestinationArn: arnOf('q'),
      MaxNumberOfMessagesPerSecond: 1,
    })
    await sqs.cancelMessageMoveTask({ TaskHandle })
    await broker.crash()
    await broker.start()
    await hasTask({ Status: 'CANCELLED' })
  })

  test('is listed after a restart, as failed if it was running', async () => {
    const { broker, sqs, dead, hasTask } = await sqsWorld(redrive(1))
    const task = { SourceArn, DestinationArn: arnOf('q') }
    await dead.node.addAll(Array.from({ length: 300 }, () => ({ value: 'x' })))
    await sqs.startMessageMoveTask({ ...task, MaxNumberOfMessagesPerSecond: 1 })
    await broker.crash()
    await broker.start()
    await hasTask({ Status: 'FAILED', FailureReason: expect.stringContaining('Start another task') })
    await sqs.startMessageMoveTask(task)
    await hasTask({ Status: 'COMPLETED' })
    await broker.crash()
    await broker.start()
    await hasTask({ Status: 'COMPLETED' })
  })

  test('and the policies take ARNs with the SQS names of nested queues', async () => {
    const { mq, sqs, open } = await sqsWorld()
    for (const name of ['shop/a', 'shop/dead']) await admin(mq).groups.set(`$queues/${name}`, { maxAttempts: 5 })
    const [source, target, QueueArn] = [open('shop__a'), open('shop__dead'), arnOf('shop__dead')]
    const RedrivePolicy = JSON.stringify({ deadLetterTargetArn: QueueArn, maxReceiveCount: 1 })
    await target.set({
      RedriveAllowPolicy: JSON.stringify({ redrivePermission: 'byQueue', sourceQueueArns: [arnOf('shop__a')] }),
    })
    await source.set({ RedrivePolicy })
    await sqs.createQueue({ QueueName: 'shop__a', Attributes: { RedrivePolicy } })
    expect([await source.attributes(), await target.attributes()]).toMatchObject([{ RedrivePolicy }, { QueueArn }])
    await source.send('x')
    await source.fail()
    expect((await target.fail()).Attributes).toMatchObject({ DeadLetterQueueSourceArn: arnOf('shop__a') })
    await sqs.startMessageMoveTask({ SourceArn: QueueArn })
    expect(await source.receive()).toMatchObject({ Body: 'x' })
  })

  test('lets no producer retry the dead job of another team', async () => {
    const { mq, broker, dead, make } = await sqsWorld(redrive(1), { 'sqs-secret': 'a secret only for tests' })
    const other = await make('other')
    const { id } = await other.node.add('theirs', { maxAttempts: 1 })
    await other.fail()
    await other.has({ dead: 1 })
    await dead.node.add('own', { headers: { [COPY_HEADERS.id]: id } })
    const password = 'a password for tests'
    await admin(mq).users.add('root', { password, publish: ['#'], subscribe: ['#'], administer: ['#'] })
    const as = (username: string) => admin(broker.url, { username, password })
    await as('root').users.add('team', { password, publish: ['#'], subscribe: ['dead'], administer: ['dead'] })
    const sqsOf = async (user: string) =>
      sqsClient({ httpUrl: broker.httpUrl! }, await as('root').tokens.add(user, { user, sqs: true }))
    await (await sqsOf('team')).startMessageMoveTask({ SourceArn, DestinationArn: arnOf('other') })
    const { Messages } = await (await sqsOf('root')).receiveMessage({ QueueUrl: other.QueueUrl, WaitTimeSeconds: 20 })
    expect(Messages).toMatchObject([{ Body: 'own' }])
  })

  test('does not repeat a job that was retried, and leaves one in flight', async () => {
    const { sqs, q, dead, hasTask } = await sqsWorld(redrive(1))
    await q.send('in flight')
    const job = await q.node.add('retried')
    for (const _ of 'ab') await q.fail()
    await dead.receive()
    await job.retry()
    await sqs.startMessageMoveTask({ SourceArn })
    await hasTask({ Status: 'COMPLETED' })
    await Promise.all([q.has({ queued: 1, dead: 1 }), dead.has({ queued: 0, inWork: 1 })])
  })

  test('keeps to its rate, runs alone, and can be cancelled', async () => {
    const { broker, sqs, q, dead, hasTask } = await sqsWorld(redrive(1))
    await dead.node.addAll(Array.from({ length: 300 }, () => ({ value: 'x' })))
    const task = { SourceArn, DestinationArn: arnOf('q'), MaxNumberOfMessagesPerSecond: 1 }
    const { TaskHandle } = await sqs.startMessageMoveTask(task)
    broker.moveClock(MINUTE_MS)
    await expect.poll(async () => (await q.node.counts()).queued).toBeGreaterThanOrEqual(60)
    await expect(sqs.startMessageMoveTask(task)).rejects.toThrow('already a task running')
    await sqs.cancelMessageMoveTask({ TaskHandle })
    await hasTask({ ...task, Status: 'CANCELLED' })
    await broker.crash()
    await broker.start()
    await dead.has({ queued: 300 - (await q.node.counts()).queued })
  })

  test('fails for a message that names no source of its queue', async () => {
    const { sqs, dead, make, hasTask } = await sqsWorld(redrive(1))
    await make('other')
    await dead.node.add('x', { headers: { 'dead-job-topic': '$queues/other/$0' } })
    await sqs.startMessageMoveTask({ SourceArn })
    await hasTask({ Status: 'FAILED', FailureReason: 'CouldNotDetermineMessageSource' })
    await dead.has({ queued: 1 })
  })
})

describe.each(['waiting', 'in flight', 'delayed'])('the copy of a dead job is %s', (state) => {
  test.each(['retry', 'bulk', 'update', 'redrive'] as const)('%s cancels it', async (way) => {
    const { mq, broker, q, dead } = await sqsWorld(redrive(1))
    const job = await q.node.add('x')
    await q.fail()
    await dead.has({ queued: 1 })
    if (state === 'in flight') await dead.receive()
    if (state === 'delayed')
      for await (const { id } of dead.node.jobs()) await dead.node.job(id).update({ delayMs: HOUR_MS })
    const ways = {
      retry: () => job.retry(),
      bulk: () => q.node.retry(),
      update: () => job.update({ delayMs: 0 }),
      redrive: () => admin(mq).groups.redrive('$queues/q'),
    }
    await ways[way]()
    await broker.crash()
    await broker.start()
    expect(await dead.node.counts()).toMatchObject({ cancelled: 1 })
    broker.moveClock(2 * HOUR_MS)
    expect([await q.receive(), (await dead.receiveNow()).Body]).toMatchObject([{ Body: 'x' }, undefined])
  })
})

describe('a failing message', () => {
  test.each(['q', 'from-node'])('goes behind the waiting ones of %s, and not behind later ones', async (name) => {
    const { broker, open } = await sqsWorld()
    const queue = open(name)
    await queue.node.add('x')
    for (const attempt of [queue.fail, queue.fail, queue.receive]) await attempt()
    for (const body of 'ab') await queue.send(body)
    broker.moveClock(HOUR_MS)
    await queue.has({ retrying: 1 })
    await queue.send('c')
    for (const Body of 'abxc') expect(await queue.receive()).toMatchObject({ Body })
  })

  test.each(['idle', 'busy'])('does not starve a tenant at its limit while other workers are %s', async (others) => {
    const { mq, q } = await sqsWorld()
    await admin(mq).groups.set('$queues/q', {
      tenants: { by: { topicLevel: tenantLevelOf('$queues/q') }, inWorkMax: 1 },
    })
    for (const body of 'xab') await q.send(body, { MessageGroupId: 'limited' })
    for (const _ of 'abc') expect(await q.fail()).toMatchObject({ Body: 'x' })
    const first = await q.receive()
    if (others === 'idle') expect(await q.receiveNow()).toEqual({})
    else
      for (const body of 'cde') {
        await q.send(body, { MessageGroupId: body })
        await q.receive()
      }
    await q.delete(first)
    for (const Body of 'bx') {
      const next = await q.receive()
      expect(next).toMatchObject({ Body })
      await q.delete(next)
    }
  })

  test('stays the first of its group', async () => {
    const fifo = await (await sqsWorld()).make('q.fifo', FIFO)
    for (const body of ['a1', 'a2']) await fifo.send(body, { MessageGroupId: 'a' })
    for (const _ of 'abc') expect(await fifo.fail()).toMatchObject({ Body: 'a1' })
    const last = await fifo.receive()
    await fifo.send('b1', { MessageGroupId: 'b' })
    await fifo.hide(last, 0)
    for (const Body of ['b1', 'a1']) expect(await fifo.receive()).toMatchObject({ Body })
  })
})

describe('a delete with an old receipt', () => {
  test('ends a dead job and its copy', async () => {
    const { q, dead } = await sqsWorld(redrive(1))
    await q.send('x')
    const old = await q.fail()
    await dead.has({ queued: 1 })
    for (const _ of 'ab') await q.delete(old)
    expect([await q.node.counts(), await dead.node.counts()]).toMatchObject([{ done: 1, dead: 0 }, { queued: 0 }])
  })

  test('stops a Node.js worker, which keeps the key until then', async () => {
    const { q } = await sqsWorld()
    for (const value of 'ab') await q.node.add(value, { key: 'k' })
    const [old, signals] = [await q.fail(), [] as AbortSignal[]]
    let stop = (_: Error) => {}
    await q.node.work((job) => signals.push(job.signal) === 1 && new Promise((_, reject) => (stop = reject)))
    await expect.poll(() => signals.length).toBe(1)
    await q.delete(old)
    await expect.poll(() => signals[0]!.aborted).toBe(true)
    expect(await q.receiveNow()).toEqual({})
    stop(new Error('stopped'))
    await q.has({ done: 2, retrying: 0 })
    expect(signals).toHaveLength(2)
  })

  test('is refused in a FIFO queue while another worker has the message', async () => {
    const fifo = await (await sqsWorld()).make('q.fifo', FIFO)
    await fifo.send('x', { MessageGroupId: 'a' })
    const old = await fifo.fail()
    await fifo.receive()
    await expect(fifo.delete(old)).rejects.toThrow('has expired')
    await fifo.has({ inWork: 1 })
  })
})
