import { connect, type IClientOptions, type IClientPublishOptions, type MqttClient } from 'mqtt'
import { change, type Scenario } from '../scenario.js'
import type { Stage } from '../stage.js'
import { countOf, countTo, inParallel, orderOf } from '../steps.js'

/** Publishes that are under way at a time. */
const WINDOW = 100

/** MQTT 5, with MQTT.js. */
export const MQTT: readonly Scenario[] = [
  {
    name: 'devices',
    size: 10_000,
    features: [
      change('MQTT', 'publish and receive with QoS 1', (s) => passOn(s, 1, '')),
      change('MQTT', 'publish and receive with QoS 2', (s) => passOn(s, 2, '')),
      change('MQTT', 'publish to a shared subscription', (s) => passOn(s, 1, `$share/${s.name}/`)),
      change('MQTT', 'resume a session with a backlog', resume, { prepare: leaveBacklog }),
      change(
        'MQTT',
        'retain a value for each topic',
        (s) => publish(s, (i) => `${s.name}/state/${i}`, { qos: 1, retain: true }),
        {
          count: async ({ mq, name, size }) => countOf(await mq.subscribe(`${name}/state/+`, { retained: true }), size),
        },
      ),
      change('MQTT', 'read the retained values', readRetained),
    ],
  },
]

function open({ broker }: Stage, options: IClientOptions = {}): MqttClient {
  return connect(`mqtt://${broker.addresses.mqtt}`, { protocolVersion: 5, reconnectPeriod: 0, ...options })
}

async function publish(stage: Stage, topicOf: (i: number) => string, options: IClientPublishOptions): Promise<void> {
  const client = open(stage)
  await inParallel(stage.size, WINDOW, (i) => client.publishAsync(topicOf(i), JSON.stringify(orderOf(i)), options))
  await client.endAsync()
}

/** Counts the client's messages up to the stage's size, and then ends the client. */
function receiveAll(client: MqttClient, { size }: Stage): Promise<number> {
  const { tick, reached } = countTo(size)
  client.on('message', tick)
  return reached.finally(() => client.endAsync(true))
}

async function passOn(stage: Stage, qos: 1 | 2, share: string): Promise<number> {
  const [client, topic] = [open(stage), `${stage.name}/readings`]
  await client.subscribeAsync(`${share}${topic}`, { qos })
  return (await Promise.all([receiveAll(client, stage), publish(stage, () => topic, { qos })]))[0]
}

function sessionOf({ name }: Stage): IClientOptions {
  return { clientId: name, clean: false, properties: { sessionExpiryInterval: 3_600 } }
}

async function leaveBacklog(stage: Stage): Promise<void> {
  const [client, topic] = [open(stage, sessionOf(stage)), `${stage.name}/commands`]
  await client.subscribeAsync(topic, { qos: 1 })
  await client.endAsync()
  await publish(stage, () => topic, { qos: 1 })
}

function resume(stage: Stage): Promise<number> {
  return receiveAll(open(stage, sessionOf(stage)), stage)
}

async function readRetained(stage: Stage): Promise<number> {
  const client = open(stage)
  return (await Promise.all([receiveAll(client, stage), client.subscribeAsync(`${stage.name}/state/+`, { qos: 1 })]))[0]
}
