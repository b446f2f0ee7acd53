import mqtt, { type IConnectPacket, type IPublishPacket, type ISubscription, type Packet } from 'mqtt-packet'

/** A short text that describes a packet, so that a test reads like a conversation. */
type Words = string

/** The server's end of a wire. */
export interface WireHandler {
  handleBytes(chunk: Uint8Array): void
  handleClosed(): void
}

/** A server in memory, to which a test connects MQTT clients. */
export abstract class MqttServer {
  /** Accepts the wire of a new client. */
  abstract accept(wire: MqttWire): WireHandler

  /** Waits until the server has done what it does in later turns, such as reading stored messages. */
  async settle(): Promise<void> {
    // Several short waits, because on a busy machine one long wait may cover only a single turn.
    for (let turn = 0; turn < 20; turn++) await new Promise((resolve) => setTimeout(resolve, 1))
  }

  /** A client that has sent nothing yet. */
  client(protocolVersion: 4 | 5 = 4): MqttWire {
    return new MqttWire(this, protocolVersion)
  }

  /** A connected client with MQTT 3.1.1. */
  async connected(clientId: string, fields: Partial<IConnectPacket> = {}): Promise<MqttWire> {
    const client = this.client()
    await client.connect(clientId, fields)
    return client
  }

  /** A connected client with MQTT 5. */
  async connected5(clientId: string, fields: Partial<IConnectPacket> = {}): Promise<MqttWire> {
    const client = this.client(5)
    await client.connect(clientId, fields)
    return client
  }
}

/** Fields of CONNECT for a session that outlives its connection, in both versions. */
export const KEPT = { clean: false, properties: { sessionExpiryInterval: 600 } }

/** A message with QoS 1 and packet id 1, unless `fields` say otherwise. */
export function message(topic: string, payload: string | Buffer, fields: Partial<IPublishPacket> = {}): IPublishPacket {
  return { cmd: 'publish', topic, payload, qos: 1, messageId: 1, retain: false, dup: false, ...fields }
}

/**
 * The packet id of a received message.
 * @throws Error  the words before the id are not `start`
 */
export function idOf(words: Words, start: Words): number {
  if (!words.startsWith(`${start} id `)) throw new Error(`expected '${start}' with a packet id, but got '${words}'`)
  return Number.parseInt(words.slice(`${start} id `.length), 10)
}

/** An MQTT client on a wire in memory. It can send any packet, and describes each packet that it receives as text. */
export class MqttWire {
  readonly remote = 'memory'
  readonly pendingBytes = 0
  /** Received packets that the test has not taken yet. `(closed)` is the last entry. */
  readonly heard: Words[] = []
  readonly #version: { readonly protocolVersion: 4 | 5 }
  readonly #parser: ReturnType<typeof mqtt.parser>
  readonly #server: MqttServer
  readonly #handler: WireHandler
  #isClosed = false
  #writes: Buffer[] | undefined
  #wake: (() => void) | undefined

  constructor(server: MqttServer, protocolVersion: 4 | 5) {
    this.#version = { protocolVersion }
    this.#parser = mqtt.parser(this.#version)
    this.#parser.on('packet', (packet) => this.#hear(wordsOf(packet)))
    this.#server = server
    this.#handler = server.accept(this)
  }

