import { join } from 'node:path'
import { connect } from '@gomq/client'
import { expect, test } from 'vitest'
import { SmallDisk } from '../../support/faults/small-disk.js'
import { BrokerProcess } from '../../support/processes/broker-process.js'
import { until } from '../../support/until.js'

const DAY_MS = 86_400_000

const CASES = [
  { what: 'has room again when they are done', isRemoved: true },
  { what: 'delivers all of them, even if no policy removes them afterwards', isRemoved: false },
]

test.for(CASES)('a disk that is full of delayed jobs $what', async ({ isRemoved }, context) => {
  const mounted = SmallDisk.mount(32)
  using disk = typeof mounted === 'string' ? context.skip(mounted) : mounted
  await using broker = await BrokerProcess.start({
    dataDirectory: join(disk.path, 'data'),
    args: ['--segment-bytes', '1MiB', '--disk-reserve-bytes', '8MiB', '--clean-interval-ms', '200'],
  })
  if (isRemoved) {
    const body = JSON.stringify({ filter: 'mails', isAckedRemoved: true })
    const headers = { 'content-type': 'application/json' }
    await fetch(`${broker.httpUrl}/v1/policies`, { method: 'PUT', headers, body })
  }
  await using mq = await connect(broker.url)
  const offsets: number[] = []
  const isLow = async () => (await (await fetch(`${broker.httpUrl}/healthz`)).text()).includes('"isDiskLow":1')
  while (!(await isLow()))
    await mq.publish('mails', new Uint8Array(200_000), { delayMs: DAY_MS, timeoutMs: 2_000 }).then(
      ({ offset }) => offsets.push(offset),
      () => undefined,
    )
  let done = 0
  mq.worker('mails', { group: 'mailer', from: 'earliest', concurrency: 10 }, () => void done++)
  await mq.delayed('mails').deliverNow(offsets)
  await until('every job is done', async () => done >= offsets.length)
  if (isRemoved) await mq.publish('other', 'x', { timeoutMs: 60_000 })
  expect(broker.stderr).not.toContain('the disk is full')
})
