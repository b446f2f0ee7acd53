import { setTimeout as sleep } from 'node:timers/promises'
import type { IClientOptions, MqttClient } from 'mqtt'

/** Messages in flight at the same time. */
const AT_ONCE = 20
/** If nothing arrives for this long after the last publish, the missing messages count as lost. */
const SILENT_MS = 10_000

/**
 * A stream of numbers that one MQTT.js client publishes with QoS 2 and another one receives. Brokers may be killed
 * meanwhile.
 */
export class CountedFlow {
  /** A filter that matches the topic. */
  static readonly filter = 'counted/#'
  /** The published numbers, from 0 on. */
  readonly published: string[] = []
  /** The received numbers, in order. */
  readonly received: string[] = []
  #isOver = false
  #publishing: Promise<void> = Promise.resolve()

  /** @param connect  makes a client that reconnects by itself */
  static async start(connect: (options: IClientOptions) => Promise<MqttClient>): Promise<CountedFlow> {
    const flow = new CountedFlow()
    const subscriber = await connect({ clientId: 'subscriber', clean: false })
    subscriber.on('message', (_, payload) => void flow.received.push(payload.toString()))
    await subscriber.subscribeAsync(CountedFlow.filter, { qos: 2 })
    flow.#publishing = flow.#publish(await connect({ clientId: 'publisher', clean: false }))
    return flow
  }

  /** Waits until `count` more messages have arrived. */
  async advance(count: number): Promise<void> {
    const end = this.received.length + count
    while (this.received.length < end) await sleep(5)
  }

  /**
   * Stops publishing. Resolves when all messages have arrived and duplicates have had time to arrive, or when nothing
   * arrives any more.
   */
  async finish(): Promise<void> {
    this.#isOver = true
    await this.#publishing
    let [count, silentMs] = [this.received.length, 0]
    while (this.received.length < this.published.length && silentMs < SILENT_MS) {
      await sleep(50)
      silentMs = this.received.length > count ? 0 : silentMs + 50
      count = this.received.length
    }
    await sleep(500)
  }

  /** Publishes many messages at the same time, so that at any moment some are in each step of QoS 2. */
  async #publish(publisher: MqttClient): Promise<void> {
    const publishOn = async () => {
      while (!this.#isOver) {
        const text = `${this.published.length}`
        this.published.push(text)
        await publish(publisher, text)
      }
    }
    await Promise.all(Array.from({ length: AT_ONCE }, publishOn))
  }
}

/**
 * Publishes one message. While MQTT.js resends older messages, it queues new ones. If the connection closes then, it
 * drops the new ones unsent, so this function publishes them again.
 */
async function publish(publisher: MqttClient, text: string): Promise<void> {
  for (;;) {
    try {
      await publisher.publishAsync('counted/x', text, { qos: 2 })
      return
    } catch (error) {
      if (!(error instanceof Error && error.message === 'Connection closed')) throw error
    }
  }
}
