import { connect } from '@gomq/client'
import { expect, test } from 'vitest'
import { FaultProxy } from '../../support/faults/fault-proxy.js'
import { BrokerProcess } from '../../support/processes/broker-process.js'
import { until } from '../../support/until.js'

const HOUR_MS = 3_600_000

type Client = Awaited<ReturnType<typeof connect>>

async function stored(mq: Client, topic: string): Promise<Map<string, number>> {
  const offsets = new Map<string, number>()
  for await (const { text, offset } of await mq.subscribe(topic, { from: 'earliest', untilEnd: true })) {
    expect(offsets.has(text), `${text} is stored twice`).toBe(false)
    offsets.set(text, offset)
  }
  return offsets
}

test.each(['kill', 'stop'] as const)(
  'calls whose answers are lost get them from the broker after a %s',
  async (end) => {
    await using broker = await BrokerProcess.start()
    await using proxy = await FaultProxy.start(new URL(broker.url).host)
    await using mq = await connect(`gomq://${proxy.address}`, { requestTimeoutMs: 60_000, publishTimeoutMs: 60_000 })
    await using direct = await connect(broker.url)
    const { offset } = await mq.publish('later', 'x', { delayMs: HOUR_MS })
    await mq.schedule('s', { everyMs: HOUR_MS }, 'runs', 'run')
    await mq.publish('rows', 'a1', { dedupeId: 'a' })

    proxy.treat(undefined, { fromTarget: { isHeld: true } })
    const outcomes = Promise.all([
      mq.delayed('later').cancel(offset),
      mq.schedules.run('s'),
      mq.schedules.remove('s'),
      mq.transaction().publish('results', 'r1', { dedupeId: 'r' }).publish('results', 'r2', { dedupeId: 'r' }).commit(),
      ...['b1', 'a2', 'c1'].map((text) => mq.publish('rows', text, { dedupeId: text[0]! })),
    ])
    await until('the broker has made the changes', async () => {
      const waiting = await direct.delayed('later').list()
      return waiting.length === 0 && (await stored(direct, 'rows')).size === 3
    })
    await broker[end]()
    proxy.cut()
    proxy.heal()
    await broker.restart()

    const [runs, results, rows] = await Promise.all(['runs', 'results', 'rows'].map((topic) => stored(direct, topic)))
    expect(await outcomes).toMatchObject([
      1,
      { lastOffset: runs!.get('run') },
      { name: 's' },
      { baseOffsets: [results!.get('r1')], duplicateIds: ['r'] },
      ...['b1', 'a1', 'c1'].map((text) => ({ offset: rows!.get(text), isDuplicate: text === 'a1' })),
    ])
    expect([(await stored(direct, 'runs')).size, (await stored(direct, 'results')).size]).toEqual([1, 1])
  },
)
