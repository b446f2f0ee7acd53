import { expect, test } from 'vitest'
import { startBroker } from '../../../harness/broker-process.js'
import { allItems, type HttpTarget, publish } from '../../../harness/http-client.js'

/** Names of the levels below a prefix: `eu` for a topic, `eu/` for one with topics below, `eu|eu/` for both. */
async function levels(broker: HttpTarget, under: string, limit: number): Promise<string[]> {
  const items = await allItems(broker, `/v1/topics/tree?under=${encodeURIComponent(under)}`, limit)
  return items.map(({ name, topic, isTopic, hasLevels }) => {
    expect(topic).toBe(under + name)
    return [isTopic ? name : [], hasLevels ? `${name}/` : []].flat().join('|')
  })
}

test('topics form a tree, whose levels are returned page by page', async () => {
  const broker = await startBroker()
  const topics = [
    'orders',
    'orders/eu',
    'orders/eu/paid',
    'orders/eu-x',
    'orders/us/paid',
    'orders//odd',
    '/slash',
    'z',
  ]
  for (const topic of topics) await publish(broker, { topic, body: 'x' })
  for (const limit of [1, 2, 100]) {
    expect(await levels(broker, '', limit)).toEqual(['/', 'orders|orders/', 'z'])
    expect(await levels(broker, 'orders/', limit)).toEqual(['/', 'eu|eu/', 'eu-x', 'us/'])
    expect(await levels(broker, 'orders//', limit)).toEqual(['odd'])
    expect(await levels(broker, 'nothing/', limit)).toEqual([])
  }
})
