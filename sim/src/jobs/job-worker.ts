import type { HeldMessage, Membership } from '@gomq/client/testing'
import {
  DeliveredRecords,
  decodeOutcome,
  decodeUtf8,
  type Packet,
  PacketType,
  type SettleOutcome,
} from '@gomq/protocol'
import type { SeededRandom } from '@gomq/protocol/testing'
import { ClientProcess } from '../clients/client-process.js'
import type { World } from '../world.js'
import { type Fetch, type JobRun, NEVER, type WorkerLife } from './job-history.js'
import type { JobPlan } from './job-plan.js'
import { jobIdIn } from './job-value.js'

const CONCURRENCY = 3
/** Most jobs are so quick that their worker fetches ahead. */
const WORK_MS_MAX = [3, 3, 3, 3, 3, 3, 20, 20, 200, 200, 1_500]
/** A blocked worker loses its connection with the first, and keeps it with the second. */
const KEEP_ALIVE_SECS = [2, 10]
const OUTCOMES = ['done', 'done', 'done', 'done', 'done', 'retry', 'retry', 'dead', 'returned'] as const

/** For whom a worker works. */
export interface Employer {
  readonly plan: JobPlan
  handleFetched(id: string, fetch: Fetch): void
  /** The worker later notes the end in `run`. */
  handleStarted(id: string, run: JobRun): void
}

/** One process of a worker for jobs. It returns results, and fails now and then. */
export class JobWorker implements WorkerLife {
  readonly name: string
  readonly process: ClientProcess
  readonly contacts: WorkerLife['contacts'] = []
  diedMs: number = NEVER
  readonly #world: World
  readonly #random: SeededRandom
  readonly #employer: Employer
  /** Whether it ends all jobs that it has started together, and with one outcome. */
  readonly #isBatch: boolean
  /** By offset: the last delivery of each job. */
  readonly #handed = new Map<number, Fetch & { readonly id: string }>()
  /** The jobs that wait for the permission to begin. */
  readonly #starting = new Set<HeldMessage>()
  readonly #running = new Map<HeldMessage, JobRun>()
  /** When the requests and pings of this connection were sent. */
  readonly #askedMs = new Map<number, number>()
  #pingsMs: number[] = []
  #epoch = 0
  #isJoined = false
  #membership: Membership | undefined
  #block: { readonly ms: number; readonly onBlocked: () => void } | undefined

