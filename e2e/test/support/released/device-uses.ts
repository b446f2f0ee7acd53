import { type GomqClient, connect as today } from '@gomq/client'
import { admin } from '@gomq/client/admin'
import mqtt, { type IClientOptions, type IPublishPacket } from 'mqtt'
import { expect, onTestFinished } from 'vitest'
import { gomqctl } from '../clients/gomqctl.js'
import { connectMqtt } from '../clients/mqtt-client.js'
import { readAll } from '../clients/read-all.js'
import type { BrokerProcess } from '../processes/broker-process.js'
import type { HostedBroker } from './hosted-broker.js'
import { HALVES, leaveHalves } from './queue-uses.js'

/** For the broker that writes the data, and the one that opens it. */
export const DEVICES_ARGS: readonly string[] = ['--mqtt', '127.0.0.1:0', '--mqtt-copy-per-filter', 'on']

/** The state that {@link leaveDevices} created. */
interface LeftDevices {
  readonly writtenAtMs: number
  /** For each half, the copy of a message that its MQTT client has not acknowledged. */
  readonly copies: Readonly<Record<string, object>>
}

const sessionOf = (half: string): IClientOptions => ({
  ...{ clientId: half, protocolVersion: 5, clean: false, reconnectPeriod: 0 },
  properties: { sessionExpiryInterval: 86_400 },
})

const copyOf = ({ payload, messageId, properties }: IPublishPacket) => ({
  text: `${payload}`,
  messageId,
  identifier: properties?.subscriptionIdentifier,
})

/**
 * Creates what is stored for devices since release 0.9.0: groups with `storeQos0` and `orderBy: 'keyOrTopic'`,
 * compaction by topic, and QoS 2 copies for overlapping filters. Then kills the broker.
 * @param connect  from the release that writes the data
 */
export async function leaveDevices(
  broker: BrokerProcess,
  connect: typeof today,
  beforeKill: () => Promise<void>,
): Promise<LeftDevices> {
  const mq = await connect(broker.url)
  const { groups, policies } = admin(broker.httpUrl)
  const copies: Record<string, object> = {}
  const { writtenAtMs } = await leaveHalves(broker, mq, beforeKill, async (half) => {
    copies[half] = await leaveCopy(broker, mq, half)

    await groups.set(half, { filters: [`${half}/meters/+`], storeQos0: true, orderBy: 'keyOrTopic' })
    for (const reading of ['a1', 'a2', 'b1']) await mq.publish(`${half}/meters/${reading[0]}`, reading, { qos: 0 })

    await policies.set(`${half}/state/+`, { isCompactedByTopic: true })
    for (const name of ['kept', 'replaced', 'deleted', 'later']) await mq.publish(`${half}/state/${name}`, name)
    await mq.publish(`${half}/state/replaced`, 'new')
    await mq.publish(`${half}/state/deleted`, '')
  })
  return { writtenAtMs, copies }
}

/** Lets a client with two filters acknowledge only the first copy of a message. @returns the second copy */
async function leaveCopy(broker: BrokerProcess, mq: GomqClient, half: string): Promise<object> {
  const copies: object[] = []
  const client = await connectMqtt(broker.mqttUrl, {
    ...sessionOf(half),
    customHandleAcks: (_topic, _payload, packet, acknowledge) => {
      if (copies.push(copyOf(packet)) === 1) acknowledge(0)
    },
  })
  for (const [i, wildcard] of ['#', '+'].entries())
    await client.subscribeAsync(`${half}/bells/${wildcard}`, { qos: 2, properties: { subscriptionIdentifier: i + 1 } })
  await mq.publish(`${half}/bells/door`, 'ring', { qos: 2 })
  await expect.poll(() => copies).toHaveLength(2)
  return copies[1]!
}

/** Checks that a broker has the messages of {@link leaveDevices}, and treats new ones by the same settings. */
export async function expectDevices(broker: HostedBroker, left: LeftDevices): Promise<void> {
  await using mq = await today(broker.url)
  for (const half of HALVES) {
    const copies: object[] = []
    const client = mqtt.connect(broker.mqttUrl, sessionOf(half))
    onTestFinished(() => void client.end(true))
    client.on('message', (_topic, _payload, packet) => void copies.push(copyOf(packet)))
    await mq.publish(`${half}/bells/back/door`, 'knock', { qos: 2 })
    await expect.poll(() => copies).toMatchObject([left.copies[half], { text: 'knock' }])

    await mq.publish(`${half}/meters/c`, 'c1', { qos: 0 })
    const readings = await mq.subscribe(`${half}/meters/+`, { group: half })
    const next = async () => (await readings.next()).value!
    const firsts = [await next(), await next(), await next()]
    expect(firsts.map(({ value }) => value).sort(), 'one of each topic').toEqual(['a1', 'b1', 'c1'])
    for (const reading of firsts) await reading.ack()
    expect((await next()).value).toBe('a2')

    await mq.publish(`${half}/state/later`, 'newest')
    const afterScrub = async () => {
      expect(await gomqctl(broker, ['cluster', 'scrub', '--wait'])).toMatchObject({ code: 0 })
      return readAll(broker.url, `${half}/state/+`)
    }
    await expect.poll(afterScrub).toEqual(['kept', 'new', '', 'newest'])
  }
}
