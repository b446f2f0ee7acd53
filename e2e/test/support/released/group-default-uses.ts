import { connect as today } from '@gomq/client'
import { admin } from '@gomq/client/admin'
import { expect } from 'vitest'
import { connectMqtt } from '../clients/mqtt-client.js'
import { addUser, connectOptionsOf, ROOT } from '../clients/users.js'
import type { BrokerProcess } from '../processes/broker-process.js'
import type { HostedBroker } from './hosted-broker.js'
import { HALVES, leaveHalves } from './queue-uses.js'

const AS_ROOT = connectOptionsOf(ROOT)
/** The reason code of MQTT 5 for an unspecified error. */
const REFUSED = 0x80

/**
 * Creates groups with the defaults that came with release 0.13.0, and a QoS 0 message for each. Then kills the broker.
 * @param connect  from the release that writes the data
 */
export async function leaveGroupDefaults(
  broker: BrokerProcess,
  connect: typeof today,
  beforeKill: () => Promise<void>,
): Promise<{ writtenAtMs: number }> {
  await addUser(broker.httpUrl, { ...ROOT, administer: ['#'], publish: ['#'], subscribe: ['#'] })
  await addUser(broker.httpUrl, { name: 'ann', password: ROOT.password, subscribe: ['#'] }, ROOT)
  const mq = await connect(broker.url, AS_ROOT)
  const { writtenAtMs } = await leaveHalves(broker, mq, beforeKill, async (half) => {
    const { groups } = admin(mq)
    await groups.set(`${half}-meters`, { filters: [`${half}/meters`] })
    await groups.set(`${half}-bells`, { filters: [`${half}/bells`] })
    await mq.publish(`${half}/meters`, 'stored', { qos: 0 })
    await expect.poll(() => groups.get(`${half}-meters`)).toMatchObject({ lag: 1 })
  })
  return { writtenAtMs }
}

/** Checks that each default of {@link leaveGroupDefaults} still holds. */
export async function expectGroupDefaults(broker: HostedBroker): Promise<void> {
  await using mq = await today(broker.url, AS_ROOT)
  await using ann = await today(broker.url, { ...AS_ROOT, username: 'ann' })
  const { groups } = admin(mq)
  for (const half of HALVES) {
    await mq.publish(`${half}/meters`, 'new', { qos: 0 })
    await expect.poll(() => groups.get(`${half}-meters`)).toMatchObject({ lag: 2 })
    expect(await groups.get(`${half}-meters`)).not.toHaveProperty('owner')
    const values: unknown[] = []
    ann.worker(`${half}/meters`, { group: `${half}-meters` }, ({ value }) => void values.push(value))
    await expect.poll(() => values).toEqual(['stored', 'new'])
    expect(await groups.get(`${half}-meters`)).toMatchObject({ owner: 'ann' })

    const device = await connectMqtt(broker.mqttUrl, {
      ...{ ...AS_ROOT, protocolVersion: 5 },
      customHandleAcks: (_topic, _payload, _packet, acknowledge) => acknowledge(REFUSED),
    })
    await device.subscribeAsync(`$share/${half}-bells/${half}/bells`, { qos: 1 })
    await mq.publish(`${half}/bells`, 'ring', { qos: 1 })
    await expect.poll(() => groups.get(`${half}-bells`)).toMatchObject({ dead: 1 })
    await device.endAsync()
  }
}
