import { expect, onTestFinished, test } from 'vitest'
import { gate, reaches } from '../../support/clients/job-world.js'
import { queueWorld, valuesOf } from '../../support/clients/queue-world.js'

test('the refusal of a setting names the queue, and still asks for a topic where one is needed', async () => {
  const { mq } = await queueWorld()
  expect(() => mq.queue('q', { deadLetterTopic: mq.queue('failed') as never })).toThrow(
    /^the queue's deadLetterTopic is .*; it must be a topic name$/,
  )
  expect(() => mq.queue('q', { retry: { delaysMs: [] } })).toThrow("the queue's retry is")
})

test('the calls of a queue are refused in the words of queues', async () => {
  const { mq } = await queueWorld()
  const queue = mq.queue('q')
  await queue.add(1)
  const schedule = (bytes: number) => queue.schedule('s', { everyMs: 60_000 }, 'x'.repeat(bytes))
  const calls: readonly [() => unknown, RegExp][] = [
    [() => queue.add('x'.repeat(5_000_000)), /^the job has \d+ bytes/],
    [() => queue.add(1, { retry: { delaysMs: [] } }), /^the job's retry is/],
    [() => queue.add(1, { delayMs: 1, deliverAt: new Date() }), /^a job has 'delayMs' or/],
    [() => queue.add(1, { replace: true }), /the job replaces one/],
    [() => schedule(5_000_000), /^the job has \d+ bytes/],
    [() => schedule(500_000), /^the job of a schedule has \d+ bytes with its options/],
    [() => queue.tenants(), /^the queue "q" has no tenants/],
  ]
  for (const [call, text] of calls) await expect(Promise.resolve().then(call)).rejects.toThrow(text)
})

test.for([
  { path: 'jobs?queue=q', text: 'by id, or by group and name, or by queue and name' },
  { path: 'jobs', body: { queue: 'q', body: 1, replace: true }, text: 'the job replaces one' },
  { path: 'jobs', body: { queue: 'q', value: 1 }, text: 'is unknown; did you mean body?' },
])('HTTP refuses $path with $text', async ({ path, body, text }) => {
  const { broker } = await queueWorld({ http: true })
  const post = { method: 'POST', headers: { 'content-type': 'application/json' }, body: JSON.stringify(body) }
  const response = await fetch(`${broker.httpUrl}/v1/${path}`, body === undefined ? {} : post)
  expect(await response.text()).toContain(text)
})

test('a list accepts the word that gomqctl prints for a state', async () => {
  const { mq } = await queueWorld()
  const [queue, hang] = [mq.queue('q'), gate()]
  onTestFinished(hang.open)
  queue.work(() => hang.opened, { concurrency: 1 })
  await reaches(await queue.add(1), { state: 'inWork' })
  await queue.add(2, { delayMs: 3_600_000 })
  expect(await valuesOf(queue.jobs({ states: ['running' as never] }))).toEqual([1])
})
