import { connect } from '@gomq/client'
import { expect, test } from 'vitest'
import { BLACK_HOLE, FaultProxy } from '../../support/faults/fault-proxy.js'
import { embeddedBroker } from '../../support/processes/embedded-broker.js'

test('an unanswered call is retriable if it is safe to repeat', async () => {
  await using network = await FaultProxy.start(new URL((await embeddedBroker()).url).host)
  await using mq = await connect(network.address, { requestTimeoutMs: 1_000, publishTimeoutMs: 1_000 })
  const job = await mq.queue('q').add(1, { timeoutMs: 60_000 })
  network.treat(undefined, BLACK_HOLE)
  const withId = { value: 1, dedupeId: 'a', kind: 'k' }
  const calls = [
    [true, job.cancel()],
    [true, job.remove()],
    [true, mq.queue('q').pause()],
    [true, mq.queue('a').add(1, { dedupeId: 'a' })],
    [false, mq.queue('b').add(1, { unique: 'a' })],
    [true, mq.queue('c').addAll([withId, { value: 2, dedupeId: 'b' }])],
    [false, mq.queue('d').addAll([withId, { value: 2 }])],
    [false, mq.queue('e').add(1)],
  ] as const
  // `addAll` waits for as long as it has a connection.
  calls[0][1].catch(() => network.cut())
  const outcomes = await Promise.allSettled(calls.map(([, call]) => call))
  network.heal()
  expect(outcomes).toMatchObject(calls.map(([retriable]) => ({ reason: { code: 'OUTCOME_UNKNOWN', retriable } })))
})
