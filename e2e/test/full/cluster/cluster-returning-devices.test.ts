import { connect, type Socket } from 'node:net'
import type { MqttClient } from 'mqtt'
import { expect, test } from 'vitest'
import { isLong, rounds } from '../../support/campaign.js'
import { CertificateAuthority } from '../../support/clients/certificates.js'
import { connectMqtt } from '../../support/clients/mqtt-client.js'
import type { BrokerProcess } from '../../support/processes/broker-process.js'
import { ClusterProcesses, nextLeader } from '../../support/processes/cluster-processes.js'
import { skipWithoutEtcd } from '../../support/processes/etcd-process.js'
import { until } from '../../support/until.js'

const DEVICES = isLong ? 5_000 : 200
const SENDERS = 12
const ARGS = ['--mqtt', '127.0.0.1:0', '--lease-ms', '30000']
/** CONNECT of MQTT 3.1.1 without a client id and without keep-alive. */
const CONNECT = Buffer.of(0x10, 12, 0, 4, 77, 81, 84, 84, 4, 2, 0, 0, 0, 0)
const CONNACK = Buffer.of(0x20, 2, 0, 0)

skipWithoutEtcd()

/** The port for MQTT without TLS, which comes last in the ready line. */
function plainPortOf({ printed }: BrokerProcess): number {
  return Number(/.* mqtt(?:-plain)?=\S+:(\d+)/.exec(printed.findLast((line) => line.startsWith('gomq ready'))!)![1])
}

/** Connects devices all at once, to each broker in turn, with one attempt each. Returns those that were let in. */
async function letIn(count: number, brokers: readonly BrokerProcess[]): Promise<Socket[]> {
  const attempts = Array.from({ length: count }, (_, i) => {
    const socket = connect(plainPortOf(brokers[i % brokers.length]!), '127.0.0.1')
    socket.on('error', () => undefined).write(CONNECT)
    return new Promise<Socket[]>((resolve) => {
      socket.once('data', (answer: Buffer) => resolve(answer.equals(CONNACK) ? [socket] : []))
      socket.once('close', () => resolve([]))
    })
  })
  return (await Promise.all(attempts)).flat()
}

/** Starts clients that publish as fast as the cluster answers, and that reconnect by themselves. */
function busySenders(brokers: readonly BrokerProcess[]): Promise<MqttClient[]> {
  const start = async (_: unknown, i: number) => {
    const sender = await connectMqtt(brokers[i % brokers.length]!.mqttUrl)
    const send = () => {
      for (let n = 0; n < 150; n++) sender.publish(`meters/${i}/${n}`, '21.5')
      sender.publish(`meters/${i}/sum`, '3225', { qos: 1 }, (error) => error || send())
    }
    send()
    return sender
  }
  return Promise.all(Array.from({ length: SENDERS }, start))
}

test('while leaders are killed beside busy senders, every new client gets its first answer', async () => {
  await using cluster = await ClusterProcesses.start({ args: ARGS })
  const kills = rounds(100, 2)
  let [clients, slowestMs] = [0, 0]
  for (let kill = 0; kill < kills; kill++) {
    const leader = await cluster.leader()
    const others = cluster.others(leader)
    const senders = await busySenders(others)
    const wave = async () => {
      const beganMs = performance.now()
      const devices = await letIn(16, others)
      slowestMs = Math.max(slowestMs, performance.now() - beganMs)
      clients += devices.length
      for (const device of devices) device.destroy()
      expect(devices.length, `round ${kill}`).toBe(16)
    }
    await wave()
    await leader.kill()
    // The first wave waits for the election. The others meet the senders, which have returned.
    for (let i = 0; i < 4; i++) await wave()
    await until('the senders are back', async () => senders.every(({ connected }) => connected))
    for (const sender of senders) sender.end(true)
    for (const { stderr } of cluster.brokers) expect(stderr).not.toContain('no complete CONNECT')
    await leader.restart()
    await cluster.settled()
  }
  console.log(`${kills} leaders killed, ${clients} clients answered, the slowest in ${Math.round(slowestMs)} ms`)
})

test.each([
  ['idle', false, false],
  ['beside busy senders', true, false],
  ['with TLS between the brokers', false, true],
])(
  'devices that all return through one follower after a leader kill get in at their first attempt: %s',
  async (kind, isBusy, isTls) => {
    using authority = new CertificateAuthority()
    const { cert, key } = authority.issue('broker')
    const tls = ['--tls-cert', cert, '--tls-key', key, '--replication-tls', 'only']
    const plain = ['--mqtt-plain', '127.0.0.1:0', '--http-plain', '127.0.0.1:0']
    await using cluster = await ClusterProcesses.start({ args: isTls ? [...ARGS, ...tls, ...plain] : ARGS })
    const leader = await cluster.leader()
    const others = cluster.others(leader)
    if (isBusy) await busySenders(others)
    await leader.kill()
    const next = await nextLeader(others)
    const beganMs = performance.now()
    const devices = await letIn(
      DEVICES,
      others.filter((broker) => broker !== next),
    )
    const tookMs = Math.round(performance.now() - beganMs)
    for (const device of devices) device.destroy()
    console.log(`${kind}: ${devices.length} of ${DEVICES} devices got in, in ${tookMs} ms`)
    expect(devices.length, others.map(({ stderr }) => stderr.slice(-2_000)).join('\n')).toBe(DEVICES)
  },
)
