import { ClientSession, type PublishRequest } from '@gomq/client/testing'
import {
  CONNECT_FRAME_BYTES_MAX,
  decodePacket,
  encodeFrame,
  FrameSplitter,
  GomqError,
  type Packet,
} from '@gomq/protocol'
import { willValue } from '../checker.js'
import { ProcessClock } from '../cluster/process-clock.js'
import type { Connection } from '../faults/network.js'
import type { WillOwner } from '../history.js'
import { plantedAnswer, plantedPacket } from '../plant.js'
import type { World } from '../world.js'

const TICK_MS = 100
const CONNECT_TIMEOUT_MS = 2_000
const RECONNECT_MS_MAX = 400

/**
 * The process of a client. It keeps one session across reconnects, until it is killed or ended, or the broker expels it
 * (refuses it for good).
 */
export class ClientProcess {
  readonly name: string
  readonly session: ClientSession
  readonly #world: World
  readonly #clock: ProcessClock
  readonly #onExpelled: () => void
  #connection: Connection | undefined
  #splitter = new FrameSplitter(CONNECT_FRAME_BYTES_MAX)
  #state: 'running' | 'ended' | 'killed' = 'running'
  /** When the broker sent the first byte of the next frame. */
  #frameSentMs = 0
  #connectedAtMs = 0
  /** Index of the address that is tried next. */
  #addressAt = 0
  /** Called for every packet before the session gets it, with the time when the broker sent it. */
  onPacket: (sentMs: number, packet: Packet) => void = () => undefined
  /** Called for every packet that the session sends. */
  onSend: (packet: Packet) => void = () => undefined
  #cutOffUntilMs = 0
  readonly #will: WillOwner | undefined

  /** @param clientId  several processes may use the same one; the newest keeps the connection */
  constructor(
    name: string,
    clientId: string,
    world: World,
    onExpelled: () => void,
    willTopic: string | null = null,
    keepAliveSec = 2,
  ) {
    this.name = name
    this.#world = world
    this.#clock = new ProcessClock(world.clock, 0)
    this.#onExpelled = onExpelled
    const will: WillOwner | undefined = willTopic === null ? undefined : { name, connections: 0, isLost: false }
    if (will !== undefined) world.history.wills.push(will)
    this.#will = will
    this.session = new ClientSession({
      clientId,
      authMethod: null,
      authData: null,
      cleanSession: false,
      sessionExpirySec: 7 * 24 * 60 * 60,
      will:
        willTopic === null ? null : { request: willOf(name, willTopic, this.nowMs()), delaySec: world.random.below(3) },
      keepAliveSec,
      agent: 'sim',
      requestTimeoutMs: 8_000,
      bufferBytesMax: 4_096,
      random: world.random,
      crc32: world.crc32,
      outbox: {
        send: (packet) => this.#send(packet),
        disconnect: (error, leader) => this.#disconnect(error, leader),
        connected: (connack) => {
          this.#splitter.frameBytesMax = connack.frameBytesMax
          world.trace.add(name, `connected in epoch ${connack.epoch}`)
        },
        expelled: (error) => this.#expel(error),
        refused: (error) => world.trace.add(name, `refused: ${error.code}`),
      },
    })
    this.#connect()
    this.#tick()
  }

  get isRunning(): boolean {
    return this.#state === 'running'
  }

  get isKilled(): boolean {
    return this.#state === 'killed'
  }

  get isPaused(): boolean {
    return this.#clock.isPaused
  }

  nowMs(): number {
    return this.#world.clock.nowMs()
  }

  /** Calls `run` after `delayMs`, or when a paused process continues. */
  schedule(delayMs: number, run: () => void): void {
    this.#clock.schedule(delayMs, () => this.isRunning && run())
  }

  /** Pauses the process for `durationMs`. Events that arrive meanwhile are queued. */
  standStill(durationMs: number): void {
    this.#clock.pause(false)
    this.#world.clock.schedule(durationMs, () => this.#clock.resume())
  }

  get isCutOff(): boolean {
    return this.nowMs() < this.#cutOffUntilMs
  }

  /** Cuts the connection, and makes no other for `durationMs`. The process goes on. */
  cutOff(durationMs: number): void {
    this.#world.trace.add(this.name, `is cut off for ${durationMs} ms`)
    this.#cutOffUntilMs = this.nowMs() + durationMs
    this.#connection?.cut()
  }

  /** Lets requests arrive for `durationMs`, and then cuts the connection with all its answers. */
  loseAnswers(durationMs: number): void {
    this.#connection?.stall('toClient', durationMs + 1)
    this.schedule(durationMs, () => this.cutOff(0))
  }

  flush(): void {
    if (this.isRunning) this.session.flush(this.nowMs())
  }

