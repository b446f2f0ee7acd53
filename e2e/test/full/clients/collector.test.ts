import { connect } from '@gomq/client'
import { expect, test } from 'vitest'
import { BrokerProcess } from '../../support/processes/broker-process.js'

/** The Node.js flags that the broker normally adds by restarting itself, where that is possible. */
const { NODE_FLAGS } = (await import(new URL('./node/node-flags.js', import.meta.resolve('@gomq/broker')).href)) as {
  readonly NODE_FLAGS: readonly string[]
}

test('a broker with a small heap runs at most one full collection for each 32 MiB that are published', async () => {
  await using broker = await BrokerProcess.start({ nodeArgs: [...NODE_FLAGS, '--trace-gc', '--trace-gc-nvp'] })
  await using mq = await connect(broker.url)
  const values = Array.from({ length: 4096 }, () => new Uint8Array(1024))
  const portions = 48
  for (let i = 0; i < portions; i++) await mq.publishAll('load', values)
  const marked = broker.printed.filter((line) => line.includes('"gc":"mc"'))
  expect(marked.length).toBeLessThanOrEqual((portions * 4) / 32)
  expect(
    broker.printed.some((line) => line.includes('"gc":"s"')),
    'the broker tells of its collections',
  ).toBe(true)
})
