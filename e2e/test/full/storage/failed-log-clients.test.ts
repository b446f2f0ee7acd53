import { once } from 'node:events'
import { readdirSync, truncateSync } from 'node:fs'
import { connect, type Socket } from 'node:net'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { BrokerProcess } from '../../support/processes/broker-process.js'

/** More clients than the broker writes to in one turn of its event loop. */
const CLIENTS = 300
/** First bytes of MQTT packets. */
const [CONNACK, DISCONNECT] = [0x20, 0xe0]

test('a broker whose log has failed tells every client before it ends', async () => {
  await using broker = await BrokerProcess.start({ args: ['--mqtt', '127.0.0.1:0'] })
  const { hostname, port } = new URL(broker.mqttUrl)
  expect(Number(port)).toBeGreaterThan(0)
  const closed: Promise<unknown>[] = []
  let reported = 0
  const open = async (i: number): Promise<Socket> => {
    const socket = connect(Number(port), hostname)
    socket.on('error', () => undefined)
    closed.push(new Promise((resolve) => socket.once('close', resolve)))
    const id = Buffer.from(`c${i}`)
    const body = Buffer.concat([Buffer.from([0, 4, 0x4d, 0x51, 0x54, 0x54, 5, 2, 0, 0, 0, 0, id.length]), id])
    socket.write(Buffer.concat([Buffer.from([0x10, body.length]), body]))
    const [first] = (await once(socket, 'data')) as [Buffer]
    expect(first[0]).toBe(CONNACK)
    socket.on('data', (chunk: Buffer) => {
      if (chunk[0] === DISCONNECT) reported++
    })
    return socket
  }
  const clients: Socket[] = []
  for (let i = 0; i < CLIENTS; i++) clients.push(await open(i))
  const folder = join(broker.dataDirectory, 'log')
  for (const file of readdirSync(folder)) if (file.endsWith('.log')) truncateSync(join(folder, file), 10)
  // A QoS 1 message. Its write detects that the file was truncated.
  clients[0]!.write(Buffer.from([0x32, 7, 0, 1, 0x61, 0, 1, 0, 0x78]))
  await broker.ended
  await Promise.all(closed)
  expect(reported).toBe(CLIENTS)
})
