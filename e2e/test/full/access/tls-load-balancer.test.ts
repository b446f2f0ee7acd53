import { once } from 'node:events'
import { writeFileSync } from 'node:fs'
import type { IncomingMessage } from 'node:http'
import { request } from 'node:https'
import { type AddressInfo, connect as connectTcp, createServer, type Socket } from 'node:net'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { connect } from '@gomq/client'
import mqtt from 'mqtt'
import { expect, onTestFinished, test } from 'vitest'
import { CertificateAuthority, pem } from '../../support/clients/certificates.js'
import { BrokerProcess } from '../../support/processes/broker-process.js'

/** The header of the PROXY protocol in both versions. It says that the client is 192.0.2.7:56324. */
const HEADERS = {
  'version 1': Buffer.from('PROXY TCP4 192.0.2.7 198.51.100.1 56324 443\r\n'),
  'version 2': Buffer.from('0d0a0d0a000d0a515549540a2111000cc0000207c6336401dc0401bb', 'hex'),
}
const CLIENT = '192.0.2.7:56324'

/** When the header arrives: by itself, in pieces, or in one write with the first bytes of the client. */
type Delivery = 'before the client speaks' | 'in pieces' | 'with the first bytes'

/** Starts a load balancer that leaves TLS to the broker. Returns its port. */
async function balance(target: string, header: Buffer, delivery: Delivery): Promise<number> {
  const [host = '', port] = target.split(':')
  const pass = async (client: Socket) => {
    const broker = connectTcp({ host, port: Number(port), noDelay: true })
    for (const socket of [client, broker]) socket.on('error', () => undefined)
    client.once('close', () => broker.destroy())
    broker.once('close', () => client.destroy())
    broker.pipe(client)
    if (delivery === 'with the first bytes') {
      const [first] = (await once(client, 'data')) as [Buffer]
      client.pause()
      broker.write(Buffer.concat([header, first]))
    } else
      for (const piece of delivery === 'in pieces' ? [header.subarray(0, 7), header.subarray(7)] : [header]) {
        broker.write(piece)
        await sleep(20)
      }
    client.pipe(broker)
  }
  const server = createServer((client) => void pass(client))
  onTestFinished(() => void server.close())
  server.listen(0, '127.0.0.1')
  await once(server, 'listening')
  return (server.address() as AddressInfo).port
}

/** The log lines about logins, refusals and changes. */
function auditOf({ stderr }: BrokerProcess): object[] {
  return stderr
    .split('\n')
    .filter((line) => line.includes('"audit"'))
    .map((line) => JSON.parse(line) as object)
}

test.each(Object.keys(HEADERS) as (keyof typeof HEADERS)[])(
  'behind a load balancer that sends version %s of the PROXY protocol, every listener knows the address and certificate of the client',
  async (version) => {
    using authority = new CertificateAuthority()
    const { cert, key } = authority.issue('broker')
    const gateway = authority.issue('gateway')
    const tls = { ca: pem(authority.ca), cert: pem(gateway.cert), key: pem(gateway.key) }
    const file = join(authority.directory, 'users.json')
    writeFileSync(join(authority.directory, 'ann'), 'correct horse')
    const users = [
      { name: 'ann', passwordFile: 'ann', administer: ['#'] },
      { name: 'gateway', login: 'certificate', publish: ['#'], administer: ['#'] },
    ]
    writeFileSync(file, JSON.stringify({ users }))
    await using broker = await BrokerProcess.start({
      args: [
        ...['--tls-cert', cert, '--tls-key', key, '--tls-ca', authority.ca, '--users-file', file],
        ...['--mqtt', '127.0.0.1:0', '--proxy-from', '127.0.0.1'],
      ],
    })
    const expectLine = (line: object) =>
      expect.poll(() => auditOf(broker)).toContainEqual(expect.objectContaining({ remote: CLIENT, ...line }))
    const deliveries: Delivery[] = ['before the client speaks', 'in pieces', 'with the first bytes']
    for (const [i, delivery] of deliveries.entries()) {
      const through = (url: string) => balance(new URL(url).host, HEADERS[version], delivery)

      const native = await connect(`gomqs://127.0.0.1:${await through(broker.url)}`, { tls, clientId: `native-${i}` })
      await native.publish('a', 'x'.repeat(500_000), { qos: 1 })
      await native.close()
      await expectLine({ audit: 'connected', user: 'gateway', clientId: `native-${i}` })

      const { port } = new URL(`http://127.0.0.1:${await through(broker.httpUrl)}`)
      const json = { 'content-type': 'application/json' }
      const asking = request({ ...tls, port, method: 'PUT', path: '/v1/roles', headers: json, agent: false })
      asking.end(JSON.stringify({ name: `role-${i}`, publish: ['x'.repeat(60_000)] }))
      const [answer] = (await once(asking, 'response')) as [IncomingMessage]
      expect(answer.resume().statusCode).toBe(200)
      await expectLine({ audit: 'changed', user: 'gateway', name: `role-${i}` })

      const device = await mqtt.connectAsync(`mqtts://127.0.0.1:${await through(broker.mqttUrl)}`, {
        ...{ ...tls, clientId: `mqtt-${i}`, reconnectPeriod: 0 },
      })
      await device.publishAsync('a', 'x'.repeat(500_000), { qos: 1 })
      await device.endAsync()
      await expectLine({ audit: 'connected', user: 'gateway', clientId: `mqtt-${i}` })
    }
  },
)
