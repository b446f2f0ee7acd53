import { cpSync, renameSync } from 'node:fs'
import { join } from 'node:path'
import { connect } from '@gomq/client'
import { expect, test } from 'vitest'
import { gomqctl } from '../../support/clients/gomqctl.js'
import { BrokerProcess } from '../../support/processes/broker-process.js'
import { temporaryDirectory } from '../../support/temporary-directory.js'

const numbered = (what: string, count: number) => Array.from({ length: count }, (_, i) => `${what} ${i}`)

test('a connected consumer whose broker is restored from a backup gets every later message once, and learns of the gap', async () => {
  const folder = temporaryDirectory()
  const place = (name: string) => join(folder, name)
  await using broker = await BrokerProcess.start({ dataDirectory: place('data') })
  const log = async (...args: string[]) => {
    const result = await gomqctl(broker, ['log', ...args, '--json'])
    expect(result.stderr, result.stdout).toContain('offsets')
    return JSON.parse(result.stdout) as { logEndOffset: number; nextOffset: number }
  }
  await using consumer = await connect(broker.url, { clientId: 'consumer' })
  await using producer = await connect(broker.url, { clientId: 'producer' })
  const missed: unknown[] = []
  consumer.on('missed', ({ from, to }) => missed.push([from, to]))
  const got: Record<string, string[]> = { durable: [], live: [] }
  for (const [kind, options] of [
    ['durable', { name: 'work', qos: 1, ack: 'auto', from: 'earliest' }],
    ['live', { from: 'earliest' }],
  ] as const) {
    const subscription = await consumer.subscribe('t', options)
    void (async () => {
      for await (const message of subscription) got[kind]!.push(message.text)
    })()
  }
  const publish = async (values: readonly string[]) => {
    const acks = []
    for (const value of values) acks.push(await producer.publish('t', value, { qos: 1 }))
    return acks
  }
  const kept = numbered('kept', 5)
  const lost = numbered('lost', 60)
  await publish(kept)
  await log('backup', place('data'), place('backup'))
  const lastLost = (await publish(lost)).at(-1)!.offset
  await expect.poll(() => [got['durable']!.length, got['live']!.length]).toEqual([65, 65])

  // Restores the same backup twice, so that messages published after the first restore are lost, too.
  const news: string[] = []
  let last = lastLost
  for (const round of [1, 2]) {
    await broker.kill()
    renameSync(place('data'), place(`dead-${round}`))
    const { nextOffset } = await log('restore', place('backup'), place('data'))
    expect(nextOffset).toBeGreaterThan(last)
    await broker.restart()
    const more = numbered(`new ${round}`, 40)
    last = (await publish(more)).at(-1)!.offset
    news.push(...more)
    for (const kind of ['durable', 'live']) await expect.poll(() => got[kind]).toEqual([...kept, ...lost, ...news])
    expect(missed.length).toBeGreaterThanOrEqual(2 * round)
    for (const [from, to] of missed.slice(-2) as [number, number][]) {
      expect(from).toBeGreaterThan(lastLost)
      expect(to).toBe(nextOffset)
    }
  }
  // Neither a search nor a count takes the skipped offsets for messages.
  expect((await gomqctl(broker, ['search', 'kept 3'])).stdout).toContain('kept 3')
  const stored = await gomqctl(broker, ['sub', '-t', '$SYS/broker/messages/stored', '--count', '1'])
  expect(stored.stdout).toMatch(/^\d{1,3}$/m)
})

for (const kind of ['an old copy', 'a new volume'] as const) {
  test(`a consumer whose broker comes back with ${kind} gets the messages that are stored there now, and learns of the change`, async () => {
    const folder = temporaryDirectory()
    const data = join(folder, 'data')
    await using broker = await BrokerProcess.start({ dataDirectory: data })
    await using consumer = await connect(broker.url, { clientId: 'consumer' })
    const rewound: [number, number][] = []
    consumer.on('rewound', ({ from, to }) => rewound.push([from, to]))
    const got: Record<string, string[]> = { durable: [], live: [] }
    for (const [name, options] of [
      ['durable', { name: 'work', qos: 1, ack: 'auto', from: 'earliest' }],
      ['live', { from: 'earliest' }],
    ] as const) {
      const subscription = await consumer.subscribe('t', options)
      void (async () => {
        for await (const message of subscription) got[name]!.push(message.text)
      })()
    }
    const publish = async (url: string, values: readonly string[]) => {
      await using producer = await connect(url)
      for (const value of values) await producer.publish('t', value)
      return values
    }
    const kept = await publish(broker.url, numbered('kept', 5))
    await expect.poll(() => got['live']?.length).toBe(5)
    await broker.stop()
    if (kind === 'an old copy') cpSync(data, join(folder, 'copy'), { recursive: true })
    await broker.restart()
    const lost = await publish(broker.url, numbered('lost', 30))
    await expect.poll(() => [got['durable']?.length, got['live']?.length]).toEqual([35, 35])
    await broker.kill()
    renameSync(data, join(folder, 'dead'))
    if (kind === 'an old copy') renameSync(join(folder, 'copy'), data)
    // Other clients publish first, so that the consumer's position is in the middle of their messages.
    const early = await BrokerProcess.start({ dataDirectory: data })
    const news = await publish(early.url, numbered('new', 60))
    await early.stop()
    await broker.restart()
    for (const name of ['durable', 'live']) await expect.poll(() => got[name]).toEqual([...kept, ...lost, ...news])
    expect(rewound).toHaveLength(2)
    await consumer.close()
    // Acknowledgements of the old messages did not count for the new ones at the same offsets. By now the new ones are
    // acknowledged, too.
    await using next = await connect(broker.url, { clientId: 'consumer' })
    const again = await next.subscribe('t', { name: 'work', qos: 1, untilEnd: true })
    const left = []
    for await (const message of again) left.push(message.text)
    expect(left).toEqual([])
  })
}
