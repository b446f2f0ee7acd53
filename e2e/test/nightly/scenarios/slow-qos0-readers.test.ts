import { setTimeout as sleep } from 'node:timers/promises'
import { expect, test } from 'vitest'
import { start } from '../../support/loads/scenario.js'

type Burst = readonly [messages: number, restMs: number]
const repeated = (times: number, burst: Burst) => Array<Burst>(times).fill(burst)

/** By topic: the reader's prefetch, and what is sent. Each reader takes 100 messages a second, and falls behind. */
const FEEDS: Readonly<Record<string, readonly [prefetch: number, bursts: readonly Burst[]]>> = {
  'burst-and-trickle': [1, [[1500, 0], ...repeated(80, [1, 200])]],
  'each-second': [1, repeated(16, [50, 1000])],
  'short-import': [1, repeated(120, [10, 50])],
  'long-import': [100, repeated(280, [10, 50])],
}

test('a QoS 0 reader that is seconds behind gets every message, in order', async () => {
  const { connect } = await start()
  const feeds = Object.entries(FEEDS).map(async ([topic, [messages, bursts]]) => {
    const [reader, sender] = [await connect(), await connect()]
    const subscription = await reader.subscribe(topic, { qos: 0, prefetch: { messages } })
    const total = bursts.reduce((sum, [count]) => sum + count, 0)
    const send = async () => {
      let next = 0
      for (const [count, restMs] of bursts) {
        for (let i = 0; i < count; i++) await sender.publish(topic, next++, { qos: 0 })
        await sleep(restMs)
      }
    }
    const read = async () => {
      for (let next = 0; next < total; next++) {
        expect((await subscription.next()).value?.value, topic).toBe(next)
        await sleep(10)
      }
    }
    await Promise.all([send(), read()])
  })
  await Promise.all(feeds)
})
