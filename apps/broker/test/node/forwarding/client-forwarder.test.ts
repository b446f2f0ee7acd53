import { once } from 'node:events'
import { type AddressInfo, connect as connectTcp, createServer } from 'node:net'
import { setTimeout as sleep } from 'node:timers/promises'
import { ClientLinks, TcpTransport } from '@gomq/cluster/node'
import { type Epoch, encodeFrame } from '@gomq/protocol'
import { crc32, inflate, systemRandom } from '@gomq/protocol/node'
import { nativeConnectPacket } from '@gomq/protocol/testing'
import { pino } from 'pino'
import { expect, onTestFinished, test, vi } from 'vitest'
import type { Broker } from '../../../src/broker.js'
import type { Wire } from '../../../src/clients/wire.js'
import { ClientForwarder } from '../../../src/node/forwarding/client-forwarder.js'
import { takeForwardedClients } from '../../../src/node/forwarding/forwarded-clients.js'
import { setForwardedOrigin } from '../../../src/node/origin/client-origin.js'
import { ClientIntake } from '../../../src/node/sockets/client-intake.js'
import { OpenConnections } from '../../../src/node/sockets/open-connections.js'
import { mqttProtocol } from '../../../src/protocols/mqtt/mqtt-protocol.js'
import { nativeProtocol } from '../../../src/protocols/native/native-protocol.js'
import { startBroker } from '../../harness/broker-process.js'
import { MqttTestClient } from '../../harness/mqtt-client.js'

const log = pino({ level: 'silent' })
const limits = { connectionsMax: 100, connectionsPerAddressMax: 2, linksMax: 100 }

/** A leader, and the server of a member that forwards its clients to the leader. */
async function startPair({ isProved = true, secret = 's', turn = async () => {}, leaderTimeoutMs = 2_000 } = {}) {
  const protocol = mqttProtocol({ crc32, inflate, random: systemRandom, nowMs: Date.now })
  const { broker } = await startBroker(['--insecure'])
  const wires: Wire[] = []
  const transport = new TcpTransport({ listen: { host: '127.0.0.1', port: 0 }, cluster: 'c', secret: 's' })
  onTestFinished(() => transport.close())
  await transport.listen(() => ({ handleMessage() {}, handleDrained() {}, handleClosed() {} }))
  const accept = (wire: Wire) => {
    wires.push(wire)
    return broker.accept(wire, protocol)
  }
  const intake = new ClientIntake({ protocol, connections: new OpenConnections(limits), accept })
  transport.takeClients(takeForwardedClients({ intake, isProved, log }))

  const replication = `127.0.0.1:${transport.port}`
  const member = {
    state: 'following' as Broker['state'],
    leader: undefined as Broker['leader'],
    accept: (wire: Wire) => {
      refused.push(wire)
      wire.end()
      return { handleBytes() {}, handleProgress() {}, handleClosed() {} }
    },
  }
  const lead = (epoch: number) => {
    member.leader = { id: 'b1', addresses: { tcp: '', http: '', replication }, epoch: epoch as Epoch }
  }
  lead(1)
  const refused: Wire[] = []
  const links = new ClientLinks({ cluster: 'c', secret })
  const connections = new OpenConnections({ ...limits, connectionsPerAddressMax: 100 })
  const open: ClientLinks['open'] = (addressNow) => turn().then(() => links.open(addressNow))
  const forwarder = new ClientForwarder({
    broker: member,
    open,
    connections,
    outputBytesMax: 1e6,
    log,
    leaderTimeoutMs,
  })
  const door = new ClientIntake({ protocol, connections, accept: (wire) => forwarder.accept(wire, protocol) })
  const server = createServer({ allowHalfOpen: true }, (socket) => {
    setForwardedOrigin(socket, { address: '192.0.2.7', port: socket.remotePort!, certificateName: 'd7' })
    door.take(socket)
  })
  server.listen(0, '127.0.0.1')
  onTestFinished(() => void server.close())
  await once(server, 'listening')
  const mqtt = { host: '127.0.0.1', port: (server.address() as AddressInfo).port }
  return { member, lead, wires, refused, mqtt, forwarder, protocol, connect: () => MqttTestClient.connect({ mqtt }) }
}

