import { type AddressInfo, connect as connectTcp, createServer, type Server, type Socket } from 'node:net'
import { Flow, type Passage } from '../loads/fault-flow.js'
import { ownerOfPort } from '../processes/port-owner.js'

/** How bytes travel in both directions of a connection. A direction that is not named is not disturbed. */
export interface Passages {
  readonly toTarget?: Passage
  readonly fromTarget?: Passage
}

/** Nothing passes in either direction, and neither side is notified. */
export const BLACK_HOLE: Passages = { toTarget: { isHeld: true }, fromTarget: { isHeld: true } }

interface Pair {
  /** The process that opened the connection. */
  readonly source: number | undefined
  readonly sockets: readonly [Socket, Socket]
  readonly toTarget: Flow
  readonly fromTarget: Flow
}

/** How long a lost reply is held back before the connection breaks: longer than a client waits for it. */
const LOST_AFTER_MS = 2_500

/**
 * A TCP proxy on loopback that can treat the connections of each process differently. It can hold bytes back like a
 * silent network and forward them later, slow them down, cut connections, or lose the reply to a chosen request.
 */
export class FaultProxy {
  /** host:port for new connections. */
  target: string
  readonly #server: Server
  readonly #processes: () => readonly number[]
  readonly #pairs = new Set<Pair>()
  readonly #passages = new Map<number | undefined, Passages>()
  #losing: { readonly isRequest: (chunk: Buffer) => boolean; readonly onLost: () => void } | undefined

  private constructor(server: Server, target: string, processes: () => readonly number[]) {
    this.#server = server
    this.target = target
    this.#processes = processes
    server.on('connection', (client) => this.#serve(client))
  }

  /**
   * @param target  host:port
   * @param processes  ids of the processes that may connect, to find out which of them opened a connection
   */
  static async start(target: string, processes: () => readonly number[] = () => []): Promise<FaultProxy> {
    const server = createServer({ noDelay: true })
    await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve))
    return new FaultProxy(server, target, processes)
  }

  /** host:port to connect to. */
  get address(): string {
    return `127.0.0.1:${(this.#server.address() as AddressInfo).port}`
  }

  /** Changes how the connections of the process `source` are treated; if undefined, those of all other processes. */
  treat(source: number | undefined, passages: Passages): void {
    this.#passages.set(source, passages)
    for (const pair of this.#pairs) if (this.#passagesOf(pair.source) === passages) this.#apply(pair, passages)
  }

  /** Silences the open connections until {@link heal}, as a firewall that forgets them does. New connections work. */
  silence(): void {
    for (const pair of this.#pairs) this.#apply(pair, BLACK_HOLE)
  }

  /** Removes all faults. */
  heal(): void {
    this.#passages.clear()
    for (const pair of this.#pairs) this.#apply(pair, {})
  }

  /** Cuts all connections. */
  cut(): void {
    for (const pair of this.#pairs) this.#break(pair)
  }

  /**
   * Loses the reply to the next matching request: the request arrives, and a while later its connection breaks.
   * Resolves when the connection has broken.
   */
  loseReplyTo(isRequest: (chunk: Buffer) => boolean): Promise<void> {
    return new Promise((onLost) => (this.#losing = { isRequest, onLost }))
  }

  async [Symbol.asyncDispose](): Promise<void> {
    // Closes the server first, because clients reconnect after the cut.
    const closed = new Promise((resolve) => this.#server.close(resolve))
    this.cut()
    await closed
  }

  #serve(client: Socket): void {
    const source = ownerOfPort(client.remotePort!, this.#processes())
    const [host, port] = this.target.split(':')
    const target = connectTcp({ host: host!, port: Number(port), noDelay: true })
    const pair: Pair = {
      source,
      sockets: [client, target],
      toTarget: new Flow(client, target),
      fromTarget: new Flow(target, client),
    }
    this.#pairs.add(pair)
    this.#apply(pair, this.#passagesOf(source))
    client.on('data', (chunk: Buffer) => {
      this.#watchFor(pair, chunk)
      pair.toTarget.push(chunk)
    })
    target.on('data', (chunk: Buffer) => pair.fromTarget.push(chunk))
    for (const [socket, flow] of [
      [client, pair.toTarget],
      [target, pair.fromTarget],
    ] as const) {
      socket.on('error', () => {})
      // Closes the other side when it has received everything that this side has sent.
      socket.on('close', () => flow.end(() => this.#break(pair)))
    }
  }

  #watchFor(pair: Pair, chunk: Buffer): void {
    const losing = this.#losing
    if (losing?.isRequest(chunk) !== true) return
    this.#losing = undefined
    pair.fromTarget.treat({ isHeld: true })
    setTimeout(() => {
      this.#break(pair)
      losing.onLost()
    }, LOST_AFTER_MS)
  }

  #passagesOf(source: number | undefined): Passages {
    return this.#passages.get(source) ?? this.#passages.get(undefined) ?? {}
  }

  #apply(pair: Pair, { toTarget = {}, fromTarget = {} }: Passages): void {
    pair.toTarget.treat(toTarget)
    pair.fromTarget.treat(fromTarget)
  }

  #break(pair: Pair): void {
    this.#pairs.delete(pair)
    for (const flow of [pair.toTarget, pair.fromTarget]) flow.stop()
    for (const socket of pair.sockets) socket.destroy()
  }
}
