import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { setImmediate as nextTurn, setTimeout as sleep } from 'node:timers/promises'
import { pathToFileURL } from 'node:url'
import { connect } from '@gomq/client'
import { admin } from '@gomq/client/admin'
import { expect, test } from 'vitest'
import { BLACK_HOLE, FaultProxy } from '../../support/faults/fault-proxy.js'
import { embeddedBroker } from '../../support/processes/embedded-broker.js'
import { temporaryDirectory } from '../../support/temporary-directory.js'

const numbers = (length: number) => Array.from({ length }, (_, value) => value)
const jobsOf = (count: number) => numbers(count).map((value) => ({ value }))

test.each([
  { concurrency: 1, size: 0 },
  { concurrency: 8, size: 0 },
  { concurrency: 3, size: 7 },
])('one worker starts jobs in their order, at concurrency $concurrency with batches of $size', async (shape) => {
  const { concurrency, size } = shape
  await using mq = await connect((await embeddedBroker()).url)
  const queue = mq.queue<number>('q')
  // The start of a last attempt waits for the disk, and a time limit divides a batch.
  const traitsOf = (n: number) => (n % 50 === 7 ? { maxAttempts: 1 } : n % 50 === 9 ? { attemptTimeoutMs: 90_000 } : {})
  await queue.addAll(numbers(400).map((value) => ({ value, ...traitsOf(value) })))
  const started: number[] = []
  const run = async (jobs: readonly { readonly value: number }[]) => {
    for (const { value } of jobs) started.push(value)
    if (started.length > 300) worker.concurrency = 1
    if (jobs.some(({ value }) => value % 100 === 80)) await sleep(250)
    else if (started.length % 3 === 0) await nextTurn()
  }
  const worker = size
    ? queue.work(run, { concurrency, batch: { size } })
    : queue.work((job) => run([job]), { concurrency })
  await queue.whenEmpty()
  expect(started).toEqual(numbers(400))
})

test('a job does not wait for a thread that is still loading while another is free', async () => {
  await using mq = await connect((await embeddedBroker()).url)
  const file = join(temporaryDirectory(), 'handler.mjs')
  writeFileSync(
    file,
    `import { mkdirSync } from 'node:fs'
    try { mkdirSync(new URL('first', import.meta.url)) } catch { await new Promise(() => setInterval(() => {}, 1000)) }
    let count = 0
    export default () => count++`,
  )
  const jobs = await mq.queue('q').addAll(jobsOf(20))
  mq.queue('q').work(pathToFileURL(file), { concurrency: 3 })
  expect(await Promise.all(jobs.map((job) => job.result()))).toEqual(numbers(20))
})

test.each(['pause', 'postpone'] as const)('no job starts after a %s has resolved, in any worker', async (how) => {
  await using mq = await connect((await embeddedBroker()).url)
  const queue = mq.queue<number>('q')
  await queue.addAll(jobsOf(3000))
  let [isPaused, late] = [false, 0]
  for (const concurrency of [1, 4])
    queue.work(
      async (job) => {
        if (isPaused) late++
        if (job.value !== 500) return nextTurn()
        await (how === 'pause' ? queue.pause() : job.postpone(600_000, { wholeGroup: true }))
        isPaused = true
      },
      { concurrency },
    )
  await expect.poll(() => isPaused).toBe(true)
  await sleep(200)
  expect(late).toBe(0)
})

test('a plain group starts messages in their order, and none during a pause', async () => {
  await using mq = await connect((await embeddedBroker()).url)
  await Promise.all(numbers(1000).map((value) => mq.publish('t', value)))
  const started: number[] = []
  let countAtPause = 0
  mq.worker<number>('t', { group: 'g', from: 'earliest', concurrency: 4 }, async ({ value }) => {
    started.push(value)
    if (value !== 300) return nextTurn()
    await admin(mq).groups.pause('g')
    countAtPause = started.length
  })
  await expect.poll(() => countAtPause).not.toBe(0)
  await sleep(200)
  expect(started).toHaveLength(countAtPause)
  await admin(mq).groups.resume('g')
  await expect.poll(() => started).toEqual(numbers(1000))
})

test('a pause takes back the jobs that wait for a thread', async () => {
  await using mq = await connect((await embeddedBroker()).url)
  const folder = temporaryDirectory()
  writeFileSync(
    join(folder, 'handler.mjs'),
    `import { existsSync, mkdirSync } from 'node:fs'
    import { setTimeout as sleep } from 'node:timers/promises'
    const gate = async () => { while (!existsSync(new URL('open', import.meta.url))) await sleep(5) }
    try { mkdirSync(new URL('first', import.meta.url)) } catch { await gate() }
    export default (job) => gate().then(() => job.attempt)`,
  )
  const queue = mq.queue('q')
  const jobs = await queue.addAll(jobsOf(5))
  queue.work(join(folder, 'handler.mjs'), { concurrency: 3 })
  await expect.poll(() => queue.counts()).toMatchObject({ inWork: 1 })
  await queue.pause()
  writeFileSync(join(folder, 'open'), '')
  await jobs[0]!.result()
  await sleep(200)
  expect(await queue.counts()).toMatchObject({ done: 1, queued: 4 })
  await queue.resume()
  expect(await Promise.all(jobs.map((job) => job.result()))).toEqual([1, 1, 1, 1, 1])
})

