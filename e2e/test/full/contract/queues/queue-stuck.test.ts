import { connect, type GomqClient } from '@gomq/client'
import { admin } from '@gomq/client/admin'
import { expect, onTestFinished, test } from 'vitest'
import { gomqctl } from '../../../support/clients/gomqctl.js'
import { gate, reaches } from '../../../support/clients/job-world.js'
import { queueWorld } from '../../../support/clients/queue-world.js'
import { ROOT } from '../../../support/clients/users.js'
import { embeddedBroker } from '../../../support/processes/embedded-broker.js'

const HOUR_MS = 3_600_000
const rate = { count: 1, perMs: HOUR_MS }

interface Way {
  /** What the second job waits for, while the first hangs. */
  readonly text: string
  readonly settings?: Parameters<GomqClient['queue']>[1]
  readonly job?: object
  readonly concurrency?: number
  readonly command?: string
  /** Whether the advised command lets the job run. The others show the first job. */
  readonly mends?: true
}

const WAYS: readonly Way[] = [
  { text: 'a busy worker', concurrency: 1 },
  { text: 'another job with the same key', job: { key: 'k' } },
  { text: 'another job with the same unique name', job: { unique: 'u', uniqueWhile: 'waiting' } },
  { text: 'the end of the pause of the queue', command: 'queues pause q', mends: true },
  {
    text: 'the end of the pause of tenant acme',
    settings: { tenants: {} },
    command: 'queues set-tenant q acme --pause',
    mends: true,
  },
  { text: 'the limit on running jobs of the queue', settings: { inWorkMax: 1 }, mends: true },
  { text: 'the limit on running jobs of tenant acme', settings: { tenants: { inWorkMax: 1 } }, mends: true },
  { text: 'the rate limit of the queue', settings: { rate }, mends: true },
  { text: 'the rate limit of tenant acme', settings: { tenants: { rate } }, mends: true },
]

async function world() {
  const { broker, mq } = await queueWorld()
  const ctl = (line: string, isTerminal = false) => gomqctl({ tcp: broker.url }, line.split(' '), { isTerminal })
  return { broker, mq, ctl }
}

test.for(WAYS)('one command says that a job waits for $text, and its advice works', async (way) => {
  const { mq, ctl } = await world()
  const [queue, hang] = [mq.queue('q', way.settings), gate()]
  onTestFinished(hang.open)
  queue.work(({ value }) => (value === 1 ? hang.opened : 'ran'), { concurrency: way.concurrency ?? 5 })
  const first = await queue.add(1, { tenant: 'acme', ...way.job })
  await reaches(first, { state: 'inWork' })
  if (way.command) await ctl(way.command)
  const second = await queue.add(2, { tenant: 'acme', ...way.job })

  await expect.poll(async () => (await ctl('queues why q')).stdout).toMatch(new RegExp(`^1 job waits for ${way.text}`))
  await expect.poll(async () => (await ctl('queues why q', true)).stdout).toMatch(/^1 job is running/m)
  const { stdout } = await ctl(`why ${second.id}`)
  expect(stdout).toMatch(`waits for ${way.text}`)
  const advised = await ctl(/: gomqctl (.*)/.exec(stdout)![1]!.replaceAll("'", '').replace(' N', ' 100'))
  expect(advised).toMatchObject({ code: 0 })
  if (way.mends) expect(await second.result()).toBe('ran')
  else expect(advised.stdout).toMatch(first.id)
})

test('jobs without a worker come before those that wait as planned', async () => {
  const { mq, ctl } = await world()
  const queue = mq.queue('emails')
  const child = await queue.add(1, { delayMs: HOUR_MS })
  const parent = await queue.add(2, { after: [child] })
  await queue.addAll([{ value: 3 }, { value: 4 }])
  expect((await ctl('queues why emails')).stdout).toMatch(/^2 jobs wait for a worker to connect.*a delay.*children/s)
  expect((await ctl('queues why emails')).stdout).toMatch(`gomqctl jobs list --parent ${parent.id}`)
  expect((await ctl(`why ${child.id}`)).stdout).toMatch(`gomqctl jobs run ${child.id}`)
  expect((await ctl('queues', true)).stdout).toMatch(/^NAME .*\nemails +no worker .*\n$/)
  expect((await ctl('jobs list --queue emails', true)).stdout).toMatch(/^(.*\n){3}(.* no worker .*\n){2}$/)
  for (const line of ['queues why', 'jobs list --queue', 'jobs counts --queue', 'jobs retry --state dead --queue'])
    expect((await ctl(`${line} emials`)).stderr).toMatch('no queue has the name "emials"; did you mean emails?')
  expect((await ctl('queues why clips')).stderr).toMatch('"clips"; a queue of another cluster is not known here')
})

