import { expect, test } from 'vitest'
import { gomqctl } from '../../support/clients/gomqctl.js'
import { gate, reaches } from '../../support/clients/job-world.js'
import { queueWorld } from '../../support/clients/queue-world.js'

const NEWEST = { unique: 'doc', replace: true }

test('while one version runs, only the newest of the later ones follows, under the id of the waiting job', async () => {
  const { mq } = await queueWorld()
  const [queue, ran, slow] = [mq.queue<number>('q'), [] as unknown[], gate()]
  queue.work(
    async ({ id, value }) => {
      ran.push([id, value])
      await slow.opened
    },
    { concurrency: 5 },
  )
  const first = await queue.add(1, NEWEST)
  await reaches(first, { state: 'inWork' })
  const [second, third] = await Promise.all([queue.add(2, NEWEST), queue.add(3, NEWEST)])
  const bulk = await queue.addAll([4, 5].map((value) => ({ value, ...NEWEST })))
  expect([second, third, ...bulk].map(({ id, isDuplicate }) => [id, isDuplicate])).toEqual(
    [false, true, true, true].map((isDuplicate) => [second.id, isDuplicate]),
  )
  expect(await second.get()).toMatchObject({ value: 5, key: 'doc' })
  slow.open()
  await second.result()
  expect(ran).toEqual([
    [first.id, 1],
    [second.id, 5],
  ])
})

test('a suspended job keeps its payload and its name, without the option exclusive', async () => {
  const { mq } = await queueWorld()
  const [queue, ended] = [mq.queue<number>('q'), [] as number[]]
  const approval = await mq.queue('approvals').add('', { delayMs: 3_600_000 })
  queue.work(async (job) => {
    if (job.value > 1 || job.checkpoint) return void ended.push(job.value)
    await mq
      .transaction()
      .suspend(job, { after: [approval], checkpoint: 'asked' })
      .commit()
  })
  await reaches(await queue.add(1, NEWEST), { state: 'blocked' })
  const later = await queue.add(2, NEWEST)
  await approval.complete(null)
  await later.result()
  expect(ended).toEqual([1, 2])
})

test('gomqctl replaces the payload of a delayed job that has no key', async () => {
  const { mq, broker } = await queueWorld()
  const queue = mq.queue<string>('q')
  const job = await queue.add('old', { unique: 'doc', delayMs: 3_600_000 })
  await gomqctl({ tcp: broker.url }, ['jobs', 'add', '--queue', 'q', '--unique', 'doc', '--replace', 'new'])
  await job.runNow()
  queue.work(({ id, value, key }) => [id, value, key ?? null])
  expect(await job.result()).toEqual([job.id, 'new', null])
})

test('a stream of new payloads holds up neither its own job nor the others', async () => {
  const { mq } = await queueWorld()
  const [queue, kinds] = [mq.queue<string>('q'), new Set<string>()]
  await queue.addAll(Array.from({ length: 2_000 }, () => ({ value: 'plain' })))
  const stream = async () => {
    while (!kinds.has('newest')) await queue.add('newest', NEWEST)
  }
  queue.work(({ value }) => void kinds.add(value))
  await Promise.all([stream(), stream(), stream()])
  expect([...kinds]).toEqual(['plain', 'newest'])
})

test.for([{ uniqueWhile: 'open' }, { ttlMs: 1_000 }, { after: [] }, { maxWaitMs: 1_000 }] as const)(
  'replace with unique refuses %o',
  async (more) => {
    const { mq } = await queueWorld()
    await expect(mq.queue('q').add(1, { ...NEWEST, ...more })).rejects.toMatchObject({ code: 'INVALID_ARGUMENT' })
  },
)