test('a pause takes back a batch that is still filling, which later starts in its order', async () => {
  await using mq = await connect((await embeddedBroker()).url)
  const queue = mq.queue<number>('q')
  const started: number[] = []
  const batch = { size: 3, waitMs: 600_000 }
  await queue.work((jobs) => void started.push(...jobs.map(({ value }) => value)), { batch }).ready
  await queue.addAll(jobsOf(2))
  await sleep(100)
  await queue.pause()
  expect(await admin(mq).groups.get('$queues/q')).toMatchObject({ inWork: 0 })
  await queue.addAll([2, 3, 4, 5].map((value) => ({ value })))
  await queue.resume()
  await expect.poll(() => started.slice(0, 3)).toEqual(numbers(3))
})

test('a worker that is cut off starts nothing that it has fetched after a pause has resolved', async () => {
  const { url } = await embeddedBroker()
  await using network = await FaultProxy.start(new URL(url).host)
  await using mq = await connect(url)
  await using far = await connect(network.address)
  let [isPaused, late] = [false, 0]
  await far.queue('q').work(() => void (late += Number(isPaused)), { batch: { size: 10, waitMs: 1_800 } }).ready
  await mq.queue('q').add(1)
  await sleep(200)
  network.treat(undefined, BLACK_HOLE)
  await mq.queue('q').pause()
  isPaused = true
  await sleep(1_000)
  network.cut()
  network.heal()
  expect(late).toBe(0)
})

test('a job is removed from a batch that is still filling', async () => {
  await using mq = await connect((await embeddedBroker()).url)
  const queue = mq.queue<number>('q')
  const started: number[] = []
  const batch = { size: 3, waitMs: 600_000 }
  await queue.work((jobs) => void started.push(...jobs.map(({ value }) => value)), { batch }).ready
  const [first] = await queue.addAll(jobsOf(2))
  await sleep(100)
  await first!.remove()
  await queue.addAll([{ value: 2 }, { value: 3 }])
  await expect.poll(() => started.slice(0, 2)).toEqual([1, 2])
})

/** The options of a queue whose schema waits for `check`, and refuses 13. */
function checkedBy(check: (value: number) => unknown) {
  const validate = async (value: unknown) => {
    await check(value as number)
    return value === 13 ? { issues: [{ message: 'unlucky' }] } : { value: value as number }
  }
  return { schema: { '~standard': { version: 1, vendor: 'test', validate } } } as const
}

test.each([0, 3])('an async schema keeps the order of the starts, with batches of %i', async (size) => {
  await using mq = await connect((await embeddedBroker()).url)
  await mq.queue('q').addAll(jobsOf(60))
  const queue = mq.queue(
    'q',
    checkedBy((value) => sleep(value % 7 === 0 ? 10 : 0)),
  )
  const started: unknown[] = []
  const run = (jobs: readonly { readonly value: unknown }[]) => void started.push(...jobs.map(({ value }) => value))
  if (size > 0) queue.work(run, { concurrency: 8, batch: { size } })
  else queue.work((job) => run([job]), { concurrency: 8 })
  await queue.whenEmpty()
  expect(started).toEqual(numbers(60).filter((value) => value !== 13))
})

test("so does that of a topic's worker", async () => {
  await using mq = await connect((await embeddedBroker()).url)
  await mq.publishAll('t', numbers(12))
  const { schema } = checkedBy((value) => sleep(value % 7 === 0 ? 10 : 0))
  const started: unknown[] = []
  mq.topic('t', schema).worker({ group: 'g', from: 'earliest', concurrency: 8 }, ({ value }) => started.push(value))
  await expect.poll(() => started).toEqual(numbers(12))
})

test('a schema that hangs holds up later jobs only until its attempt ends', async () => {
  await using mq = await connect((await embeddedBroker()).url)
  const plain = mq.queue('q')
  await plain.add(0, { attemptTimeoutMs: 200, maxAttempts: 1 })
  const later = await plain.add(1)
  let answer = () => {}
  const hanging = new Promise<void>((resolve) => (answer = resolve))
  const options = checkedBy((value) => value === 0 && hanging)
  mq.queue('q', options).work(() => 'ran', { concurrency: 2 })
  expect(await later.result()).toBe('ran')
  answer()
})
