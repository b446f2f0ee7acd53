import { getEventListeners } from 'node:events'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import type { Job, Queue, QueueJob } from '@gomq/client'
import { SimDisk } from '@gomq/storage/testing'
import { expect, onTestFinished, test, vi } from 'vitest'
import { allOf, gate, reaches } from '../../support/clients/job-world.js'
import { queueWorld } from '../../support/clients/queue-world.js'
import { temporaryDirectory } from '../../support/temporary-directory.js'

const retry = { delaysMs: [0] }

/** What the reader of the manual ends with, and the code of its error. */
async function textOf(job: Job, after?: string): Promise<string> {
  let text = ''
  try {
    for await (const item of job.output<string>({ after })) text = item.type === 'reset' ? '' : text + item.value
    return text
  } catch (error) {
    return `${text} ${Object(error).code}`
  }
}

test.for(['function', 'thread', 'batch'])('a %s goes on from its checkpoint, also without awaiting', async (how) => {
  const queue = (await queueWorld()).mq.queue('q', { retry })
  const path = join(temporaryDirectory(), 'handler.mjs')
  writeFileSync(
    path,
    `export default async (job) => {
      if (job.checkpoint) return void job.write('d')
      await Promise.all([job.write('a'), job.write('b'), job.saveCheckpoint(1), job.write('c')])
      throw new Error('failed')
    }`,
  )
  const handler = (await import(path)).default
  const jobs = await queue.addAll([{ value: 1 }, { value: 2 }])
  const worker =
    how === 'batch'
      ? queue.work((batch) => Promise.all(batch.map(handler)), { batch: { size: 2 } })
      : queue.work(how === 'thread' ? path : handler)
  worker.on('failed', () => {})
  expect(await Promise.all(jobs.map((job) => textOf(job)))).toEqual(['abd', 'abd'])
})

test.for(['return', 'ack', 'transaction', 'fail'])(
  'an outcome by %s follows all chunks, across a crash',
  async (how) => {
    const { mq, broker } = await queueWorld()
    const [queue, crashed, long] = [mq.queue('q', { retry }), gate(), 'x'.repeat(200_000)]
    queue.work(async (job: QueueJob<unknown, number, string>) => {
      await job.write(`${job.attempt}`)
      await crashed.opened
      for (const chunk of [long, long, 'z']) void job.write(chunk)
      if (how === 'transaction') await mq.transaction().ack(job).commit()
      else if (how === 'ack' || how === 'fail') void job[how]()
    })
    const job = await queue.add(1)
    const text = textOf(job)
    await job.output().next()
    await broker.crash()
    crashed.open()
    await broker.start()
    expect((await text).replaceAll(long, 'x')).toBe(how === 'fail' ? '1xxz JOB_DEAD' : '1xxz')
  },
)

test('a chunk that is not stored fails its attempt, even if the handler ignores that', async () => {
  const { mq } = await queueWorld({ options: { 'job-output-bytes-max': '1KiB' } })
  const queue = mq.queue('q', { maxAttempts: 1 })
  const worker = queue.work((job) => {
    void job.write(job.value === 'odd' ? Symbol() : 'x'.repeat(1000))
    if (job.value === 'acks') void job.ack()
  })
  worker.on('dead', () => {})
  for (const value of ['returns', 'acks', 'odd'])
    await expect((await queue.add(value)).result()).rejects.toThrow(
      value === 'odd' ? /chunk/ : /--job-output-bytes-max/,
    )
})

/** Starts a worker of this kind, whose handler has this body. */
async function workAs(how: string, queue: Queue, body: string) {
  const path = join(temporaryDirectory(), 'handler.mjs')
  writeFileSync(path, `export default async (job) => { ${body} }`)
  const handler = (await import(path)).default
  return how === 'batch'
    ? queue.work((batch) => Promise.all(batch.map(handler)).then(() => {}), { batch: { size: 5, waitMs: 10 } })
    : queue.work(how === 'thread' ? path : handler)
}

/** What a handler may make of a refused chunk. It fails once if its value says so. */
const WRITER = `
  if (job.value.failsOnce && job.attempt === 1) throw new Error('down')
  void job.write('x'.repeat(1000))
  if (job.value.ends === 'acks') await job.ack()
  if (job.value.ends === 'saves') await job.saveCheckpoint(1)
  if (job.value.ends === 'hides') await job.saveCheckpoint(1).catch(() => Promise.reject(new Error('no answer')))`
