import { connect as connectTcp, type Socket } from 'node:net'
import { setTimeout as delay } from 'node:timers/promises'
import { connect, type GomqClient } from '@gomq/client'
import { decodePacket, encodeFrame, encodePlainCredentials, FrameSplitter, PacketType } from '@gomq/protocol'
import { nativeConnectPacket } from '@gomq/protocol/testing'
import { expect, test } from 'vitest'
import { isLong } from '../../support/campaign.js'
import { addUser, authorizationOf, ROOT } from '../../support/clients/users.js'
import { BrokerProcess } from '../../support/processes/broker-process.js'

const DEVICES = isLong ? 10_000 : 500
const PEOPLE = isLong ? 200 : 6
/** Devices that the test adds at the same time. */
const DEVICES_AT_ONCE = 100
/**
 * People added at the same time. The broker hashes two passwords at once, and closes connections that wait a minute.
 */
const PEOPLE_AT_ONCE = 2
const FRAME_BYTES_MAX = 1024 * 1024

interface Login {
  readonly name: string
  readonly password: string
}

/** Adds `count` users, `atOnce` of them at the same time. */
async function addUsers(
  httpUrl: string,
  count: number,
  atOnce: number,
  userOf: (i: number) => { name: string; password?: string },
): Promise<Login[]> {
  const logins: Login[] = []
  const add = async () => {
    for (let i = logins.length; i < count; i = logins.length) {
      const user = userOf(i)
      const place = logins.push({ name: user.name, password: '' }) - 1
      logins[place] = { name: user.name, password: await addUser(httpUrl, user, ROOT) }
    }
  }
  await Promise.all(Array.from({ length: atOnce }, add))
  return logins
}

/** Connects a device, and tries again until the broker accepts it. The connection stays open. */
async function comeIn(address: string, { name, password }: Login): Promise<Socket> {
  const [host, port] = address.split(':')
  const authData = encodePlainCredentials({ username: name, password })
  const hello = encodeFrame(nativeConnectPacket({ clientId: name, authMethod: 'PLAIN', authData }))
  for (;;) {
    const socket = connectTcp({ host: host!, port: Number(port), noDelay: true })
    const splitter = new FrameSplitter(FRAME_BYTES_MAX)
    const isIn = await new Promise<boolean>((resolve) => {
      socket.once('connect', () => socket.write(hello))
      socket.on('error', () => {})
      socket.once('close', () => resolve(false))
      socket.on('data', (chunk: Uint8Array) => {
        splitter.push(chunk)
        const answer = splitter.next()
        if (answer !== undefined) resolve(decodePacket(answer).type === PacketType.CONNACK)
      })
    })
    if (isIn) return socket
    socket.destroy()
    await delay(100 + Math.random() * 900)
  }
}

test('after a restart all devices and people are connected within a minute, while the broker stays responsive', async () => {
  await using broker = await BrokerProcess.start({ args: ['--connections-max', '12000'] })
  await addUser(broker.httpUrl, { ...ROOT, administer: ['#'] })
  const authorization = authorizationOf({
    name: 'scraper',
    password: await addUser(broker.httpUrl, { name: 'scraper', roles: ['monitor'] }, ROOT),
  })
  const devices = await addUsers(broker.httpUrl, DEVICES, DEVICES_AT_ONCE, (i) => ({ name: `d${i}` }))
  const people = await addUsers(broker.httpUrl, PEOPLE, PEOPLE_AT_ONCE, (i) => ({
    name: `p${i}`,
    password: `correct horse ${i}`,
  }))
  await broker.restart()

  /** The broker's CPU time so far, and the longest time that its event loop was blocked since the last call. */
  const usage = async () => {
    const text = await (await fetch(`${broker.httpUrl}/metrics`, { headers: { authorization } })).text()
    const secondsOf = (name: string) => Number(new RegExp(`^${name} (\\S+)$`, 'm').exec(text)![1])
    return {
      cpuSec: secondsOf('process_cpu_seconds_total'),
      holdMs: 1000 * secondsOf('nodejs_eventloop_lag_max_seconds'),
    }
  }
  const before = await usage()
  const startMs = performance.now()
  const seconds = (done: Promise<unknown>) => done.then(() => (performance.now() - startMs) / 1000)
  const sockets: Socket[] = []
  const clients: GomqClient[] = []
  const [devicesSec, peopleSec] = await Promise.all([
    seconds(Promise.all(devices.map(async (device) => sockets.push(await comeIn(broker.tcp, device))))),
    seconds(
      Promise.all(
        people.map(async ({ name, password }) => {
          // Tries again without a limit: a client gives up its first connection after 5 seconds.
          for (let client: GomqClient | undefined; client === undefined;) {
            client = await connect(broker.url, { username: name, password }).catch(() => undefined)
            if (client !== undefined) clients.push(client)
          }
        }),
      ),
    ),
  ])
  const { cpuSec, holdMs } = await usage()
  console.log(
    `${DEVICES} devices in after ${devicesSec.toFixed(1)} s, ${PEOPLE} people after ${peopleSec.toFixed(1)} s; ` +
      `CPU of the broker ${(cpuSec - before.cpuSec).toFixed(1)} s, longest hold of its event loop ${holdMs.toFixed(0)} ms`,
  )
  for (const socket of sockets) socket.destroy()
  await Promise.all(clients.map((client) => client.close()))
  expect([sockets.length, clients.length]).toEqual([DEVICES, PEOPLE])
  // Only a campaign has the machine to itself.
  if (!isLong) return
  expect(devicesSec).toBeLessThan(60)
  expect(peopleSec).toBeLessThan(60)
  expect(holdMs).toBeLessThan(1000)
})
