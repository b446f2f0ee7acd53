import { concatBytes, encodeFrame, type Packet, PacketType } from '@gomq/protocol'
import { nativeConnectPacket } from '@gomq/protocol/testing'
import { describe, expect, test, vi } from 'vitest'
import { EngineDriver } from '../../src/clients/engine-driver.js'
import { JOB_COMMANDS_PER_TURN, TURN_MS } from '../../src/limits.js'
import { ManualScheduler } from '../harness/manual-scheduler.js'
import { openBroker } from '../harness/memory-broker.js'
import { MemoryClient } from '../harness/memory-client.js'
import { batchOf, joinPacket, publishPacket, subscribePacket } from '../harness/packets.js'

describe('a connection', () => {
  test('that never completes CONNECT is closed after 10 seconds, even if it sends a byte each second', async () => {
    const scheduler = new ManualScheduler()
    const broker = await openBroker({ scheduler })
    const silent = new MemoryClient(broker)
    const slow = new MemoryClient(broker)
    const frame = encodeFrame(nativeConnectPacket())
    for (let second = 0; second < 9; second++) {
      slow.sendBytes(frame.subarray(second, second + 1))
      scheduler.advance(1_000)
    }
    expect(silent.isEnded || slow.isEnded).toBe(false)
    scheduler.advance(2_000)
    expect((await silent.queue.take(PacketType.DISCONNECT)).code).toBe('CONNECT_TIMEOUT')
    expect((await slow.queue.take(PacketType.DISCONNECT)).code).toBe('CONNECT_TIMEOUT')
    expect(silent.isEnded && slow.isEnded).toBe(true)
  })

  test('whose CONNECT is read only after the timers of a long turn is not closed as late', async () => {
    const scheduler = Object.assign(new ManualScheduler(), { mayStall: true })
    const broker = await openBroker({ scheduler })
    const [client, silent] = [new MemoryClient(broker), new MemoryClient(broker)]
    scheduler.advance(9_900)
    // Like the event loop, this reads the socket between the timers and the next turn.
    const nextTurn: (() => void)[] = []
    const schedule = scheduler.schedule.bind(scheduler)
    scheduler.schedule = (delayMs, run) => schedule(delayMs, delayMs === 0 ? () => void nextTurn.push(run) : run)
    scheduler.advance(200)
    scheduler.schedule = schedule
    client.send(nativeConnectPacket())
    for (const run of nextTurn) run()
    expect([client.isEnded, silent.isEnded]).toEqual([false, true])
    await client.queue.take(PacketType.CONNACK)
  })

  test.for(['stays', 'closes'])('that sends many commands for jobs and %s gets a share of each turn', async (how) => {
    const scheduler = new ManualScheduler()
    const broker = await openBroker({ scheduler })
    const [client, watcher] = [await MemoryClient.connect(broker), await MemoryClient.connect(broker)]
    watcher.send(subscribePacket({ filters: ['n'], from: { kind: 'new' } }))
    await watcher.queue.take(PacketType.TAIL)
    const job = { group: '', id: '0'.repeat(24), name: null, waitMs: 0, seen: null, from: 0 }
    const cancel = (requestId: number): Packet => ({ type: PacketType.JOBREQ, requestId, action: 'cancel', ...job })
    const cancels = Array.from({ length: 3 * JOB_COMMANDS_PER_TURN }, (_, i) => cancel(i + 1))
    client.sendBytes(
      concatBytes([...cancels, publishPacket(0, batchOf('n', ['last'], { qos: 0 }))].map((each) => encodeFrame(each))),
    )
    expect(client.isPaused).toBe(true)
    await watcher.publish(1, batchOf('n', ['other']))
    if (how === 'closes') client.disconnect()
    else scheduler.advance(0)
    expect((await watcher.queue.messages(2)).map(({ value }) => value)).toEqual(['other', 'last'])
    expect(client.isPaused && how === 'stays').toBe(false)
  })

  test.for([
    { msEach: 0, turns: 1 },
    { msEach: 1, turns: 4 },
    { msEach: TURN_MS, turns: 20 },
  ])(
    'whose 20 joins take $msEach ms each gets $turns turns for them, and keeps their order',
    async ({ msEach, turns }) => {
      const scheduler = new ManualScheduler()
      const broker = await openBroker({ scheduler })
      const client = await MemoryClient.connect(broker)
      const { handlePacket } = EngineDriver.prototype
      using _slow = vi.spyOn(EngineDriver.prototype, 'handlePacket').mockImplementation(function (
        this: EngineDriver,
        ...args
      ) {
        scheduler.stall(msEach)
        handlePacket.apply(this, args)
      })
      using pauses = vi.spyOn(EngineDriver.prototype, 'handleTurnOver')
      const ids = Array.from({ length: 20 }, (_, i) => i + 1)
      client.sendBytes(concatBytes(ids.map((requestId) => encodeFrame(joinPacket(requestId)))))
      expect(client.isPaused).toBe(turns > 1)
      scheduler.advance(1_000)
      expect(pauses).toHaveBeenCalledTimes(turns - 1)
      for (const id of ids) expect((await client.queue.take(PacketType.JOINED)).requestId).toBe(id)
    },
  )

  const report = { requestId: 0, subscriptionId: 1, messages: [1, 0, 1] }
  test.for<[string, Packet, boolean]>([
    ['outcomes', { type: PacketType.SETTLE, ...report, outcome: 'done', delayMs: null, reason: null }, true],
    ['starts', { type: PacketType.BEGIN, ...report, isStored: false }, true],
    ['publishes', publishPacket(0, batchOf('n', ['x'], { qos: 0 })), false],
  ])(
    'waits for the next turn after slow requests of a consumer, and after no others: %s',
    async ([, packet, waits]) => {
      const scheduler = new ManualScheduler()
      const client = await MemoryClient.connect(await openBroker({ scheduler }))
      using _slow = vi.spyOn(EngineDriver.prototype, 'handlePacket').mockImplementation(() => scheduler.stall(TURN_MS))
      client.send(packet, packet)
      expect(client.isPaused).toBe(waits)
    },
  )

  test('that has waited before the broker got it has only the rest of the 10 seconds', async () => {
    const scheduler = new ManualScheduler()
    const broker = await openBroker({ scheduler })
    const [fresh, late] = [new MemoryClient(broker), new MemoryClient(broker, 9_000)]
    scheduler.advance(2_000)
    expect([fresh.isEnded, late.isEnded]).toEqual([false, true])
  })

  test('that takes minutes for one large message does not count as silent, and its client learns that the message is arriving', async () => {
    const scheduler = new ManualScheduler()
    const broker = await openBroker({ scheduler })
    const client = await MemoryClient.connect(broker, null, { keepAliveSec: 10 })
    const frame = encodeFrame(publishPacket(1, batchOf('big', ['x'.repeat(60_000)])))
    for (let at = 0; at < frame.byteLength; at += 2_000) {
      client.sendBytes(frame.subarray(at, at + 2_000))
      scheduler.advance(4_000)
      if (at > 0 && at + 2_000 < frame.byteLength)
        expect((await client.queue.take(PacketType.PINGRESP)).requestId).toBe(0)
    }
    await client.queue.take(PacketType.PUBACK)
  })

  test('that only sends a byte now and then to stay open is closed', async () => {
    const scheduler = new ManualScheduler()
    const broker = await openBroker({ scheduler })
    const client = await MemoryClient.connect(broker, null, { keepAliveSec: 10 })
    const frame = encodeFrame(publishPacket(1, batchOf('big', ['x'.repeat(60_000)])))
    for (let second = 0; second < 20; second++) {
      client.sendBytes(frame.subarray(second, second + 1))
      scheduler.advance(1_000)
    }
    expect((await client.queue.take(PacketType.DISCONNECT)).code).toBe('KEEP_ALIVE_TIMEOUT')
  })

  test('does not count as silent while its bytes wait for a busy broker', async () => {
    const scheduler = new ManualScheduler()
    const broker = await openBroker({ scheduler })
    const clients = [await MemoryClient.connect(broker, null, { keepAliveSec: 10 }), new MemoryClient(broker)]
    for (const client of clients) Object.assign(client, { hasUnhandled: true })
    for (let second = 0; second < 60; second++) scheduler.advance(1_000)
    expect(clients.map(({ isEnded }) => isEnded)).toEqual([false, false])
  })

  test('cannot publish with bytes that arrive after the broker has started to stop', async () => {
    const broker = await openBroker()
    const client = await MemoryClient.connect(broker)
    client.send(publishPacket(1, batchOf('t', ['before'])))
    const stopped = broker.shutdown()
    while (!client.isPaused) await Promise.resolve()
    client.send(publishPacket(2, batchOf('t', ['after'])))
    await stopped
    const { baseOffset } = await client.queue.take(PacketType.PUBACK)
    expect(broker.highWatermark).toBe(baseOffset + 1)
  })

  test('survives a suspended machine, because the broker could not hear it meanwhile', async () => {
    const scheduler = new ManualScheduler()
    const broker = await openBroker({ scheduler })
    const client = await MemoryClient.connect(broker, null, { keepAliveSec: 10 })
    scheduler.sleep(8 * 3_600_000)
    scheduler.advance(1_000)
    client.send({ type: PacketType.PINGREQ, requestId: 5 })
    expect((await client.queue.take(PacketType.PINGRESP)).requestId).toBe(5)
    scheduler.advance(16_000)
    expect((await client.queue.take(PacketType.DISCONNECT)).code).toBe('KEEP_ALIVE_TIMEOUT')
  })

  test('with more than 1 MiB of waiting output gets nothing more and is not read from, and later continues', async () => {
    const broker = await openBroker()
    const consumer = await MemoryClient.connect(broker)
    consumer.isStuck = true
    consumer.send(subscribePacket({ filters: ['big'] }))
    const publisher = await MemoryClient.connect(broker)
    const value = 'x'.repeat(100_000)
    for (let i = 0; i < 60; i++) {
      await publisher.publish(i + 1, batchOf('big', [`${i} ${value}`]))
    }
    expect(consumer.pendingBytes).toBeGreaterThan(1024 * 1024)
    expect(consumer.pendingBytes).toBeLessThan(4 * 1024 * 1024)
    expect(consumer.isPaused).toBe(true)
    consumer.drain()
    expect(consumer.isPaused).toBe(false)
    const messages = await consumer.queue.messages(60)
    expect(messages.map((message) => Number.parseInt(message.value, 10))).toEqual(
      Array.from({ length: 60 }, (_, i) => i),
    )
  })

  test('whose output does not move for 10 seconds is closed as a slow consumer', async () => {
    const scheduler = new ManualScheduler()
    const broker = await openBroker({ scheduler })
    const consumer = await MemoryClient.connect(broker)
    consumer.isStuck = true
    consumer.send(subscribePacket({ filters: ['big'] }))
    const publisher = await MemoryClient.connect(broker)
    for (let i = 0; i < 20; i++) publisher.send(publishPacket(i + 1, batchOf('big', ['x'.repeat(100_000)])))
    for (let i = 0; i < 20; i++) await publisher.queue.take(PacketType.PUBACK)
    scheduler.advance(9_000)
    expect(consumer.isEnded).toBe(false)
    scheduler.advance(2_000)
    expect(consumer.isEnded).toBe(true)
    expect(publisher.isEnded).toBe(false)
  })

  test('that sends faster than the disk syncs is not read from until the disk has caught up', async () => {
    const broker = await openBroker({ unsyncedBytesMax: 1024 * 1024 })
    const publisher = await MemoryClient.connect(broker)
    let sent = 0
    while (!publisher.isPaused && sent < 100) {
      publisher.send(publishPacket(++sent, batchOf('a', ['x'.repeat(100_000)])))
    }
    expect(sent).toBe(11)
    for (let i = 0; i < sent; i++) await publisher.queue.take(PacketType.PUBACK)
    expect(publisher.isPaused).toBe(false)
  })

  test('that sends messages of QoS 0 is not read from while a subscriber has little credit, for at most 100 ms', async () => {
    const scheduler = new ManualScheduler()
    const broker = await openBroker({ scheduler })
    const listener = await MemoryClient.connect(broker)
    listener.send(subscribePacket({ filters: ['a'], creditMessages: 8 }))
    await listener.queue.take(PacketType.TAIL)
    const publisher = await MemoryClient.connect(broker)
    const publish = () => publisher.send(publishPacket(0, batchOf('a', ['m'], { qos: 0 })))
    for (let i = 0; i < 5; i++) publish()
    expect(publisher.isPaused).toBe(false)
    publish()
    expect(publisher.isPaused).toBe(true)
    listener.send({ type: PacketType.CREDIT, subscriptionId: 1, messages: 6, bytes: 100 })
    expect(publisher.isPaused).toBe(false)
    for (let i = 0; i < 6; i++) publish()
    scheduler.advance(99)
    expect(publisher.isPaused).toBe(true)
    scheduler.advance(1)
    expect(publisher.isPaused).toBe(false)
    publish()
    expect(publisher.isPaused, 'the listener is slow now').toBe(false)
    expect(await listener.queue.messages(13)).toHaveLength(13)
  })

  test('that sends requests and does not read the answers is not read from', async () => {
    const broker = await openBroker()
    const client = await MemoryClient.connect(broker)
    client.isStuck = true
    const pings = concatBytes(
      Array.from({ length: 1_000 }, () => encodeFrame({ type: PacketType.PINGREQ, requestId: 1 })),
    )
    let rounds = 0
    while (!client.isPaused && rounds < 1_000) {
      client.sendBytes(pings)
      rounds++
    }
    expect(client.isPaused).toBe(true)
    expect(client.pendingBytes).toBeLessThan(1024 * 1024 + 20_000)
  })
})
