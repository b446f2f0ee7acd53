import type { HeldMessage, Membership } from '@gomq/client/testing'
import { type GroupSettingsPart, OUTCOMES, PacketType, START_PERMIT_MS } from '@gomq/protocol'
import { expect, it } from 'vitest'
import { DistantBroker, QUEUE } from '../support/distant-broker.js'

const [TRIP, SYNC] = [10, 3]

const idOf = (number: number) => String(number).padStart(24, '0')

/** A producer, and a worker with one slot that has been idle for a while. */
async function idleQueue(settings: GroupSettingsPart = {}, idleMs = 3_000) {
  const site = await DistantBroker.start({ roundTripMs: TRIP, syncMs: SYNC })
  const [producer, worker] = [await site.connect(), await site.connect()]
  let wake: () => void = () => undefined
  const request = { group: QUEUE, settings, from: { kind: 'new' }, heldMax: 100, bytesMax: 65_536 } as const
  const membership = await site.until(
    worker.call<Membership>((waiter, nowMs) =>
      worker.session.join({ ...request, consumer: 'worker' }, { handleReadable: () => wake() }, waiter, nowMs),
    ),
  )
  /** Resolves when the next job has started. */
  const start = async (): Promise<HeldMessage> => {
    for (let held: HeldMessage | undefined; ; await new Promise<void>((resolve) => (wake = resolve))) {
      if (held === undefined || held.isSettled) held = membership.take(site.clock.nowMs())
      const isStarted = held !== undefined && membership.begin(held, site.clock.nowMs()) !== 'later'
      membership.handleReaders(held === undefined ? 1 : 0)
      worker.flush()
      if (isStarted) return held!
      if (held !== undefined) held.onAnswer = () => wake()
    }
  }
  const ask = (request: Parameters<typeof producer.session.request>[0]) =>
    producer.call((waiter, nowMs) => producer.session.request(request, waiter, nowMs))
  const started = start()
  await site.pass(idleMs)
  return { site, producer, worker, membership, started, start, ask }
}

it.each([3_000, 400_000])('after %i idle ms, a job starts one round trip and one sync after its add', async (ms) => {
  const { site, producer, started } = await idleQueue({}, ms)
  void producer.add(idOf(1))
  expect(await site.time(started)).toBe(TRIP + SYNC)
})

it('an idle worker sends two packets a minute besides its pings', async () => {
  const { site, worker } = await idleQueue()
  worker.sent.length = 0
  await site.pass(60_000)
  expect(worker.sent.filter(({ type }) => type !== PacketType.PINGREQ)).toHaveLength(2)
})

it('storing the start of an only attempt takes one more round trip and sync', async () => {
  const { site, producer, started } = await idleQueue({ maxAttempts: 1 })
  void producer.add(idOf(1))
  expect(await site.time(started)).toBe(2 * (TRIP + SYNC))
})

it.each([false, true])('an outcome (awaited: %s) shares its sync with the next stored start', async (isAwaited) => {
  const { site, producer, membership, started, start } = await idleQueue({ maxAttempts: 1 })
  for (let i = 0; i <= 60; i++) void producer.add(idOf(i))
  let held = await site.until(started)
  const waits: number[] = []
  for (let i = 0; i < 60; i++) {
    const settlement = membership.settle(held, OUTCOMES.done)!
    if (isAwaited) settlement.onFinished(() => undefined)
    waits.push(await site.time(start().then((next) => (held = next))))
  }
  // A worker fetches ahead once it knows its speed. Every 100 ms, a start may meet the sync of those jobs' leases.
  expect(waits.slice(20).filter((ms) => ms === TRIP + SYNC).length).toBeGreaterThanOrEqual(34)
})

it('a result reaches its caller one round trip and one sync after the handler has ended', async () => {
  const { site, producer, worker, membership, started, ask } = await idleQueue()
  await site.until(producer.add(idOf(1)))
  const job = { group: QUEUE, id: idOf(1), name: null, seen: null, from: 0 }
  const result = ask({ type: PacketType.JOBREQ, action: 'result', waitMs: 10_000, ...job })
  membership.settle(await site.until(started), OUTCOMES.done)
  worker.flush()
  expect(await site.time(result)).toBe(TRIP + SYNC)
})

it.each([
  [900, 'starts before the pause resolves', ['started', 'paused']],
  [1_150, 'does not start', ['paused']],
])('a job that is %i ms on its way to a worker that misses a pause %s', async (downMs, _, expected) => {
  const { site, producer, worker, started, ask } = await idleQueue()
  const events: string[] = []
  void started.then(() => events.push('started'))
  worker.downMs = downMs
  await site.until(producer.add(idOf(1)))
  worker.downMs = 4_000
  const pause = ask({
    type: PacketType.QUEUEREQ,
    action: 'pause',
    group: QUEUE,
    settings: {},
    id: null,
    selection: null,
  })
  expect(await site.time(pause)).toBe(TRIP + SYNC + START_PERMIT_MS)
  events.push('paused')
  await site.pass(6_000)
  expect(events).toEqual(expected)
})
