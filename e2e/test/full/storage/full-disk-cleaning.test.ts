import { join } from 'node:path'
import { connect } from '@gomq/client'
import { expect, test } from 'vitest'
import { putPolicy } from '../../support/audits/cleaning-report.js'
import { SmallDisk } from '../../support/faults/small-disk.js'
import { BrokerProcess } from '../../support/processes/broker-process.js'

const VALUE = 'x'.repeat(1_000_000)

test.for([
  { what: 'several segments and no snapshot', segmentBytes: '4MiB' },
  { what: 'one segment', segmentBytes: '16MiB' },
])('a full disk with $what is cleaned by its policy, and takes publishes again', async ({ segmentBytes }, context) => {
  const mounted = SmallDisk.mount(48)
  if (typeof mounted === 'string') return context.skip(mounted)
  using disk = mounted
  await using broker = await BrokerProcess.start({
    dataDirectory: join(disk.path, 'data'),
    args: ['--segment-bytes', segmentBytes, '--clean-interval-ms', '500'],
  })
  await putPolicy(broker, { filter: '#', maxCount: 1 })
  await using mq = await connect(broker.url)
  const publish = () => mq.publish('load', VALUE, { qos: 1, timeoutMs: 20_000 })
  // Publishes several times as much as fits on the disk.
  for (let i = 0; i < 80; i++) await publish()
  expect(broker.stderr).toContain('the disk is nearly full')
})
