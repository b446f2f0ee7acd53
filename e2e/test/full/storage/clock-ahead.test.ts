import { connect } from '@gomq/client'
import { expect, test } from 'vitest'
import { putPolicy } from '../../support/audits/cleaning-report.js'
import { gomqctl, gomqctlProcess } from '../../support/clients/gomqctl.js'
import { readAll } from '../../support/clients/read-all.js'
import { BrokerProcess } from '../../support/processes/broker-process.js'

/** For `--import`: sets the wall clock a day ahead. */
const AHEAD = 'data:text/javascript,const now = Date.now; Date.now = () => now() + 86_400_000'

test('messages still expire, and policies still remove them, after the wall clock was a day ahead', async () => {
  await using broker = await BrokerProcess.start({
    args: ['--clean-interval-ms', '200'],
    nodeArgs: ['--import', AHEAD],
  })
  await using mq = await connect(broker.url)
  await mq.publish('before', 'stored a day ahead', { qos: 1 })
  await broker.restart({ nodeArgs: [] })
  const { clockAheadSec } = (await (await fetch(`${broker.httpUrl}/healthz`)).json()) as { clockAheadSec: number }
  expect(clockAheadSec).toBeGreaterThan(86_000)
  await putPolicy(broker, { filter: 'old', maxAgeMs: 1_000 })
  await mq.publish('brief', 'lives for a second', { qos: 1, ttlMs: 1_000 })
  await mq.publish('old', 'kept for a second', { qos: 1 })
  await mq.publish('kept', 'stays', { qos: 1 })
  await expect.poll(() => readAll(broker.url, '#')).toEqual(['stored a day ahead', 'stays'])
})

test('a clock that was ahead is a trouble, and an export moves the open jobs to a broker with the right time', async () => {
  const troublesOf = async ({ httpUrl }: BrokerProcess) => (await fetch(`${httpUrl}/v1/troubles`)).text()
  await using wrong = await BrokerProcess.start({ nodeArgs: ['--import', AHEAD] })
  await gomqctl(wrong, ['jobs', 'add', '--queue', 'trials', 'open'])
  await wrong.restart({ nodeArgs: [] })
  expect(await troublesOf(wrong)).toMatch('clockAhead')
  await wrong.stop()
  const { stdout: input } = await gomqctl(wrong, ['log', 'export', wrong.dataDirectory])

  await using right = await BrokerProcess.start()
  await gomqctlProcess(right, ['log', 'import'], { input })
  await using mq = await connect(right.url)
  await mq.queue('trials').add('later', { deliverAt: Date.now() + 3_600_000 })
  expect(await mq.queue('trials').counts()).toMatchObject({ queued: 1, delayed: 1 })
  expect(await troublesOf(right)).not.toMatch('clockAhead')
})
