import { setTimeout as delay } from 'node:timers/promises'
import type { GomqError, QueueJob } from '@gomq/client'
import { expect, expectTypeOf, test } from 'vitest'
import { z } from 'zod'
import { handlerOf } from '../../support/clients/handler-file.js'
import { reaches } from '../../support/clients/job-world.js'
import { queueWorld } from '../../support/clients/queue-world.js'

const DAY_MS = 86_400_000
const BOTH = ['function', 'thread']

/** A queue of parents, and one whose jobs double their value, or die if it is among `bad`. */
async function flowWorld() {
  const world = await queueWorld()
  const parents = world.mq.queue('parents', { retry: { delaysMs: [0] } })
  const doubles = world.mq.queue<number, number>('doubles', { maxAttempts: 1 })
  const [bad, ran] = [new Set<number>(), [] as number[]]
  doubles.work(({ value }) => {
    ran.push(value)
    if (bad.has(value)) throw Object.assign(new Error(`${value} is bad`), { code: 'BAD' })
    return 2 * value
  })
  return { ...world, parents, doubles, bad, ran }
}

test.for(BOTH)('a %s gets the results of its calls, and sleeps between them', async (how) => {
  const { broker, parents, ran } = await flowWorld()
  const body = `
    const first = await job.call('first', { queue: 'doubles', value: 1 })
    await job.sleep('cool off', ${DAY_MS})
    const more = await job.call('more', [first, 10].map((value) => ({ queue: 'doubles', value })))
    return [first, more, await job.call('none', [])]`
  parents.work(await handlerOf(how, body))
  const job = await parents.add(1)
  await reaches(job, { state: 'delayed' })
  broker.moveClock(DAY_MS - 60_000)
  await broker.crash()
  await broker.start()
  await delay(100)
  expect([(await job.status()).state, ran]).toEqual(['delayed', [1]])
  broker.moveClock(60_000)
  expect([await job.result(), ran]).toEqual([
    [2, [4, 20], []],
    [1, 2, 10],
  ])
})

test('the types of a call are those of its queues', async () => {
  const { mq, parents, doubles } = await flowWorld()
  const texts = mq.queue<string, string>('texts')
  texts.work(({ value }) => value)
  parents.work(async (job) => {
    expectTypeOf(await job.call('one', doubles.prepare(1))).toEqualTypeOf<number>()
    const both = await job.call('both', [doubles.prepare(2), texts.prepare('a')])
    expectTypeOf(both).toEqualTypeOf<[number, string]>()
    return both
  })
  expect(await (await parents.add(1)).result()).toEqual([4, 'a'])
})

test('the calls and the sleep of one tick make one suspension, after the steps that still run', async () => {
  const { broker, parents, doubles, ran } = await flowWorld()
  let [runs, slow] = [0, 0]
  parents.work((job) => {
    runs++
    return Promise.all([
      job.step('slow', () => delay(50).then(() => ++slow)),
      job.sleep('until', new Date(Date.now() + DAY_MS)),
      ...[1, 2].map((value) => job.call(`call ${value}`, doubles.prepare(value))),
    ])
  })
  const job = await parents.add(1)
  await reaches(job, { state: 'delayed' })
  await broker.stop()
  await broker.start()
  await delay(100)
  expect([runs, ran]).toEqual([1, [1, 2]])
  broker.moveClock(DAY_MS)
  expect([await job.result(), runs]).toEqual([[1, null, 2, 4], 2])
})

test.for(BOTH)('a %s that swallows the suspension takes no further step, and decides nothing', async (how) => {
  const { parents, ran } = await flowWorld()
  const body = `
    try {
      return await job.call('pay', { queue: 'doubles', value: 1 })
    } catch (error) {
      await job.step('undo', () => job.log('undone')).catch(() => {})
      await job.call('refund', { queue: 'doubles', value: 9 }).catch(() => {})
      await job.fail(error).catch(() => {})
      return 'swallowed'
    }`
  parents.work(await handlerOf(how, body))
  const job = await parents.add(1)
  expect([await job.result(), ran, await job.logs()]).toEqual([2, [1], []])
})

test('a call inside a step makes the job dead, even if the step catches that', async () => {
  const { parents, doubles, ran } = await flowWorld()
  parents.work(async (job) => {
    await job.step('outer', () => job.call('inner', doubles.prepare(1)).catch(() => 'fallback'))
    await job.step('next', () => ran.push(0))
  })
  const job = await parents.add(1)
  await expect(job.result()).rejects.toThrow('inside the step "outer"')
  expect([(await job.status()).attempt, ran, await job.steps()]).toEqual([1, [], []])
})

