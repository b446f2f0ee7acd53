import { readdirSync } from 'node:fs'
import { type GomqClient, type QueueJob, type QueueJobOptions, connect as today } from '@gomq/client'
import { admin } from '@gomq/client/admin'
import { expect } from 'vitest'
import { authorizationOf, ROOT } from '../clients/users.js'
import type { BrokerProcess } from '../processes/broker-process.js'
import type { HostedBroker, RunningBroker } from './hosted-broker.js'
import {
  echo,
  echoOf,
  HOUR_MS,
  jobsOf,
  leaveWaitingJobs,
  SETTINGS,
  VARIANTS,
  workOffWaitingJobs,
} from './queue-jobs.js'

/** The broker writes one snapshot, between the {@link HALVES}. */
export const QUEUES_ARGS: readonly string[] = ['--snapshot-interval-bytes', '512KiB']
/** The first half is in a snapshot, and the second in the log behind it. */
export const HALVES = ['early', 'late'] as const

/** The queues that have each of the {@link VARIANTS}, with the state in which these are left. */
const STATES = {
  ...{ queued: 'queued', paused: 'queued', delayed: 'delayed', released: 'queued', parent: 'blocked' },
  ...{ running: 'inWork', failed: 'retrying', postponed: 'delayed', retried: 'queued' },
  ...{ done: 'done', dead: 'dead', cancelled: 'cancelled' },
}
type Name = keyof typeof STATES
const NAMES = Object.keys(STATES) as Name[]
const VALUES = Object.keys(VARIANTS)

/** The state that {@link leaveQueues} created. */
export interface LeftQueues {
  /** Wall-clock time of the broker that wrote the data. */
  readonly writtenAtMs: number
  /** What that broker said about each queue. */
  readonly queues: Readonly<Record<string, { readonly jobs: readonly { readonly id: string }[] }>>
}

/**
 * Creates what came with feature level 5: queues, with jobs in every state and with every trait. Then kills the broker.
 * @param connect     from the release that writes the data
 * @param beforeKill  runs while the workers still hold their jobs
 */
export async function leaveQueues(
  broker: BrokerProcess,
  connect: typeof today,
  beforeKill: () => Promise<void>,
): Promise<LeftQueues> {
  const mq = await connect(broker.url)
  return leaveHalves(broker, mq, beforeKill, (half) => leaveHalf(mq, half))
}

/** Calls `leave` for each of the {@link HALVES}. Then kills the broker, and closes the client. */
export async function leaveHalves(
  broker: BrokerProcess,
  mq: GomqClient,
  beforeKill: () => Promise<void>,
  leave: (half: string) => Promise<void>,
): Promise<LeftQueues> {
  const snapshots = () =>
    readdirSync(broker.dataDirectory, { recursive: true }).filter((name) => `${name}`.endsWith('.snapshot'))
  await leave('early')
  expect(snapshots()).toEqual([])
  await mq.publish('padding', '.'.repeat(600_000))
  await expect.poll(snapshots).toHaveLength(1)
  const between = snapshots()
  await leave('late')
  await beforeKill()
  const left = { queues: await describeQueues(broker, mq), writtenAtMs: Date.now() }
  await broker.kill()
  expect(snapshots()).toEqual(between)
  await mq.close({ timeoutMs: 1 }).catch(() => {})
  return left
}

