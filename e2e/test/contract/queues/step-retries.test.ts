import { setTimeout as delay } from 'node:timers/promises'
import type { Job } from '@gomq/client'
import { admin } from '@gomq/client/admin'
import { expect, test } from 'vitest'
import { allOf, reaches } from '../../support/clients/job-world.js'
import { queueWorld } from '../../support/clients/queue-world.js'

const DAY_MS = 86_400_000

const namesOf = async (job: Job) => (await job.steps()).map(({ name }) => name)

test.for([
  [{}, 'a b c', '1 2 3', 'c'],
  [{ fromStep: 'c' }, 'a b c c', '1 2 4', 'b'],
  [{ fromStep: 'a' }, 'a b c a b c', '4 5 6', undefined],
  [{ clearCheckpoint: true }, 'a b c a b c', '4 5 6', undefined],
] as const)('a retry with %o runs the steps %s, and discards their output', async ([options, steps, output, kept]) => {
  const { mq, broker } = await queueWorld()
  const [queue, ran] = [mq.queue('q'), [] as string[]]
  let isBroken = true
  queue.work(async (job) => {
    const { checkpoint } = job
    for (const name of ['a', 'b', 'c'])
      await job.step(name, async () => {
        await job.write(ran.push(name))
        if (name <= (kept ?? 'c')) await job.saveCheckpoint(name)
      })
    return isBroken ? job.fail() : checkpoint
  })
  const job = await queue.add(1)
  await reaches(job, { state: 'dead' })
  await queue.pause()
  isBroken = false
  await job.retry(options)
  await broker.crash()
  await broker.start()
  await queue.resume()
  expect([(await job.result()) ?? undefined, ran.join(' ')]).toEqual([kept, steps])
  expect((await allOf(job.output())).map((item) => Object(item).value).join(' ')).toBe(output)
})

test('a retry names a stored step of a dead job, and otherwise changes nothing', async () => {
  const { mq } = await queueWorld()
  const queue = mq.queue('q', { maxAttempts: 1 })
  const job = await queue.add(1)
  await expect(job.retry({ fromStep: 'load' })).rejects.toMatchObject({ code: 'WRONG_JOB_STATE' })
  queue.work((own) => own.step('load', () => 1).then(() => own.step('pay', () => Promise.reject(new Error('no')))))
  await reaches(job, { state: 'dead' })
  await expect(job.retry({ fromStep: 'pay' })).rejects.toThrow('no stored step named "pay"; its last one is "load"')
  await expect(job.retry({ fromStep: '' })).rejects.toThrow('the name of a step')
  await expect(job.retry({ fromStep: 'load', clearCheckpoint: true })).rejects.toThrow('give one')
  await admin(mq).jobs.retry(job.id, { fromStep: 'load', dryRun: true })
  expect([(await job.status()).state, await namesOf(job)]).toEqual(['dead', ['load']])
})

test('a discarded call calls a new child, and the calls before it keep their ends', async () => {
  const { mq } = await queueWorld()
  const [parents, children] = [mq.queue('parents'), mq.queue<string, string>('children', { maxAttempts: 1 })]
  const [bad, ran] = [new Set(['optional', 'pay']), [] as string[]]
  children.work(({ value }) => (ran.push(value) && bad.has(value) ? Promise.reject(new Error('no')) : value))
  parents.work(async (job) => {
    const call = (name: string) => job.call(name, children.prepare(name))
    const first = await job.call('first', children.prepare('first'), { exclusive: true })
    // The failure of the first of these is stored behind the second.
    const both = await Promise.all([call('optional').catch(() => 'without'), call('second')])
    await job.step('tell', () => job.write(bad.size))
    return [first, ...both, await call('pay')]
  })
  const job = await parents.add(1, { key: 'ann' })
  await expect(job.result()).rejects.toThrow('no')
  bad.clear()
  ran.length = 0
  await admin(mq).jobs.retry(job.id, { fromStep: 'second' })
  expect([await job.result(), ran]).toEqual([
    ['first', 'without', 'second', 'pay'],
    ['second', 'pay'],
  ])
  expect(await allOf(job.output())).toMatchObject([{ value: 0 }])
  expect(await children.counts()).toMatchObject({ dead: 2 })
})

test('a job that starts over sleeps again, and says so', async () => {
  const { mq } = await queueWorld()
  const queue = mq.queue('q')
  queue.work((job) => job.sleep('wait', DAY_MS).then(() => job.fail()))
  const job = await queue.add(1)
  await reaches(job, { state: 'delayed' })
  await job.runNow()
  await reaches(job, { state: 'dead' })
  await job.retry({ clearCheckpoint: true })
  await reaches(job, { state: 'delayed' })
  expect((await admin(mq).jobs.get(job.id)).wait).toMatchObject({
    reason: 'delay',
    text: expect.stringMatching(/sleep/),
  })
})

test('the client and the admin client list the same steps, until the job is removed', async () => {
  const { mq } = await queueWorld()
  const [queue, child] = [mq.queue('q'), await mq.queue('approvals').add(1)]
  await child.complete('yes')
  queue.work(async (job) => {
    await job.step('load', () => delay(20, { total: 7 }))
    await job.step('large', () => Symbol())
    await job.call('ask', child)
    await job.sleep('rest', 5)
  })
  const job = await queue.add(1)
  await job.result()
  const steps = await job.steps()
  expect(steps).toMatchObject([
    { name: 'load', kind: 'step', result: { total: 7 }, error: null, durationMs: expect.toSatisfy((ms) => ms >= 15) },
    { name: 'large', code: 'INVALID_ARGUMENT' },
    { name: 'ask', kind: 'call', children: [child.id] },
    { name: 'rest', kind: 'sleep' },
  ])
  const asJson = steps.map((step) => ({ ...step, startedAt: step.startedAt.getTime(), result: step.result ?? null }))
  expect(await admin(mq).jobs.steps(job.id)).toEqual(asJson)
  await job.remove()
  await expect(job.steps()).rejects.toMatchObject({ code: 'NO_SUCH_JOB' })
})

test('the steps of a job go when keep forgets it', async () => {
  const { mq, broker } = await queueWorld()
  const queue = mq.queue('q', { keep: { done: { ms: 60_000 } } })
  queue.work((job) => job.step('load', () => 1))
  const job = await queue.add(1)
  await job.result()
  expect(await namesOf(job)).toEqual(['load'])
  broker.moveClock(DAY_MS)
  await expect.poll(() => job.steps().catch(({ code }) => code)).toBe('NO_SUCH_JOB')
})
