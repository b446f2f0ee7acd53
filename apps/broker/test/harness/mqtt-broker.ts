import { crc32, inflate } from '@gomq/protocol/node'
import { SeededRandom } from '@gomq/protocol/testing'
import { MqttServer, type MqttWire, type WireHandler } from '@gomq/test-support/mqtt'
import type { Broker } from '../../src/broker.js'
import type { BrokerOptions } from '../../src/broker-options.js'
import { mqttProtocol } from '../../src/protocols/mqtt/mqtt-protocol.js'
import type { Protocol } from '../../src/protocols/protocol.js'
import { memoryDisk, openBroker } from './memory-broker.js'

/** A broker on a disk in memory, with MQTT clients. */
export class MqttBroker extends MqttServer {
  readonly #disk = memoryDisk()
  readonly #options: Partial<BrokerOptions>
  #broker!: Broker
  #protocol!: Protocol

  private constructor(options: Partial<BrokerOptions>) {
    super()
    this.#options = options
  }

  static async open(options: Partial<BrokerOptions> = {}): Promise<MqttBroker> {
    const bench = new MqttBroker(options)
    await bench.#start()
    return bench
  }

  get broker(): Broker {
    return this.#broker
  }

  accept(wire: MqttWire): WireHandler {
    return this.#broker.accept(wire, this.#protocol)
  }

  /** Kills the broker process and starts it again. Data that was not synced is lost. */
  async crash(): Promise<void> {
    await this.#broker.crash()
    this.#disk.crash()
    await this.#start()
  }

  async #start(): Promise<void> {
    this.#broker = await openBroker({ ...this.#options, disk: this.#disk })
    this.#protocol = mqttProtocol({ crc32, inflate, random: new SeededRandom(3), nowMs: Date.now })
  }
}
