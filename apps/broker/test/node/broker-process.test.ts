import { once } from 'node:events'
import { writeFile } from 'node:fs/promises'
import { connect } from 'node:net'
import { join } from 'node:path'
import { PacketType } from '@gomq/protocol'
import { pino } from 'pino'
import { expect, test } from 'vitest'
import { BrokerProcess } from '../../src/node/broker-process.js'
import { exitCodeFor } from '../../src/node/status/exit-code.js'
import { configurationOf, startBroker, temporaryDirectory } from '../harness/broker-process.js'
import { batchOf, publishPacket } from '../harness/packets.js'
import { TcpClient } from '../harness/tcp-client.js'

test('the ready line has the actual addresses', async () => {
  const broker = await startBroker()
  expect(broker.readyLine).toMatch(/^gomq ready tcp=127\.0\.0\.1:\d+ http=127\.0\.0\.1:\d+$/)
  expect(broker.tcp.port).not.toBe(0)
  const silent = await startBroker(['--http', 'off'])
  expect(silent.readyLine).toMatch(/^gomq ready tcp=127\.0\.0\.1:\d+ http=off$/)
})

test('a broker that stops acknowledges the messages that it has received', async () => {
  const broker = await startBroker()
  const client = await TcpClient.connect(broker.tcp.port)
  client.send(...Array.from({ length: 50 }, (_, i) => publishPacket(i + 1, batchOf('a', [`${i}`]))))
  await client.queue.take(PacketType.PUBACK)
  await broker.stop()
  for (let i = 1; i < 50; i++) expect((await client.queue.take(PacketType.PUBACK)).requestId).toBe(i + 1)
  expect((await client.queue.take(PacketType.DISCONNECT)).code).toBe('SHUTTING_DOWN')
  await client.queue.closed()
})

test('an address in use is refused with what to do, and another broker can use the directory', async () => {
  const directory = await temporaryDirectory()
  const broker = await startBroker()
  const configuration = configurationOf(directory, ['--tcp', `127.0.0.1:${broker.tcp.port}`])
  const start = BrokerProcess.start(configuration, pino({ level: 'silent' }), () => undefined)
  await expect(start).rejects.toThrow(`cannot listen on 127.0.0.1:${broker.tcp.port} (EADDRINUSE)`)
  await startBroker([], directory)
})

test('a replication address in use is refused before the broker is ready, and another broker can use the directory', async () => {
  const directory = await temporaryDirectory()
  const broker = await startBroker()
  const taken = `127.0.0.1:${broker.tcp.port}`
  const elsewhere = ['--advertise-tcp', '127.0.0.1:1', '--advertise-http', '127.0.0.1:1', '--node-id', 'a']
  const args = ['--etcd', 'http://127.0.0.1:1', '--replication', taken, ...elsewhere]
  const configuration = configurationOf(directory, args)
  const failures: Error[] = []
  const start = BrokerProcess.start(configuration, pino({ level: 'silent' }), (error) => failures.push(error))
  const error = await start.catch((cause: unknown) => cause)
  expect(error).toMatchObject({ code: 'CONFIG_INVALID' })
  expect((error as Error).message).toContain(`cannot listen for the other brokers on ${taken}`)
  expect([exitCodeFor(error), failures]).toEqual([78, []])
  await startBroker([], directory)
})

test('an address that this machine does not have is refused with what to do', async () => {
  await expect(startBroker(['--tcp', '192.0.2.1:9000', '--insecure'])).rejects.toMatchObject({
    code: 'UNAVAILABLE',
    message: 'cannot listen on 192.0.2.1:9000 (EADDRNOTAVAIL); choose an address of this machine with --tcp',
  })
})

test('with --require-login, a broker that other machines can reach starts only with users or --insecure', async () => {
  const args = ['--tcp', '0.0.0.0:0', '--require-login']
  await expect(startBroker(args)).rejects.toMatchObject({
    code: 'CONFIG_INVALID',
    message: expect.stringContaining('GOMQ_ADMIN_PASSWORD_FILE'),
  })
  await startBroker([...args, '--insecure'])
})

test('a directory that cannot be used is refused with what to do', async () => {
  const file = join(await temporaryDirectory(), 'file')
  await writeFile(file, '')
  for (const directory of [file, join(file, 'below')]) {
    await expect(startBroker([], directory)).rejects.toMatchObject({
      code: 'UNAVAILABLE',
      message: expect.stringMatching(
        /^the data directory .* cannot be used \(E.*\); .* or choose another with --data-dir$/,
      ),
    })
  }
})

test('the first start on a data directory logs that it serves MQTT if no option asked for that', async () => {
  const mqtt = { host: '127.0.0.1', port: 0, isAuto: true }
  const configuration = { ...configurationOf(await temporaryDirectory()), mqtt }
  const reported: string[] = []
  const log = pino(
    { level: 'info' },
    { write: (line: string) => void (/serves MQTT/.test(line) && reported.push(line)) },
  )
  for (let start = 0; start < 2; start++) await (await BrokerProcess.start(configuration, log, () => undefined)).stop()
  expect(reported).toHaveLength(1)
})

test('the ready line has the address for MQTT, and without the option the broker runs even if that port is taken', async () => {
  const broker = await startBroker(['--mqtt', '127.0.0.1:0'])
  expect(broker.readyLine).toMatch(/ mqtt=127\.0\.0\.1:\d+$/)
  const taken = `127.0.0.1:${broker.mqtt!.port}`
  await expect(startBroker(['--mqtt', taken])).rejects.toThrow(`cannot listen on ${taken} (EADDRINUSE)`)
  const configuration = configurationOf(await temporaryDirectory())
  const mqtt = { ...broker.mqtt!, isAuto: true }
  const other = await BrokerProcess.start({ ...configuration, mqtt }, pino({ level: 'silent' }), () => undefined)
  expect(other.readyLine).not.toContain('mqtt=')
  await other.stop()
})

test('the broker serves MQTT clients at each address of the option', async () => {
  const broker = await startBroker(['--mqtt', '127.0.0.1:0', '--mqtt-plain', '127.0.0.1:0, 127.0.0.1:0'])
  const ports = [...broker.readyLine.matchAll(/127\.0\.0\.1:(\d+)/g)].slice(-3).map(([, port]) => Number(port))
  expect(new Set(ports).size).toBe(3)
  expect(broker.readyLine).toMatch(/ mqtt=\S+ mqtt-plain=\S+,\S+$/)
  for (const port of ports) {
    const socket = connect(port, '127.0.0.1')
    socket.write(Uint8Array.of(0x10, 13, 0, 4, 77, 81, 84, 84, 4, 2, 0, 0, 0, 1, 97))
    const [answer] = await once(socket, 'data')
    expect([...answer], `port ${port}`).toEqual([0x20, 2, 0, 0])
    socket.destroy()
  }
})
