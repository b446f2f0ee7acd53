import { startTestBroker } from '@gomq/broker/testing'
import { connect } from '@gomq/client'
import { expect, onTestFinished, test } from 'vitest'
import { until } from '../../support/until.js'

test('the first consumer of a group that names no start learns which messages the group does not get', async () => {
  const started = await startTestBroker()
  onTestFinished(() => started.stop())
  const mq = await connect(started.url)
  onTestFinished(() => mq.close({ timeoutMs: 100 }))
  const reported: [string, number][] = []
  mq.on('passedOver', ({ subscription, offset }) => reported.push([subscription.settings!.deadLetterTopic, offset]))
  const { offset } = await mq.publish('orders', 'early')
  for (const [group, from] of [
    ['quiet', 'new'],
    ['all', 'earliest'],
    ['late', undefined],
    ['late', undefined],
  ] as const)
    await mq.subscribe('orders', { group, ...(from && { from }) })
  await mq.subscribe('other', { group: 'other' })
  expect(reported).toEqual([['dead/late', offset]])
})

test.for(['one broker', 'the next broker'])(
  'a program without listeners is warned when its new group, or its new topic, skips messages at %s',
  async () => {
    const started = await startTestBroker()
    onTestFinished(() => started.stop())
    const mq = await connect(started.url)
    onTestFinished(() => mq.close({ timeoutMs: 100 }))
    const warnings: string[] = []
    const onWarning = ({ message }: Error) => void warnings.push(message.split(',')[0]!)
    process.on('warning', onWarning)
    onTestFinished(() => void process.off('warning', onWarning))
    const welcome = await mq.publish('mails/welcome', 'early')
    const reset = await mq.publish('mails/reset', 'early')
    await (await mq.subscribe('mails/welcome', { group: 'mailer' })).close()
    await mq.subscribe(['mails/welcome', 'mails/reset'], { group: 'mailer' })
    const skips = ({ offset }: { offset: number }) => `the group "mailer" skips messages from offset ${offset} on`
    await expect.poll(() => warnings).toEqual([skips(welcome), skips(reset)])
  },
)

test('a program can see which messages of a group are in work or wait for a retry, and can retry or cancel them', async () => {
  const started = await startTestBroker()
  onTestFinished(() => started.stop())
  const [mq, operator] = [await connect(started.url, { clientId: 'shop' }), await connect(started.url)]
  onTestFinished(async () => {
    await Promise.all([mq, operator].map((client) => client.close({ timeoutMs: 100 })))
  })
  const offsets: number[] = []
  for (const job of ['hangs', 'fails', 'fails, too']) offsets.push((await mq.publish('jobs', job)).offset)
  const attempts: string[] = []
  mq.worker(
    'jobs',
    { group: 'g', from: 'earliest', concurrency: 3, retry: { delaysMs: [3_600_000] } },
    async (message) => {
      attempts.push(`${message.value} ${message.attempt}`)
      if (message.value === 'hangs') await new Promise(() => {})
      if (message.attempt === 1) throw new Error('no answer')
    },
  )
  const group = operator.group('g')
  await until('two have failed', async () => (await group.waiting().catch(() => [])).length === 2)
  expect(await group.inWork()).toEqual([
    { offset: offsets[0], attempt: 1, since: expect.any(Date), clientId: 'shop', remote: expect.any(String) },
  ])
  expect((await group.waiting({ after: offsets[1]! }))[0]).toEqual({
    ...{ offset: offsets[2], attempts: 1, until: expect.any(Date), error: 'Error: no answer' },
  })
  expect(await group.retry([offsets[1]!])).toBe(1)
  expect(await group.cancel(offsets[2]!)).toBe(1)
  await until('it is tried again', async () => attempts.includes('fails 2'))
  expect(await group.waiting()).toEqual([])
  await expect(operator.group('h').waiting()).rejects.toMatchObject({ code: 'NO_SUCH_GROUP' })
})
