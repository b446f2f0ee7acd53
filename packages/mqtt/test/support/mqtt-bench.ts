import { setImmediate as nextTurn } from 'node:timers/promises'
import { type Authorizer, type Commands, Engine, type EngineOptions, type EngineRead, type Outbox } from '@gomq/engine'
import {
  appendTimeMsOf,
  baseOffsetOf,
  epoch,
  GomqError,
  isControl,
  nextOffsetOf,
  type Offset,
  topicOf,
} from '@gomq/protocol'
import { crc32, inflate } from '@gomq/protocol/node'
import { SeededRandom } from '@gomq/protocol/testing'
import { MqttServer, type MqttWire, type WireHandler } from '@gomq/test-support/mqtt'
import { MqttClients, type MqttTranslator } from '../../src/mqtt-translator.js'
import type { MqttParts } from '../../src/parts.js'

interface Connection {
  readonly id: number
  readonly wire: MqttWire
  readonly translator: MqttTranslator
  isOpen: boolean
  /** When the client last showed that it is alive. */
  heardMs: number
}

/**
 * The translator in front of an engine whose log is an array. As with a disk, commits and reads are answered in a later
 * turn of the event loop. The clock stands still between calls of {@link pass}.
 */
export class MqttBench extends MqttServer {
  #nowMs = Date.parse('2026-01-31T00:00:00Z')
  readonly #engine: Engine
  readonly #clients: MqttClients
  readonly #connections = new Map<number, Connection>()
  /** Connections that may have output, or requests for the engine. */
  readonly #dirty = new Set<Connection>()
  readonly #log: Uint8Array[] = []
  #nextConnectionId = 1
  /** Number of steps that wait for a later turn. */
  #waitingSteps = 0

  constructor(
    { authorizer, ...limits }: Partial<EngineOptions['limits']> & { authorizer?: Authorizer } = {},
    parts: Partial<MqttParts> = {},
  ) {
    super()
    this.#clients = new MqttClients({ crc32, inflate, random: new SeededRandom(3), nowMs: () => this.#nowMs, ...parts })
    this.#engine = new Engine({
      brokerId: 'test',
      brokerVersion: '0.0.0',
      epoch: epoch(1),
      crc32,
      random: new SeededRandom(2),
      limits: { messageBytesMax: 4 * 1024 * 1024, retainedTopicsMax: 100_000, ...limits },
      durability: 'synced',
      logStartOffset: this.#logEnd,
      logEndOffset: this.#logEnd,
      lastAppendTimeMs: 0,
      outbox: this.#outbox(),
      ...(authorizer && { authorizer }),
    })
    this.#engine.start(this.#nowMs)
    this.#commit()
  }

  accept(wire: MqttWire): WireHandler {
    const id = this.#nextConnectionId++
    const connection = { id, wire, translator: this.#clients.open(), isOpen: true, heardMs: this.#nowMs }
    this.#connections.set(id, connection)
    this.#engine.handleOpen(id, { remote: wire.remote }, this.#nowMs)
    return {
      handleBytes: (chunk) =>
        this.#step(() => {
          connection.translator.push(chunk, this.#nowMs)
          this.#takeRequests(connection)
        }),
      handleClosed: () => this.#step(() => this.#close(connection)),
    }
  }

  /** Runs a command of an operator, and waits until it has committed. */
  async command(run: (commands: Commands, nowMs: number) => unknown): Promise<void> {
    this.#step(() => run(this.#engine.commands, this.#nowMs))
    await this.settle()
  }

  /** Advances the clock from deadline to deadline. Everything commits before the clock moves, and at the end. */
  async pass(ms: number): Promise<void> {
    const endMs = this.#nowMs + ms
    await this.settle()
    while (this.#nowMs < endMs) {
      const deadlineMs = this.#engine.nextDeadlineMs() ?? endMs
      this.#nowMs = Math.min(endMs, Math.max(deadlineMs, this.#nowMs + 1))
      this.#step(() => this.#engine.handleTick(this.#nowMs))
      await this.settle()
    }
  }

  override async settle(): Promise<void> {
    while (this.#waitingSteps > 0) await nextTurn()
  }

  get #logEnd(): Offset {
    const last = this.#log.at(-1)
    return last === undefined ? (0 as Offset) : nextOffsetOf(last)
  }

  #outbox(): Outbox {
    return {
      send: (id, packet) => {
        const connection = this.#connections.get(id)
        if (connection === undefined) return
        connection.translator.add(packet)
        this.#dirty.add(connection)
      },
      close: (id) => this.#close(this.#connections.get(id)),
      append: (batch) => {
        this.#log.push(batch)
        this.#stepLater(() => this.#commit())
      },
      read: (token, read) => this.#stepLater(() => this.#answerRead(token, read)),
      findOffset: (token, timeMs) => {
        const batch = this.#log.find((one) => appendTimeMsOf(one) >= timeMs)
        const offset = batch === undefined ? this.#logEnd : baseOffsetOf(batch)
        this.#stepLater(() => this.#engine.handleOffset(token, { offset }, this.#nowMs))
      },
      silentMs: (id) => this.#nowMs - this.#connections.get(id)!.heardMs,
      hold: () => {
        throw new Error('the bench cannot pause a publisher; such a test needs a broker')
      },
      release: () => undefined,
      wake: () => this.#stepLater(() => this.#engine.handleWake(this.#nowMs)),
    }
  }

  #commit(): void {
    if (this.#engine.highWatermark < this.#logEnd) this.#engine.handleCommitted(this.#logEnd, this.#nowMs)
  }

  #answerRead(token: number, { from, bytesMax, wants }: EngineRead): void {
    const batches: Uint8Array[] = []
    let bytes = 0
    let nextOffset = from
    for (const batch of this.#log) {
      if (nextOffsetOf(batch) <= from) continue
      if (nextOffsetOf(batch) > this.#engine.highWatermark || bytes >= bytesMax) break
      nextOffset = nextOffsetOf(batch)
      if (isControl(batch) || !wants(topicOf(batch))) continue
      batches.push(batch)
      bytes += batch.byteLength
    }
    this.#engine.handleRead(token, { batches, nextOffset }, this.#nowMs)
  }

  /** Passes the client's requests to the engine. Refuses the client if the translator or the engine throws. */
  #takeRequests(connection: Connection): void {
    const { id, translator } = connection
    this.#dirty.add(connection)
    try {
      while (connection.isOpen) {
        const request = translator.next()
        if (request === undefined) break
        this.#engine.handlePacket(id, request, this.#nowMs)
      }
      if (translator.takeGrowth()) connection.heardMs = this.#nowMs
    } catch (error) {
      if (!(error instanceof GomqError)) throw error
      translator.refuse(error.code, error.message)
      this.#close(connection)
    }
  }

  #close(connection: Connection | undefined): void {
    if (!connection?.isOpen) return
    connection.isOpen = false
    this.#dirty.add(connection)
  }

  /** Runs one input, then sends the output. The output may cause further requests. */
  #step(input: () => void): void {
    input()
    for (const connection of this.#dirty) {
      this.#dirty.delete(connection)
      const { id, wire, translator } = connection
      const chunks = translator.take()
      if (chunks.length > 0) wire.write(chunks)
      if (connection.isOpen) {
        if (translator.hasRequests) this.#takeRequests(connection)
      } else if (this.#connections.delete(id)) {
        wire.end()
        this.#engine.handleClosed(id, this.#nowMs)
      }
    }
  }

  #stepLater(input: () => void): void {
    this.#waitingSteps++
    setImmediate(() => {
      this.#waitingSteps--
      this.#step(input)
    })
  }
}