  /** Sends packets in one chunk. Bytes are sent as they are, and need not form a valid packet. */
  say(...packets: (Packet | Uint8Array)[]): void {
    const parts = packets.map((one) => (one instanceof Uint8Array ? one : mqtt.generate(one, this.#version)))
    this.#handler.handleBytes(Uint8Array.from(Buffer.concat(parts)))
  }

  /** Sends CONNECT and returns the broker's answer. */
  async connect(clientId: string, fields: Partial<IConnectPacket> = {}): Promise<Words> {
    const keepalive = this.#version.protocolVersion === 5 ? 60 : 0
    this.say({ cmd: 'connect', protocolId: 'MQTT', ...this.#version, clientId, clean: true, keepalive, ...fields })
    return await this.next()
  }

  /** Sends SUBSCRIBE with one filter and returns the broker's answer. */
  async subscribe(topic: string, options: Partial<ISubscription> = {}, properties: object = {}): Promise<Words> {
    this.say({ cmd: 'subscribe', messageId: 1, subscriptions: [{ topic, qos: 0, ...options }], properties })
    return await this.next()
  }

  /** Waits for the next packet. */
  async next(): Promise<Words> {
    while (this.heard.length === 0)
      await new Promise<void>((resolve) => {
        this.#wake = resolve
      })
    return this.heard.shift()!
  }

  /** Waits for the next `count` packets. */
  async hear(count: number): Promise<Words[]> {
    const words: Words[] = []
    while (words.length < count) words.push(await this.next())
    return words
  }

  /** Returns the messages that arrive now, and answers each PUBREL with PUBCOMP. */
  async messages(): Promise<Words[]> {
    const messages: Words[] = []
    for (const last of [false, true]) {
      this.say({ cmd: 'pingreq' })
      for (let words = await this.next(); words !== 'pingresp'; words = await this.next()) {
        const [cmd, messageId] = words.split(' ')
        if (cmd === 'pubrel') this.say({ cmd: 'pubcomp', messageId: Number(messageId) })
        else messages.push(words)
      }
      if (!last) await this.#server.settle()
    }
    return messages
  }

  /** Acknowledges the QoS 1 messages that arrive now, and returns the payloads of all messages. */
  async take(): Promise<string[]> {
    const words = (await this.messages()).filter((one) => !one.startsWith('pub'))
    for (const one of words) {
      const id = / id (\d+)/.exec(one)?.[1]
      if (id !== undefined) this.say({ cmd: 'puback', messageId: Number(id) })
    }
    return words.map((one) => one.split(' ')[1]!)
  }

  /** Breaks the connection. */
  break(): void {
    if (this.#isClosed) return
    this.#isClosed = true
    this.#handler.handleClosed()
  }

  /** Returns a list to which the bytes of each write of the server are added from now on. */
  recordWrites(): readonly Buffer[] {
    this.#writes = []
    return this.#writes
  }

  write(chunks: readonly Uint8Array[]): void {
    this.#writes?.push(Buffer.concat(chunks))
    if (!this.#isClosed) for (const chunk of chunks) this.#parser.parse(Buffer.from(chunk))
  }

  end(): void {
    if (this.#isClosed) return
    this.#hear('(closed)')
    queueMicrotask(() => this.break())
  }

  destroy(): void {
    this.end()
  }

  pause(): void {}
  resume(): void {}

  #hear(words: Words): void {
    this.heard.push(words)
    this.#wake?.()
  }
}

/** MQTT 5 properties that the texts leave out: limits that every CONNACK has, and reasons for people to read. */
const OMITTED = new Set(['receiveMaximum', 'topicAliasMaximum', 'maximumPacketSize', 'reasonString'])

function wordsOf(packet: Packet): Words {
  const properties = Object.entries('properties' in packet ? { ...packet.properties } : {})
    .filter(([name]) => !OMITTED.has(name))
    .map(([name, value]) => `${name}=${value instanceof Buffer ? value.toString() : JSON.stringify(value)}`)
  return [packetWords(packet), ...properties].join(' ')
}

function packetWords(packet: Packet): Words {
  if (packet.cmd === 'publish') {
    const { topic, payload, qos, retain, dup, messageId } = packet
    const flags = [...(retain ? ['retained'] : []), ...(dup ? ['again'] : []), ...(qos > 0 ? [`id ${messageId}`] : [])]
    return [`${topic} ${payload.toString()} q${qos}`, ...flags].join(' ')
  }
  if (packet.cmd === 'connack') {
    const code = packet.returnCode ?? codeWord(packet.reasonCode)
    return `connack ${code}${packet.sessionPresent ? ' session' : ''}`
  }
  if (packet.cmd === 'suback') return `suback ${packet.messageId}: ${packet.granted.join(' ')}`
  if (packet.cmd === 'unsuback' && packet.granted !== undefined)
    return `unsuback ${packet.messageId}: ${packet.granted.join(' ')}`
  const reasonCode = 'reasonCode' in packet && packet.reasonCode ? ` ${codeWord(packet.reasonCode)}` : ''
  return `${packet.messageId === undefined ? packet.cmd : `${packet.cmd} ${packet.messageId}`}${reasonCode}`
}

/** A reason code in the notation of the specification. */
function codeWord(reasonCode = 0): Words {
  return reasonCode === 0 ? '0' : `0x${reasonCode.toString(16)}`
}
