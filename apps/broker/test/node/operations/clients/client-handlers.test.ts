import { PacketType } from '@gomq/protocol'
import { nativeConnectPacket } from '@gomq/protocol/testing'
import { describe, expect, test } from 'vitest'
import { startBroker } from '../../../harness/broker-process.js'
import { allItems, get, publish } from '../../../harness/http-client.js'
import { batchOf } from '../../../harness/packets.js'
import { TcpClient } from '../../../harness/tcp-client.js'

describe('lists', () => {
  test('GET /v1/topics returns topics in order, with the offset of the retained message', async () => {
    const broker = await startBroker()
    const names = ['b', 'a/1', 'a', 'ü', 'Z', '😀', 'a/2']
    for (const topic of names) await publish(broker, { topic, body: 'x' })
    const { json } = await publish(broker, { topic: 'a/2', body: 'x', retain: true })
    await publish(broker, { topic: 'b', body: 'x', retain: true })
    await publish(broker, { topic: 'b', body: '', retain: true })
    for (const limit of [1, 2, 3, 1000]) {
      const topics = await allItems(broker, '/v1/topics', limit)
      expect(topics.map(({ topic }) => topic)).toEqual([...names].sort())
      expect(topics.filter(({ retainedOffset }) => retainedOffset !== null)).toEqual([
        { topic: 'a/2', retainedOffset: json['offset'] },
      ])
    }
  })

  test('GET /v1/sessions shows what is kept for a client, but never the content of its will', async () => {
    const broker = await startBroker()
    const will = batchOf('w', ['secret'])
    const client = await TcpClient.open(broker.tcp.port)
    client.send(nativeConnectPacket({ clientId: 'c1', will, willDelaySec: 600, sessionExpirySec: 1000 }))
    await client.queue.take(PacketType.CONNACK)
    const other = await TcpClient.connect(broker.tcp.port, 'c0')
    await other.subscribe({ name: 'n' })
    await TcpClient.connect(broker.tcp.port, 'nothing to keep')
    const expected = [
      { clientId: 'c0', connected: true, expirySec: 604_800, closedAt: null, subscriptions: 1, hasWill: false },
      { clientId: 'c1', connected: true, expirySec: 1000, closedAt: null, subscriptions: 0, hasWill: true },
    ]
    expect(await allItems(broker, '/v1/sessions', 1)).toEqual(expected)
    client.close()
    await expect
      .poll(() => allItems(broker, '/v1/sessions', 100))
      .toEqual([expected[0], { ...expected[1], connected: false, closedAt: expect.any(Number) }])
    expect(JSON.stringify(await allItems(broker, '/v1/sessions', 100))).not.toContain('secret')
    other.close()
  })

  test('`natural` sorts numbers by their value over all pages, and `absent` leaves out connected clients', async () => {
    const broker = await startBroker()
    const tills: TcpClient[] = []
    for (const id of [10, 2, 1]) tills.push(await TcpClient.connect(broker.tcp.port, `till-${id}`))
    for (const till of tills) await till.subscribe({ name: 'n' })
    const idsOf = async (path: string) => (await allItems(broker, path, 1)).map(({ clientId }) => clientId)
    for (const list of ['clients', 'sessions', 'subscriptions']) {
      expect(await idsOf(`/v1/${list}`), list).toEqual(['till-1', 'till-10', 'till-2'])
      expect(await idsOf(`/v1/${list}?natural=true`), list).toEqual(['till-1', 'till-2', 'till-10'])
    }
    tills[1]!.close()
    await expect.poll(() => idsOf('/v1/sessions?absent=true')).toEqual(['till-2'])
  })

  test('GET /v1/subscriptions shows the progress of each subscription', async () => {
    const broker = await startBroker()
    const client = await TcpClient.connect(broker.tcp.port, 'c')
    await client.subscribe({ name: 'n', filters: ['a', 'b/#'], qos: 1 })
    for (const body of ['1', '2', '3']) await publish(broker, { topic: 'a', body })
    const [first] = await client.queue.messages(3)
    client.send({
      type: PacketType.ACK,
      requestId: 9,
      subscriptionId: 1,
      ranges: [first!.offset, first!.offset + 1],
    })
    await client.queue.take(PacketType.ACKED)
    const common = {
      clientId: 'c',
      name: 'n',
      filters: ['a', 'b/#'],
      qos: 1,
      lagSec: expect.any(Number),
      unackedSec: expect.any(Number),
    }
    await expect
      .poll(() => allItems(broker, '/v1/subscriptions', 10))
      .toEqual([
        { ...common, attached: true, unacked: 2, lag: 0, isLagExact: true, position: broker.broker.highWatermark },
      ])
    client.close()
    await expect
      .poll(async () => (await allItems(broker, '/v1/subscriptions', 10))[0])
      .toMatchObject({ ...common, attached: false, unacked: 2 })
    await publish(broker, { topic: 'other', body: 'x' })
    expect(await allItems(broker, '/v1/subscriptions', 10)).toMatchObject([{ lag: 0, isLagExact: true }])
    for (const topic of ['a', 'other', 'b/c']) await publish(broker, { topic, body: 'x' })
    expect(await allItems(broker, '/v1/subscriptions', 10)).toMatchObject([{ lag: 2, isLagExact: true }])
  })

  test('the pages of subscriptions list the names of a client, and then the next client', async () => {
    const broker = await startBroker()
    const expected: string[] = []
    for (const clientId of ['a', 'b', 'ü']) {
      const client = await TcpClient.connect(broker.tcp.port, clientId)
      for (let id = 1; id <= 7; id++) {
        await client.subscribe({ requestId: id, subscriptionId: id, name: `${id % 3}-${id}` })
        expected.push(`${clientId} ${id % 3}-${id}`)
      }
      client.close()
    }
    for (const limit of [1, 2, 7, 8, 20, 21, 1000]) {
      const found = await allItems(broker, '/v1/subscriptions', limit)
      expect(found.map(({ clientId, name }) => `${clientId} ${name}`)).toEqual([...expected].sort())
    }
  })

  test('invalid positions and limits are refused', async () => {
    const broker = await startBroker()
    for (const path of [
      'topics?limit=1001',
      'sessions?limit=0',
      'subscriptions?after=x',
      'subscriptions?after=_w',
      'topics?x=1',
    ])
      expect(await get(broker, `/v1/${path}`), path).toMatchObject({
        status: 400,
        json: { code: 'INVALID_ARGUMENT' },
      })
  })
})
