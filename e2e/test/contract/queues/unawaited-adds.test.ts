import { setTimeout as delay } from 'node:timers/promises'
import type { GomqClient } from '@gomq/client'
import { describe, expect, test } from 'vitest'
import { allOf, gate, startJobWorld } from '../../support/clients/job-world.js'
import { queueWorld } from '../../support/clients/queue-world.js'

/** The options of a queue whose schema waits for `check`. */
function checkedBy(check: (value: unknown) => unknown) {
  const validate = async (value: unknown) => {
    await check(value)
    return { value }
  }
  return { schema: { '~standard': { version: 1, vendor: 'test', validate } } } as const
}

const SLOW = checkedBy(() => delay(30))

describe.for<[string, (mq: GomqClient) => unknown]>([
  ['add', (mq) => mq.queue('q').add(1)],
  ['addAll', (mq) => mq.queue('q').addAll([{ value: 1 }])],
  ['add with an async schema', (mq) => mq.queue('q', SLOW).add(1)],
  ['addAll with an async schema', (mq) => mq.queue('q', SLOW).addAll([{ value: 1 }])],
])('after an %s that is not awaited', ([, add]) => {
  test('counts and lists have the job', async () => {
    const { mq } = await queueWorld()
    let count = 0
    for (const jobs of [mq.queue('q'), mq.queues(), mq.queues(['other', 'q'])]) {
      add(mq)
      count++
      const answers = await Promise.all([jobs.counts(), jobs.page({ limit: 0 }), allOf(jobs.jobs())])
      expect([answers[0].queued, answers[1].total, answers[2].length]).toEqual([count, count, count])
    }
  })

  test('whenEmpty waits until the job has run', async () => {
    const { mq, other } = await queueWorld()
    let runs = 0
    await other.queue('q').work(() => runs++).ready
    add(mq)
    await mq.queue('q').whenEmpty()
    expect(runs).toBe(1)
  })
})

test('the counts of a group have a job whose add is not awaited, even if the client closes', async () => {
  const { mq, group } = await queueWorld()
  void group.add('t', 1)
  expect((await Promise.all([group.counts(), mq.close()]))[0]).toMatchObject({ queued: 1 })
})

test('a count waits for all earlier adds of its queue, and for no other', async () => {
  const { mq } = await startJobWorld({}, { requestTimeoutMs: 3_600_000 })
  const [first, last] = [gate(), gate()]
  const addAfter = (name: string, check: () => unknown) => mq.queue(name, checkedBy(check)).addAll([{ value: 1 }])
  const adds = [addAfter('q', () => first.opened), addAfter('other', () => last.opened)]
  const counts = [mq.queue('q').counts()]
  await expect(addAfter('q', () => Promise.reject(new Error('no')))).rejects.toThrow()
  counts.push(mq.queue('q').counts())
  adds.push(addAfter('q', () => last.opened))
  first.open()
  expect(await Promise.all(counts)).toMatchObject([{ queued: 1 }, { queued: 1 }])
  await expect(mq.queue('other').whenEmpty({ timeoutMs: 50 })).rejects.toMatchObject({ code: 'TIMEOUT' })
  await expect(mq.queue('other').whenEmpty({ signal: AbortSignal.timeout(1) })).rejects.toMatchObject({
    code: 'ABORTED',
  })
  last.open()
  await Promise.all(adds)
})

test('a count that waits for an add fails if the client has closed meanwhile', async () => {
  const { mq } = await queueWorld()
  const queue = mq.queue(
    'q',
    checkedBy(() => delay(1).then(() => mq.close({ timeoutMs: 1 }))),
  )
  const closed = { reason: { code: 'CLOSED' } }
  expect(await Promise.allSettled([queue.add(1), queue.counts()])).toMatchObject([closed, closed])
})

test('an add that waits for capacity does not hold up the list with which the program frees capacity', async () => {
  const { mq } = await startJobWorld({ options: { 'jobs-max': '10' } }, { requestTimeoutMs: 3_600_000 })
  const [orders, emails] = [mq.queue('orders', { maxAttempts: 1 }), mq.queue('emails')]
  const order = await orders.add(1)
  await emails.addAll(Array.from({ length: 9 }, (_, value) => ({ value })))
  orders.work(async () => {
    const adding = emails.add('thanks')
    const { jobs } = await emails.page()
    for (const { id } of jobs) await emails.job(id).remove()
    await adding
    return jobs.length
  })
  expect(await order.result()).toBe(9)
})
