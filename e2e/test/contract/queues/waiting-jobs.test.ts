import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import type { QueueJob } from '@gomq/client'
import { expect, test } from 'vitest'
import { gomqctl } from '../../support/clients/gomqctl.js'
import { allOf, gate, reaches } from '../../support/clients/job-world.js'
import { NO_JOBS, queueWorld } from '../../support/clients/queue-world.js'
import { raceApprovals, resultsOf } from '../../support/clients/waiting-jobs.js'
import { temporaryDirectory } from '../../support/temporary-directory.js'

const LATER = { delayMs: 3_600_000 }

test.for([false, true])(
  'a job waits for children with its own key on its only slot; exclusive: %s',
  async (exclusive) => {
    const { mq } = await queueWorld()
    const [queue, completed] = [mq.queue<string>('q'), [] as unknown[]]
    const worker = queue.work(async (job: QueueJob<string, 'split'>) => {
      if (job.value.length === 1) return job.value.toUpperCase()
      if (job.checkpoint) return (await resultsOf(job)).join('')
      const tx = mq.transaction()
      const after = [...job.value].map((page) => tx.add(queue, page, { key: 'k' }))
      return void tx.suspend(job, { after, checkpoint: 'split', exclusive }).commit()
    })
    worker.on('completed', ({ result }) => completed.push(result))
    expect(await (await queue.add('ab', { key: 'k', maxAttempts: 1 })).result()).toBe('AB')
    expect(await (await queue.add('')).result()).toBe('')
    await expect.poll(() => completed).toEqual(['A', 'B', 'AB', ''])
  },
)

test.for(['function', 'thread', 'batch'])(
  'a %s keeps its output, log and payload over a suspension and a crash',
  async (how) => {
    const { mq, broker } = await queueWorld()
    const [queue, path] = [mq.queue('q'), join(temporaryDirectory(), 'handler.mjs')]
    writeFileSync(
      path,
      `export default async (job) => {
      for await (const { result } of job.results()) return job.write([job.checkpoint, job.value, result].join())
      job.log('asking')
      job.write('before')
      job.update({ value: 'saved' })
      job.suspend({ after: [job.value], checkpoint: 'asked' })
    }`,
    )
    const handler = (await import(path)).default
    const approval = await mq.queue('approvals').add(1, LATER)
    const job = await queue.add(approval.id)
    const output = allOf(job.output())
    if (how === 'batch') queue.work((jobs) => Promise.all(jobs.map(handler)), { batch: { size: 1 } })
    else queue.work(how === 'thread' ? path : handler)
    await reaches(job, { state: 'blocked', attempt: 0, children: { ...NO_JOBS, delayed: 1 } })
    await broker.crash()
    await broker.start()
    await approval.complete('yes')
    expect(await output).toMatchObject([{ value: 'before' }, { value: 'asked,saved,yes' }])
    expect(await job.logs()).toMatchObject([{ text: 'asking' }])
  },
)

test.for(['function', 'thread'])('a %s that suspends exclusively keeps its key and name over a crash', async (how) => {
  const { mq, broker } = await queueWorld()
  const [queue, path, completed] = [mq.queue('q'), join(temporaryDirectory(), 'handler.mjs'), [] as unknown[]]
  writeFileSync(
    path,
    `export default (job) =>
      job.checkpoint || !job.value.after ? job.value.name : job.suspend({ ...job.value.after, checkpoint: 1 })`,
  )
  const approval = await mq.queue('approvals').add(1, LATER)
  const named = { unique: 'n', uniqueWhile: 'waiting' } as const
  const after = { after: [approval.id], exclusive: true }
  const first = await queue.add({ name: 'first', after }, { key: 'k', ...named })
  const worker = queue.work(how === 'thread' ? path : (await import(path)).default, { concurrency: 2 })
  worker.on('completed', ({ result }) => completed.push(result))
  await reaches(first, { state: 'blocked' })
  const [sameKey, sameName] = [
    await queue.add({ name: 'later' }, { key: 'k' }),
    await queue.add({ name: 'later' }, named),
  ]
  await broker.crash()
  await broker.start()
  await (await queue.add({ name: 'other' })).result()
  const why = async ({ id }: { id: string }) => (await gomqctl({ tcp: broker.url }, ['why', id])).stdout
  expect(await why(sameKey)).toMatch(new RegExp(`same key.*${first.id}`, 's'))
  expect(await why(sameName)).toMatch(new RegExp(`same unique name.*${first.id}`, 's'))
  await approval.complete()
  await expect.poll(() => completed).toEqual(['other', 'first', 'later', 'later'])
})

