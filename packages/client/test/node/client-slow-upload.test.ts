import { setImmediate } from 'node:timers/promises'
import { type Packet, PacketType } from '@gomq/protocol'
import * as timers from '@gomq/protocol/node'
import { fakeOwnTimers } from '@gomq/test-support/timers'
import { expect, onTestFinished, test, vi } from 'vitest'
import { connect } from '../../src/node/connect.js'
import { TcpBroker } from '../harness/tcp-broker.js'

test.for([
  ['waits for', {}, 'stored'],
  ['with a timeout ends', { timeoutMs: 30_000 }, 'CLOSED'],
] as const)('close %s an upload that the order of a key slows down', async ([, options, lastOutcome]) => {
  const server = await TcpBroker.start()
  onTestFinished(() => server.stop())
  fakeOwnTimers(timers)
  const mq = await connect(server.url)
  const waiting: Packet[] = []
  server.intercept = (packet) => {
    if (packet.type === PacketType.PUBLISH) waiting.push(packet)
    else if (packet.type !== PacketType.PUBLIST) return undefined
    else for (const each of packet.publishes) waiting.push({ type: PacketType.PUBLISH, ...each })
    return []
  }
  const outcomes = Array.from({ length: 70 }, (_, i) =>
    mq.publish('ab'[i % 2]!, i, { key: 'meter' }).then(
      () => 'stored',
      ({ code }) => code,
    ),
  )
  const closing = mq.close(options)
  // The broker answers one batch in a second.
  for (const outcome of outcomes) {
    while (waiting.length === 0) await setImmediate()
    await vi.advanceTimersByTimeAsync(1000)
    server.push(...server.broker.handle(waiting.shift()!))
    if ((await outcome) !== 'stored') break
  }
  await closing
  expect(await outcomes.at(-1)).toBe(lastOutcome)
})