test("a client of a member talks to the leader, which knows the client's own address and certificate", async () => {
  const { wires, connect } = await startPair()
  const { client, texts } = await connect().then((it) => ({ client: it.client, texts: (n: number) => it.texts(n) }))
  expect(wires[0]!.remote).toMatch(/^192\.0\.2\.7:\d+$/)
  expect(wires[0]!.certificateName).toBe('d7')
  await client.subscribeAsync('a', { qos: 2 })
  // More bytes than the buffers of the sockets in between can hold.
  const sent = Array.from({ length: 12 }, (_, i) => `${i}`.repeat(1_000_000))
  await Promise.all(sent.map((text) => client.publishAsync('a', text, { qos: 2 })))
  expect(await texts(sent.length)).toEqual(sent)
})

test('when a client closes its connection, the leader learns it after everything that was sent before', async () => {
  const { wires, connect } = await startPair()
  const witness = await connect()
  await witness.client.subscribeAsync('a')
  const { client } = await connect()
  client.publish('a', 'last')
  client.end()
  expect(await witness.texts(1)).toEqual(['last'])
  await expect.poll(() => wires[1]!.pendingBytes).toBe(0)
  // The leader no longer counts the closed connection, so one more client from this address can connect.
  await vi.waitFor(async () => void (await connect()), 60_000)
})

test("the leader's limits apply to forwarded clients, and not to the member", async () => {
  const { connect } = await startPair()
  await connect()
  await connect()
  await expect(connect()).rejects.toThrow()
})

test('the name in a certificate only counts if the forwarding broker has proved its identity', async () => {
  const { wires, connect } = await startPair({ isProved: false })
  await connect()
  expect(wires[0]!.certificateName).toBeUndefined()
})

test('a broker with another secret cannot forward clients, which learn that after a while', async () => {
  const { wires, refused, connect } = await startPair({ secret: 'another' })
  await expect(connect()).rejects.toThrow('the broker closed the connection')
  expect([wires.length, refused.length]).toEqual([0, 1])
})

test('a client that connects while there is no leader waits for the next one', async () => {
  const { member, lead, connect } = await startPair()
  member.leader = undefined
  const connecting = connect()
  await sleep(500)
  lead(2)
  await connecting
})

/** A pair whose clients wait in `queue`, on a clock that only `pass` moves. */
async function startQueue() {
  const queue: (() => void)[] = []
  const pair = await startPair({ turn: () => new Promise((resolve) => queue.push(resolve)) })
  let nowMs = performance.now()
  const clock = vi.spyOn(performance, 'now').mockImplementation(() => nowMs)
  onTestFinished(() => clock.mockRestore())
  return { ...pair, queue, pass: (ms: number) => (nowMs += ms) }
}

test('a client waits beyond the timeout while the leader takes the clients before it', async () => {
  const { connect, queue, pass, wires, refused, forwarder, protocol } = await startQueue()
  const connecting = [connect(), connect()]
  await expect.poll(() => queue).toHaveLength(2)
  const ofAnotherMember = { pause() {}, resume() {}, end() {} } as unknown as Wire
  forwarder.accept(ofAnotherMember, protocol, true)
  pass(1_500)
  queue[0]!()
  await Promise.race(connecting)
  pass(1_500)
  // This one waits for an election, and not in the queue.
  await expect.poll(() => refused).toEqual([ofAnotherMember])
  queue[1]!()
  await Promise.all(connecting)
  expect(wires).toHaveLength(2)
})

test('a client that gives up in a long queue takes no turn', async () => {
  const { mqtt, queue, wires, refused } = await startQueue()
  const socket = connectTcp(mqtt).end('the start of a CONNECT')
  await once(socket.resume(), 'close')
  queue[0]!()
  await expect.poll(() => refused).toHaveLength(1)
  expect(wires).toEqual([])
})

