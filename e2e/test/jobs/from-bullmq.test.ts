import type { GroupMessage } from '@gomq/client'
import { expect, test } from 'vitest'
import { startJobWorld } from '../support/clients/job-world.js'
import { readPage } from '../support/installing/doc-pages.js'

/** Runs the first code that the guide gives for a name of BullMQ, with these variables. */
function follow<T>(name: string, variables: object, call: string = ''): T {
  const rows = readPage('docs/guides/from-bullmq.md')
    .split('\n')
    .map((line) => line.split('|'))
  const advice = rows.find((cells) => cells[1]?.includes(name))![2]!
  const code = [...advice.matchAll(/`([^`]+)`/g)].map(([, each]) => each!).find((each) => each.startsWith(call))!
  return new Function(...Object.keys(variables), `return ${code.replace('=> ...', '=> got(message, result)')}`)(
    ...Object.values(variables),
  )
}

test.each([
  ['worker.rateLimit(', 'the whole group', 500],
  ['job.moveToDelayed(', 'one message', 3_600_000],
])('the advice for %s) holds back %s', async (name, what, ms) => {
  const { mq } = await startJobWorld()
  const { offset } = await mq.publish('calls', 'first')
  const got: { value: unknown; atMs: number }[] = []
  mq.worker('calls', { group: 'caller', from: 'earliest' }, async (message) => {
    if (got.push({ value: message.value, atMs: Date.now() }) > 1) return
    await follow(name, { message, ms, timestamp: Date.now() + ms })
    await mq.publish('calls', 'second')
  })
  await expect.poll(() => got.length).toBeGreaterThan(1)
  if (what === 'the whole group') expect(got[1]!.atMs - got[0]!.atMs).toBeGreaterThan(450)
  else {
    expect(got[1]!.value).toBe('second')
    expect(await mq.group('caller').retry(offset)).toBe(1)
  }
})

test('the advice for getDelayed() finds a message on the topic of the page', async () => {
  const { mq } = await startJobWorld()
  const later = { publish: (topic: string, value: unknown) => mq.publish(topic, value, { delayMs: 3_600_000 }) }
  const { offset } = await follow<Promise<{ offset: number }>>("queue.add('welcome'", { mq: later, data: 1 })
  expect(await follow('`job.remove()` for these', { mq })).toMatchObject([{ offset }])
})

test('handlers and listeners get what the guide says', async () => {
  const { mq } = await startJobWorld()
  const events: unknown[] = []
  const options = { group: 'mailer', from: 'earliest', maxAttempts: 2, retry: { delaysMs: [1] } } as const
  const worker = mq.worker('emails/#', options, (message) => {
    if (message.value === 'bad') throw new Error('no')
    return [follow('job.name', { message }), follow('job.data', { message }, 'message')]
  })
  follow("on('completed'", { worker, got: (_: GroupMessage, result: unknown) => events.push(result) })
  for (const event of ['failed', 'dead'] as const)
    worker.on(event, ({ message, error }) => events.push([event, message.attempt, error.message]))
  await mq.publish('emails/welcome', 'ann')
  await expect.poll(() => events).toEqual([['emails/welcome', 'ann']])
  await mq.publish('emails/welcome', 'bad')
  await expect
    .poll(() => events.slice(1))
    .toEqual([
      ['failed', 1, 'no'],
      ['dead', 2, 'no'],
    ])
})