  constructor(name: string, world: World, random: SeededRandom, employer: Employer, isBatch: boolean) {
    this.name = name
    this.#world = world
    this.#random = random
    this.#employer = employer
    this.#isBatch = isBatch
    const onExpelled = () => world.report('service resumes', `${name} is expelled`)
    this.process = new ClientProcess(name, name, world, onExpelled, null, random.pick(KEEP_ALIVE_SECS))
    this.process.onSend = (packet) => {
      if (packet.type === PacketType.PINGREQ) this.#pingsMs.push(world.clock.nowMs())
      else if ('requestId' in packet && packet.requestId) this.#askedMs.set(packet.requestId, world.clock.nowMs())
    }
    this.process.onPacket = (sentMs, packet) => this.#hear(sentMs, packet)
    // The first jobs come before their workers.
    this.process.schedule(random.below(500), () => this.#join())
  }

  kill(): void {
    this.diedMs = this.process.nowMs()
    this.#world.trace.add(this.name, 'dies')
    this.process.kill()
  }

  /** Lets its next handler compute for `ms`, in which the process sends and reads nothing. */
  block(ms: number, onBlocked: () => void = () => undefined): void {
    this.#block = { ms, onBlocked }
  }

  #hear(sentMs: number, packet: Packet): void {
    if (packet.type === PacketType.CONNACK) {
      this.#epoch = packet.epoch
      this.#isJoined = false
      this.#askedMs.clear()
      this.#pingsMs = []
    }
    this.#isJoined ||= packet.type === PacketType.JOINED
    const epoch = this.#epoch
    const requestId = ('requestId' in packet && packet.requestId) || 0
    const atMs = packet.type === PacketType.PINGRESP ? this.#pingsMs.shift() : this.#askedMs.get(requestId)
    if (this.#isJoined && atMs !== undefined) this.contacts.push({ atMs, answeredMs: sentMs })
    if (packet.type !== PacketType.DISPATCH) return
    const handed = { worker: this, epoch, handedMs: sentMs }
    const records = DeliveredRecords.ofPacket(packet, this.#world.crc32)
    for (let i = 0; i < records.count; i++) {
      const id = jobIdIn(decodeUtf8(records.record(i).value))!
      this.#handed.set(records.offsetAt(i), { id, ...handed })
      this.#employer.handleFetched(id, handed)
    }
  }

  #join(): void {
    const { process } = this
    const request = {
      ...this.#employer.plan,
      from: { kind: 'new' },
      heldMax: 16,
      bytesMax: 65_536,
      consumer: 'worker',
    } as const
    const waiter = {
      resolve: () => {
        this.#membership = membership
        this.#workSoon()
      },
      reject: () => process.schedule(100, () => this.#join()),
    }
    this.#membership = undefined
    const membership = process.session.join(
      request,
      { handleReadable: () => this.#workSoon() },
      waiter,
      process.nowMs(),
    )
    process.flush()
  }

  #workSoon(): void {
    this.process.schedule(0, () => this.#work())
  }

  /** Begins as many jobs as it has capacity for. */
  #work(): void {
    const { process } = this
    const membership = this.#membership
    if (membership === undefined) return
    if (membership.isOver) return this.#join()
    const freeSlots = () => CONCURRENCY - this.#running.size - this.#starting.size
    while (freeSlots() > 0) {
      const held = membership.take(process.nowMs())
      if (held === undefined) break
      this.#starting.add(held)
    }
    for (const held of this.#starting) {
      const answer = held.dispatch.membership.begin(held, process.nowMs())
      if (answer === 'later') held.onAnswer = () => this.#workSoon()
      else this.#starting.delete(held)
      if (answer === 'after a flush') process.flush()
      if (answer !== 'later' && answer !== 'never') this.#run(held)
      if (process.isPaused) return
    }
    membership.handleReaders(freeSlots())
    process.flush()
  }

  #run(held: HeldMessage): void {
    const { process } = this
    const { id, ...handed } = this.#handed.get(held.offset)!
    const run = { attempt: held.dispatch.attempt, ...handed, startedMs: process.nowMs() }
    held.deadlineMs = NEVER
    this.#running.set(held, run)
    this.#employer.handleStarted(id, run)
    if (this.#isBatch && this.#running.size > 1) return
    const block = this.#world.isFaulty ? this.#block : undefined
    this.#block = undefined
    // A handler that computes ends before the process sees its timers and its connection again.
    process.schedule(block ? 0 : this.#random.below(this.#random.pick(WORK_MS_MAX)), () => {
      const outcome = this.#random.pick(OUTCOMES)
      for (const each of this.#isBatch ? [...this.#running.keys()] : [held]) this.#settle(each, outcome)
      this.#work()
    })
    if (block === undefined) return
    this.#world.trace.add(this.name, `blocks for ${block.ms} ms`)
    process.standStill(block.ms)
    block.onBlocked()
  }

  #settle(held: HeldMessage, outcome: SettleOutcome): void {
    const { membership } = held.dispatch
    const [run, atMs] = [this.#running.get(held)!, this.process.nowMs()]
    this.#running.delete(held)
    run.end = { atMs, outcome, result: `${this.name} at ${atMs}` }
    this.#world.trace.add(this.name, `says ${outcome} of ${this.#handed.get(held.offset)!.id} at ${held.offset}`)
    const delayMs = outcome === 'returned' ? this.#random.below(1_000) : null
    if (outcome !== 'done')
      return void membership.settle(held, decodeOutcome({ outcome, delayMs, reason: 'the simulator' }))
    const packed = { value: new TextEncoder().encode(run.end.result), code: null, error: null }
    membership.settle(held, { kind: outcome }, packed)?.onFinished((errorOf) => {
      if ((held.cancelledBy ?? errorOf(held.offset)) === null) run.confirmedMs = this.process.nowMs()
    })
  }
}
