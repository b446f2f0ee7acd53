import { immediate } from '@gomq/protocol/node'
import { expect, test } from 'vitest'
import { NodeScheduler } from '../../../src/node/clock/node-scheduler.js'

test('a call without delay waits for the next turn of the event loop, and for no timer', async () => {
  const scheduler = new NodeScheduler()
  let calls = 0
  const again = () => {
    if (++calls < 100) scheduler.schedule(0, again)
  }
  scheduler.schedule(0, again)
  for (let turns = 0; turns < 100; turns++) {
    expect(calls).toBe(turns)
    await immediate()
  }
})

test('a call without delay can be cancelled', async () => {
  const scheduler = new NodeScheduler()
  const called: string[] = []
  scheduler.schedule(0, () => called.push('cancelled')).cancel()
  await new Promise<void>((resolve) => scheduler.schedule(0, resolve))
  expect(called).toEqual([])
})
