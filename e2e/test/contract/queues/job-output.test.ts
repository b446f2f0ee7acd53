import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import type { Job, QueueJob } from '@gomq/client'
import { expect, test } from 'vitest'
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

test('a job whose output needs a feature level is postponed', async () => {
  const queue = (await queueWorld({ options: { 'feature-level-max': '9' } })).mq.queue('q')
  queue.work((job) => job.write('a')).on('failed', () => {})
  await reaches(await queue.add(1), { state: 'delayed', attempt: 0 })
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