test('each branch gets as far as its call, and a helper that is awaited late leaves no unhandled rejection', async () => {
  const { parents, doubles } = await flowWorld()
  let runs = 0
  parents.work(async (job) => {
    runs++
    const branch = async (value: number) => {
      for (let i = 0; i < value; i++) await job.step(`step ${value} ${i}`, () => delay(20))
      return job.call(`call ${value}`, doubles.prepare(value))
    }
    const early = Promise.all([0, 1, 2].map(branch))
    await job.step('beside', () => delay(10))
    return early
  })
  expect([await (await parents.add(1)).result(), runs]).toEqual([[0, 2, 4], 2])
})

test.for(BOTH)('a step of a %s that throws or fails the job beside a call prevents the suspension', async (how) => {
  const { parents, ran } = await flowWorld()
  const body = `await Promise.all([
    job.call('ship', { queue: 'doubles', value: 1 }),
    job.step('check', async () => {
      await new Promise((resolve) => setTimeout(resolve, 20))
      if (job.value === 'throws') throw new Error('fraud')
      return job.fail('fraud')
    }),
  ])`
  parents.work(await handlerOf(how, body))
  for (const value of ['throws', 'fails'])
    await expect((await parents.add(value, { maxAttempts: 1 })).result()).rejects.toThrow('fraud')
  expect(ran).toEqual([])
})

test('a sleep does not win a race against a child that has finished', async () => {
  const { parents, doubles } = await flowWorld()
  parents.work((job) => Promise.race([job.sleep('timeout', 50), job.call('work', doubles.prepare(1))]))
  expect(await (await parents.add(1)).result()).toBe(2)
})

test('a loop that sleeps between the tries of a step makes each try once', async () => {
  const { parents } = await flowWorld()
  let tries = 0
  parents.work(async (job) => {
    for (let i = 0; ; i++)
      try {
        return await job.step('pay', () => (++tries < 4 ? Promise.reject(new Error('away')) : i))
      } catch {
        await job.sleep(`back off ${i}`, 1)
      }
  })
  expect([await (await parents.add(1)).result(), tries]).toEqual([3, 4])
})

test('a failed child throws at its call in every later run, even after a retry of that child', async () => {
  const { broker, parents, doubles, bad, ran } = await flowWorld()
  bad.add(1)
  parents.work(async (job) => {
    const outcome = await job
      .call('pay', [doubles.prepare(1), doubles.prepare(2)])
      .catch(({ code, message, cause }: GomqError) => [code, message, Object(cause).code])
    await job.sleep('wait', DAY_MS)
    return outcome
  })
  const job = await parents.add(1)
  await reaches(job, { state: 'delayed' })
  bad.clear()
  await doubles.retry()
  await expect.poll(() => ran).toEqual([1, 2, 1])
  broker.moveClock(DAY_MS)
  expect(await job.result()).toEqual(['JOB_DEAD', expect.stringMatching(/^the call "pay" has failed.*1 is bad/), 'BAD'])
})

test.for(BOTH)('a failure that a %s does not catch makes the job dead, and a retry retries the child', async (how) => {
  const { parents, bad, ran } = await flowWorld()
  for (const value of [1, 3, 4]) bad.add(value)
  const body = `
    const call = (value) => job.call('call ' + value, { queue: 'doubles', value })
    const optional = await call(1).catch(() => job.step('fallback', () => 0))
    return [optional, await call(2), ...(await Promise.all([call(3), call(4), call(5)]))]`
  const dead: string[] = []
  parents.work(await handlerOf(how, body)).on('dead', ({ message }) => dead.push(message.id))
  const job = await parents.add(1)
  await expect(job.result()).rejects.toThrow('3 is bad')
  await expect.poll(() => dead).toEqual([job.id])
  bad.clear()
  await job.retry()
  expect([await job.result(), ran]).toEqual([
    [0, 4, 6, 8, 10],
    [1, 2, 3, 4, 5, 3, 4],
  ])
})

test('a retry does not go on behind a call for which the handler has compensated', async () => {
  const { parents, doubles, bad, ran } = await flowWorld()
  bad.add(1)
  parents.work(async (job) => {
    try {
      return await job.call('pay', doubles.prepare(1))
    } catch (error) {
      await job.step('release the stock', () => {})
      throw error
    }
  })
  const job = await parents.add(1)
  await expect(job.result()).rejects.toThrow('1 is bad')
  expect(await job.status()).toMatchObject({ attempt: 1 })
  bad.clear()
  await job.retry()
  await expect(job.result()).rejects.toThrow('1 is bad')
  expect(ran).toEqual([1])
})

