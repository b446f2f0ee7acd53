import { setTimeout as delay } from 'node:timers/promises'
import { connect } from '@gomq/client'
import { expect, test } from 'vitest'
import { BLACK_HOLE, FaultProxy } from '../../support/faults/fault-proxy.js'
import { BrokerProcess } from '../../support/processes/broker-process.js'
import { until } from '../../support/until.js'

test('a client continues undisturbed when a delayed CONNECT of an earlier attempt arrives after it has connected again', async () => {
  await using broker = await BrokerProcess.start()
  await using lossy = await FaultProxy.start(broker.tcp)
  await using other = await FaultProxy.start(broker.tcp)
  const mq = await connect([`gomq://${lossy.address}`, `gomq://${other.address}`], {
    clientId: 'alone',
    // One attempt must run into this time, and the others must not, also on a busy machine.
    connectTimeoutMs: 5_000,
    reconnect: { minMs: 1, maxMs: 20 },
  })
  let connections = 1
  let losses = 0
  mq.on('connected', () => connections++)
  mq.on('disconnected', () => losses++)
  const work = await mq.subscribe('t', { name: 'work' })
  lossy.cut()
  await until('it connects the other way', async () => connections === 2)
  // The next CONNECT goes into a black hole. The one after it uses the other proxy.
  lossy.treat(undefined, BLACK_HOLE)
  other.cut()
  await until('it has given one attempt up and connected', async () => connections === 3)
  lossy.heal()
  await delay(500)
  await mq.publish('t', 'still there', { qos: 1 })
  for await (const message of work) {
    expect(message.text).toBe('still there')
    break
  }
  expect([connections, losses]).toEqual([3, 2])
  await mq.close()
})
