import { expect, test, vi } from 'vitest'
import { StallWatch } from '../../src/clients/stall-watch.js'
import { busyWorker } from '../harness/busy-worker.js'
import { ManualScheduler } from '../harness/manual-scheduler.js'
import { openBroker } from '../harness/memory-broker.js'
import { MemoryClient } from '../harness/memory-client.js'

class StallingScheduler extends ManualScheduler {
  readonly mayStall = true
}

test('neither idle time nor a jump of the wall clock is a stall', () => {
  const [scheduler, onStall] = [new StallingScheduler(), vi.fn()]
  new StallWatch(scheduler, onStall).check()
  scheduler.sleep(60_000)
  scheduler.advance(60_000)
  scheduler.stall(7_000)
  scheduler.advance(1_000)
  expect(onStall.mock.calls).toEqual([[6_800]])
})

test.each(['silent', 'disconnected'])('a stall does not use up the time of a %s worker', async (state) => {
  const scheduler = new StallingScheduler()
  const broker = await openBroker({ scheduler })
  const worker = await busyWorker(broker, 5_000)
  if (state === 'disconnected') worker.disconnect()
  scheduler.stall(600_000)
  scheduler.advance(4_000)
  expect(broker.listing.group('g')!.inWork).toBe(1)
  scheduler.advance(3_000)
  expect(broker.listing.group('g')!.inWork).toBe(0)
})

test('a stall does not use up the time for a CONNECT', async () => {
  const scheduler = new StallingScheduler()
  const client = new MemoryClient(await openBroker({ scheduler }))
  scheduler.stall(600_000)
  scheduler.advance(2_000)
  expect(client.isEnded).toBe(false)
  scheduler.advance(30_000)
  expect(client.isEnded).toBe(true)
})
