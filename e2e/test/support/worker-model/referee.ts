import type { JobInfo } from '@gomq/client/admin'
import { isOpen, ModelQueue, type Row, type Settings } from '@gomq/engine/testing'

/** What the referee must know of a worker. */
export interface Player {
  readonly name: string
  readonly kinds: readonly string[]
  readonly isFree: boolean
}

/**
 * Judges real workers by the model of a queue, and adds what that lacks: several workers, and a rate. Tell it of a call
 * that lets jobs start before making it, and of one that stops them after it has resolved. Then no result depends on
 * the speed of the machine.
 */
export class Referee {
  readonly model: ModelQueue
  /** From before a worker starts until it has closed. */
  readonly workers: Set<Player> = new Set()
  readonly faults: string[] = []
  /** By job: how often its handlers have saved. Its next run must get that number. */
  readonly saves: Map<number, number> = new Map()
  /** By job: its last checkpoint, which its next run must get. */
  readonly checkpoints: Map<number, number> = new Map()
  readonly countsCost: boolean
  starts = 0
  /** What all handlers have charged. */
  cost = 0
  readonly #ratePerHour: number
  /** Jobs that more than one worker could have fetched. Later ones may pass them. */
  readonly #shared = new Set<Row>()
  /** Jobs that have not started since their worker was killed. */
  readonly #interrupted = new Set<number>()
  /** `carried`: the most jobs that were delivered in an earlier hour, and have not started. */
  #hour = { starts: 0, carried: 0, mayWasteRate: false }

  constructor(settings: Settings, ratePerHour: number, countsCost: boolean) {
    this.countsCost = countsCost
    this.model = new ModelQueue(settings, () => undefined)
    this.#ratePerHour = ratePerHour || Number.POSITIVE_INFINITY
  }

  /** @returns whether this is the job's first run, or its first after a kill or a hand-over */
  handleStart(worker: Player, id: number, attempt: number): boolean {
    const row = this.#row(id)
    const { hasRun, backBy } = row
    const fault = this.#faultOfStart(worker, row, attempt)
    if (fault !== undefined) this.faults.push(`${worker.name} started job ${id} ${fault}`)
    this.model.start(id)
    this.starts++
    this.#hour.starts++
    return this.#interrupted.delete(id) || !hasRun || backBy === 'handOver'
  }

  handleClosed(worker: Player): void {
    for (const row of this.model.rows) if (this.#workersOf(row).length > 1) this.#shared.add(row)
    this.workers.delete(worker)
  }

  /** @param running  the ids of the worker's jobs. It keeps those that it has fetched for a while, too */
  handleKilled(worker: Player, running: readonly number[]): void {
    for (const row of this.model.rows) this.#shared.add(row)
    for (const id of running) this.#interrupted.add(id)
    this.model.loseWorker(running)
    this.workers.delete(worker)
    this.handleDisturbed()
  }

  /** A rate counts deliveries, and now some may end without a start. */
  handleDisturbed(): void {
    this.#hour.mayWasteRate = true
  }

  /** @param ms  more than an hour */
  pass(ms: number): void {
    this.model.pass(ms)
    const { starts, carried } = this.#hour
    this.#hour = {
      starts: 0,
      carried: this.#mayLackRate ? this.#ratePerHour + carried - starts : 0,
      mayWasteRate: false,
    }
  }

  /** A job that a free worker must start soon. */
  get due(): Row | undefined {
    if (this.#mayLackRate) return undefined
    return this.model.rows.find(
      (row) => isOpen(row) && this.#hasFreeWorker(row) && this.model.reasonsOf(row, true).length === 0,
    )
  }

  /** How the broker's open jobs differ from those of a queue at rest; undefined: not at all. */
  differenceTo(listed: readonly JobInfo[], idOf: (id: string) => number): string | undefined {
    const jobs = new Map(listed.map((job) => [idOf(job.id), job]))
    for (const row of this.model.rows) {
      const { state = 'ended', wait } = jobs.get(row.id) ?? {}
      if (state !== (isOpen(row) ? row.state : 'ended')) return `job ${row.id} is ${state}, and not ${row.state}`
      if (!isOpen(row)) continue
      // If the clock moved before its dispatch is stored, the rate would count the whole hour again.
      if (wait?.reason === 'rate' && wait.until === undefined) return `job ${row.id} has rate left, and does not start`
      const reason = [wait?.reason, wait?.kind ?? wait?.tenant ?? (wait?.heldBy && idOf(wait.heldBy))].join(' ').trim()
      const reasons = this.#reasonsOf(row)
      if (!reasons.includes(reason))
        return `job ${row.id} (${row.kind}) waits for "${reason}", and should ${reasons.length > 0 ? `for ${[...new Set(reasons)].join(' or ')}` : 'start'}`
    }
    return undefined
  }

  #faultOfStart(worker: Player, row: Row, attempt: number): string | undefined {
    if (!this.model.mayStart(row)) return `although it is ${row.state}: ${this.model.reasonsOf(row, true)}`
    if (!worker.kinds.includes(row.kind!)) return `of the kind ${row.kind}`
    if (attempt !== row.attempt + 1) return `with attempt ${attempt} after ${row.attempt}`
    if (this.#hour.starts >= this.#ratePerHour + this.#hour.carried) return 'beyond the rate'
    const isOwn = (other: Row) =>
      worker.kinds.includes(other.kind!) && this.#workersOf(other).length === 1 && !this.#shared.has(other)
    // A job of another priority or tenant may have taken the turn of a key.
    const [broken] = this.model.placesTakenBy(
      row,
      (other) => isOwn(other) && this.model.mayStart(other) && other.key === undefined,
    )
    if (broken !== undefined) return `against the rule: ${broken.rule} (${broken.breach})`
    const passed = this.model.aheadOf(row).find(isOwn)
    return passed && `(${row.kind}) before job ${passed.id} (${passed.kind})`
  }

  #reasonsOf(row: Row): string[] {
    const reasons = this.model.reasonsOf(row, this.#hasFreeWorker(row))
    if (this.workers.size === 0 || /^(running|delay|retry|pause)/.test(reasons[0] ?? '')) return reasons
    if (this.#workersOf(row).length === 0) return [`noWorker ${row.kind}`]
    return this.#mayLackRate ? [...reasons, 'rate'] : reasons
  }

  get #mayLackRate(): boolean {
    return this.#hour.starts >= this.#ratePerHour || (this.#hour.mayWasteRate && Number.isFinite(this.#ratePerHour))
  }

  #hasFreeWorker(row: Row): boolean {
    return this.#workersOf(row).some(({ isFree }) => isFree)
  }

  #workersOf({ kind }: Row): Player[] {
    return [...this.workers].filter(({ kinds }) => kinds.includes(kind!))
  }

  #row(id: number): Row {
    return this.model.rows.find((row) => row.id === id)!
  }
}