test('the children of earlier calls outlast their queue’s keep', async () => {
  const { broker, parents, doubles } = await flowWorld()
  await doubles.set({ keep: { done: { count: 1, ms: 1000 } } })
  parents.work(async (job) => {
    let sum = 0
    for (let i = 1; i <= 3; i++) {
      sum += await job.call(`call ${i}`, doubles.prepare(i))
      await job.sleep(`sleep ${i}`, DAY_MS)
    }
    return sum
  })
  const job = await parents.add(1)
  for (let children = 1; children <= 3; children++) {
    await reaches(job, { state: 'delayed', children: { done: children } })
    broker.moveClock(DAY_MS)
  }
  expect(await job.result()).toBe(12)
})

test('a call waits for the job that its child duplicates, and a child has the settings of its queue', async () => {
  const { mq, parents } = await flowWorld()
  const others = mq.queue('others', { maxAttempts: 3, schema: z.string() })
  const earlier = await mq.queue('others').add('first', { unique: 'u' })
  parents.work((job) => job.call('both', [others.prepare('second', { unique: 'u' }), others.prepare('third')]))
  const job = await parents.add(1)
  await reaches(job, { state: 'blocked' })
  mq.queue('others').work(({ id, maxAttempts, value }) => (id === earlier.id ? value : maxAttempts))
  expect(await job.result()).toEqual(['first', 3])
  expect(() => others.prepare(1 as never)).toThrow('string')
})

test.for(BOTH)('an approval of a %s exists before the mail with its id is sent', async (how) => {
  const { broker, mq, parents } = await flowWorld()
  const [approvals, mails] = [mq.queue('approvals'), mq.queue<{ id: string; answers: boolean }>('mails')]
  approvals.work(() => 'timed out')
  mails.work(({ value }) => (value.answers ? approvals.job(value.id).complete('approved') : undefined))
  const body = `return job.call('approval', { queue: 'approvals', value: 1, delayMs: ${DAY_MS} }, {
    notify: (id) => ({ queue: 'mails', value: { id, answers: job.value } }),
  })`
  parents.work(await handlerOf(how, body))
  expect(await (await parents.add(true)).result()).toBe('approved')
  const unanswered = await parents.add(false)
  await reaches(unanswered, { state: 'blocked' })
  broker.moveClock(DAY_MS)
  expect(await unanswered.result()).toBe('timed out')
})

test('a job with a key states whether it keeps it, also when its call fails', async () => {
  const { broker, parents, doubles, bad } = await flowWorld()
  bad.add(1)
  const order: unknown[] = []
  parents.work(async (job) => {
    if (job.value === 'keeps') await job.sleep('wait', DAY_MS, { exclusive: true })
    if (job.value === 'unsure') await job.sleep('wait', DAY_MS)
    if (job.value === 'fails') return job.call('pay', doubles.prepare(1), { exclusive: false })
    return order.push(job.value)
  })
  await expect((await parents.add('unsure', { key: 'k' })).result()).rejects.toThrow('needs the option exclusive')
  const failed = await parents.add('fails', { key: 'k' })
  await expect(failed.result()).rejects.toThrow('1 is bad')
  bad.clear()
  await failed.retry()
  expect(await failed.result()).toBe(2)
  const [keeper, later] = await parents.addAll(['keeps', 'later'].map((value) => ({ value, key: 'k' })))
  await reaches(keeper!, { state: 'delayed' })
  broker.moveClock(DAY_MS)
  await later!.result()
  expect(order).toEqual(['keeps', 'later'])
})

test('a job that has lost the child of a call is dead, and compensates for nothing', async () => {
  const { parents, doubles } = await flowWorld()
  let undone = 0
  parents.work(async (job: QueueJob) => {
    await job.call('pay', doubles.prepare(1)).catch(() => job.step('undo', () => undone++))
    await job.suspend({ after: [] })
  })
  await expect((await parents.add(1)).result()).rejects.toThrow('lost a child of its call "pay"')
  expect(undone).toBe(0)
})

test.for(['2 days', -1, Number.NaN, Date.UTC(2027)])('a sleep of %s is refused', async (time) => {
  const { parents } = await flowWorld()
  parents.work((job) => job.sleep('wait', time as number))
  const job = await parents.add(1)
  await expect(job.result()).rejects.toThrow('the time of a sleep is')
  expect(await job.status()).toMatchObject({ attempt: 1 })
})

