import { setTimeout as delay } from 'node:timers/promises'
import { expect, expectTypeOf, test } from 'vitest'
import { handlerOf } from '../../support/clients/handler-file.js'
import { allOf, gate, reaches } from '../../support/clients/job-world.js'
import { queueWorld } from '../../support/clients/queue-world.js'

const retry = { delaysMs: [0] }
const BOTH = ['function', 'thread']

test.for(BOTH)('a stored step of a %s does not run again, and one that has thrown does', async (how) => {
  const queue = (await queueWorld()).mq.queue('q', { retry })
  const body = `
    const first = await job.step('first', () => ({ attempt: job.attempt, seen: new Set([1]), at: new Date(5) }))
    const nothing = await job.step('nothing', () => {})
    const second = await job.step('second', () => {
      if (!Array.isArray(first.seen)) return job.fail('the first run has its own object')
      if (job.attempt < 3) throw new Error('away')
      return job.attempt
    })
    return [first, nothing === undefined, second]`
  queue.work(await handlerOf(how, body))
  expect(await (await queue.add(1)).result()).toEqual([{ attempt: 1, seen: [1], at: new Date(5) }, true, 3])
})

test('the type of a step says what comes back', async () => {
  const queue = (await queueWorld()).mq.queue('q')
  queue.work(async (job) => {
    const ids = await job.step('ids', async () => new Set([1]))
    expectTypeOf(ids).toEqualTypeOf<number[]>()
    return ids
  })
  expect(await (await queue.add(1)).result()).toEqual([1])
})

test.for(BOTH)('the steps of a %s that still run when another one throws are stored first', async (how) => {
  const queue = (await queueWorld()).mq.queue('q', { retry })
  const body = `return Promise.all([
    job.step('slow', () => new Promise((resolve) => setTimeout(resolve, 100, job.attempt))),
    job.step('bad', () => job.attempt === 1 ? Promise.reject(new Error('away')) : job.attempt),
  ])`
  queue.work(await handlerOf(how, body))
  expect(await (await queue.add(1)).result()).toEqual([1, 2])
})

test('a step that is not awaited is stored before its job is done, and its error fails the attempt', async () => {
  const queue = (await queueWorld()).mq.queue('q', { retry })
  const runs: string[] = []
  queue.work((job) => {
    void job.step('mail', () => delay(20).then(() => runs.push('mail')))
    void job.step('bill', () => (job.attempt === 1 ? Promise.reject(new Error('away')) : runs.push('bill')))
    return job.attempt
  })
  expect(await (await queue.add(1)).result()).toBe(2)
  expect(runs).toEqual(['mail', 'bill'])
})

test.for(BOTH)('a result that cannot be stored keeps the step of a %s done, and only its use throws', async (how) => {
  const queue = (await queueWorld({ options: { 'message-bytes-max': '64KiB' } })).mq.queue('q', { retry })
  const body = `
    const largest = await job.step('largest', () => new Uint8Array(64 * 1024 - 5))
    await job.step('too large', () => job.attempt === 1 ? new Uint8Array(64 * 1024) : job.fail('it ran again'))
    const response = await job.step('send', () => new Response())
    if (job.attempt === 1) throw new Error('away')
    return job.value === 'reads' ? response.status : largest.length`
  queue.work(await handlerOf(how, body))
  expect(await (await queue.add('ignores')).result()).toBe(64 * 1024 - 5)
  const reader = await queue.add('reads')
  await expect(reader.result()).rejects.toThrow('the step "send" is done, but has no result')
  expect(await reader.status()).toMatchObject({ attempt: 2 })
})

test('one name twice makes the job dead at once, but a step that has thrown may be tried again', async () => {
  const queue = (await queueWorld()).mq.queue('q', { retry })
  queue.work(async (job) => {
    await job.step('pay', () => Promise.reject(new Error('away'))).catch(() => {})
    for (const payee of ['ann', 'bob']) await job.step('pay', () => payee)
  })
  const job = await queue.add(1)
  await expect(job.result()).rejects.toThrow(/two steps named "pay".*add an index/)
  expect(await job.status()).toMatchObject({ attempt: 1 })
})

test('the step after the 10,000th is refused before it runs', async () => {
  const queue = (await queueWorld()).mq.queue('q', { retry })
  let runs = 0
  queue.work(async (job) => {
    await Promise.all(Array.from({ length: 10_000 }, (_, i) => job.step(`${i}`, () => runs++)))
    if (job.attempt === 1) throw new Error('away')
    await job.step('more', () => runs++).catch(() => {})
  })
  const job = await queue.add(1)
  await expect(job.result()).rejects.toThrow('at most 10000 steps')
  expect([runs, (await job.status()).attempt]).toEqual([10_000, 2])
})

test('the output of a stored step stays, and that of an unfinished one is discarded', async () => {
  const queue = (await queueWorld()).mq.queue('q', { retry })
  queue.work(async (job) => {
    await job.step('first', () => job.write('a'))
    await job.step('second', async () => {
      await job.write(`b${job.attempt}`)
      if (job.attempt === 1) throw new Error('away')
    })
  })
  const job = await queue.add(1)
  await job.result()
  expect(await allOf(job.output())).toMatchObject([{ value: 'a' }, { value: 'b2' }])
})