const ENDS = ['returns', 'acks', 'saves', 'hides']

test.for(['function', 'thread', 'batch'])('output above the limit makes the job of a %s dead at once', async (how) => {
  const queue = (await queueWorld({ options: { 'job-output-bytes-max': '1KiB' } })).mq.queue('q', { retry })
  const jobs = await queue.addAll(ENDS.map((ends) => ({ value: { ends } })))
  const deaths: unknown[] = []
  ;(await workAs(how, queue, WRITER)).on('dead', (event) => deaths.push(event))
  for (const job of jobs) {
    await expect(job.result()).rejects.toThrow(/--job-output-bytes-max/)
    expect(await job.status()).toMatchObject({ state: 'dead', attempt: 1 })
  }
  await expect.poll(() => deaths).toHaveLength(ENDS.length)
})

test.for(['function', 'thread', 'batch'])('a full disk costs a %s no attempt, not even the last', async (how) => {
  const { mq, broker } = await queueWorld()
  const queue = mq.queue('q', { retry, maxAttempts: 2 })
  const plain = await queue.addAll(Array(8).fill({ value: 'plain' }))
  const jobs = await queue.addAll(
    ENDS.flatMap((ends) => [false, true].map((failsOnce) => ({ value: { ends, failsOnce } }))),
  )
  const full = vi.spyOn(SimDisk.prototype, 'freeBytes').mockReturnValue(1000)
  onTestFinished(() => full.mockRestore())
  await broker.crash()
  await broker.start()
  // After some plain jobs, the kind is not held back, and each job meets the refusal.
  const first = queue.work(({ id }) => void (id === plain.at(-1)!.id && first.close()))
  await plain.at(-1)!.result()
  const deaths: unknown[] = []
  ;(await workAs(how, queue, WRITER)).on('dead', (event) => deaths.push(event))
  const countOf = async (state: 'delayed' | 'retrying') => (await allOf(queue.jobs({ states: [state] }))).length
  await expect.poll(() => Promise.all([countOf('delayed'), countOf('retrying')])).toEqual([4, 4])
  full.mockRestore()
  await Promise.all(jobs.map((job) => job.result()))
  expect(deaths).toEqual([])
})

test.for(['function', 'thread', 'batch'])('a %s writes into the reserve of a full disk', async (how) => {
  const { mq, broker } = await queueWorld()
  const queue = mq.queue('q', { maxAttempts: 1 })
  const job = await queue.add({ ends: 'returns' })
  const full = vi.spyOn(SimDisk.prototype, 'freeBytes').mockReturnValue(200 * 2 ** 20)
  onTestFinished(() => full.mockRestore())
  await broker.crash()
  await broker.start()
  await workAs(how, queue, WRITER)
  expect(await textOf(job)).toBe('x'.repeat(1000))
  await expect(queue.add('more')).rejects.toMatchObject({ code: 'DISK_FULL' })
})

test('a request that times out on a full disk costs its handler no attempt', async () => {
  const { mq, broker } = await queueWorld()
  const queue = mq.queue('q', { retry, maxAttempts: 2 })
  const job = await queue.add(1)
  const full = vi.spyOn(SimDisk.prototype, 'freeBytes').mockReturnValue(200 * 2 ** 20)
  onTestFinished(() => full.mockRestore())
  await broker.crash()
  await broker.start()
  await expect(mq.publish('a', 1, { qos: 1, timeoutMs: 2_000 })).rejects.toMatchObject({ code: 'DISK_FULL' })
  queue.work(() => mq.request('a', 1, { timeoutMs: 200 }))
  await reaches(job, { state: 'delayed', attempt: 0 })
})

test('a reader resumes, aborts and hears of a cancellation, after which a write rejects', async () => {
  const queue = (await queueWorld()).mq.queue('q')
  const running = new Promise<QueueJob>((resolve) =>
    queue.work((own) => {
      resolve(own)
      return new Promise((end) => own.signal.addEventListener('abort', end))
    }),
  )
  const job = await queue.add(1)
  const own = await running
  await Promise.all([own.write('a'), own.write('b')])
  const stop = new AbortController()
  const items = job.output({ signal: stop.signal })
  const { cursor } = (await items.next()).value!
  stop.abort()
  await expect(items.next()).rejects.toMatchObject({ code: 'ABORTED' })
  await job.cancel()
  expect([await textOf(job, cursor), await textOf(job, 'x')]).toEqual(['b JOB_CANCELLED', ' INVALID_ARGUMENT'])
  await expect.poll(() => own.signal.aborted).toBe(true)
  await expect(own.write('c')).rejects.toMatchObject({ code: 'JOB_CANCELLED' })
})

