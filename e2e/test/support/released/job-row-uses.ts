import { once } from 'node:events'
import { type GomqClient, type Queue, type QueueOptions, connect as today } from '@gomq/client'
import { expect } from 'vitest'
import { addUser, connectOptionsOf, ROOT } from '../clients/users.js'
import { FrameProxy } from '../faults/frame-proxy.js'
import type { BrokerProcess } from '../processes/broker-process.js'
import type { HostedBroker, RunningBroker } from './hosted-broker.js'
import { echo, echoOf, HOUR_MS, jobsOf, VARIANTS } from './queue-jobs.js'
import { describeQueues, HALVES, type LeftQueues, leaveHalves } from './queue-uses.js'

const as = (name: string) => connectOptionsOf({ ...ROOT, name })

/**
 * Creates what came with feature level 6: jobs with columns, updates, logs, time limits, interruptions, deaths without
 * a worker, spent rates, and schedules with bounds and owners. Then kills the broker.
 * @param connect  from the release that writes the data
 */
export async function leaveJobRows(
  broker: BrokerProcess,
  connect: typeof today,
  beforeKill: () => Promise<void>,
): Promise<LeftQueues> {
  await addUser(broker.httpUrl, { ...ROOT, administer: ['#'], publish: ['#'], subscribe: ['#'] })
  for (const name of ['owner', 'other']) await addUser(broker.httpUrl, { ...ROOT, name, publish: ['#'] }, ROOT)
  const mq = await connect(broker.url, as(ROOT.name))
  return leaveHalves(broker, mq, beforeKill, async (half) => {
    const queue = (name: string, settings?: QueueOptions) => mq.queue(`${half}/${name}`, settings)
    await queue('columns').addAll(Object.entries(VARIANTS).map(([value, options]) => ({ value, ...options })))
    await queue('limited').add('slow', { attemptTimeoutMs: 20, maxAttempts: 1 })
    for (const change of [{ value: 'changed' }, { priority: 9 }, { delayMs: HOUR_MS }])
      await (await queue('updated').add('draft')).update(change)

    await dieWithoutWorker(mq, `${half}/deaths`, 'heard')
    expect(await nextDeath(queue('deaths'))).toBe('heard')
    await dieWithoutWorker(mq, `${half}/deaths`, 'unheard')

    const interrupted = queue('interrupted', { maxAttempts: 1, maxInterruptions: 1, ackTimeoutMs: 500 })
    await interrupted.add('once')
    await loseWorker(broker, connect, interrupted)
    expect(await jobsOf(mq, interrupted.name)).toMatchObject([{ attempt: 1 }])

    const rated = queue('rated', { rate: { count: 2, perMs: HOUR_MS, burst: 2 } })
    await rated.addAll([1, 2, 3].map((value) => ({ value })))
    rated.work(() => {})
    await expect.poll(async () => (await rated.counts()).done).toBeGreaterThan(0)

    const bounds = { startAt: Date.now(), endAt: Date.now() + HOUR_MS, maxRuns: 2 }
    await queue('bounded').schedule('twice', { everyMs: 1000, missed: 'all', ...bounds }, 'run', {
      attemptTimeoutMs: HOUR_MS,
    })
    await expect.poll(() => queue('bounded').counts()).toMatchObject({ queued: 1 })
    await queue('bounded').schedules.pause('twice')
    await using owner = await connect(broker.url, as('owner'))
    await owner.queue(`${half}/shared`).schedule('own', { everyMs: 24 * HOUR_MS }, 'own')
  })
}

/** Checks that a broker says the same about the queues of {@link leaveJobRows}, and goes on with them. */
export async function expectJobRows(broker: HostedBroker, left: LeftQueues): Promise<void> {
  await using mq = await today(broker.url, as(ROOT.name))
  await using owner = await today(broker.url, as('owner'))
  await using other = await today(broker.url, as('other'))
  expect(await describeQueues(broker, mq)).toMatchObject(left.queues)
  const goOn = async (half: string) => {
    const queue = (name: string) => mq.queue(`${half}/${name}`)
    const jobs = (name: string) => left.queues[`${half}/${name}`]!.jobs.map(({ id }) => queue(name).job(id))
    await queue('bounded').schedules.resume('twice')

    queue('columns').work(echo)
    expect(await Promise.all(jobs('columns').map((job) => job.result()))).toEqual(
      Object.keys(VARIANTS).map((value) => echoOf(value)),
    )
    queue('limited')
      .work(({ signal }) => once(signal, 'abort'))
      .on('dead', () => {})
    await expect(jobs('limited')[0]!.result()).rejects.toThrow('20 ms')
    const runs: string[] = []
    queue('updated').work(({ value, priority }) => runs.push(`${value} ${priority}`))
    await expect.poll(() => queue('updated').counts()).toMatchObject({ done: 2, delayed: 1 })
    expect(runs).toEqual(['draft 9', 'changed 0'])

    expect(await jobs('deaths')[0]!.logs()).toMatchObject([{ attempt: 1, text: 'dialling' }])
    expect(await nextDeath(queue('deaths'))).toBe('unheard')
    await loseWorker(broker, today, queue('interrupted'))
    await expect(jobs('interrupted')[0]!.result(), 'the second loss').rejects.toMatchObject({ code: 'JOB_DEAD' })

    await expect.poll(() => queue('bounded').schedules.list()).toMatchObject([{ nextRun: null }])
    expect(await jobsOf(mq, `${half}/bounded`)).toHaveLength(2)
    const seen = [owner, other].map((user) => user.queue(`${half}/shared`).schedules.list())
    expect(await Promise.all(seen)).toMatchObject([[{ name: 'own' }], []])
  }
  await Promise.all(HALVES.map(goOn))
}

/** Lets a job log and fail, and then takes away its second attempt. */
async function dieWithoutWorker(mq: GomqClient, name: string, value: string): Promise<void> {
  const queue = mq.queue(name, { maxAttempts: 2, retry: { delaysMs: [HOUR_MS] } })
  const worker = queue.work((job) => {
    job.log('dialling')
    return job.nack()
  })
  await worker.ready
  const job = await queue.add(value)
  await expect.poll(() => job.status()).toMatchObject({ state: 'retrying' })
  await worker.close()
  await using lowering = mq.queue(name, { maxAttempts: 1 }).work(() => {})
  await lowering.ready
  await job.runNow()
  await expect.poll(() => job.status()).toMatchObject({ state: 'dead' })
}

/** The value of the first job of whose death no worker has heard. */
async function nextDeath(queue: Queue): Promise<unknown> {
  await using worker = queue.work(() => {})
  return await new Promise((resolve) => worker.on('dead', ({ message }) => resolve(message.value)))
}

/** Cuts off a worker that runs the queue's job. */
async function loseWorker(broker: RunningBroker, connect: typeof today, queue: Queue): Promise<void> {
  const proxy = await FrameProxy.start(() => broker.tcp)
  const mq = await connect(proxy.url, as(ROOT.name))
  mq.queue(queue.name).work((job) => new Promise(() => job.progress(proxy.url)))
  await expect.poll(() => jobsOf(mq, queue.name)).toMatchObject([{ state: 'inWork', progress: proxy.url }])
  await proxy[Symbol.asyncDispose]()
  await expect.poll(() => queue.counts()).toMatchObject({ inWork: 0 })
  await mq.close({ timeoutMs: 1 }).catch(() => {})
}
