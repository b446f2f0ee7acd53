import { connect } from 'node:net'
import { Duplex } from 'node:stream'
import { setImmediate as nextTurn } from 'node:timers/promises'
import { connect as connectTls } from 'node:tls'
import { expect, onTestFinished, test, vi } from 'vitest'
import { TimeSlicer } from '../../../../apps/broker/src/clients/time-slicer.js'
import { GOMQ_VERSION } from '../../../../apps/broker/src/node/version.js'
import { startBroker } from '../../../../apps/broker/test/harness/broker-process.js'
import { CertificateAuthority, pem } from '../../../../e2e/test/support/clients/certificates.js'
import { EtcdProcess, skipWithoutEtcd } from '../../../../e2e/test/support/processes/etcd-process.js'
import { encodeFrame } from '../../../../packages/protocol/src/index.js'
import { nativeConnectPacket } from '../../../../packages/protocol/src/testing/index.js'
import { ADMIN_PREAMBLE } from '../../../../packages/protocol/src/wire/admin-preamble.js'
import { freePort } from '../../../test-support/src/free-port.js'

// The brokers share the test's event loop. So a delay that is counted in turns has the same effect on every machine.

const PROXY_HEADER = Buffer.from('PROXY TCP4 127.0.0.7 127.0.0.1 7 9000\r\n')
/** CONNECT of MQTT 3.1.1 without a client id. */
const MQTT_CONNECT = Buffer.of(0x10, 12, 0, 4, 77, 81, 84, 84, 4, 2, 0, 60, 0, 0)
const MQTT_CONNACK = '\x20\x02\0\0'
const HTTP_OK = 'HTTP/1.1 200'

skipWithoutEtcd()

function request(path: string, ...headers: string[]): Buffer {
  return Buffer.from(`${[`GET ${path} HTTP/1.1`, 'host: localhost', ...headers].join('\r\n')}\r\n\r\n`)
}

/** Each way into a broker: the listener, what a client sends first, and a part of the answer that lets it in. */
function doorsTo(leader: string) {
  const upgrade = request(
    '/mqtt',
    ...['connection: upgrade', 'upgrade: websocket', 'sec-websocket-protocol: mqtt', 'sec-websocket-version: 13'],
    `sec-websocket-key: ${Buffer.alloc(16).toString('base64')}`,
  )
  const binaryFrame = Buffer.of(0x82, 0x80 | MQTT_CONNECT.length, 0, 0, 0, 0, ...MQTT_CONNECT)
  const native = encodeFrame(nativeConnectPacket({ clientId: null, unreachable: leader }))
  return [
    ['native', 'tcp', native, GOMQ_VERSION],
    ['HTTP on the native port', 'tcp', Buffer.concat([ADMIN_PREAMBLE, request('/v1/topics')]), HTTP_OK],
    ['MQTT', 'mqtt', MQTT_CONNECT, MQTT_CONNACK],
    ['WebSocket', 'http', Buffer.concat([upgrade, binaryFrame]), MQTT_CONNACK],
    ['HTTP', 'http', request('/v1/topics'), HTTP_OK],
    ['HTTP that asks for h2c', 'http', request('/v1/topics', 'connection: upgrade', 'upgrade: h2c'), HTTP_OK],
  ] as const
}

async function afterTurns(count: number): Promise<void> {
  for (let turn = 0; turn < count; turn++) await nextTurn()
}

/** Writes the bytes in parts of at most this size, which the broker reads one by one. */
async function send(stream: Duplex, bytes: Uint8Array, partBytes: number): Promise<void> {
  for (let at = 0; at < bytes.length; at += partBytes) {
    stream.write(bytes.subarray(at, at + partBytes))
    await afterTurns(2)
  }
}

/** A connection that sends everything in parts, also a TLS handshake. `header` leaves with the first bytes. */
function connectInParts(port: number, header: Uint8Array, partBytes: number): Duplex {
  const socket = connect({ host: '127.0.0.1', port, noDelay: true })
  const unsent = [header]
  const stream = new Duplex({
    read: () => undefined,
    write: (chunk, _, done) =>
      void send(socket, Buffer.concat([...unsent.splice(0), chunk]), partBytes).then(() => done()),
  })
  socket.on('data', (chunk) => stream.push(chunk))
  socket.on('error', () => undefined).on('close', () => stream.push(null))
  return stream.on('close', () => socket.destroy())
}

/** What the broker sends, until it has sent `wanted` or ends the connection. */
function answerOn(stream: Duplex, wanted: string): Promise<string> {
  let answer = ''
  return new Promise<string>((resolve) => {
    stream.on('data', (chunk: Buffer) => {
      answer += chunk.toString('latin1')
      if (answer.includes(wanted)) resolve(answer)
    })
    stream.on('error', () => resolve(answer)).on('end', () => resolve(answer))
  }).finally(() => stream.destroy())
}

test.each([
  ['plain', false, false],
  ['with TLS', true, false],
  ['with PROXY', false, true],
  ['with PROXY and TLS', true, true],
])('every door of a busy leader and follower answers first bytes, whole or in parts: %s', async (_, isTls, isProxy) => {
  const authority = new CertificateAuthority()
  const etcd = await EtcdProcess.start()
  onTestFinished(async () => {
    authority[Symbol.dispose]()
    await etcd[Symbol.asyncDispose]()
  })
  const { cert, key } = authority.issue('broker')
  const start = async (id: string) => {
    const args = ['--etcd', etcd.url, '--node-id', id, '--replicas', '1', '--cluster-secret', 'of both brokers']
    for (const flag of ['--tcp', '--http', '--mqtt', '--replication']) args.push(flag, `127.0.0.1:${await freePort()}`)
    if (isTls)
      args.push('--tls-cert', cert, '--tls-key', key, '--cluster-ca', authority.ca, '--replication-tls', 'only')
    if (isProxy) args.push('--proxy-from', '127.0.0.1')
    return startBroker([...args, '--lease-ms', '60000'])
  }
  const leader = await start('leader')
  await expect.poll(() => leader.broker.state).toBe('serving')
  const follower = await start('follower')
  await expect.poll(() => follower.broker.leader?.id).toBe('leader')

  // A busy broker postpones the intake of a connection, and all its events.
  const busy = vi.spyOn(TimeSlicer.prototype, 'run').mockImplementation((work) => void afterTurns(50).then(work))
  onTestFinished(() => busy.mockRestore())
  const knocks = [leader, follower].flatMap((at) =>
    doorsTo(`127.0.0.1:${leader.tcp.port}`).flatMap(([door, listener, bytes, wanted]) =>
      [Number.POSITIVE_INFINITY, 3].map(async (partBytes) => {
        const plain = connectInParts(at[listener]!.port, isProxy ? PROXY_HEADER : Buffer.of(), partBytes)
        const stream = isTls ? connectTls({ socket: plain, host: '127.0.0.1', ca: pem(authority.ca) }) : plain
        // Only the start of a native CONNECT comes in parts. A follower redirects a client that needs two seconds.
        const cut = door === 'native' && Number.isFinite(partBytes) ? 12 : bytes.length
        void send(stream, bytes.subarray(0, cut), partBytes).then(() => send(stream, bytes.subarray(cut), bytes.length))
        const answer = await answerOn(stream, wanted)
        expect.soft(answer, `${door} at the ${at.broker.id}, in parts of ${partBytes}`).toContain(wanted)
      }),
    ),
  )
  await Promise.all(knocks)
})
