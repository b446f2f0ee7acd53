import type { HeldMessage, Membership } from '@gomq/client/testing'
import { DeliveredRecords, decodeUtf8, PacketType, type SettleOutcome } from '@gomq/protocol'
import type { SeededRandom } from '@gomq/protocol/testing'
import { ClientProcess } from '../clients/client-process.js'
import type { World } from '../world.js'
import { jobIdIn, OFFICE } from './job-value.js'

/** What a {@link JobWorker} tells about its work. */
export interface WorkLog {
  handleBegun(id: string): void
  /** Called before the worker reports the job as done with this result. */
  handleResult(id: string, result: string): void
  /** Called when the broker has accepted that report. */
  handleConfirmed(id: string): void
}

/** A worker for jobs. It returns results, fails now and then, and its process dies at random. */
export class JobWorker {
  readonly #name: string
  readonly #world: World
  readonly #random: SeededRandom
  readonly #log: WorkLog
  /** The id of the job at each offset that the worker has got. */
  readonly #ids = new Map<number, string>()
  #process!: ClientProcess
  #count = 0
  /** Whether it ends all jobs that it has begun together, and with one outcome. */
  readonly #isBatch: boolean
  #batch: HeldMessage[] = []

  constructor(name: string, world: World, random: SeededRandom, log: WorkLog, isBatch: boolean) {
    this.#isBatch = isBatch
    this.#name = name
    this.#world = world
    this.#random = random
    this.#log = log
    this.#start()
  }

  end(): void {
    this.#process.end()
  }

  #start(): void {
    const world = this.#world
    const restart = () => world.clock.schedule(200, () => this.#start())
    const process = new ClientProcess(`${this.#name}.${++this.#count}`, this.#name, world, restart)
    process.onPacket = (_, packet) => {
      if (packet.type !== PacketType.HANDOUT) return
      const records = DeliveredRecords.ofPacket(packet, world.crc32)
      for (let i = 0; i < records.count; i++)
        this.#ids.set(records.offsetAt(i), jobIdIn(decodeUtf8(records.record(i).value))!)
    }
    this.#process = process
    this.#batch = []
    // The first jobs come before their group.
    process.schedule(this.#random.below(500), () => this.#join(process))
  }

  #join(process: ClientProcess): void {
    const settings = { filters: [OFFICE], maxAttempts: 3, ackTimeoutMs: 2_000, retry: { delaysMs: [50] } }
    const request = {
      group: OFFICE,
      settings,
      from: { kind: 'new' },
      heldMax: 8,
      bytesMax: 65_536,
      consumer: 'worker',
    } as const
    const waiter = {
      resolve: () => {
        this.#batch = []
        this.#workLater(process, membership)
      },
      reject: () => process.schedule(100, () => this.#join(process)),
    }
    const membership = process.session.join(request, { handleReadable: () => undefined }, waiter, process.nowMs())
    process.flush()
  }

  #workLater(process: ClientProcess, membership: Membership): void {
    process.schedule(1 + this.#random.below(60), () => {
      if (this.#world.isFaulty && this.#random.chance(0.005)) {
        process.kill()
        return this.#start()
      }
      if (membership.isOver) return this.#join(process)
      for (let held = membership.take(process.nowMs()); held; held = membership.take(process.nowMs()))
        this.#begin(process, membership, held)
      membership.handleReaders(3)
      process.flush()
      this.#workLater(process, membership)
    })
  }

  #begin(process: ClientProcess, membership: Membership, held: HeldMessage): void {
    const answer = membership.begin(held, process.nowMs())
    if (answer === 'later')
      held.onAnswer = () =>
        process.schedule(0, () => {
          if (held.start !== 'begun') this.#begin(process, membership, held)
          process.flush()
        })
    if (answer === 'later' || answer === 'never') return
    const id = this.#ids.get(held.offset)!
    this.#log.handleBegun(id)
    held.deadlineMs = Number.POSITIVE_INFINITY
    if (this.#isBatch && this.#batch.push(held) > 1) return
    process.schedule(this.#random.below(200), () => {
      const outcome = this.#random.pick(['done', 'done', 'done', 'retry', 'retry', 'dead', 'returned'] as const)
      for (const each of this.#isBatch ? this.#batch.splice(0) : [held]) this.#settle(process, each, outcome)
      process.flush()
    })
  }

  #settle(process: ClientProcess, held: HeldMessage, outcome: SettleOutcome): void {
    const { membership } = held.handout
    const delayMs = outcome === 'returned' ? this.#random.below(1_000) : null
    if (outcome !== 'done') return void membership.settle(held, outcome, { delayMs, reason: 'the simulator' })
    const [id, result] = [this.#ids.get(held.offset)!, `${process.name} at ${process.nowMs()}`]
    this.#log.handleResult(id, result)
    const packed = { value: new TextEncoder().encode(result), code: null, error: null }
    membership.settle(held, outcome, undefined, packed)?.onFinished((errorOf) => {
      if (errorOf(held.offset) === null) this.#log.handleConfirmed(id)
    })
  }
}
