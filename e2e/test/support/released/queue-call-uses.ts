import { type GomqClient, type Queue, type QueueEventsOptions, type QueueJob, connect as today } from '@gomq/client'
import { admin } from '@gomq/client/admin'
import { expect } from 'vitest'
import type { BrokerProcess } from '../processes/broker-process.js'
import type { HostedBroker } from './hosted-broker.js'
import { echo, echoOf, HOUR_MS, jobsOf } from './queue-jobs.js'
import { describeQueues, HALVES, type LeftQueues, leaveHalves } from './queue-uses.js'

const QUOTA = { count: 2, perMs: 24 * HOUR_MS, burst: 2 }
const RULES = ['wait', 'fail'] as const
/** The queues in which one job is over the {@link QUOTA}: of the queue, of each tenant, and of one tenant. */
const LIMITED = { quota: { rate: QUOTA }, tenants: { tenants: { rate: QUOTA } }, tenant: { tenants: true } }
const READER = { clientId: 'reader' }

/**
 * Creates what came with feature level 7, apart from SQS: events, checkpoints, quotas, rules for failed children, and
 * ended flows. Then kills the broker.
 * @param connect  from the release that writes the data
 */
export async function leaveQueueCalls(
  broker: BrokerProcess,
  connect: typeof today,
  beforeKill: () => Promise<void>,
): Promise<LeftQueues> {
  const mq = await connect(broker.url)
  const left = await leaveHalves(broker, mq, beforeKill, async (half) => {
    const reported = mq.queue(`${half}/events`, { events: true, maxAttempts: 2, retry: { delaysMs: [1] } })
    await (await reported.add('cancelled')).cancel()
    await using reader = await connect(broker.url, READER)
    await reader.queue(reported.name).events({ name: half })
    await using worker = reported.work((job) => (job.value === 'dead' ? job.nack() : 'sent'))
    await worker.ready
    await (await reported.add('done', { kind: 'bill' })).result()
    await expect((await reported.add('dead')).result()).rejects.toMatchObject({ code: 'JOB_DEAD' })

    for (const [name, settings] of Object.entries(LIMITED)) {
      const queue = mq.queue(`${half}/${name}`, settings)
      await queue.addAll([1, 2, 3].map((value) => ({ value, ...(name !== 'quota' && { tenant: 'acme' }) })))
      if (name === 'tenant') await queue.setTenant('acme', { rate: QUOTA })
      await using _ = queue.work(() => {})
      await expect.poll(() => queue.counts()).toMatchObject({ done: 2 })
    }
    await leaveCheckpoints(mq.queue(`${half}/checkpoints`, { ackTimeoutMs: HOUR_MS }))
    await leaveFlows(mq, half)
  })
  // The next leader removes their jobs, at a moment of its choice.
  const queues = Object.entries(left.queues).filter(([name]) => !name.endsWith('/removed'))
  return { ...left, queues: Object.fromEntries(queues) }
}

/** Leaves a postponed and a running job, whose handlers have saved their payloads twice. */
async function leaveCheckpoints(queue: Queue): Promise<void> {
  await queue.addAll([{ value: 'postponed' }, { value: 'running' }])
  await new Promise<void>((resolve) => {
    queue.work(async (job) => {
      const { value } = job
      for (const page of [1, 2]) await job.update({ value: `${value} ${page}` })
      if (value === 'postponed') return job.postpone(HOUR_MS)
      resolve()
      return new Promise(() => {})
    })
  })
  await expect.poll(() => queue.counts()).toMatchObject({ delayed: 1, inWork: 1 })
}

async function leaveFlows(mq: GomqClient, half: string): Promise<void> {
  const addFlow = async (queue: Queue, options = {}) =>
    queue.add('parent', { after: [await queue.add('child', { keepMs: 7 * QUOTA.perMs })], ...options })
  for (const onChildFailure of RULES) await addFlow(mq.queue(`${half}/${onChildFailure}`), { onChildFailure })
  await (await addFlow(mq.queue(`${half}/cancelled`))).cancel({ children: true })

  // The removal stays unfinished, because the child's handler never stops.
  const removed = mq.queue(`${half}/removed`, { ackTimeoutMs: HOUR_MS })
  const parent = await addFlow(removed)
  removed.work(() => new Promise(() => {}))
  await expect.poll(() => removed.counts()).toMatchObject({ inWork: 1 })
  await parent.remove({ children: true })
  expect(await jobsOf(mq, removed.name)).toMatchObject([{ state: 'cancelled' }])
}

/** Checks that a broker says the same about the queues of {@link leaveQueueCalls}, and goes on with them. */
export async function expectQueueCalls(broker: HostedBroker, left: LeftQueues): Promise<void> {
  await using mq = await today(broker.url, READER)
  expect(await describeQueues(broker, mq)).toMatchObject(left.queues)
  const jobs = (name: string) => left.queues[name]!.jobs.map(({ id }) => mq.queue(name).job(id))
  for (const half of HALVES) {
    const queue = (name: string) => mq.queue(`${half}/${name}`)
    await (await queue('events').add('new')).cancel()
    const unread = ['completed bill', 'failed null', 'dead null', 'cancelled null']
    expect(await eventsOf(queue('events'), { from: 'earliest' })).toEqual(['cancelled null', ...unread])
    expect(await eventsOf(queue('events'), { name: half })).toEqual(unread)

    for (const name of Object.keys(LIMITED)) {
      await queue(name).work(() => {}).ready
      const status = () => admin(mq).jobs.get(jobs(`${half}/${name}`)[2]!.id)
      await expect.poll(status).toMatchObject({ state: 'queued', wait: { reason: 'rate' } })
    }

    for (const rule of RULES) queue(rule).work(failChild)
    await expect(jobs(`${half}/fail`)[1]!.result()).rejects.toMatchObject({ code: 'JOB_DEAD' })
    await expect.poll(() => queue('wait').counts()).toMatchObject({ dead: 1, blocked: 1 })
    // Each start waits this long for the workers that are missing.
    for (const name of ['checkpoints', 'removed']) await queue(name).set({ ackTimeoutMs: 2000 })
  }

  await broker.restart({ writtenAtMs: left.writtenAtMs + QUOTA.perMs + HOUR_MS })
  for (const half of HALVES) {
    for (const name of Object.keys(LIMITED)) await jobs(`${half}/${name}`)[2]!.result()
    mq.queue(`${half}/checkpoints`).work(({ value }) => value)
    const saved = await Promise.all(jobs(`${half}/checkpoints`).map((job) => job.result()))
    expect(saved).toEqual(['postponed 2', 'running 2'])
    const [child, parent] = jobs(`${half}/wait`)
    expect(await parent!.status()).toMatchObject({ state: 'blocked' })
    await child!.update({ value: 'mended' })
    await child!.retry()
    expect(await parent!.result()).toEqual(echoOf('parent', 1, ['done']))
    await expect.poll(() => jobsOf(mq, `${half}/removed`)).toEqual([])
  }
}

function failChild(job: QueueJob): unknown {
  return job.value === 'child' ? job.fail('no such file') : echo(job)
}

async function eventsOf(queue: Queue, options: QueueEventsOptions): Promise<string[]> {
  const events = []
  for await (const { type, kind } of await queue.events({ ...options, untilEnd: true })) events.push(`${type} ${kind}`)
  return events
}
