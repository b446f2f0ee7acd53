import { setTimeout as sleep } from 'node:timers/promises'
import { connectAsync } from 'mqtt'
import { expect } from 'vitest'
import { program } from '../../support/scenarios/program.js'

program(
  'a device whose random ids differ in length has one row in the history',
  { ownBroker: { args: ['--mqtt', '127.0.0.1:0'] } },
  async ({ broker }) => {
    const history = async (query = '') => (await fetch(`${broker.httpUrl}/v1/clients/history${query}`)).text()
    for (const random of [0x9c41, 0x3fa, 0xe207, 0x5b]) {
      const clientId = `ESP8266Client-${random.toString(16)}`
      const device = await connectAsync(broker.mqttUrl, { clientId, reconnectPeriod: 0 })
      device.stream.destroy()
      await expect.poll(() => history()).toContain(clientId)
    }
    expect(JSON.parse(await history('?grouped=true')).items).toMatchObject([{ reason: 'lost', ids: 4 }])
  },
)

type Burst = readonly [messages: number, restMs: number]
const repeated = (times: number, burst: Burst) => Array<Burst>(times).fill(burst)

/** A reader takes six seconds for these: three times the longest time in the broker's rules for slow subscribers. */
const SLOW_MESSAGES = 300

/** By topic: the reader's prefetch, and what is sent. Each reader falls behind. */
const FEEDS: Readonly<Record<string, readonly [prefetch: number, bursts: readonly Burst[]]>> = {
  'burst-and-trickle': [1, [[1500, 0], ...repeated(30, [1, 200])]],
  'each-second': [1, repeated(6, [25, 1000])],
  'short-import': [1, repeated(30, [10, 50])],
  'long-import': [100, repeated(100, [10, 50])],
}

program(
  'a QoS 0 reader that is seconds behind gets every message, in order',
  { isCostly: true },
  async ({ connect }) => {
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
          if (next < SLOW_MESSAGES) await sleep(20)
        }
      }
      await Promise.all([send(), read()])
    })
    await Promise.all(feeds)
  },
)