test('a closing worker lets the running steps end, and hands the job over before the next', async () => {
  const queue = (await queueWorld()).mq.queue('q')
  const [started, quick, slow] = [gate(), gate(), gate()]
  const runs: string[] = []
  const handler: Parameters<typeof queue.work>[0] = async (job) => {
    const step = (name: string, end?: Promise<void>) =>
      job.step(name, async () => {
        runs.push(name)
        started.open()
        await end
        job.signal.throwIfAborted()
      })
    await Promise.all([step('slow', slow.opened), step('quick', quick.opened).then(() => step('next'))])
    return job.attempt
  }
  const worker = queue.work(handler)
  const job = await queue.add(1)
  await started.opened
  const closed = worker.close()
  quick.open()
  await delay(100)
  slow.open()
  await closed
  expect(runs).toEqual(['slow', 'quick'])
  queue.work(handler)
  expect([await job.result(), runs]).toEqual([1, ['slow', 'quick', 'next']])
})

test('a time limit also ends a step that hangs after its handler has thrown', async () => {
  const queue = (await queueWorld()).mq.queue('q', { retry })
  queue.work(
    async (job) => {
      if (job.attempt > 1) return 'done'
      return Promise.all([job.step('hangs', () => new Promise(() => {})), job.step('bad', () => Promise.reject())])
    },
    { timeoutMs: 50 },
  )
  expect(await (await queue.add(1)).result()).toBe('done')
})

test('the jobs of a batch have their own steps, but cannot sleep', async () => {
  const queue = (await queueWorld()).mq.queue<number>('q', { retry })
  const jobs = await queue.addAll([{ value: 1 }, { value: 2 }, { value: 3 }])
  const runs: number[] = []
  queue.work(
    (batch) =>
      Promise.all(
        batch.map(async (job) => {
          const result = await job.step('count', () => runs.push(job.value) && job.value)
          if (job.value === 3) await job.sleep('wait', 1)
          return result
        }),
      ),
    { batch: { size: 3 } },
  )
  await expect(jobs[2]!.result()).rejects.toThrow('one job at a time')
  expect([await jobs[0]!.result(), await jobs[1]!.result(), runs]).toEqual([1, 2, [1, 2, 3]])
})

test('steps survive a crash and a clean restart of the broker', async () => {
  const { broker, mq } = await queueWorld()
  const queue = mq.queue('q', { retry: { delaysMs: [60_000] } })
  queue.work(async (job) => {
    const attempts = [await job.step('first', () => job.attempt)]
    if (job.attempt > 1) attempts.push(await job.step('second', () => job.attempt))
    if (job.attempt < 3) throw new Error('away')
    return attempts
  })
  const job = await queue.add(1)
  for (const [attempt, end] of [broker.crash, broker.stop].entries()) {
    await reaches(job, { state: 'retrying', attempt: attempt + 1 })
    await job.runNow().then(() => end.call(broker))
    await broker.start()
  }
  expect(await job.result()).toEqual([1, 2])
})

test('a step beyond the 64 MiB of a job is done without its result, counting those of earlier attempts', async () => {
  const queue = (await queueWorld()).mq.queue('q', { retry })
  queue.work(async (job) => {
    const step = (i: number) => job.step(`${i}`, () => new Uint8Array(4_000_000))
    for (let i = 0; i < 16; i++) await step(i)
    if (job.attempt === 1) throw new Error('away')
    return (await step(16)).length
  })
  await expect((await queue.add(1)).result()).rejects.toThrow(/"16" is done, but has no result.*67108864 bytes/)
})

test.for(BOTH)('a step of a %s that postpones its job runs again, and its neighbour is stored', async (how) => {
  const queue = (await queueWorld()).mq.queue('q')
  const body = `return Promise.all([
    job.step('beside', () => new Promise((resolve) => setTimeout(resolve, 20, job.postponements))),
    job.step('charge', () => (job.postponements === 0 ? job.postpone(1) : 'charged')),
  ])`
  const failed: unknown[] = []
  queue.work(await handlerOf(how, body)).on('failed', ({ error }) => failed.push(error))
  expect([await (await queue.add(1)).result(), failed]).toEqual([[0, 'charged'], []])
})

test('an error after which the handler takes another step comes again in later runs', async () => {
  const queue = (await queueWorld()).mq.queue('q', { retry })
  let charges = 0
  queue.work(async (job) => {
    const charge = () => (++charges === 1 ? Promise.reject(Object.assign(new TypeError('declined'), { code: 'X' })) : 1)
    try {
      return await job.step('charge', charge)
    } catch (error) {
      await job.step('release', () => {})
      if (job.value === 'throws it on') throw error
      if (job.attempt === 1) throw new Error('away')
      return `${error} ${Object(error).code}`
    }
  })
  expect(await (await queue.add('goes on')).result()).toBe('TypeError: declined X')
  charges = 0
  const job = await queue.add('throws it on')
  await expect(job.result()).rejects.toThrow('declined')
  expect(await job.steps()).toMatchObject([{ name: 'charge', error: 'declined' }, { name: 'release' }])
  expect(await job.status()).toMatchObject({ attempt: 1 })
  await job.retry({ fromStep: 'charge' })
  expect(await job.result()).toBe(1)
})

test('the next step of another branch does not count as catching an error', async () => {
  const queue = (await queueWorld()).mq.queue('q', { retry })
  queue.work(async (job) => {
    const [flaky] = await Promise.allSettled([
      job.step('flaky', () => (job.attempt === 1 ? Promise.reject(new Error('away')) : 'done')),
      job.step('first', () => delay(20)).then(() => job.step('second', () => {})),
    ])
    if (flaky.status === 'rejected') throw flaky.reason
    return flaky.value
  })
  expect(await (await queue.add(1)).result()).toBe('done')
})
