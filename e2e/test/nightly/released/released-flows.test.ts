import { expect, test } from 'vitest'
import { reaches } from '../../support/clients/job-world.js'
import { addUser, ROOT } from '../../support/clients/users.js'
import { BrokerProcess } from '../../support/processes/broker-process.js'
import { Release } from '../../support/released/release.js'

const HOUR_MS = 3_600_000

test.for([
  ['kill', {}],
  ['stop', { tenants: {} }],
] as const)('release 0.7.0 runs parents once that died behind a backlog; after a %s', async ([end, settings]) => {
  using release = new Release('0.7.0')
  await using broker = await BrokerProcess.start()
  await addUser(broker.httpUrl, { ...ROOT, administer: ['#'] })
  const password = await addUser(
    broker.httpUrl,
    { name: 'app', publish: ['q', 'children'], subscribe: ['q', 'children'] },
    ROOT,
  )
  await using mq = await (await release.client()).connect(broker.url, { username: 'app', password })
  const queue = mq.queue<string>('q', settings)
  const child = await mq.queue('children').add('bad')
  const failing = mq.queue('children').work((job) => job.fail('no'))
  await reaches(child, { state: 'dead' })
  await failing.close()
  const traits = { key: 'k', kind: 'report', tenant: 'acme' }
  await queue.add('backlog', traits)
  const deadParent = async (value: string, more = {}) => {
    const job = await queue.add(value, { ...traits, after: [child], onChildFailure: 'fail', ...more })
    await reaches(job, { state: 'dead' })
    return job
  }
  const [before, delayed] = [await deadParent('retried before'), await deadParent('delayed', { delayMs: HOUR_MS })]
  const [after, left] = [await deadParent('retried after'), await deadParent('left')]
  for (const job of [child, before, delayed]) await job.retry()

  await broker[end]()
  await broker.restart({ main: release.broker, args: ['--mqtt', 'off'] })
  await after.retry()
  mq.queue('children').work(() => {})
  await reaches(before, { state: 'queued' })
  const ran: string[] = []
  queue.work(({ value, kind, tenant }) => ran.push(`${tenant} ${kind} ${value}`), { concurrency: 10 })
  for (const job of [before, after, await queue.add('last', traits)]) await job.result()
  expect(ran.sort()).toEqual(
    ['backlog', 'last', 'retried after', 'retried before'].map((each) => `acme report ${each}`),
  )
  expect(await delayed.status()).toMatchObject({ state: 'delayed' })
  expect(await left.get()).toMatchObject({ state: 'dead', value: 'left', error: `its child ${child.id} is dead` })
})

test('a parent that release 0.7.0 has published dies at its turn, and runs once if it is retried first', async () => {
  using release = new Release('0.7.0')
  await using old = await BrokerProcess.start({ main: release.broker, args: ['--mqtt', 'off'] })
  const { connect } = await release.client()
  await using earlier = await connect(old.url)
  const child = await earlier.queue('children').add('bad')
  earlier.queue('children').work((job) => job.fail('no'))
  const parent = await earlier.queue('q').add('parent', { after: [child], onChildFailure: 'fail' })
  // The answer to an update waits until the job is published.
  await reaches(parent, { state: 'queued' })
  await parent.update({ value: 'published' })
  await earlier.close()
  await old.stop()

  await using broker = await BrokerProcess.start({ dataDirectory: old.dataDirectory })
  await using mq = await connect(broker.url)
  const [queue, ran] = [mq.queue('q'), [] as unknown[]]
  await queue.add('later')
  expect(await queue.job(parent.id).status()).toMatchObject({ state: 'queued' })
  queue.work(({ value }) => ran.push(value))
  await reaches(queue.job(parent.id), { state: 'dead' })
  await queue.job(parent.id).retry()
  await reaches(queue.job(parent.id), { state: 'dead' })
  for (const name of ['q', 'children']) expect(await mq.queue(name).retry()).toBe(1)
  mq.queue('children').work(() => {})
  await queue.whenEmpty()
  expect(ran.sort()).toEqual(['later', 'published'])
})
