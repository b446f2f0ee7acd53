import type { Membership } from '@gomq/client/testing'
import { OUTCOMES } from '@gomq/protocol'
import { expect, it } from 'vitest'
import { DistantBroker, QUEUE } from '../support/distant-broker.js'

const idOf = (number: number) => String(number).padStart(24, '0')

/** A producer, and a worker that finishes each job at once. `heard` has what each hears, in order. */
async function busyQueue(roundTripMs: number, syncMs: number) {
  const site = await DistantBroker.start({ roundTripMs, syncMs })
  const [producer, worker] = [await site.connect(), await site.connect()]
  const heard: string[] = []
  const work = () => {
    const nowMs = site.clock.nowMs()
    for (let held = membership.take(nowMs); held !== undefined; held = membership.take(nowMs)) {
      heard.push('job')
      membership.begin(held, nowMs)
      membership.settle(held, OUTCOMES.done)
    }
    membership.handleReaders(10)
    worker.flush()
  }
  const request = { group: QUEUE, settings: {}, from: { kind: 'new' }, heldMax: 100, bytesMax: 65_536 } as const
  const reader = { handleReadable: () => void Promise.resolve().then(work) }
  const membership = await site.until(
    worker.call<Membership>((waiter, nowMs) =>
      worker.session.join({ ...request, consumer: 'worker' }, reader, waiter, nowMs),
    ),
  )
  work()
  await site.pass(3_000)
  let count = 0
  const add = async () => {
    const startMs = site.clock.nowMs()
    await producer.add(idOf(count++))
    heard.push('answer')
    return site.clock.nowMs() - startMs
  }
  return { site, add, heard }
}

it('an add beside others takes one round trip, its own sync, and the rest of the one before', async () => {
  const { site, add } = await busyQueue(40, 3)
  const [adds, syncsBefore] = [[] as Promise<number>[], site.syncs]
  for (; adds.length < 90; await site.pass(1)) adds.push(add())
  const times = await site.until(Promise.all(adds))
  expect([Math.min(...times), Math.max(...times)]).toEqual([43, 45])
  expect(site.syncs - syncsBefore).toBeLessThan(40)
})

it('one add after the other takes a round trip and a sync each, and completions take none', async () => {
  const { site, add, heard } = await busyQueue(4, 3)
  for (let i = 0; i < 20; i++) await site.until(add())
  const [times, syncsBefore] = [[] as number[], site.syncs]
  for (let i = 0; i < 100; i++) times.push(await site.until(add()))
  // Every 100 ms, the leases of running jobs may take a sync.
  expect(times.filter((ms) => ms === 7).length).toBeGreaterThanOrEqual(92)
  expect(site.syncs - syncsBefore).toBeLessThanOrEqual(108)
  // The producer is answered before the job is dispatched.
  expect(heard.slice(-3)).toEqual(['answer', 'job', 'answer'])
  expect(heard.filter((each) => each === 'job')).toHaveLength(119)
})