test('a job with a key must say whether it keeps it, or it cannot suspend', async () => {
  const { mq } = await queueWorld()
  const run = async (name: string, options: object, exclusive?: boolean) => {
    const queue = mq.queue(name, { retry: { delaysMs: [3_600_000] } })
    queue.work((job) => job.checkpoint ?? job.suspend({ after: [], checkpoint: 1, exclusive })).on('dead', () => {})
    return (await queue.add(1, options)).result()
  }
  await run('keyless', {})
  await run('said', { key: 'k' }, false)
  await expect(run('keyed', { key: 'k' })).rejects.toThrow(/keyed.*needs the option exclusive/)
  await run('named', { unique: 'n' })
})

test('a suspended job keeps its unique name by default', async () => {
  const { mq } = await queueWorld()
  const [queue, child] = [mq.queue('q'), await mq.queue('idle').add(0)]
  queue.work((job) => job.checkpoint ?? job.suspend({ after: [child], checkpoint: 1 }), { concurrency: 2 })
  const add = () => queue.add(1, { unique: 'n', uniqueWhile: 'waiting' })
  const first = await add()
  await reaches(first, { state: 'blocked' })
  const [second, other] = [await add(), await queue.add(2)]
  await reaches(other, { state: 'blocked' })
  expect(await second.status()).toMatchObject({ state: 'queued' })
  await child.complete()
  await second.result()
})

test('completing a suspended job ends its readers, and leaves its child', async () => {
  const queue = (await queueWorld()).mq.queue('q')
  const [child, job] = [await queue.add(1, LATER), await queue.add(2)]
  queue.work((own) => own.write('a').then(() => own.suspend({ after: [child], checkpoint: 1 })))
  const [output, states] = [allOf(job.output()), allOf(job.watch())]
  await reaches(job, { state: 'blocked' })
  await expect(job.complete(new Uint8Array(40_000_000))).rejects.toMatchObject({ code: 'MESSAGE_TOO_LARGE' })
  await job.complete(new Date(7))
  expect([await output, await job.result()]).toMatchObject([[{ value: 'a' }], new Date(7)])
  expect((await states).at(-1)).toMatchObject({ state: 'done', children: { delayed: 1 } })
})

test.for(['job', 'transaction'])('a job is dead at once if the broker refuses its suspension by the %s', async (by) => {
  const { mq } = await queueWorld()
  const queue = mq.queue('q', { retry: { delaysMs: [0] } })
  queue.work((job) => {
    const options = { after: [job.id] }
    return by === 'job' ? job.suspend(options) : mq.transaction().suspend(job, options).commit()
  })
  const job = await queue.add(1)
  await expect(job.result()).rejects.toThrow('would wait for itself')
  expect(await job.status()).toMatchObject({ state: 'dead', attempt: 1 })
})

test('a cycle of keys is refused if the children share a batch, and both keys go on', async () => {
  const queue = (await queueWorld()).mq.queue('q')
  const keys = ['ann', 'bob']
  const transfers = await queue.addAll(keys.map((key) => ({ value: 'transfer', key })))
  const children = keys.map((key) => ({ queue: 'q', value: 'book', key }))
  const worker = queue.work((job) => {
    if (job.value === 'transfer' && !job.checkpoint) return job.suspend({ children, checkpoint: 1, exclusive: true })
    return undefined
  })
  worker.on('dead', () => {})
  expect(await Promise.allSettled(transfers.map((job) => job.result()))).toMatchObject([
    { status: 'fulfilled' },
    { reason: { message: expect.stringContaining('would wait for itself') } },
  ])
})

test('a cycle is refused with its jobs, and a refusal that is not awaited fails the attempt', async () => {
  const { mq } = await queueWorld()
  const queue = mq.queue('q', { maxAttempts: 1 })
  const child = await queue.add(1)
  const parent = await queue.add(2, { after: [child], unique: 'p', ...LATER })
  const worker = queue.work((job) => {
    const tx = mq.transaction()
    void tx.suspend(job, { after: [tx.add(queue, 3), tx.add(queue, 4, { unique: 'p' })] }).commit()
  })
  worker.on('dead', () => {})
  await expect(child.result()).rejects.toThrow(`${child.id} -> ${parent.id} -> ${child.id}`)
  expect(await allOf(queue.jobs())).toHaveLength(2)
})

test('a running job cannot be completed, and a cancelled one cannot be suspended', async () => {
  const { mq } = await queueWorld()
  const [queue, end, held] = [mq.queue('q'), gate(), [] as QueueJob[]]
  queue.work((own) => held.push(own) && end.opened)
  const job = await queue.add(1)
  await reaches(job, { state: 'inWork' })
  await expect(job.complete()).rejects.toThrow('this one is running')
  await expect(held[0]!.suspend({} as never)).rejects.toMatchObject({ code: 'INVALID_ARGUMENT' })
  await expect(held[0]!.suspend({ after: [], exclusive: 'yes' as never })).rejects.toThrow('true or false')
  expect(() => mq.transaction().suspend(job as never, { after: [] })).toThrow('handler of a queue')
  await job.cancel()
  await expect(held[0]!.suspend({ after: [] })).rejects.toMatchObject({ code: 'JOB_CANCELLED' })
  expect([Object.assign(held[0]!, { suspend: 1 }).suspend, Object.assign(job, { complete: 2 }).complete]).toEqual([
    1, 2,
  ])
  end.open()
})