async function leaveHalf(mq: GomqClient, half: string): Promise<void> {
  const queue = (name: string) => mq.queue(`${half}/${name}`, SETTINGS)
  const add = (name: Name, more: QueueJobOptions = {}) =>
    queue(name).addAll(VALUES.map((value) => ({ value, ...VARIANTS[value], ...more })))
  const reach = (name: Name, state = STATES[name]) =>
    expect.poll(() => queue(name).counts(), { message: name }).toMatchObject({ [state]: VALUES.length })
  const work = async (name: Name, handler: (job: QueueJob) => unknown, state?: string) => {
    const jobs = await add(name)
    const withProgress = (job: QueueJob) => {
      job.progress({ percent: 40 })
      return handler(job)
    }
    const worker = queue(name).work(withProgress, { concurrency: VALUES.length })
    await reach(name, state)
    if (name !== 'running') await worker.close()
    return jobs
  }
  const busy = () =>
    Promise.reject(Object.assign(new Error('busy', { cause: 'no line' }), { code: 'E_BUSY', stack: 'at dial' }))
  await work('running', () => new Promise(() => {}))
  await work('failed', busy)
  await work('postponed', (job) => job.postpone(HOUR_MS))
  for (const job of await work('retried', (each) => each.fail('not yet'), 'dead')) await job.retry()
  const cancelled = await add('cancelled')
  for (const job of cancelled) await job.cancel()
  const children = [
    await work('done', echo),
    await work('dead', (job) => job.fail('no such customer')),
    cancelled,
    await add('queued'),
  ]
  await add('parent', { after: children.map((jobs) => jobs[1]!), onChildFailure: 'run' })
  await add('delayed', { delayMs: HOUR_MS })
  await add('released', { delayMs: 1 })
  await add('paused')
  await queue('paused').pause()
  await (await queue('queued').add('removed')).remove()
  for (const name of NAMES) await reach(name)
  await queue('running').add('successor', { unique: 'one', uniqueWhile: 'waiting' })

  const brief = queue('brief').work(() => 'soon forgotten')
  await (await queue('brief').add('brief', { keepMs: HOUR_MS })).result()
  await brief.close()
  for (const tenant of ['stopped', 'free']) await queue('tenants').add(tenant, { tenant })
  await queue('tenants').setTenant('stopped', { isPaused: true, inWorkMax: 2, rate: { count: 5, perMs: 1000 } })
  const scheduled = queue('scheduled')
  await scheduled.schedule('hourly', { everyMs: HOUR_MS }, 'hourly', { kind: 'digest', tenant: 'acme', priority: 3 })
  await scheduled.schedule('resting', { cron: '* * * * *', timeZone: 'Asia/Tokyo', skipWhileOpen: true }, 'resting')
  await scheduled.schedules.run('resting')
  await scheduled.schedules.pause('resting')
  await leaveWaitingJobs(half, (name, value, options) => mq.queue(name, SETTINGS).add(value, options))
}

/** All that a broker says about its queues, as JSON. */
export async function describeQueues({ httpUrl }: RunningBroker, mq: GomqClient): Promise<LeftQueues['queues']> {
  type Listed = { items: { name: string; isPaused: boolean; [setting: string]: unknown }[] }
  const headers = { authorization: authorizationOf(ROOT) }
  const { items } = (await (await fetch(`${httpUrl}/v1/groups`, { headers })).json()) as Listed
  const queues = items.filter(({ name }) => name.startsWith('$queues/'))
  const described = queues.map(async ({ name: group, isPaused, ...fields }) => {
    const settings = Object.fromEntries([...Object.keys(SETTINGS), 'maxInterruptions'].map((key) => [key, fields[key]]))
    const name = group.replace('$queues/', '')
    const queue = mq.queue(name)
    // The progress of an attempt is stored at its end.
    const jobs = (await jobsOf(mq, name)).map((job) => (job.state === 'inWork' ? { ...job, progress: undefined } : job))
    const schedules = (await queue.schedules.list()).map(({ topic: _, ...schedule }) => schedule)
    const stopped = settings['tenants'] && (await queue.tenants()).find((tenant) => tenant.name === 'stopped')
    return [name, { settings, isPaused, jobs, schedules, stopped, counts: await queue.counts() }]
  })
  return JSON.parse(JSON.stringify(Object.fromEntries(await Promise.all(described))))
}

/**
 * Checks that a broker, started soon after the data was written, says the same about the queues as the broker of
 * {@link leaveQueues}. Then restarts it three hours later, and works them off.
 */
