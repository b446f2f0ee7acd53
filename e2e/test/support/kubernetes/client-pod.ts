import { once } from 'node:events'
import { text } from 'node:stream/consumers'
import { expect } from 'vitest'
import type { Container } from './kubelet/container.js'

/** What a publisher has seen. */
interface Published {
  /** The texts of the messages that were acknowledged, in the order of their publishes. */
  readonly acked: readonly string[]
  /** The errors of all other messages. */
  readonly errors: readonly string[]
  /** The longest time without an acknowledgement. */
  readonly longestPauseMs: number
}

/** Publishes 100 numbers a second until its input ends. Prints a line at the first ack, and one at the end. */
const STEADY_PUBLISHER = `
const [acked, errors, publishes] = [[], [], []]
let [lastAckMs, longestPauseMs] = [undefined, 0]
const timer = setInterval(() => {
  const number = publishes.length
  const handleAck = () => {
    if (lastAckMs === undefined) console.log()
    else longestPauseMs = Math.max(longestPauseMs, performance.now() - lastAckMs)
    lastAckMs = performance.now()
    acked.push(number)
  }
  const publish = mq.publish(topic, String(number), { qos: 1, timeoutMs: 120_000 })
  publishes.push(publish.then(handleAck, (error) => errors.push(error.message)))
}, 10)
await process.stdin.toArray()
clearInterval(timer)
await Promise.all(publishes)
console.log(JSON.stringify({ acked: acked.sort((a, b) => a - b).map(String), errors, longestPauseMs }))`

const READER = `
const texts = []
for await (const message of await mq.subscribe([topic], { qos: 0, from: 'earliest', untilEnd: true }))
  texts.push(message.text)
console.log(JSON.stringify(texts))`

/** An application's pod. Its programs know the brokers only by the name of their service. */
export class ClientPod {
  readonly #container: Container

  /** @param container  has `GOMQ_CONNECT`, `GOMQ_USERNAME` and `GOMQ_PASSWORD`, and works in a folder of the tests */
  constructor(container: Container) {
    this.#container = container
  }

  /** @returns the standard output  @throws if gomqctl fails */
  gomqctl(...args: string[]): Promise<string> {
    return this.#succeed(['gomqctl', ...args])
  }

  async publish(topic: string, message: string): Promise<void> {
    await this.#succeed(commandOf(`await mq.publish(topic, ${JSON.stringify(message)}, { qos: 1 })`, topic))
  }

  /** The texts of all stored messages of a topic, in the order of offsets. */
  async readAll(topic: string): Promise<string[]> {
    return JSON.parse(await this.#succeed(commandOf(READER, topic)))
  }

  /** Stores random bytes, which no compression makes smaller. */
  async fill(mib: number): Promise<void> {
    const program = `for (let i = 0; i < ${mib * 16}; i++) await mq.publish(topic, randomBytes(65_536), { qos: 1 })`
    await this.#succeed(commandOf(`import { randomBytes } from 'node:crypto'\n${program}`, 'ballast'))
  }

  /**
   * Publishes steadily from before `meanwhile` begins until it has ended. Expects that every publish is acknowledged,
   * and stored once and in order.
   */
  async publishDuring(topic: string, meanwhile: () => Promise<unknown>): Promise<Published> {
    const child = await this.#container.spawn(commandOf(STEADY_PUBLISHER, topic))
    const complaints = text(child.stderr)
    let printed = ''
    child.stdout.on('data', (more) => (printed += more))
    const closed = once(child, 'close')
    await Promise.race([once(child.stdout, 'data'), closed])
    if (printed !== '') await meanwhile().finally(() => child.stdin.end())
    const [code] = await closed
    if (code !== 0) throw new Error(`the publisher has ended with ${code}:\n${await complaints}`)
    const published: Published = JSON.parse(printed)
    expect(published.errors).toEqual([])
    expect(await this.readAll(topic)).toEqual(published.acked)
    return published
  }

  async #succeed(command: readonly string[]): Promise<string> {
    const { code, stdout, stderr } = await this.#container.exec(command)
    if (code !== 0) throw new Error(`${command.join(' ')} has ended with ${code}:\n${stdout}${stderr}`)
    return stdout
  }
}

/** A command that runs `program` with the names `mq` and `topic`. */
function commandOf(program: string, topic: string): string[] {
  const source = `
    import { connect } from '@gomq/client'
    const { GOMQ_CONNECT: url, GOMQ_USERNAME: username, GOMQ_PASSWORD: password } = process.env
    const mq = await connect(url, { username, password, waitForBrokerMs: 120_000 })
    const topic = ${JSON.stringify(topic)}
    ${program}
    await mq.close()`
  return ['node', '--input-type=module', '-e', source]
}
