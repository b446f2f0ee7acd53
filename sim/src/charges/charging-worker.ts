import type { HeldMessage, Membership } from '@gomq/client/testing'
import { DeliveredRecords, decodeOutcome, decodeUtf8, type Packet, PacketType } from '@gomq/protocol'
import type { SeededRandom } from '@gomq/protocol/testing'
import { ClientProcess } from '../clients/client-process.js'
import { NEVER } from '../jobs/job-history.js'
import type { JobPlan } from '../jobs/job-plan.js'
import { jobIdIn } from '../jobs/job-value.js'
import type { World } from '../world.js'
import type { Attempt, Ledger } from './ledger.js'
import { isPlainPostponement, type ProviderCall } from './provider.js'

const CONCURRENCY = 3

/** What a worker that charges needs. */
export interface ChargingEmployer {
  readonly plan: JobPlan
  readonly ledger: Ledger
  callProvider(): ProviderCall
}

/** One process of a worker whose handlers charge for each part of a stream. */
export class ChargingWorker {
  readonly process: ClientProcess
  readonly #world: World
  readonly #random: SeededRandom
  readonly #employer: ChargingEmployer
  /** By offset. */
  readonly #ids = new Map<number, string>()
  /** The jobs that wait for the permission to begin. */
  readonly #starting = new Set<HeldMessage>()
  readonly #running = new Map<HeldMessage, Attempt>()
  readonly #unanswered = new Set<Attempt>()
  #membership: Membership | undefined
  #epoch = 0

  constructor(name: string, world: World, random: SeededRandom, employer: ChargingEmployer) {
    this.#world = world
    this.#random = random
    this.#employer = employer
    this.process = new ClientProcess(name, name, world, () => world.report('service resumes', `${name} is expelled`))
    this.process.onPacket = (_, packet) => this.#hear(packet)
    this.process.schedule(random.below(500), () => this.#join())
  }

  kill(): void {
    this.#world.trace.add(this.process.name, 'dies')
    this.process.kill()
  }

  #hear(packet: Packet): void {
    if (packet.type === PacketType.CONNACK && packet.epoch !== this.#epoch) {
      this.#epoch = packet.epoch
      for (const attempt of this.#unanswered) attempt.isInherited = true
      // The planted bug: a new leader counts the total of each running attempt once more.
      if (this.#world.plant === 'recounted-totals')
        for (const [held, { total }] of this.#running) if (total > 0) held.dispatch.membership.charge(held, total)
    }
    if (packet.type !== PacketType.DISPATCH) return
    const records = DeliveredRecords.ofPacket(packet, this.#world.crc32)
    for (let i = 0; i < records.count; i++)
      this.#ids.set(records.offsetAt(i), jobIdIn(decodeUtf8(records.record(i).value))!)
  }

  #join(): void {
    const { process } = this
    const limits = { heldMax: 16, bytesMax: 65_536 }
    const request = { ...this.#employer.plan, ...limits, from: { kind: 'new' }, consumer: 'worker' } as const
    const workSoon = () => process.schedule(0, () => this.#work())
    const waiter = {
      resolve: () => {
        this.#membership = membership
        workSoon()
      },
      reject: () => process.schedule(100, () => this.#join()),
    }
    this.#membership = undefined
    const membership = process.session.join(request, { handleReadable: workSoon }, waiter, process.nowMs())
    process.flush()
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
      if (answer === 'later') held.onAnswer = () => process.schedule(0, () => this.#work())
      else this.#starting.delete(held)
      if (answer !== 'later' && answer !== 'never') this.#run(held)
    }
    membership.handleReaders(freeSlots())
    process.flush()
  }

  #run(held: HeldMessage): void {
    const { process } = this
    const id = this.#ids.get(held.offset)!
    const attempt = this.#employer.ledger.begin(id)
    const { costs, report } = this.#employer.callProvider()
    this.#unanswered.add(attempt)
    held.deadlineMs = NEVER
    this.#running.set(held, attempt)
    this.#world.trace.add(process.name, `begins ${id} at ${held.offset} in dispatch ${held.dispatch.number}`)
    const goOn = () =>
      process.schedule(1 + this.#random.below(100), () => {
        const cost = costs.shift()
        if (cost === undefined) this.#settle(held, attempt, report)
        else {
          attempt.total += cost
          held.dispatch.membership.charge(held, cost)
          goOn()
        }
        this.#work()
      })
    goOn()
  }

  #settle(held: HeldMessage, attempt: Attempt, report: ProviderCall['report']): void {
    const { process } = this
    const say = (text: string) => this.#world.trace.add(process.name, `${this.#ids.get(held.offset)}: ${text}`)
    this.#running.delete(held)
    attempt.isPostponed = isPlainPostponement(report)
    say(`${report.outcome} after ${attempt.total}, pauses ${report.pauses}`)
    held.dispatch.membership.settle(held, decodeOutcome(report))?.onFinished((errorOf) => {
      this.#unanswered.delete(attempt)
      attempt.isConfirmed = errorOf(held.offset) === null
      say(attempt.isConfirmed ? 'confirmed' : 'refused')
    })
  }
}
