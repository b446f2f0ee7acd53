import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { freePort } from '@gomq/test-support'
import { BrokerRun } from '../broker-run.js'
import { ranMs } from '../waited.js'

/** Work that a call leaves behind in the broker is watched for so long. */
const AFTER_MS = 50

type Addresses = Readonly<Record<'tcp' | 'http' | 'mqtt', string>>

/** What some work has cost the broker's event loop. */
export interface Cost {
  readonly cpuMs: number
  readonly pauseMs: number
  /** The most CPU time in one pause. */
  readonly pauseCpuMs: number
}

/** A broker with all its protocols, whose event loop is measured. It keeps its addresses when it restarts. */
export class WatchedBroker implements AsyncDisposable {
  /** Holds the data directory, and the files of the stages. */
  readonly folder: string
  readonly dataDirectory: string
  readonly addresses: Addresses
  #run!: BrokerRun
  #watchedFromCpuMs = 0

  private constructor(folder: string, addresses: Addresses) {
    this.folder = folder
    this.dataDirectory = join(folder, 'data')
    this.addresses = addresses
  }

  static async start(folder: string): Promise<WatchedBroker> {
    const address = async () => `127.0.0.1:${await freePort()}`
    const broker = new WatchedBroker(folder, { tcp: await address(), http: await address(), mqtt: await address() })
    await broker.#start()
    return broker
  }

  /** Kills the broker and starts it again. The cost then has all CPU time of the new process, and its later pauses. */
  async restart(): Promise<void> {
    await this.#run.kill()
    await this.#start()
    await this.#run.ask('watch')
    this.#watchedFromCpuMs = 0
  }

  async watch(): Promise<void> {
    await this.#run.ask('watch')
    this.#watchedFromCpuMs = ranMs(this.#run.pid)
  }

  /** The cost since {@link watch}. On Linux a pause leaves out the time in which other processes had the cores. */
  async cost(): Promise<Cost> {
    const cpuMs = ranMs(this.#run.pid) - this.#watchedFromCpuMs
    await sleep(AFTER_MS)
    const { ownMaxMs, maxMs, cpuMaxMs } = await this.#run.ask('watched')
    return { cpuMs, pauseMs: process.platform === 'linux' ? ownMaxMs : maxMs, pauseCpuMs: cpuMaxMs }
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.#run[Symbol.asyncDispose]()
  }

  async #start(): Promise<void> {
    const args = [...Object.entries(this.addresses).flatMap(([door, address]) => [`--${door}`, address]), '--sqs', 'on']
    this.#run = await BrokerRun.start(this.dataDirectory, { probe: true, logLevel: 'info', args })
  }
}
