import type { Broker } from '@gomq/broker'
import { allowAll, Principal, type ReceiptErrors, type Taken } from '@gomq/engine'
import { DeliveredRecords, decodeUtf8, GomqError } from '@gomq/protocol'
import type { SeededRandom } from '@gomq/protocol/testing'
import { Caller } from '../clients/caller.js'
import { jobIdIn } from '../jobs/job-value.js'
import type { Served } from '../served.js'
import type { World } from '../world.js'
import type { ChargingEmployer } from './charging-worker.js'
import type { Attempt } from './ledger.js'
import { isPlainPostponement, type ProviderCall } from './provider.js'

const WORKER = { principal: new Principal(allowAll, { user: null }), remote: 'taker' }
const LEASE_MS = 2_000
const REQUEST = { ...WORKER, messagesMax: 1, bytesMax: 65_536, waitMs: 50, leaseMs: LEASE_MS }

interface TakenJob extends ProviderCall {
  readonly id: string
  readonly receipt: string
  readonly attempt: Attempt
}

/** A worker that charges as over HTTP. Each request has the attempt's total, and some are sent twice. */
export class ChargingTaker extends Caller {
  readonly #employer: ChargingEmployer
  #job: TakenJob | undefined

  constructor(world: World, site: Served, random: SeededRandom, employer: ChargingEmployer) {
    super(world, site, random)
    this.#employer = employer
  }

  protected pauseMs(): number {
    return this.world.isFaulty && this.random.chance(0.01) ? 1.2 * LEASE_MS : 1 + this.random.below(100)
  }

  protected call(broker: Broker): void {
    const job = this.#job
    if (job === undefined) this.#take(broker)
    else if (job.costs.length > 0) this.#extend(broker, job)
    else this.#settle(broker, job)
  }

  #take(broker: Broker): void {
    const { plan, ledger } = this.#employer
    const { crc32, trace } = this.world
    this.#ask<Taken>(
      broker,
      (then) => broker.command(({ taking }, nowMs) => void taking.take(plan.group, REQUEST, nowMs, then)),
      (taken) => {
        if (taken === undefined) return
        const [message] = taken.messages.values()
        if (message === undefined) return
        const id = jobIdIn(decodeUtf8(DeliveredRecords.ofPacket(taken.parts[0]!, crc32).record(0).value))!
        const attempt = ledger.begin(id)
        this.#job = { id, receipt: message.receipt, attempt, ...this.#employer.callProvider() }
        trace.add('taker', `begins ${id}`)
      },
    )
  }

  #extend(broker: Broker, { receipt, attempt, costs }: TakenJob): void {
    const news = { leaseMs: LEASE_MS, progress: undefined, cost: (attempt.total += costs.shift()!) }
    this.#ask<ReceiptErrors>(
      broker,
      (then) => broker.command(({ taking }, nowMs) => taking.extend(WORKER, [receipt], news, nowMs, then)),
      (errors) => {
        if (errors !== undefined && errors[0] === undefined) attempt.sureTotal = news.cost
      },
    )
  }

  #settle(broker: Broker, { id, receipt, attempt, report }: TakenJob): void {
    attempt.isPostponed = isPlainPostponement(report)
    const item = { receipt, ...report, result: null, cost: attempt.total }
    this.#ask<ReceiptErrors>(
      broker,
      (then) => broker.command(({ taking }, nowMs) => taking.settle(WORKER, [item], nowMs, then)),
      (errors) => {
        if (errors === undefined) return
        attempt.isConfirmed ||= errors[0] === undefined
        const what = `${report.outcome} after ${attempt.total}, pauses ${report.pauses}`
        this.world.trace.add('taker', `${id}: ${what}: ${errors[0]?.code ?? 'confirmed'}`)
        if (this.random.chance(0.8)) this.#job = undefined
      },
    )
  }

  /** Makes one request, and then schedules the next. @param then  gets undefined if the request has failed */
  #ask<T>(
    broker: Broker,
    run: (then: (answer: T | GomqError) => void) => Promise<void>,
    then: (answer: T | undefined) => void,
  ): void {
    const onAnswer = (answer: T | GomqError | undefined) => {
      then(answer instanceof GomqError ? undefined : answer)
      this.callLater()
    }
    const answered = new Promise<T | GomqError>((resolve, reject) => void run(resolve).catch(reject))
    this.watch(broker, answered, onAnswer, () => onAnswer(undefined))
  }
}
