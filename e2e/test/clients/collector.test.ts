import { connect } from '@gomq/client'
import { expect, test } from 'vitest'
import { BrokerProcess } from '../support/processes/broker-process.js'

/** The Node.js flags that the broker normally adds by restarting itself, where that is possible. */
const { NODE_FLAGS } = (await import(new URL('./node/node-flags.js', import.meta.resolve('@gomq/broker')).href)) as {
  readonly NODE_FLAGS: readonly string[]
}
/** How many collections of the young generation the test checks. */
const COLLECTIONS = 10

test("the broker's main thread never waits for helper threads when it collects the young generation", async () => {
  await using broker = await BrokerProcess.start({ nodeArgs: [...NODE_FLAGS, '--trace-gc', '--trace-gc-nvp'] })
  const helpersMs = () => {
    const ready = broker.printed.findIndex((line) => line.startsWith('gomq ready'))
    const collections = broker.printed.slice(ready).filter((line) => line.includes(' gc=s '))
    return collections.map((line) => Number(/ background\.scavenge\.parallel=([\d.]+)/.exec(line)?.[1]))
  }
  await using mq = await connect(broker.url)
  const value = new Uint8Array(1024)
  while (helpersMs().length < COLLECTIONS)
    await Promise.all(Array.from({ length: 500 }, (_, i) => mq.publish(`load/${i}`, value)))
  expect(helpersMs().every((ms) => ms === 0)).toBe(true)
})

test('a broker with a small heap runs at most one full collection for each 32 MiB that are published', async () => {
  await using broker = await BrokerProcess.start({ nodeArgs: [...NODE_FLAGS, '--trace-gc', '--trace-gc-nvp'] })
  await using mq = await connect(broker.url)
  const values = Array.from({ length: 4096 }, () => new Uint8Array(1024))
  const portions = 48
  for (let i = 0; i < portions; i++) await mq.publishAll('load', values)
  const marked = broker.printed.filter((line) => line.includes(' gc=mc '))
  expect(marked.length).toBeLessThanOrEqual((portions * 4) / 32)
  expect(
    broker.printed.some((line) => line.includes(' gc=s ')),
    'the broker tells of its collections',
  ).toBe(true)
})
