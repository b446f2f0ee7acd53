import { KEPT, type MqttServer, type MqttWire, message } from '@gomq/test-support/mqtt'
import type { Packet } from 'mqtt-packet'
import type { Step } from './program.js'

/** A message as the application gets it. */
export interface Received {
  readonly topic: string
  readonly payload: string
  readonly qos: number
  readonly retain: boolean
  readonly identifiers: readonly number[]
}

const PUBLISH = /^(\S+) (\S*) q(\d)( retained)?( again)?(?: id (\d+))?(?: subscriptionIdentifier=(\S+))?$/

/** A client that carries out steps, and keeps its side of the session as an MQTT library does. */
export class Device {
  /** New messages. A resent one is left out if it has the DUP flag and its first packet id. */
  readonly messages: Received[] = []
  /** The broker's other packets. */
  readonly answers: string[] = []
  readonly #server: MqttServer
  /** The topic and payload of each unacknowledged message, by packet id. */
  readonly #unacknowledged = new Map<number, string>()
  #wire: MqttWire | undefined
  #mode: 'acknowledge' | 'stall' | 'lose' = 'acknowledge'
  #owed: Packet[] = []

  constructor(server: MqttServer) {
    this.#server = server
  }

  async run(step: Step): Promise<void> {
    const wire = this.#wire!
    switch (step.does) {
      case 'connect':
        return await this.#connect(step)
      case 'subscribe': {
        const properties = step.identifier > 0 ? { subscriptionIdentifier: step.identifier } : {}
        return wire.say({ cmd: 'subscribe', messageId: 1, subscriptions: [step.filter], properties })
      }
      case 'unsubscribe':
        return wire.say({ cmd: 'unsubscribe', messageId: 1, unsubscriptions: [step.filter] })
      case 'publish':
        return wire.say(message(step.message.topic, step.message.payload, step.message))
      case 'flood':
        return wire.say(
          ...step.messages.map((one, at) => message(one.topic, one.payload, { ...one, messageId: at + 1 })),
        )
      case 'disconnect':
      case 'drop':
        if (step.does === 'disconnect') wire.say({ cmd: 'disconnect' })
        this.#wire = undefined
        return wire.break()
      default:
        this.#mode = step.does
    }
  }

  /** Handles packets until SUBACK has arrived. */
  async untilSubscribed(): Promise<void> {
    while (!this.answers.some((words) => words.startsWith('suback')))
      this.#handle(this.#wire!, await this.#wire!.next())
  }

  /** Pings the broker, and handles all packets before its answer. @returns whether nothing happened */
  async isQuiet(): Promise<boolean> {
    const wire = this.#wire
    if (wire === undefined) return true
    const owed = this.#mode === 'acknowledge' ? this.#owed.splice(0) : []
    for (const { messageId } of owed) this.#unacknowledged.delete(messageId!)
    wire.say(...owed, { cmd: 'pingreq' })
    for (let packets = owed.length; ; packets++) {
      const words = await wire.next()
      if (words === 'pingresp') return packets === 0
      if (words === '(closed)') throw new Error(`the broker closed the connection after [${this.answers}]`)
      if (this.#mode !== 'lose') this.#handle(wire, words)
    }
  }

  async #connect({ client, version, isKept, will }: Extract<Step, { does: 'connect' }>): Promise<void> {
    this.#wire = this.#server.client(version)
    this.#mode = 'acknowledge'
    this.#owed = []
    const connack = await this.#wire.connect(client, { ...(isKept && KEPT), ...(will && { will }) })
    if (!connack.startsWith('connack 0 session')) this.#unacknowledged.clear()
    this.answers.push(connack.replace(/ \w+=\S+/g, ''))
  }

  #handle(wire: MqttWire, words: string): void {
    const publish = PUBLISH.exec(words)
    if (publish !== null) return this.#receive(publish)
    const [cmd, id] = words.split(' ')
    if (cmd === 'pubrel') return wire.say({ cmd: 'pubcomp', messageId: Number(id) })
    if (cmd === 'pubrec') wire.say({ cmd: 'pubrel', messageId: Number(id) })
    this.answers.push(words)
  }

  #receive([, topic = '', payload = '', qos, retained, again, id, identifiers = '[]']: RegExpExecArray): void {
    if (id !== undefined) {
      const messageId = Number(id)
      this.#owed.push({ cmd: qos === '1' ? 'puback' : 'pubrec', messageId })
      if (again && this.#unacknowledged.get(messageId) === `${topic} ${payload}`) return
      this.#unacknowledged.set(messageId, `${topic} ${payload}`)
    }
    const retain = retained !== undefined
    this.messages.push({ topic, payload, qos: Number(qos), retain, identifiers: [JSON.parse(identifiers)].flat() })
  }
}
