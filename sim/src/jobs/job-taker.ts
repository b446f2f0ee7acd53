import type { Broker } from '@gomq/broker'
import { allowAll, Principal, type ReceiptErrors, type Taken } from '@gomq/engine'
import { DeliveredRecords, decodeUtf8, GomqError } from '@gomq/protocol'
import type { SeededRandom } from '@gomq/protocol/testing'
import { Caller } from '../clients/caller.js'
import type { Served } from '../served.js'
import type { World } from '../world.js'
import type { JobRun } from './job-history.js'
import { jobIdIn } from './job-value.js'
import type { Employer } from './job-worker.js'

const WORKER = { principal: new Principal(allowAll, { user: null }), remote: 'taker' }
const REQUEST = { ...WORKER, messagesMax: 2, bytesMax: 65_536, waitMs: 50, leaseMs: 1_000 }

/** A job that the taker has, with the outcome that it reports until it has an answer. */
interface TakenJob {
  readonly run: JobRun
  readonly receipt: string
  readonly outcome: 'done' | 'retry'
}

/** A worker that takes jobs as over HTTP. It lets some leases lapse, and settles others late or twice. */
export class JobTaker extends Caller {
  readonly #employer: Employer
  #held: TakenJob[] = []

  constructor(world: World, site: Served, random: SeededRandom, employer: Employer) {
    super(world, site, random)
    this.#employer = employer
  }

  protected pauseMs(): number {
    return this.random.chance(0.05) ? 1_500 : 20 + this.random.below(300)
  }

  protected call(broker: Broker): void {
    if (this.#held.length > 0) return this.#settle(broker)
    const handed = { epoch: broker.cluster.epoch, handedMs: this.world.clock.nowMs() }
    this.#ask<Taken>(
      broker,
      (then) =>
        broker.command(({ taking }, nowMs) => void taking.take(this.#employer.plan.group, REQUEST, nowMs, then)),
      (taken) => this.#begin(taken, handed),
    )
  }

  #begin({ parts, messages }: Taken, handed: Pick<JobRun, 'epoch' | 'handedMs'>): void {
    const worker = { name: 'taker', diedMs: handed.handedMs + REQUEST.leaseMs, contacts: [] }
    const startedMs = this.world.clock.nowMs()
    for (const records of parts.map((part) => DeliveredRecords.ofPacket(part, this.world.crc32)))
      for (let i = 0; i < records.count; i++) {
        const message = messages.get(records.offsetAt(i))
        if (message === undefined) continue
        const { receipt, attempt } = message
        const run = { worker, attempt, ...handed, startedMs }
        const id = jobIdIn(decodeUtf8(records.record(i).value))!
        this.#employer.handleStarted(id, run)
        if (this.random.chance(0.9)) this.#held.push({ run, receipt, outcome: this.random.pick(['done', 'retry']) })
      }
  }

  #settle(broker: Broker): void {
    const held = this.#held
    for (const { run, receipt, outcome } of held)
      run.end ??= { atMs: this.world.clock.nowMs(), outcome, result: receipt }
    const items = held.map(({ receipt, outcome }) => ({
      ...{
        receipt,
        outcome,
        delayMs: outcome === 'retry' ? this.random.pick([null, 0]) : null,
        reason: 'the simulator',
      },
      result: { value: new TextEncoder().encode(receipt), code: null, error: null },
    }))
    this.#ask<ReceiptErrors>(
      broker,
      (then) => broker.command(({ taking }, nowMs) => taking.settle(WORKER, items, nowMs, then)),
      (errors) => {
        for (const [i, { run, outcome }] of held.entries())
          if (outcome === 'done' && errors[i] === undefined) run.confirmedMs ??= this.world.clock.nowMs()
        if (this.random.chance(0.8)) this.#held = []
      },
    )
  }

  /** Makes one request, and then schedules the next. */
  #ask<T>(broker: Broker, run: (then: (answer: T | GomqError) => void) => Promise<void>, then: (answer: T) => void) {
    const answered = new Promise<T | GomqError>((resolve, reject) => void run(resolve).catch(reject))
    const onAnswer = (answer: T | GomqError) => {
      if (!(answer instanceof GomqError)) then(answer)
      this.callLater()
    }
    this.watch(broker, answered, onAnswer, () => this.callLater())
  }
}