export async function expectQueues(broker: HostedBroker, left: LeftQueues): Promise<void> {
  await using mq = await today(broker.url)
  expect(await describeQueues(broker, mq)).toMatchObject(left.queues)
  const again = HALVES.flatMap((half) =>
    NAMES.map(async (name) => {
      const queue = mq.queue(`${half}/${name}`)
      const [, named, deduped] = left.queues[queue.name]!.jobs
      const idOf = async (value: string) => (await queue.add('again', VARIANTS[value])).id
      if (name !== 'cancelled') expect(await idOf('deduped'), queue.name).toBe(deduped!.id)
      if (name === 'running') return
      const hasEnded = ['done', 'dead', 'cancelled'].includes(name)
      expect(hasEnded ? (await queue.find('one').status()).id : await idOf('named'), queue.name).toBe(named!.id)
    }),
  )
  await Promise.all(again)
  // From 0.6.0 on the log names the workers, and each start waits this long for those that are missing.
  for (const half of HALVES) await admin(mq).groups.set(`$queues/${half}/running`, { ackTimeoutMs: 2000 })
  await broker.restart({ writtenAtMs: left.writtenAtMs + 3 * HOUR_MS })
  await Promise.all(HALVES.map((half) => workOffHalf(mq, half, left)))
}

async function workOffHalf(mq: GomqClient, half: string, left: LeftQueues): Promise<void> {
  const queue = (name: string) => mq.queue(`${half}/${name}`)
  const jobs = (name: string) => left.queues[`${half}/${name}`]!.jobs.map(({ id }) => queue(name).job(id))
  const endsOf = (name: string) => Promise.all(jobs(name).map((job) => job.result().catch(({ code }) => code)))
  const echoes = (attempt = 1, children: string[] = []) => VALUES.map((value) => echoOf(value, attempt, children))
  const runs: string[] = []
  for (const name of [...NAMES, 'tenants', 'scheduled'])
    queue(name).work((job) => {
      runs.push(`${name} ${job.value}`)
      return echo(job)
    })
  await workOffWaitingJobs(mq, half)
  for (const name of ['queued', 'delayed', 'released', 'postponed', 'retried', 'done'])
    expect(await endsOf(name), name).toEqual(echoes())
  expect(await endsOf('failed')).toEqual(echoes(2))
  // An attempt that the crash of the broker has ended may count.
  expect(await endsOf('running')).toEqual([
    ...VALUES.map((value) => echoOf(value, expect.toBeOneOf([1, 2]))),
    echoOf('successor'),
  ])
  expect(await endsOf('parent')).toEqual(echoes(1, ['done', 'dead', 'cancelled', 'done']))
  expect(await endsOf('dead')).toEqual(VALUES.map(() => 'JOB_DEAD'))
  expect(await endsOf('cancelled')).toEqual(VALUES.map(() => 'JOB_CANCELLED'))
  await expect.poll(() => endsOf('brief')).toEqual(['NO_SUCH_JOB'])
  await expect
    .poll(() => jobsOf(mq, `${half}/scheduled`))
    .toMatchObject([
      { result: { value: 'resting' } },
      { result: { value: 'hourly', kind: 'digest', tenant: 'acme', priority: 3 } },
    ])
  await jobs('tenants')[1]!.result()
  expect(runs.filter((run) => /paused|stopped|dead/.test(run))).toEqual([])

  await queue('paused').resume()
  await queue('tenants').setTenant('stopped', { isPaused: false })
  for (const job of jobs('dead')) await job.retry()
  for (const name of ['paused', 'dead']) expect(await endsOf(name), name).toEqual(echoes())
  await endsOf('tenants')
  const open = NAMES.filter((name) => name !== 'done' && name !== 'cancelled')
  const others = ['running successor', 'scheduled hourly', 'scheduled resting', 'tenants free', 'tenants stopped']
  expect(runs.sort(), 'each job runs once').toEqual(
    [...open.flatMap((name) => VALUES.map((value) => `${name} ${value}`)), ...others].sort(),
  )
}
