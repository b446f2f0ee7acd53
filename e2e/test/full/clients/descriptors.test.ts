import { Agent, get, type IncomingMessage } from 'node:http'
import { setTimeout as delay } from 'node:timers/promises'
import { connect, type GomqClient } from '@gomq/client'
import { expect, test } from 'vitest'
import { setDescriptorLimit } from '../../support/faults/machine-faults.js'
import { BrokerProcess } from '../../support/processes/broker-process.js'

const LIMIT = 160
const VALUE = new Uint8Array(100_000)
/** Runs the broker with a limit of open files, and exits with its exit code. */
const limited = { under: ['bash', '-c', `ulimit -n ${LIMIT}; "$@"; exit $?`, 'limited'] }

test('a broker with more clients than file descriptors refuses some, logs it, and continues to write segments, serve HTTP and clean', async () => {
  await using broker = await BrokerProcess.start({ ...limited, args: ['--segment-bytes', '1MiB'] })
  expect(broker.stderr).toContain('the limit of open files allows fewer connections than --connections-max')
  await using mq = await connect(broker.url, { clientId: 'publisher' })
  const clients: GomqClient[] = []
  const refusals = new Set<string>()
  await Promise.all(
    Array.from({ length: LIMIT }, () =>
      connect(broker.url, { connectTimeoutMs: 20_000 }).then(
        (client) => clients.push(client),
        (error: { code: string }) => refusals.add(error.code),
      ),
    ),
  )
  const sockets = await Promise.all(
    Array.from({ length: LIMIT }, () =>
      fetch(`${broker.httpUrl}/readyz`, { signal: AbortSignal.timeout(10_000) }).catch(() => undefined),
    ),
  )
  for (let i = 0; i < 100; i++) await mq.publish('t', VALUE, { qos: 1, timeoutMs: 30_000 })
  expect(clients.length).toBeGreaterThan(20)
  expect(refusals).toContain('LIMIT_EXCEEDED')
  expect(sockets.some((answer) => answer?.status === 200)).toBe(true)
  expect(broker.stderr).not.toContain('no file can be opened')
  await Promise.all(clients.map((client) => client.close()))
  expect(await broker.stop()).toBe(0)
})

test('a broker that runs out of file descriptors waits for some, logs it, and loses nothing', async () => {
  await using broker = await BrokerProcess.start({ args: ['--segment-bytes', '1MiB'] })
  await using mq = await connect(broker.url, { clientId: 'publisher' })
  await mq.publish('t', 'first', { qos: 1 })
  setDescriptorLimit(broker.pid, '16')
  const acks = Promise.all(Array.from({ length: 30 }, () => mq.publish('t', VALUE, { qos: 1, timeoutMs: 60_000 })))
  await expect.poll(() => broker.stderr).toContain('no file can be opened')
  await delay(500)
  setDescriptorLimit(broker.pid, '1024')
  expect((await acks).at(-1)!.offset).toBeGreaterThan(30)
  await expect.poll(() => broker.stderr).toContain('files can be opened again')
  expect(await broker.stop()).toBe(0)
})

test('a module that the broker could not load for lack of a file descriptor is loaded at the next request', async () => {
  await using broker = await BrokerProcess.start()
  // Uses one connection for all requests: a new one would need a descriptor.
  const agent = new Agent({ keepAlive: true, maxSockets: 1 })
  const statusOf = (path: string) =>
    new Promise<number>((resolve, reject) => {
      const answered = (answer: IncomingMessage) => answer.resume().on('end', () => resolve(answer.statusCode!))
      get(`${broker.httpUrl}${path}`, { agent }, answered).on('error', reject)
    })
  expect(await statusOf('/healthz')).toBe(200)
  await delay(2_000)
  setDescriptorLimit(broker.pid, '16')
  await statusOf('/metrics')
  setDescriptorLimit(broker.pid, '1024')
  expect(await statusOf('/metrics')).toBe(200)
  agent.destroy()
  expect(await broker.stop()).toBe(0)
})