test('a call waits for a job that exists, beside new ones, and refuses the promise of add', async () => {
  const { mq, parents, doubles } = await flowWorld()
  const uploads = mq.queue<null, string>('uploads')
  const upload = await uploads.add(null)
  parents.work(async (job) => {
    if (job.value === 'adds') return job.call('add', doubles.add(1) as never)
    const results = await job.call('all', [doubles.prepare(1), uploads.job(upload.id), doubles.prepare(2)])
    expectTypeOf(results).toEqualTypeOf<[number, string, number]>()
    return results
  })
  const job = await parents.add(1)
  await reaches(job, { state: 'blocked' })
  await upload.complete('uploaded')
  expect(await job.result()).toEqual([2, 'uploaded', 4])
  await expect((await parents.add('adds', { maxAttempts: 1 })).result()).rejects.toThrow('queue.prepare')
})

test('a duplicate that a call waits for is not cancelled with the flow', async () => {
  const { mq, parents } = await flowWorld()
  const uploads = mq.queue('uploads')
  const earlier = await uploads.add(1, { unique: 'u' })
  parents.work(async (job) => job.call('upload', await uploads.add(2, { unique: 'u' })))
  const job = await parents.add(1)
  await reaches(job, { state: 'blocked' })
  await job.cancel({ children: true })
  expect(await earlier.status()).toMatchObject({ state: 'queued' })
})

test('stored steps of another branch do not count as compensation for a failed call', async () => {
  const { parents, doubles, bad } = await flowWorld()
  bad.add(1)
  parents.work(async (job) => {
    const steps = async () => {
      for (const name of 'abcdefgh') await job.step(name, () => {})
    }
    // In the first run all steps are stored before the call.
    const pay = () => job.call('pay', doubles.prepare(1))
    return job.checkpoint
      ? (await Promise.all([pay(), steps()]))[0]
      : steps().then(() => job.saveCheckpoint(1).then(pay))
  })
  const job = await parents.add(1)
  await expect(job.result()).rejects.toThrow('1 is bad')
  bad.clear()
  await job.retry()
  expect(await job.result()).toBe(2)
})

test('an async schema refuses a child before the job suspends', async () => {
  const { mq, parents } = await flowWorld()
  const others = mq.queue('others', { schema: z.number().refine(async (value) => value > 0, 'too small') })
  parents.work((job) => job.call('other', others.prepare(0)).catch(({ message }) => message))
  expect(await (await parents.add(1)).result()).toContain('too small')
})

test('removing a flow spares the job that an earlier call has duplicated', async () => {
  const { mq, parents } = await flowWorld()
  const others = mq.queue('others')
  const earlier = await others.add(1, { unique: 'u' })
  parents.work(async (job) => {
    await job.call('shared', others.prepare(2, { unique: 'u' }))
    await job.sleep('wait', DAY_MS)
  })
  const job = await parents.add(1)
  await reaches(job, { state: 'blocked' })
  await earlier.complete(1)
  await reaches(job, { state: 'delayed' })
  await job.remove({ children: true })
  expect(await earlier.result()).toBe(1)
})

test('the calls of a job have at most 10,000 children together', async () => {
  const { mq, parents } = await flowWorld()
  const others = mq.queue('others')
  others.work(() => {}, { batch: { size: 1_000 } })
  parents.work(async (job) => {
    await job.call(
      'many',
      Array.from({ length: 10_000 }, (_, value) => others.prepare(value)),
    )
    await job.call('more', others.prepare(0))
  })
  const job = await parents.add(1)
  await expect(job.result()).rejects.toThrow('at most 10000 children together')
  expect(await job.status()).toMatchObject({ attempt: 1, children: { done: 10_000 } })
})

test('with replace, the approval that a cancelled job has left gets the payload of the next one', async () => {
  const { mq, parents } = await flowWorld()
  const approvals = mq.queue('approvals')
  const options = { unique: 'order-7', replace: true, delayMs: DAY_MS }
  parents.work((job) => job.call('approval', approvals.prepare(job.value, options)))
  const first = await parents.add(10)
  await reaches(first, { state: 'blocked' })
  await first.cancel()
  const second = await parents.add(9_000)
  await reaches(second, { state: 'blocked' })
  expect(await approvals.find('order-7').get()).toMatchObject({ value: 9_000 })
  await approvals.find('order-7').complete('approved')
  expect(await second.result()).toBe('approved')
})