test('each approval ends one way, and its parent sees that one', async () => {
  const { mq, other } = await queueWorld()
  await raceApprovals(mq, other, 80)
})

test.for(['handler', 'child'])('a job that has died of its %s starts over without children', async (cause) => {
  const { mq, broker } = await queueWorld()
  const [queue, children] = [mq.queue('q'), mq.queue('children')]
  let round = 1
  children.work((job) => (round === 1 && cause === 'child' ? job.fail() : round))
  queue.work(async (job) => {
    for await (const { result } of job.results()) return round === 1 ? job.fail() : job.write(`got ${result}`)
    await job.write(`asks ${round}`)
    const tx = mq.transaction()
    return tx.suspend(job, { after: [tx.add(children, 0)], onChildFailure: 'fail' }).commit()
  })
  const job = await queue.add(1)
  await reaches(job, { state: 'dead' })
  await broker.stop()
  await broker.start()
  round = 2
  await job.retry({ clearCheckpoint: true })
  await job.result()
  expect(await allOf(job.output())).toMatchObject([{ value: 'asks 2' }, { value: 'got 2' }])
})

test('a suspension that is never committed fails the attempt', async () => {
  const { mq } = await queueWorld()
  const queue = mq.queue('q', { maxAttempts: 1 })
  queue.work((job) => void mq.transaction().suspend(job, { after: [] })).on('dead', () => {})
  await expect((await queue.add(1)).result()).rejects.toThrow('add .commit()')
})

test('a job is not done if the transaction that acknowledges it is forgotten or refused', async () => {
  const { mq } = await queueWorld()
  const queue = mq.queue<string>('q', { maxAttempts: 1 })
  const missing = queue.job('0'.repeat(24))
  queue
    .work(async (job) => {
      const tx = mq.transaction().ack(job)
      tx.add(mq.queue('next'), 1, { after: [missing] })
      try {
        if (job.value !== 'forgotten') await tx.commit()
      } catch {
        if (job.value === 'settled') await job.ack()
      }
    })
    .on('dead', () => {})
  for (const value of ['forgotten', 'refused'])
    await expect((await queue.add(value)).result()).rejects.toThrow('add .commit()')
  await reaches(await queue.add('settled'), { state: 'done' })
})

test('an update saves what a handler without a schema has changed in its value', async () => {
  const { mq } = await queueWorld()
  const queue = mq.queue<{ step: number }>('q', { retry: { delaysMs: [1] } })
  queue.work(async (job) => {
    if (job.attempt === 2) return job.value.step
    job.value.step = 2
    await job.update({ value: job.value })
    await job.update({ value: { step: job.value.step + 1 } })
    await job.update({ value: { step: job.value.step + 1 } })
    await job.nack()
    return undefined
  })
  expect(await (await queue.add({ step: 1 })).result()).toBe(4)
})

test.for(['job', 'transaction'])('a checkpoint that is too large for %s.suspend is not tried again', async (caller) => {
  const { mq } = await queueWorld()
  const queue = mq.queue('q', { maxAttempts: 2, retry: { delaysMs: [1] } })
  const options = { after: [], checkpoint: 'x'.repeat(66_000) }
  queue.work((own) => (caller === 'job' ? own.suspend(options) : mq.transaction().suspend(own, options).commit()))
  await reaches(await queue.add(1), { state: 'dead', attempt: 1 })
})

test('each job that one transaction suspends goes on with its own checkpoint', async () => {
  const { mq } = await queueWorld()
  const [queue, steps, seen] = [mq.queue<number>('q'), mq.queue('steps'), [] as unknown[]]
  const jobs = await queue.addAll([1, 2, 3].map((value) => ({ value })))
  steps.work(() => {})
  queue.work(
    async (batch) => {
      if (batch[0]!.checkpoint !== undefined)
        return void seen.push(...batch.map((job) => `${job.value} ${job.checkpoint}`))
      const tx = mq.transaction()
      for (const job of batch) tx.suspend(job, { after: [tx.add(steps, 0)], checkpoint: `of ${job.value}` })
      await tx.commit()
    },
    { batch: { size: 3, waitMs: 600_000 } },
  )
  for (const job of jobs) await job.result()
  expect(seen.sort()).toEqual(['1 of 1', '2 of 2', '3 of 3'])
})