  /** Ends the client gracefully. Pending calls fail. */
  end(): void {
    if (!this.isRunning) return
    this.#state = 'ended'
    this.session.end(new GomqError('CLOSED', 'the client is closed'), null)
  }

  /** Like {@link kill}, and records that the broker must publish the will. Use it only after the last fault. */
  lose(): void {
    if (this.isRunning && this.session.isEstablished && this.#will !== undefined) this.#will.isLost = true
    this.kill()
  }

  /** Kills the process. The broker notices it at once, or when the keep-alive time has passed. */
  kill(): void {
    if (!this.isRunning) return
    this.#state = 'killed'
    if (this.#world.random.chance(0.5)) this.#connection?.cut()
    else this.#connection?.halfOpen('client')
    this.#connection = undefined
  }

  #connect(): void {
    if (!this.isRunning) return
    if (this.isCutOff) return this.schedule(TICK_MS, () => this.#connect())
    this.#splitter = new FrameSplitter(CONNECT_FRAME_BYTES_MAX)
    this.#connectedAtMs = this.nowMs()
    const connection = this.#world.network.connect(this.name, this.#world.addresses[this.#addressAt]!, {
      handleOpen: () => this.#clock.deliver(() => this.#isCurrent(connection) && this.#introduce()),
      handleBytes: (chunk, sentMs) =>
        this.#clock.deliver(() => this.#isCurrent(connection) && this.#take(chunk, sentMs)),
      handleClosed: () => this.#clock.deliver(() => this.#isCurrent(connection) && this.#lose()),
    })
    this.#connection = connection
  }

  #introduce(): void {
    if (this.#will !== undefined) this.#will.connections++
    this.session.handleOpen(this.nowMs())
  }

  #isCurrent(connection: Connection): boolean {
    return this.isRunning && this.#connection === connection
  }

  #take(chunk: Uint8Array, sentMs: number): void {
    try {
      if (this.#splitter.bufferedBytes === 0) this.#frameSentMs = sentMs
      this.#splitter.push(chunk)
      for (let frame = this.#splitter.next(); frame !== undefined; frame = this.#splitter.next()) {
        const packet = plantedAnswer(this.#world.plant, decodePacket(frame))
        this.onPacket(this.#frameSentMs, packet)
        this.#frameSentMs = sentMs
        this.session.handlePacket(packet, this.nowMs())
        if (this.#connection === undefined) return
      }
    } catch (error) {
      this.#world.report('clients understand the broker', `${this.name}: ${String(error)}`)
      this.#connection?.cut()
    }
    this.flush()
  }

  /** @param leader  address to connect to next; if undefined, the next broker in the list is tried */
  #lose(leader?: string): void {
    this.#connection = undefined
    const { addresses } = this.#world
    const named = leader === undefined ? -1 : addresses.indexOf(leader)
    this.#addressAt = named >= 0 ? named : (this.#addressAt + 1) % addresses.length
    this.session.handleClosed()
    this.#world.trace.add(this.name, 'lost its connection')
    this.schedule(20 + this.#world.random.below(RECONNECT_MS_MAX), () => this.#connect())
  }

  #disconnect(error: GomqError | null, leader?: string): void {
    const connection = this.#connection
    if (connection === undefined) return
    this.#world.trace.add(this.name, `disconnects: ${error?.code ?? 'done'}`)
    connection.endClient()
    if (this.isRunning) this.#lose(leader)
  }

  #expel(error: GomqError): void {
    this.#world.trace.add(this.name, `expelled: ${error.code}`)
    this.#state = 'ended'
    // Pending publishes may be stored, so they fail with CLOSED, which counts as an unknown outcome.
    this.session.end(new GomqError('CLOSED', 'the client was expelled', { cause: error }), error)
    this.#onExpelled()
  }

  #send(packet: Packet): void {
    this.onSend(packet)
    this.#connection?.write(encodeFrame(plantedPacket(this.#world.plant, packet, this.#world.crc32)))
  }

  #tick(): void {
    this.schedule(TICK_MS, () => {
      this.session.handleTick(this.nowMs())
      if (!this.session.isEstablished && this.nowMs() - this.#connectedAtMs > CONNECT_TIMEOUT_MS) {
        this.#connectedAtMs = this.nowMs()
        this.#connection?.cut()
      }
      this.flush()
      this.#tick()
    })
  }
}

/** The will message of a {@link WillOwner}, unique for each process. */
function willOf(name: string, topic: string, timestampMs: number): PublishRequest {
  const times = { timestampMs, timestampDeltaMs: 0, timeoutMs: 0, ttlMs: 0 }
  return { topic, attributes: 1, key: null, value: willValue(name), headers: null, ...times }
}
