import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { createInterface } from 'node:readline'
import { fileURLToPath } from 'node:url'
import { missing, pathOf } from '@gomq/test-support/node'
import { onTestFinished } from 'vitest'

const PAHO_CLIENT = fileURLToPath(new URL('paho-client.py', import.meta.url))

/** Matches the line that a subscriber prints for each message. `>` distinguishes it from packet traces. */
const MESSAGE = /^> (.*)$/

/**
 * MQTT clients of other projects, as programs that publish and subscribe. All take the flags of `mosquitto_pub` and
 * `mosquitto_sub`.
 */
export interface MqttPrograms {
  readonly name: string
  /** Why the programs cannot run here; undefined if they can. */
  readonly missing: string | undefined
  /** Program and first arguments. */
  readonly publisher: readonly string[]
  readonly subscriber: readonly string[]
  /** Whether they also support MQTT over WebSocket, with the flag `--websocket`. */
  readonly haveWebSocket: boolean
}

/** All clients that the tests know, including those that are not installed here. */
export const mqttPrograms: readonly MqttPrograms[] = [mosquittoClients(), pahoClient()]

/** A subscriber in a process of its own. It ends with the test at the latest. */
export class MqttSubscriber {
  /** Retain flag, QoS, topic and payload of each message it received, in order. */
  readonly messages: string[] = []
  /** Resolves when the process has ended. */
  readonly #closed: Promise<unknown>
  readonly #kill: () => void
  #error = ''

  private constructor(command: readonly string[], onSubscribed: () => void) {
    const [program, ...args] = command
    const child = spawn(program!, args, { stdio: ['ignore', 'pipe', 'pipe'] })
    this.#closed = once(child, 'close')
    this.#kill = () => void child.kill('SIGKILL')
    onTestFinished(this.#kill)
    child.stderr.on('data', (chunk: Buffer) => (this.#error += chunk.toString()))
    createInterface({ input: child.stdout }).on('line', (line) => {
      const message = MESSAGE.exec(line)
      if (message !== null) this.messages.push(message[1]!)
      else if (line.startsWith('Subscribed')) onSubscribed()
    })
  }

  /** Resolves when the broker has granted the subscription. */
  static async start({ subscriber: command }: MqttPrograms, args: readonly string[]): Promise<MqttSubscriber> {
    return await new Promise((resolve, reject) => {
      const subscriber = new MqttSubscriber([...command, ...args], () => resolve(subscriber))
      void subscriber.#closed.then(() => reject(new Error(`${command.join(' ')} has ended: ${subscriber.#error}`)))
    })
  }

  /** Sends SIGKILL, and waits until the process has ended. */
  async kill(): Promise<void> {
    this.#kill()
    await this.#closed
  }
}

/**
 * Publishes one message. Resolves when the program has exited without an error. With QoS 1 or 2, the broker has then
 * acknowledged the message.
 */
export async function publishWith({ publisher }: MqttPrograms, args: readonly string[]): Promise<void> {
  const [program, ...first] = publisher
  const child = spawn(program!, [...first, ...args], { stdio: ['ignore', 'ignore', 'pipe'] })
  onTestFinished(() => void child.kill('SIGKILL'))
  let error = ''
  child.stderr.on('data', (chunk: Buffer) => (error += chunk.toString()))
  const [code] = (await once(child, 'close')) as [number | null]
  if (code !== 0) throw new Error(`${publisher.join(' ')} has ended with ${code}: ${error}`)
}

function mosquittoClients(): MqttPrograms {
  return {
    name: 'mosquitto_pub and mosquitto_sub',
    missing: missing('mosquitto_sub'),
    publisher: ['mosquitto_pub'],
    // Without `stdbuf` the program buffers its lines when it does not write to a terminal.
    subscriber: ['stdbuf', '-oL', 'mosquitto_sub', '-d', '-F', '> %r %q %t %p'],
    haveWebSocket: false,
  }
}

function pahoClient(): MqttPrograms {
  const python = pathOf('paho')
  return {
    name: "Python's Paho client",
    missing: missing('paho'),
    publisher: [python ?? '', PAHO_CLIENT, 'pub'],
    subscriber: [python ?? '', PAHO_CLIENT, 'sub'],
    haveWebSocket: true,
  }
}
