import { connect } from '@gomq/client'
import { expect, test } from 'vitest'
import { putPolicy } from '../support/audits/cleaning-report.js'
import { readAll } from '../support/clients/read-all.js'
import { BrokerProcess } from '../support/processes/broker-process.js'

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
