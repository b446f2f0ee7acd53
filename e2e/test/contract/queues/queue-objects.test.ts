import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { inspect, isDeepStrictEqual } from 'node:util'
import type { QueueJob } from '@gomq/client'
import { admin } from '@gomq/client/admin'
import { expect, test } from 'vitest'
import { queueWorld } from '../../support/clients/queue-world.js'
import { temporaryDirectory } from '../../support/temporary-directory.js'

test('values, progress and results are plain objects, also in a thread and for the admin client', async () => {
  const { mq } = await queueWorld()
  const file = join(temporaryDirectory(), 'echo.mjs')
  writeFileSync(file, 'export default ({ value }) => value.address.constructor === Object && value')
  const sent = JSON.parse('{ "address": { "__proto__": { "isAdmin": true } } }')
  mq.queue('thread').work(file)
  mq.queue('q').work((job) => {
    job.progress(job.value)
    return job.value
  })
  const job = await mq.queue('q').add(sent)
  const got = [await job.result(), await (await mq.queue('thread').add(sent)).result()]
  const [own, shown] = [await job.get(), await admin(mq).jobs.get(job.id)]
  got.push(own.value, own.progress, own.result, shown.value, shown.lastProgress, shown.result)
  expect(got.map((each) => isDeepStrictEqual(each, sent) || inspect(each))).toEqual(Array(8).fill(true))
})

test('a job prints and serialises with its id, queue and kind', async () => {
  const { mq, group } = await queueWorld()
  const mail = mq.queue('mail')
  const running = new Promise<QueueJob>((resolve) => mail.work(resolve))
  const jobs = [
    await mail.add({ to: 'ann' }, { kind: 'welcome' }),
    await mail.add(1, { kind: 'welcome', delayMs: 3_600_000, unique: 'n' }),
    await mail.find('n'),
    ...(await mail.addAll([{ value: 1, kind: 'welcome' }])),
    await running,
  ]
  for (const job of jobs) {
    expect(JSON.parse(JSON.stringify(job))).toMatchObject({ id: job.id, queue: 'mail', kind: 'welcome' })
    expect(inspect(job, { breakLength: 999 })).toContain(`Job { id: '${job.id}', queue: 'mail', kind: 'welcome'`)
  }
  expect(inspect(await running)).toContain("value: { to: 'ann' }")
  expect((await mail.add(1, { kind: 'other', unique: 'n' })).toJSON()).toEqual({
    id: jobs[1]!.id,
    queue: 'mail',
    group: '$queues/mail',
  })
  expect(group.job('a').toJSON()).toEqual({ id: 'a', group: 'g' })
})

test('the errors of a queue speak of queues, jobs and workers', async () => {
  const { mq } = await queueWorld()
  const queue = mq.queue('q')
  const added = await queue.add(1)
  const job = await new Promise<QueueJob>((resolve) =>
    queue.work((running) => {
      resolve(running)
      return new Promise((end) => running.signal.addEventListener('abort', end))
    }),
  )
  const calls = [
    () => mq.queue('q', { maxAttempts: 0 }),
    () => queue.add('x'.repeat(2 ** 26 + 1)),
    () => queue.add(1, { deliverAt: new Date('2999-01-01') }),
    () => queue.addAll([{ value: 1, delayMs: 1, deliverAt: new Date() }]),
    () => queue.schedule('s', { everyMs: 1000 }, 'x'.repeat(500_000)),
    () => queue.find('nothing'),
    () => queue.tenants(),
    () => job.postpone(1, { wholeTenant: true }),
    () => added.cancel().then(() => job.ack()),
  ]
  for (const call of calls)
    await expect(async () => call(), String(call)).rejects.toThrow(/^(?!.*(group|topic|batch|message |consumer|\$))/)
})