test('a retry is a trouble only once it is overdue', async () => {
  const { broker, mq } = await world()
  const [queue, hang] = [mq.queue('q', { inWorkMax: 1, retry: { delaysMs: [HOUR_MS / 3] } }), gate()]
  onTestFinished(hang.open)
  queue.work(({ value }) => (value === 1 ? Promise.reject(new Error('down')) : hang.opened))
  await reaches(await queue.add(1), { state: 'retrying' })
  await reaches(await queue.add(2), { state: 'inWork' })
  const troubles = async () => (await admin(mq).cluster.troubles()).troubles.map(({ text }) => text)
  await broker.moveClock(HOUR_MS / 6)
  expect(await troubles()).toEqual([])
  await broker.moveClock(HOUR_MS / 2)
  expect(await troubles()).toEqual([
    'The queue q is behind: its oldest job has waited for 20m, and waits for the limit on running jobs of the queue.',
  ])
  expect((await admin(mq).groups.get('$queues/q')).lagSec).toBeGreaterThanOrEqual(1200)
})

test('a monitor learns no tenant, id or error, and a reader no worker', async () => {
  const { url } = await embeddedBroker()
  await admin(url).users.add(ROOT.name, {
    password: ROOT.password,
    administer: ['#'],
    publish: ['#'],
    subscribe: ['#'],
  })
  const mq = await connect(url, { username: ROOT.name, password: ROOT.password, clientId: 'mailer' })
  onTestFinished(() => mq.close({ timeoutMs: 100 }))
  const queue = mq.queue('q', { tenants: { inWorkMax: 1 }, retry: { delaysMs: [HOUR_MS] } })
  const failing = await queue.add(0)
  const [first] = await queue.addAll([1, 2].map((value) => ({ value, tenant: 'acme' })))
  queue.work(({ value }) => (value === 0 ? Promise.reject(new Error('no mailbox')) : gate().opened), { concurrency: 2 })
  await reaches(failing, { state: 'retrying' })
  await reaches(first!, { state: 'inWork' })
  const seenBy = async (username: string, permissions: object) => {
    const { password } = await admin(mq).users.add(username, permissions)
    const { waits } = await admin(url, { username, password: password! }).groups.get('$queues/q')
    return ['acme', first!.id, 'mailer', 'no mailbox'].map((text) => JSON.stringify(waits).includes(text))
  }
  expect((await admin(mq).groups.get('$queues/q')).waits!.find(({ reason }) => reason === 'running')!.worker).toMatch(
    /^mailer on .+, pid \d+$/,
  )
  expect(await seenBy('watcher', { roles: ['monitor'] })).toEqual([false, false, true, false])
  expect(await seenBy('reader', { subscribe: ['q'] })).toEqual([true, true, false, true])
})

test('on a terminal, why speaks of the job and not of the group behind its queue', async () => {
  const { mq, ctl } = await world()
  const queue = mq.queue('sms', { maxAttempts: 1 })
  const job = await queue.add(1)
  const why = async () => (await ctl(`why ${job.id}`, true)).stdout
  expect(await why()).toMatch(/^job \w+ of queue sms: queued(?!.*group)/s)
  queue.work(() => Promise.reject(new Error('down')))
  await reaches(job, { state: 'dead' })
  expect(await why()).toMatch(/^job \w+ of queue sms: dead(?!.*group \$queues).*gomqctl jobs retry/s)
})

test('on a terminal, why counts and names the children of a suspended job', async () => {
  const { mq, ctl } = await world()
  const [queue, pages] = [mq.queue('documents'), mq.queue('pages')]
  const [job, open, done] = [await queue.add(1), await pages.add(2), await pages.add(3)]
  await done.complete()
  queue.work((own) => own.suspend({ after: [open, done] }))
  await reaches(job, { state: 'blocked' })
  const { stdout } = await ctl(`why ${job.id}`, true)
  for (const line of ['children: 1 queued, 1 done', `${open.id} queued: 2`, `${done.id} done: 3`])
    expect(stdout).toContain(line)
})

test('the lag of a group has the age of the oldest message behind a key, not of the one that holds it', async () => {
  const { broker, mq } = await world()
  const options = { group: 'g', orderBy: 'key', retry: { delaysMs: [9 * HOUR_MS] } } as const
  await mq.worker('t', options, () => Promise.reject(new Error('down'))).ready
  for (const lag of [0, 1, 2]) {
    await mq.publish('t', lag, { key: 'k' })
    await expect.poll(() => admin(mq).groups.get('g')).toMatchObject({ waiting: 1, lag })
    await broker.moveClock(HOUR_MS)
    expect(Math.round((await admin(mq).groups.get('g')).lagSec / 3600)).toBe(lag)
  }
})

test.for([
  { concurrency: 1, settings: {} },
  { concurrency: 5, settings: { inWorkMax: 1 } },
  { concurrency: 5, settings: { tenants: { inWorkMax: 1 } } },
])('a job names the cancelled handler that still has its slot: %j', async ({ concurrency, settings }) => {
  const { mq, ctl } = await world()
  const [queue, hang] = [mq.queue('q', settings), gate()]
  onTestFinished(hang.open)
  queue.work(() => hang.opened, { concurrency })
  const hung = await queue.add(1, { tenant: 'acme' })
  await reaches(hung, { state: 'inWork' })
  await queue.add(2, { tenant: 'acme' })
  await hung.cancel()
  await expect
    .poll(async () => (await ctl('queues why q')).stdout)
    .toMatch(new RegExp(`^1 job waits for the handler of a cancelled job.*gomqctl jobs show ${hung.id}`, 's'))
})