test('a program can still assign write and output', async () => {
  const queue = (await queueWorld()).mq.queue('q')
  queue.work((job) => Object.assign(job, { write: 1, output: 2 }).write)
  const job = await queue.add(1)
  expect([await allOf(job.output()), await job.result(), Object.assign(job, { output: 3 }).output]).toEqual([[], 1, 3])
})

test('an emoji may be split between chunks, and undefined writes nothing', async () => {
  const queue = (await queueWorld()).mq.queue('q', { maxAttempts: 1 })
  queue.work((job) => Promise.all([...'a😀b'.split(''), undefined].map((chunk) => job.write(chunk))).then(() => {}))
  expect(await textOf(await queue.add(1))).toBe('a😀b')
})

/** Starts the jobs of a queue, which run until the test ends. */
async function runningJobs(queue: Queue, count: number) {
  const [running, ended] = [[] as QueueJob[], gate()]
  onTestFinished(() => ended.open())
  queue.work(
    (own) => {
      running.push(own)
      return ended.opened
    },
    { concurrency: count },
  )
  const jobs = await queue.addAll(Array.from({ length: count }, (_, value) => ({ value })))
  await expect.poll(() => running.length).toBe(count)
  return { jobs, running }
}

test('the writes of one turn take one packet, and their readers none', async () => {
  const { mq, broker } = await queueWorld({ http: true })
  const { jobs, running } = await runningJobs(mq.queue('q'), 50)
  const readers = jobs.map((job) => job.output())
  const received = async () =>
    Number(/^gomq_received_packets_total (\d+)/m.exec(await (await fetch(`${broker.httpUrl}/metrics`)).text())![1])
  const costs: number[] = []
  // The questions and pings add to some rounds, but not to all.
  for (let round = 0; round < 10; round++) {
    const before = await received()
    for (const own of running) setImmediate(() => own.write(round))
    for (const reader of readers) expect((await reader.next()).value).toMatchObject({ value: round })
    costs.push((await received()) - before)
  }
  expect(Math.min(...costs)).toBe(1)
})

test.for(['break', 'signal', 'page'])('a reader that leaves by %s frees its wait at once', async (how) => {
  const { mq } = await queueWorld({ options: { 'job-waits-max': '1' } })
  const {
    jobs: [job],
    running: [own],
  } = await runningJobs(mq.queue('q'), 1)
  await own!.write('a')
  const stop = new AbortController()
  const items = job!.output({ signal: stop.signal })
  const page = (await job!.serveOutput(new Request('http://page.test/'))).body!.getReader()
  // A page gets a heartbeat before the chunk.
  if (how === 'page') for (let i = 0; i < 2; i++) await page.read()
  else await items.next()
  await expect(job!.result()).rejects.toMatchObject({ code: 'LIMIT_EXCEEDED' })
  if (how === 'break') await items.return()
  else if (how === 'signal') stop.abort()
  else await page.cancel()
  await job!.status()
  await expect(job!.result({ timeoutMs: 200 })).rejects.toMatchObject({ code: 'TIMEOUT' })
  expect(getEventListeners(stop.signal, 'abort')).toEqual([])
})

test('a reader that pauses gets every chunk once, beyond its credit and across a crash', async () => {
  const { mq, broker } = await queueWorld()
  const {
    jobs: [job],
    running: [own],
  } = await runningJobs(mq.queue('q'), 1)
  const items = job!.output<string>()
  const chunks = Array.from({ length: 12 }, (_, i) => `${i}`.padEnd(5_000))
  const first = items.next()
  for (const [i, chunk] of chunks.entries()) {
    await Promise.all([own!.write(chunk), own!.saveCheckpoint(i)])
    if (i === 3) await broker.crash().then(() => broker.start())
  }
  await own!.ack()
  expect([(await first).value, ...(await allOf(items))]).toMatchObject(chunks.map((value) => ({ value })))
})
