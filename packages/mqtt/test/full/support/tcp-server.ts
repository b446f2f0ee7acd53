import { connect } from 'node:net'
import { MqttServer, type MqttWire, type WireHandler } from '@gomq/test-support/mqtt'

/** Connects wires to a broker on a loopback port. */
export class TcpServer extends MqttServer {
  readonly #port: number
  readonly #closing: Promise<unknown>[] = []

  constructor(port: number) {
    super()
    this.#port = port
  }

  accept(wire: MqttWire): WireHandler {
    const socket = connect({ port: this.#port, host: '127.0.0.1', noDelay: true })
    const closed = new Promise((resolve) => socket.on('close', resolve))
    socket.on('data', (chunk: Buffer) => wire.write([chunk]))
    for (const event of ['error', 'close']) socket.on(event, () => wire.end())
    return {
      handleBytes: (chunk) => void socket.write(chunk),
      handleClosed: () => {
        socket.end()
        this.#closing.push(closed)
      },
    }
  }

  /** Waits until the broker has closed its side of each broken connection. */
  override async settle(): Promise<void> {
    await Promise.all(this.#closing.splice(0))
  }
}
