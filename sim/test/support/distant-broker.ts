import { Broker, silentLog } from '@gomq/broker'
import { ClientSession, type SessionOptions, type Waiter } from '@gomq/client/testing'
import { VirtualClock } from '@gomq/cluster/testing'
import {
  decodePacket,
  encodeFrame,
  FrameSplitter,
  type GroupSettingsPart,
  groupOfQueue,
  jobTopicOf,
  type Packet,
} from '@gomq/protocol'
import { crc32 } from '@gomq/protocol/node'
import { SeededRandom } from '@gomq/protocol/testing'
import { SimDisk } from '@gomq/storage/testing'
import { messageBatch } from '../../src/clients/message-batch.js'
import { settle } from '../../src/node/settle.js'

/** The group of the queue that {@link DistantClient.add} fills. */
export const QUEUE: string = groupOfQueue('mail')

const TICK_MS = 100

/** The only things that take time, so a duration reports how many of each were waited for. */
export interface Delays {
  /** Must be even. */
  readonly roundTripMs: number
  readonly syncMs: number
}

type BrokerOptions = Partial<Parameters<typeof Broker.open>[0]>

/** A real broker on a virtual clock, behind a network and on a disk with fixed delays. */
export class DistantBroker {
  readonly clock: VirtualClock = new VirtualClock(1_700_000_000_000)
  readonly random: SeededRandom = new SeededRandom(1)
  readonly disk: SimDisk = new SimDisk(this.random)
  readonly delays: Delays
  /** Number of syncs that have started. */
  syncs = 0
  #broker!: Broker

  private constructor(delays: Delays) {
    this.delays = delays
  }

  static async start(delays: Delays, options: BrokerOptions = {}): Promise<DistantBroker> {
    const site = new DistantBroker(delays)
    site.#broker = await site.until(site.#open(options))
    return site
  }

  get stats(): Broker['stats'] {
    return this.#broker.stats
  }

  async connect(options: Partial<SessionOptions> = {}): Promise<DistantClient> {
    const client = new DistantClient(this, this.#broker, options)
    await this.#run(60_000, () => client.session.isEstablished)
    return client
  }

  pass(ms: number): Promise<void> {
    return this.#run(ms, () => false)
  }

  /** Lets time pass until the promise has settled. */
  async until<T>(promise: Promise<T>): Promise<T> {
    let isSettled = false
    void Promise.allSettled([promise]).then(() => (isSettled = true))
    await this.#run(60_000, () => isSettled)
    if (!isSettled) throw new Error('the promise has not settled within a virtual minute')
    return promise
  }

  /** Like {@link until}. @returns the milliseconds that have passed */
  async time(promise: Promise<unknown>): Promise<number> {
    const startMs = this.clock.nowMs()
    await this.until(promise)
    return this.clock.nowMs() - startMs
  }

  async #run(ms: number, isDone: () => boolean): Promise<void> {
    const untilMs = this.clock.nowMs() + ms
    for (await settle(); !isDone(); await settle()) {
      const next = this.clock.takeNext(untilMs)
      if (next === undefined) return
      next()
    }
  }

  #open(options: BrokerOptions): Promise<Broker> {
    const fs = this.disk.mount()
    const open = fs.open.bind(fs)
    fs.open = async (...given) => {
      const file = await open(...given)
      const sync = file.sync.bind(file)
      file.sync = () => {
        this.syncs++
        return this.clock.sleep(this.delays.syncMs).then(sync)
      }
      return file
    }
    return Broker.open({
      fs,
      directory: 'data',
      crc32,
      scheduler: this.clock,
      gather: () => this.clock.sleep(0),
      random: this.random,
      log: silentLog,
      brokerId: 'distant',
      brokerVersion: '0.0.0',
      messageBytesMax: 64 * 1024,
      retainedTopicsMax: 100,
      segmentBytes: 16 * 1024 * 1024,
      tailCacheBytes: 1024 * 1024,
      snapshotIntervalBytes: 16 * 1024 * 1024,
      unsyncedBytesMax: 1024 * 1024,
      cleanIntervalMs: 3_600_000,
      onFailure: fail,
      ...options,
    })
  }
}

/** A real client session with one connection to a {@link DistantBroker}. */
export class DistantClient {
  readonly session: ClientSession
  readonly sent: Packet[] = []
  readonly #site: DistantBroker
  readonly #splitter = new FrameSplitter(1024 * 1024)
  #arrivalMs = 0
  /** The delay of what the broker sends from now on. Bytes keep their order. */
  downMs: number
  /** Called for every packet before the session gets it. */
  onPacket: (packet: Packet) => void = () => undefined

  constructor(site: DistantBroker, broker: Broker, options: Partial<SessionOptions>) {
    const { clock, random, delays } = site
    this.#site = site
    this.downMs = delays.roundTripMs / 2
    const ignore = () => undefined
    const wire = broker.accept({
      ...{ remote: 'client', pendingBytes: 0, end: ignore, destroy: ignore, pause: ignore, resume: ignore },
      write: (chunks) => {
        this.#arrivalMs = Math.max(this.#arrivalMs, clock.nowMs() + this.downMs)
        const copies = chunks.map((chunk) => chunk.slice())
        clock.schedule(this.#arrivalMs - clock.nowMs(), () => this.#read(copies))
      },
    })
    const send = (packet: Packet) => {
      const frame = encodeFrame(packet)
      this.sent.push(packet)
      clock.schedule(delays.roundTripMs / 2, () => wire.handleBytes(frame))
    }
    this.session = new ClientSession({
      ...{ clientId: null, authMethod: null, authData: null, cleanSession: true, sessionExpirySec: 0, will: null },
      ...{ keepAliveSec: 10, agent: 'test', requestTimeoutMs: 30_000, bufferBytesMax: 1024 * 1024, random, crc32 },
      outbox: { send, connected: ignore, disconnect: fail, expelled: fail },
      ...options,
    })
    this.session.handleOpen(clock.nowMs())
    this.#tick()
  }

  flush(): void {
    this.session.flush(this.#site.clock.nowMs())
  }

  /** Makes a call of the session, and sends it. */
  call<T>(run: (waiter: Waiter<T>, nowMs: number) => void): Promise<T> {
    return new Promise((resolve, reject) => {
      run({ resolve, reject }, this.#site.clock.nowMs())
      this.flush()
    })
  }

  /** Adds a job to {@link QUEUE}. @param id  24 hexadecimal digits */
  add(id: string, settings: GroupSettingsPart = {}): Promise<unknown> {
    const batch = messageBatch({ clock: this.#site.clock, crc32 }, jobTopicOf(QUEUE, {}), [id])
    const jobs = [{ group: QUEUE, ids: [id], names: null, after: null, keepMs: 0, settings }]
    return this.call((waiter, nowMs) => this.session.transact([batch], [], waiter, nowMs, { jobs }))
  }

  #read(chunks: readonly Uint8Array[]): void {
    for (const chunk of chunks) {
      this.#splitter.push(chunk)
      for (let frame = this.#splitter.next(); frame !== undefined; frame = this.#splitter.next()) {
        const packet = decodePacket(frame)
        this.onPacket(packet)
        this.session.handlePacket(packet, this.#site.clock.nowMs())
      }
    }
    this.flush()
  }

  #tick(): void {
    this.#site.clock.schedule(TICK_MS, () => {
      this.session.handleTick(this.#site.clock.nowMs())
      this.flush()
      this.#tick()
    })
  }
}

function fail(error: unknown): never {
  throw error
}
