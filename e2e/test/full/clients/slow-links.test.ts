import { connect, type GomqClient } from '@gomq/client'
import { describe, expect, test } from 'vitest'
import { FaultProxy } from '../../support/faults/fault-proxy.js'
import { BrokerProcess } from '../../support/processes/broker-process.js'

const LARGE = 'x'.repeat(3_900_000)
/** At the default rate, the large message takes longer than a client with several brokers waits for a silent broker. */
const SLOW = { bytesPerSecond: Number(process.env['GOMQ_LINK_BYTES_PER_SEC'] ?? 500_000) }
const WITHIN_MS = 30_000 + (3 * 1000 * LARGE.length) / SLOW.bytesPerSecond

/** A client with a slow link to the broker in both directions, and the reasons for which it lost connections. */
async function slowClient(broker: BrokerProcess, proxy: FaultProxy): Promise<{ mq: GomqClient; losses: string[] }> {
  proxy.treat(undefined, { toTarget: SLOW, fromTarget: SLOW })
  const mq = await connect([`gomq://${proxy.address}`, broker.url])
  const losses: string[] = []
  mq.on('disconnected', ({ code }) => losses.push(code))
  return { mq, losses }
}

describe('a message of almost 4 MiB over a slow link', () => {
  test(
    'is published, and small messages after it',
    async () => {
      await using broker = await BrokerProcess.start()
      await using proxy = await FaultProxy.start(broker.tcp)
      const { mq, losses } = await slowClient(broker, proxy)
      const acks = await Promise.all([mq.publish('large', LARGE), mq.publish('small', 'behind it')])
      expect(acks.map(({ durability }) => durability)).toEqual(['synced', 'synced'])
      expect(losses).toEqual([])
      await mq.close()
    },
    WITHIN_MS,
  )

  test(
    'is delivered while the consumer publishes',
    async () => {
      await using broker = await BrokerProcess.start()
      await using near = await connect(broker.url)
      for (const value of [LARGE, 'last']) await near.publish('large', value)
      await using proxy = await FaultProxy.start(broker.tcp)
      const { mq, losses } = await slowClient(broker, proxy)
      const messages = await mq.subscribe('large', { from: 'earliest' })
      const publish = mq.publish('other', 'meanwhile')
      const lengths: number[] = []
      for await (const message of messages) if (lengths.push(message.text.length) === 2) break
      expect(lengths).toEqual([LARGE.length, 4])
      expect((await publish).durability).toBe('synced')
      expect(losses).toEqual([])
      await mq.close()
    },
    WITHIN_MS,
  )
})
