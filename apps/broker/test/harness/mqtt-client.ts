import mqtt, { type IClientOptions, type IDisconnectPacket, type IPublishPacket, type MqttClient } from 'mqtt'
import { onTestFinished } from 'vitest'
import type { BrokerProcess } from '../../src/node/broker-process.js'

/** A message as MQTT.js reports it. */
export interface ReceivedMessage {
  readonly topic: string
  readonly text: string
  readonly qos: number
  readonly retain: boolean
  readonly dup: boolean
}

/** An MQTT.js client that records the messages it receives. It disconnects when the test ends. */
export class MqttTestClient {
  readonly client: MqttClient
  readonly messages: ReceivedMessage[] = []
  /** Resolves when the broker sends DISCONNECT. */
  readonly disconnected: Promise<IDisconnectPacket>
  #wake: (() => void) | undefined

  private constructor(client: MqttClient) {
    this.client = client
    this.disconnected = new Promise((resolve) => client.once('disconnect', resolve))
    client.on('message', (topic: string, payload: Uint8Array, { qos, retain, dup }: IPublishPacket) => {
      this.messages.push({ topic, text: Buffer.from(payload).toString(), qos, retain, dup })
      this.#wake?.()
    })
    client.on('error', () => undefined)
  }

  /** Connects and waits for CONNACK. */
  static async connect(broker: Pick<BrokerProcess, 'mqtt'>, options: IClientOptions = {}): Promise<MqttTestClient> {
    const { host, port } = broker.mqtt!
    const client = mqtt.connect({ host, port, protocol: 'mqtt', reconnectPeriod: 0, ...options })
    const connected = new MqttTestClient(client)
    onTestFinished(() => void client.end(true))
    await new Promise<void>((resolve, reject) => {
      client.once('connect', () => resolve())
      client.once('error', reject)
      client.once('close', () => reject(new Error('the broker closed the connection')))
    })
    return connected
  }

  /** Waits for the first `count` messages and returns them. */
  async received(count: number): Promise<ReceivedMessage[]> {
    while (this.messages.length < count)
      await new Promise<void>((resolve) => {
        this.#wake = resolve
      })
    return this.messages.slice(0, count)
  }

  /** Waits for the first `count` messages and returns their texts. */
  async texts(count: number): Promise<string[]> {
    return (await this.received(count)).map(({ text }) => text)
  }
}
