import { connect, type Socket } from 'node:net'
import { encodeFrame } from '@gomq/protocol'
import { nativeConnectPacket } from '@gomq/protocol/testing'
import { onTestFinished } from 'vitest'
import type { BrokerProcess } from '../processes/broker-process.js'

/** A connection on which a test writes bytes that no client library would. It ends with the test. */
export class RawDoor {
  readonly #socket: Socket
  readonly #chunks: Buffer[] = []

  constructor(url: string) {
    this.#socket = connect(Number(new URL(url).port), '127.0.0.1')
    this.#socket.on('error', () => {}).on('data', (chunk: Buffer) => this.#chunks.push(chunk))
    onTestFinished(() => void this.#socket.destroy())
  }

  /**
   * Sends bytes, and waits for the first bytes of the answer, or for the end of the connection.
   * @returns the answer as Latin-1, followed by `closed` if it has ended
   */
  async ask(bytes: Uint8Array | string, until: 'answered' | 'closed' = 'answered'): Promise<string> {
    const socket = this.#socket
    this.#chunks.length = 0
    socket.write(bytes)
    if (!socket.closed)
      await new Promise((resolve) => {
        socket.once('close', resolve)
        if (until === 'answered') socket.once('data', resolve)
      })
    return `${Buffer.concat(this.#chunks).toString('latin1')}${socket.closed ? ' closed' : ''}`
  }
}

/** A native connection behind its CONNACK. */
export async function nativeDoor({ url }: BrokerProcess): Promise<RawDoor> {
  const door = new RawDoor(url)
  await door.ask(encodeFrame(nativeConnectPacket({ cleanSession: true })))
  return door
}

/** An MQTT 5 connection behind its CONNACK. */
export async function mqttDoor({ mqttUrl }: BrokerProcess): Promise<RawDoor> {
  const door = new RawDoor(mqttUrl)
  const connack = await door.ask(MQTT_CONNECT)
  if (connack[3] !== '\0') throw new Error(`the broker has not accepted the CONNECT: ${connack}`)
  return door
}

/** An MQTT 5 connection over WebSocket behind its CONNACK. */
export async function webSocketDoor({ httpUrl }: BrokerProcess): Promise<RawDoor> {
  const door = new RawDoor(httpUrl)
  const headers = ['connection: upgrade', 'upgrade: websocket', 'sec-websocket-version: 13']
  const offer = [`sec-websocket-key: ${btoa('a key of 16 byte')}`, 'sec-websocket-protocol: mqtt']
  await door.ask(['GET /mqtt HTTP/1.1', 'host: 127.0.0.1', ...headers, ...offer, '\r\n'].join('\r\n'))
  await door.ask(webSocketFrame(MQTT_CONNECT))
  return door
}

/** A client's frame, masked with zeros. @param first  its first byte: by default a whole binary message */
export function webSocketFrame(payload: Buffer, first = 0x82): Buffer {
  if (payload.length < 126) return Buffer.concat([Buffer.of(first, 0x80 | payload.length, 0, 0, 0, 0), payload])
  const head = Buffer.alloc(14)
  head.set([first, 0xff])
  head.writeUInt32BE(payload.length, 6)
  return Buffer.concat([head, payload])
}

export function mqttText(text: string): Buffer {
  return Buffer.concat([Buffer.of(text.length >> 8, text.length & 0xff), Buffer.from(text)])
}

/** Bytes behind their length, as MQTT encodes packets and properties. */
export function withMqttLength(parts: readonly Buffer[]): Buffer {
  const body = Buffer.concat(parts)
  const lengthOf = (n: number): number[] => (n < 128 ? [n] : [128 | (n & 127), ...lengthOf(n >> 7)])
  return Buffer.concat([Buffer.from(lengthOf(body.length)), body])
}

export function mqttPacket(first: number, parts: readonly Buffer[]): Buffer {
  return Buffer.concat([Buffer.of(first), withMqttLength(parts)])
}

const MQTT_CONNECT = mqttPacket(0x10, [mqttText('MQTT'), Buffer.of(5, 2, 0, 0, 0), mqttText('')])