test('a client that sends its bytes and ends without waiting for an answer is forwarded', async () => {
  const { mqtt, wires } = await startPair({ turn: () => sleep(50), leaderTimeoutMs: 600_000 })
  connectTcp(mqtt).end('the start of a CONNECT').resume()
  await expect.poll(() => wires).toHaveLength(1)
})

test('clients of a leader that has lost its role are disconnected, also if it is silent', async () => {
  const { lead, connect } = await startPair()
  const { client } = await connect()
  const closed = once(client as unknown as NodeJS.EventEmitter, 'close')
  lead(2)
  await closed
})

test.each([
  ['a client that has gone', 'gone'],
  ['a client whose time is over', 'late'],
  ['a client of a broker that leads by now', 'serving'],
] as const)('%s takes no turn of those that wait for the leader', async (_, case_) => {
  const replication = '127.0.0.1:1'
  const member = {
    state: 'following' as Broker['state'],
    leader: { id: 'b1', addresses: { tcp: '', http: '', replication }, epoch: 1 as Epoch },
    accept: vi.fn(() => ({ handleBytes() {}, handleProgress() {}, handleClosed() {} })),
  }
  // `open` waits for `takeTurn`, as if other clients were ahead of this one in the queue.
  let takeTurn = () => {}
  const turn = new Promise<void>((resolve) => {
    takeTurn = resolve
  })
  const addresses: string[] = []
  const open: ClientLinks['open'] = async (addressNow) => {
    await turn
    addresses.push(addressNow())
    throw new Error('the leader does not answer')
  }
  const leaderTimeoutMs = case_ === 'late' ? 50 : 10_000
  const forwarder = new ClientForwarder({
    broker: member,
    open,
    connections: new OpenConnections(limits),
    outputBytesMax: 1e6,
    log,
    leaderTimeoutMs,
  })
  const wire = { remote: '192.0.2.7:1', pause() {}, resume() {}, destroy() {} } as unknown as Wire
  const protocol = mqttProtocol({ crc32, inflate, random: systemRandom, nowMs: Date.now })
  const handler = forwarder.accept(wire, protocol)
  if (case_ === 'gone') handler.handleClosed()
  if (case_ === 'late') await sleep(100)
  if (case_ === 'serving') member.state = 'serving'
  takeTurn()
  await expect.poll(() => member.accept).toHaveBeenCalled()
  expect(addresses).toEqual([])
})

test.each([
  [null, 'outside', []],
  ['former:9000', 'outside', []],
  ['leader:9000', 'outside', ['native']],
  ['leader:9000', 'another member', []],
  ['leader:9001', 'inside', ['native']],
  ['', 'the plain port', ['native']],
])(
  'a native client that could not reach %j, and comes from %s, opens %j, and waits for no leader that hangs',
  async (unreachable, from, expected) => {
    const leader = {
      id: 'b1',
      addresses: { tcp: 'leader:9000', tcpInside: 'leader:9001', http: '', replication: '' },
      epoch: 1 as Epoch,
    }
    const accept = vi.fn(() => ({ handleBytes() {}, handleProgress() {}, handleClosed() {} }))
    const broker = { state: 'following' as const, leader, accept }
    const opened: unknown[] = []
    const open: ClientLinks['open'] = (_, purpose) => {
      opened.push(purpose)
      broker.leader = { ...leader, epoch: 2 as Epoch }
      return new Promise(() => {})
    }
    const forwarder = new ClientForwarder({
      broker,
      open,
      connections: new OpenConnections(limits),
      outputBytesMax: 1e6,
      log,
    })
    const wire = { pause() {}, resume() {}, isInside: from === 'inside', isPlain: from === 'the plain port' }
    const handler = forwarder.accept(wire as unknown as Wire, nativeProtocol(), from === 'another member')
    const frame = encodeFrame({ ...nativeConnectPacket({ agent: 'test' }), unreachable })
    for (const chunk of [frame.slice(0, 9), frame.slice(9)]) handler.handleBytes(chunk)
    await expect.poll(() => accept).toHaveBeenCalled()
    expect(opened).toEqual(expected)
  },
)
