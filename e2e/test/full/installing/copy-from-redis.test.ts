import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { missing } from '@gomq/test-support/node'
import { beforeEach, describe, expect, onTestFinished, test } from 'vitest'
import { allOf } from '../../support/clients/job-world.js'
import { NO_JOBS, queueWorld, valuesOf } from '../../support/clients/queue-world.js'
import { blocksOf } from '../../support/installing/doc-blocks.js'
import { readPage } from '../../support/installing/doc-pages.js'
import { LinkedProject } from '../../support/installing/linked-project.js'
import { finish } from '../../support/installing/packed-project.js'
import { startRedis } from '../../support/processes/redis-process.js'

const redisMissing = missing('redis-server')
const DAY_MS = 86_400_000
const SCRIPT = blocksOf(readPage('docs/guides/from-bullmq.md')).find(({ text }) => text.includes("from 'bullmq'"))!.text

/** A Redis, a broker, and a project with the guide's script. */
async function migration() {
  const [redis, { broker, mq }, project] = [await startRedis(), await queueWorld(), new LinkedProject()]
  onTestFinished(async () => {
    project[Symbol.dispose]()
    await redis[Symbol.asyncDispose]()
  })
  const node = (...args: string[]) => finish(process.execPath, args, project.directory)
  writeFileSync(join(project.directory, 'copy-jobs.mjs'), SCRIPT)
  const inBullmq = async (code: string) => {
    const program = `
      import { FlowProducer, Queue, Worker } from 'bullmq'
      const options = { connection: { host: '127.0.0.1', port: ${new URL(redis.url).port} } }
      const queue = (name) => new Queue(name, options)
      const take = (name) => new Worker(name, null, options).getNextJob('token')
      ${code}
      process.exit()`
    expect(await node('--input-type=module', '-e', program)).toMatchObject({ code: 0, stderr: '' })
  }
  return { broker, mq, inBullmq, copy: (name: string) => node('copy-jobs.mjs', name, redis.url, broker.url) }
}

describe('the script in "From BullMQ"', () => {
  beforeEach(({ skip }) => skip(redisMissing !== undefined, redisMissing))

  test('keeps the payload, name, priority, due time and remaining attempts of each job', async () => {
    const { mq, inBullmq, copy } = await migration()
    const beforeMs = Date.now()
    await inBullmq(`
      const emails = queue('emails')
      await emails.add('failed', {})
      await emails.add('retry', {}, { attempts: 5, backoff: ${DAY_MS}, timestamp: Date.now() - ${DAY_MS} })
      for (const _ of [1, 2]) await (await take('emails')).moveToFailed(new Error('no answer'), 'token', false)
      await emails.pause()
      await emails.add('mail/send: welcome', { to: 'ann' })
      await emails.add('urgent', null, { priority: 1 })
      await emails.add('low', undefined, { priority: 500 })
      await emails.add('overdue', {}, { delay: 1 })
      await emails.add('later', {}, { delay: ${DAY_MS} })`)
    const afterMs = Date.now()
    expect(await copy('emails')).toEqual({ code: 0, stdout: '6 copied, 0 copied earlier\n', stderr: '' })
    await expect.poll(() => mq.queue('emails').counts()).toEqual({ ...NO_JOBS, queued: 4, delayed: 2 })
    const jobs = await allOf(mq.queue('emails').jobs())
    expect(Object.fromEntries(jobs.map((job) => [job.kind, job]))).toMatchObject({
      'mail/send: welcome': { value: { to: 'ann' }, priority: 0, maxAttempts: 1 },
      urgent: { value: null, priority: 9 },
      low: { priority: 1 },
      retry: { state: 'delayed', maxAttempts: 4 },
      later: { state: 'delayed' },
    })
    for (const { dueAt } of jobs.filter(({ state }) => state === 'delayed')) {
      expect(dueAt!.getTime()).toBeGreaterThanOrEqual(beforeMs + DAY_MS)
      expect(dueAt!.getTime()).toBeLessThanOrEqual(afterMs + DAY_MS)
    }
  })

  test('copies in order, and a second run adds only what is missing, even if the copies are gone', async () => {
    const { broker, mq, inBullmq, copy } = await migration()
    const [queue, values] = [mq.queue('emails'), Array.from({ length: 1050 }, (_, i) => i)]
    await inBullmq(`
      await queue('emails').addBulk([${values}].map((data) => ({ name: 'welcome', data })))
      await queue('emails').add('reminder', {}, { delay: ${DAY_MS} })
      await queue('emails').pause()`)
    expect((await copy('emails')).stdout).toBe('1051 copied, 0 copied earlier\n')
    expect(await valuesOf(queue.jobs({ states: ['queued'] }))).toEqual(values)
    await broker.moveClock(2 * DAY_MS)
    const worker = queue.work(() => {}, { concurrency: 50 })
    await queue.whenEmpty()
    await worker.close()
    await broker.moveClock(27 * DAY_MS)
    await expect.poll(() => queue.counts()).toEqual(NO_JOBS)

    await inBullmq(`await queue('emails').add('welcome', 'late')`)
    expect((await copy('emails')).stdout).toBe('1 copied, 1051 copied earlier\n')
    expect(await valuesOf(queue.jobs())).toEqual(['late'])
  })

  test('copies nothing from a queue that still runs, or has schedulers or flows', async () => {
    const { mq, inBullmq, copy } = await migration()
    const refusals = {
      running: 'pause the queue',
      active: 'wait for the active jobs',
      scheduled: 'remove the job schedulers',
      parents: 'job .+ is part of a flow',
      children: 'job .+ is part of a flow',
    }
    await inBullmq(`
      const names = ${JSON.stringify(Object.keys(refusals))}
      for (const name of [...names, 'active']) await queue(name).add('plain', {})
      await take('active')
      await queue('scheduled').upsertJobScheduler('daily', { every: ${DAY_MS} })
      await new FlowProducer(options).add({ name: 'a', queueName: 'parents', children: [{ name: 'b', queueName: 'children' }] })
      for (const name of names.slice(1)) await queue(name).pause()`)
    for (const [name, reason] of Object.entries(refusals))
      expect(await copy(name)).toMatchObject({ code: 1, stderr: expect.stringMatching(`Error: ${reason}`) })
    expect(await mq.queues().counts()).toEqual(NO_JOBS)
  })
})
