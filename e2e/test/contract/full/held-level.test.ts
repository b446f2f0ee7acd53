import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { reaches } from '../../support/clients/job-world.js'
import { queueWorld } from '../../support/clients/queue-world.js'
import { temporaryDirectory } from '../../support/temporary-directory.js'

/** A queue on a broker whose feature level is too low for saves, until `lift` is called. */
async function heldQueue() {
  const options = { 'feature-level-max': '6' }
  const { broker, mq } = await queueWorld({ options })
  const lift = async () => {
    options['feature-level-max'] = '10'
    await broker.crash()
    await broker.start()
  }
  return { queue: mq.queue<string>('q', { maxAttempts: 2, retry: { delaysMs: [0] } }), lift }
}

test.for(['function', 'thread', 'batch'])(
  'a job whose checkpoint waits for a feature level keeps its attempts and repeats no step, in a %s',
  async (how) => {
    const { queue, lift } = await heldQueue()
    const [path, steps] = ['handler.mjs', 'steps'].map((name) => join(temporaryDirectory(), name)) as [string, string]
    writeFileSync(
      path,
      `import { appendFileSync } from 'node:fs'
      export default async (job) => {
        if (job.value === 'short' || job.checkpoint === 'paid') return
        appendFileSync(${JSON.stringify(steps)}, 'paid;')
        await job.saveCheckpoint('paid').catch((cause) => Promise.reject(new Error('not saved', { cause })))
      }`,
    )
    const handler = (await import(path)).default
    const [long, short] = [await queue.add('long'), await queue.add('short')]
    const worker =
      how === 'batch'
        ? queue.work((jobs) => Promise.all(jobs.map(handler)), { batch: { size: 2 } })
        : queue.work(how === 'thread' ? path : handler)
    const attempts: number[] = []
    worker.on('failed', ({ message }) => message.id === long.id && attempts.push(message.attempt))
    await short.result()
    await expect.poll(() => attempts.slice(0, 2)).toEqual([1, 1])
    expect(JSON.stringify(await long.logs())).toContain('needs feature level 9')
    await lift()
    await long.result()
    expect(readFileSync(steps, 'utf8')).toBe('paid;')
  },
)

test('a refused update is stored before the handler runs again, unless the payload has changed', async () => {
  const { queue, lift } = await heldQueue()
  const seen: string[] = []
  const worker = queue.work(async (job) => {
    seen.push(job.value)
    if (job.value === 'open') await job.update({ value: 'paid' })
  })
  worker.on('failed', () => {})
  const jobs = [await queue.add('open'), await queue.add('open')] as const
  await reaches(jobs[1], { state: 'delayed' })
  await queue.pause()
  await expect.poll(async () => (await queue.counts()).inWork).toBe(0)
  await jobs[1].update({ value: 'edited' })
  await lift()
  await queue.resume()
  await Promise.all(jobs.map((job) => job.result()))
  expect(seen.sort()).toEqual(['edited', 'open', 'open', 'paid'])
})

test('a job that runs at most once dies of a refused level, and another error still counts', async () => {
  const { queue } = await heldQueue()
  const worker = queue.work(async (job) => {
    await job
      .saveCheckpoint(1)
      .catch((error) => Promise.reject(job.value === 'once' ? error : new Error(error.message)))
  })
  worker.on('failed', () => {})
  await reaches(await queue.add('once', { maxAttempts: 1 }), { state: 'dead' })
  await reaches(await queue.add('quotes'), { state: 'dead' })
})

test('a job whose suspension waits for a feature level keeps its attempts', async () => {
  const { queue, lift } = await heldQueue()
  queue.work((own) => own.checkpoint ?? own.suspend({ after: [], checkpoint: own.attempt })).on('failed', () => {})
  const job = await queue.add('a')
  await reaches(job, { state: 'delayed', attempt: 0 })
  await lift()
  expect(await job.result()).toBe(1)
})
