import { type GomqClient, connect as today } from '@gomq/client'
import { expect } from 'vitest'
import type { BrokerProcess } from '../processes/broker-process.js'
import type { HostedBroker } from './hosted-broker.js'
import { HOUR_MS } from './queue-jobs.js'
import { describeQueues, HALVES, type LeftQueues, leaveHalves } from './queue-uses.js'

const CHECKPOINT = { step: 'split', since: new Date(1000) }
const APPROVAL = { by: 'ann', at: new Date(2000) }

/** By queue, the state of a parent that has suspended itself for a page and an approval. */
const PARENTS = { waiting: 'blocked', approved: 'blocked', resumed: 'queued', strict: 'blocked' } as const

/** A backlog of so many ranges is stored as changes of its cursor. */
const BACKLOG = 100
const ACKED = 5
const READER = { clientId: 'reader' }

/**
 * Creates the rest of what came with feature level 10: suspended and completed jobs, and changes of long cursors. Then
 * kills the broker.
 * @param connect  from the release that writes the data
 */
export async function leaveSuspensions(
  broker: BrokerProcess,
  connect: typeof today,
  beforeKill: () => Promise<void>,
): Promise<LeftQueues> {
  const mq = await connect(broker.url, READER)
  return leaveHalves(broker, mq, beforeKill, async (half) => {
    for (const [name, state] of Object.entries(PARENTS)) await leaveParent(mq, half, name, state)
    await leaveBacklog(mq, half)
  })
}

async function leaveParent(mq: GomqClient, half: string, name: string, state: string): Promise<void> {
  const [queue, children] = [mq.queue(`${half}/${name}`), mq.queue(`${half}/children`)]
  const parent = await queue.add('document', { unique: 'one', key: 'ann' })
  const worker = queue.work((job) => {
    const tx = mq.transaction()
    const after = [
      tx.add(children, 'page', { unique: `${name} page` }),
      tx.add(children, 'approval', { unique: `${name} approval`, delayMs: HOUR_MS }),
    ]
    const onChildFailure = name === 'strict' ? 'fail' : 'run'
    return tx.suspend(job, { after, checkpoint: CHECKPOINT, onChildFailure, exclusive: false }).commit()
  })
  await expect.poll(() => parent.get(), { message: name }).toMatchObject({ state: 'blocked' })
  await worker.close()
  if (name === 'approved' || name === 'resumed') await children.find(`${name} approval`).complete(APPROVAL)
  if (name === 'resumed') await children.find(`${name} page`).complete('PAGE')
  await expect.poll(() => parent.get(), { message: name }).toMatchObject({ state, checkpoint: CHECKPOINT })
}

async function leaveBacklog(mq: GomqClient, half: string): Promise<void> {
  for (let i = 0; i < BACKLOG; i++) for (const topic of [`${half}-backlog`, 'between']) await mq.publish(topic, i)
  const subscription = await mq.subscribe(`${half}-backlog`, { name: half, from: 'earliest' })
  const messages = []
  while (messages.length < BACKLOG) messages.push((await subscription.next()).value!)
  for (const message of messages.slice(0, ACKED)) await message.ack()
}

/** Checks that a broker says the same about the jobs of {@link leaveSuspensions}, and resumes them and the reader. */
export async function expectSuspensions(broker: HostedBroker, left: LeftQueues): Promise<void> {
  await using mq = await today(broker.url, READER)
  expect(await describeQueues(broker, mq)).toMatchObject(left.queues)
  for (const half of HALVES) {
    const children = mq.queue(`${half}/children`)
    await children.find('waiting approval').complete(APPROVAL)
    await expect(children.find('approved approval').complete()).rejects.toMatchObject({ code: 'WRONG_JOB_STATE' })
    await children.find('strict approval').cancel()
    children.work(() => 'PAGE')
    await expect(mq.queue(`${half}/strict`).find('one').result()).rejects.toMatchObject({ code: 'JOB_DEAD' })

    for (const name of ['waiting', 'approved', 'resumed']) {
      const queue = mq.queue(`${half}/${name}`)
      queue.work(async (job) => {
        const results = []
        for await (const { result } of job.results()) results.push(result)
        return { attempt: job.attempt, checkpoint: job.checkpoint, results }
      })
      const expected = { attempt: 1, checkpoint: CHECKPOINT, results: ['PAGE', APPROVAL] }
      expect(await queue.find('one').result(), queue.name).toEqual(expected)
    }

    const subscription = await mq.subscribe(`${half}-backlog`, { name: half })
    for (let i = ACKED; i < BACKLOG; i++) expect((await subscription.next()).value!.value).toBe(i)
  }
}
