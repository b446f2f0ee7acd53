import assert from 'node:assert/strict'
import { inspect } from 'node:util'
import { GomqError, groupOfQueue } from '@gomq/protocol'
import { GROUP_AWAY_MS } from '../../src/limits.js'
import type { Call, Filter, NewJob, Outcome, Update } from '../../src/testing/calls.js'
import { ModelQueue } from '../../src/testing/model-queue.js'
import { isOpen, isWaiting, type Row } from '../../src/testing/row.js'
import type { Rule } from '../../src/testing/rules.js'
import { EngineQueue, type Limits } from './engine-queue.js'
import { type JobPlan, NAMES, type Program, ROUND_MS, type Step } from './steps.js'

const TINY_LIMITS: Limits = {
  groupMessagesPerTurn: 2,
  backlogLimits: { groupQueueRangesMax: 2, groupCrowdedRanges: 2 },
}

const DELETED: Outcome = { is: 'done', result: null }
const RELEASED = { is: 'retry', error: 'visible again', delayMs: 0 } as const

/** The steps in which time passes, in ms. */
const TICK_MS = 500
/** How late the engine's timers may be, in ms. */
const LATE_MS = 350

/**
 * Runs a program on the model and on the engine.
 * @returns a rule of places or turns for each time that it has applied
 * @throws  if the two differ, with all calls until then
 */
export function compare(program: Program): Rule[] {
  return run(program).appliedRules
}

/** Like {@link compare}. @returns how the jobs have ended on both sides */
export function endsOf(program: Program): string[] {
  return run(program).ends
}

function run(program: Program): Comparison {
  const comparison = new Comparison(program)
  try {
    for (const step of program.steps) comparison.take(step)
    comparison.finish()
    comparison.checkRules()
    return comparison
  } catch (error) {
    const { steps: _, ...queue } = program
    throw new Error([shown(queue), ...comparison.calls.map((call) => call.map(shown).join(' '))].join('\n'), {
      cause: error,
    })
  }
}

/** A model and an engine that get the same calls. */
export class Comparison {
  /** What has happened, for people. */
  readonly calls: unknown[][] = []
  /** See {@link compare}. */
  readonly appliedRules: Rule[] = []
  readonly #model: ModelQueue
  readonly #hasTinyLimits: boolean
  readonly #engine: EngineQueue
  readonly #added: NewJob[] = []
  /** By job id, what its latest attempt has charged. */
  readonly #totals = new Map<number, number>()

  constructor({ settings, hasTinyLimits }: Program) {
    this.#hasTinyLimits = hasTinyLimits
    const limits = hasTinyLimits ? TINY_LIMITS : {}
    this.#engine = new EngineQueue(settings, limits)
    this.#model = new ModelQueue(
      settings,
      (id) => {
        const job = answerOf(() => this.#engine.listed(id))
        if (typeof job === 'string') return undefined
        return {
          ...job,
          letterOffset: this.#engine.letterOffsetOf(job),
          wasPrefetched: this.#engine.prefetched.has(id),
        }
      },
      limits.groupMessagesPerTurn,
    )
  }

  get rows(): readonly Row[] {
    return this.#model.rows
  }

  get ends(): string[] {
    return this.#model.rows.map(({ id, state, attempt }) => `job ${id} is ${state} after ${attempt} attempts`)
  }

  take(step: Step): void {
    const engine = this.#engine
    if (step.crashesAfter !== undefined && !this.#mayExpire) {
      engine.stopIdleWorker()
      engine.crashesAfter = step.crashesAfter
      this.calls.push(['crashesAfter', step.crashesAfter])
    }
    engine.limitErrors(3)
    this.#run(step)
    if (step.does.startsWith('crash') || step.crashesAfter !== undefined) this.#model.handleCrash()
    engine.crashesAfter = undefined
    if (step.ending === 'hurry' && this.#mayHurry()) return void this.calls.push(['hurry'])
    this.#rest()
    if (step.ending === 'compare') this.#compareAll()
  }

  /** For a program that chooses its calls while it runs. */
  call(...call: Call): void {
    this.#both(...call)
    this.#rest()
  }

  /** Starts every job that may start, each in a worker of its own. */
  startAll(): void {
    while (!this.#engine.hasIdleWorker) this.#startWorker()
    this.#engine.stopIdleWorker()
  }

  /** @throws  if the broker has broken a rule of places or turns since the last call */
  checkRules(): void {
    for (const { rule, breach } of this.#model.ruleChecks.splice(0)) {
      assert(breach === undefined, `${breach}, against the rule: ${rule}`)
      this.appliedRules.push(rule)
    }
  }

  /** Whether a job has expired, and ends whenever the engine next looks at it. */
  get #mayExpire(): boolean {
    return this.#model.rows.some((row) => isWaiting(row) && this.#model.hasExpired(row))
  }

  /** Whether `keep` may take a child between two pages of a removal. Only the removal would free its `dedupeId`. */
  #racesWithKeep({ states }: Filter): boolean {
    const { rows, now, settings } = this.#model
    const isOverdue = (row: Row) => !isOpen(row) && now.ms >= row.ended!.ms + (row.keepMs ?? settings.keep.done.ms)
    const chosen = rows.filter(({ state }) => states.includes(state))
    return chosen.some((row) => row.dedupeId && isOverdue(row) && chosen.some(({ after }) => after?.includes(row.id)))
  }

  /** Whether the next call has one right answer, however far the engine is with the last one. */
  #mayHurry(): boolean {
    const model = this.#model
    const { rows } = model
    if (this.#engine.hasIdleWorker || this.#mayExpire) return false
    if (rows.filter((row) => !isOpen(row)).length > model.settings.keep.done.count) return false
    // The death of a parent takes several commits.
    const hasFailed = (id: number) => rows.some((row) => row.id === id && !isOpen(row) && row.state !== 'done')
    if (rows.some((row) => isOpen(row) && row.onChildFailure === 'fail' && row.after!.some(hasFailed))) return false
    model.catchUp()
    const isFreeingId = ({ dedupeId, after, delayMs, queued }: Row) =>
      dedupeId && (after ?? delayMs) && queued === model.now
    return model.rows === rows && !rows.some(isFreeingId)
  }

  /** Works off all jobs. None may be left, and no other may come. */
  finish(): void {
    const model = this.#model
    this.calls.push(['finish'])
    this.#rest()
    this.#compareAll()
    this.#hearDeaths()
    // A change of the rate would wait for a worker that has just fetched a job.
    this.#engine.stopIdleWorker()
    for (const tenant of [...model.paused.keys()]) this.#both('pause', false, tenant)
    const { rate, tenants } = model.settings
    if (rate || (tenants !== false && tenants.rate))
      this.#both('configure', { ...model.settings, rate: false, tenants: tenants && { inWorkMax: tenants.inWorkMax } })
    for (let waits = 0; waits < 100;) {
      this.#startWorker()
      const running = model.rows.find((row) => row.isRunning)
      if (running !== undefined) this.#both('settle', running.id, { is: 'done', result: null })
      else if (!model.rows.some(isOpen)) return this.#compareAll()
      else {
        this.#removeFailedChildren()
        if (waits > 3) this.#cancelKeeper()
        this.#wait()
        waits++
      }
      this.#rest()
    }
    assert.fail('some jobs never end')
  }

  /** Only a suspension is checked for a cycle of kept keys, and an import or a late job can close one too. */
  #cancelKeeper(): void {
    const keeper = this.#model.rows.find((row) => row.exclusiveNumber && isOpen(row))
    if (keeper !== undefined) this.#both('cancel', keeper.id)
  }

  /** Of two dead flows that need one lock, the older gets it only if one step of a bulk retry has both. */
  #racesForLocks(): boolean {
    const keepers = this.#model.rows.filter(({ state, exclusiveNumber }) => state === 'dead' && exclusiveNumber)
    return this.#hasTinyLimits && keepers.length > 1
  }

  #removeFailedChildren(): void {
    const { rows } = this.#model
    const awaited = rows.flatMap((row) => (isOpen(row) && row.onChildFailure ? row.after! : []))
    const failed = rows.find((row) => awaited.includes(row.id) && !isOpen(row) && row.state !== 'done')
    this.#engine.stopIdleWorker()
    if (failed !== undefined) this.#both('change', 'remove', failed.id)
  }

  #run(step: Step): unknown {
    const [model, engine] = [this.#model, this.#engine]
    switch (step.does) {
      case 'add':
        return this.#both('add', this.#jobsOf(step.jobs))
      case 'addElsewhere':
        this.calls.push([step.does, step.jobs])
        return engine.add(this.#jobsOf(step.jobs.map(({ after: _, ...job }) => job)), groupOfQueue('other'))
      case 'cancel':
        return this.#both('cancel', this.#anyJob(step.job, isOpen))
      case 'cancelFlow':
        return this.#both('cancel', this.#anyJob(step.job, isParent), true)
      case 'removeFlow':
        return this.#both('change', 'remove', this.#anyJob(step.job, isParent), true)
      case 'removeChild':
        return this.#both(
          'change',
          'remove',
          this.#anyJob(step.job, ({ id }) => model.rows.some(({ after }) => after?.includes(id))),
        )
      case 'erase':
        return this.#withJob(
          step.job,
          // A parent that has got its children dies only when it is dequeued, and the model has no such moment.
          (row) =>
            !row.isRunning &&
            model.rows.every(
              ({ after, onChildFailure, state, isFailedByChild }) =>
                !after?.includes(row.id) || onChildFailure !== 'fail' || state === 'blocked' || isFailedByChild,
            ),
          (id) => this.#both('erase', id),
        )
      case 'change': {
        const states = {
          retry: ['dead'],
          runNow: ['delayed', 'retrying'],
          remove: ['queued', 'blocked', 'delayed', 'retrying'],
        }[step.action]
        return this.#both(
          'change',
          step.action,
          this.#anyJob(step.job, ({ state }) => states.includes(state)),
        )
      }
      case 'startOver':
        return this.#both(
          'startOver',
          this.#anyJob(step.job, ({ state }) => state === 'dead'),
        )
      case 'changeAll':
        // It takes several turns, in which a worker could get a job.
        engine.stopIdleWorker()
        if (step.action === 'remove' && this.#racesWithKeep(step.filter)) return
        if (step.action === 'retry' && this.#racesForLocks()) return
        return this.#both('changeAll', step.action, this.#filterOf(step.filter))
      case 'update':
        return this.#update(
          this.#anyJob(step.job, (row) => row.state === 'dead' || (isOpen(row) && !row.isRunning)),
          step.update,
        )
      case 'list': {
        const { ids: _, error, ...counted } = step.filter
        this.#both('counts', counted)
        return this.#both('list', this.#filterOf(step.filter), step.isNewestFirst, error === undefined ? step.skip : 0)
      }

      case 'configure':
        return this.#both('configure', { ...model.settings, ...step.settings })
      case 'pause':
        return this.#both('pause', step.isPaused, model.settings.tenants ? step.tenant : undefined)
      case 'resetUsed':
        return this.#both('resetUsed', step.tenant)
      case 'hearDeaths':
        return this.#hearDeaths()
      case 'purge':
        return this.#both('purge')
      case 'startWorker':
        return this.#startWorker()
      case 'addSlots':
        if (!model.rows.some(isRunning)) this.#startWorker()
        return this.#withJob(step.job, isRunning, (id) => this.#addSlots(id))
      case 'replaceWorker':
        for (const does of ['addSlots', 'killWorker', 'addSlots'] as const) this.#run({ ...step, does })
        return
      case 'work':
        return this.#withStarted(step.job, step, (id) => this.#settle(id, step.outcome))
      case 'settle':
        return this.#withJob(step.job, isRunning, (id) => this.#settle(id, step.outcome))
      case 'suspend':
        return this.#withStarted(step.job, step, (id) => this.#suspend(id, step))
      case 'complete':
        // Other jobs may pass this one meanwhile.
        engine.stopIdleWorker()
        return this.#mayExpire || this.#both('complete', this.#anyJob(step.job, isOpen), step.result)
      case 'churn':
        return this.#churn(step)
      case 'loop':
        return this.#loop(step)
      case 'log':
      case 'progress':
        return this.#withJob(step.job, isRunning, (id) =>
          this.#both(step.does as 'log' | 'progress', id, `step ${step.job}`),
        )
      case 'charge':
        return this.#withStarted(step.job, step, (id) => this.#charge(id, step.cost))
      case 'save':
      case 'saveCheckpoint':
        this.#startWorker()
        return this.#withJob(
          step.job,
          // A receipt can save after its attempt too, which the model does not know.
          (row) => (step.job < 45 ? row.isRunning : row.hasRun && !row.isReceived && !this.#mayExpire),
          (id) => this.#both(step.does as 'save' | 'saveCheckpoint', id, `place ${step.job}`),
        )
      case 'receive':
        return this.#receive()
      case 'release':
      case 'delete': {
        const outcome = step.does === 'delete' ? DELETED : RELEASED
        if (!model.rows.some(isInFlight)) this.#receive()
        return this.#withJob(step.job, isInFlight, (id) => this.#both('settle', id, outcome))
      }
      case 'deleteLate':
        return this.#deleteLate(step.job)
      case 'killWorker':
        return this.#withJob(step.job, isRunning, (id) => this.#killWorker(id))
      case 'wait':
        return this.#wait()
      default:
        this.calls.push([step.does])
        return step.does === 'crash' || step.does === 'crashWithWorker'
          ? engine[step.does]()
          : engine.bench[step.does]()
    }
  }

  /** Makes a call on both sides. */
  #both(...call: Call): void {
    const [name, ...given] = call
    if (recalls(call)) this.#outlastPrefetched()
    this.calls.push(call)
    const [actual, expected] = [this.#engine, this.#model].map((queue) =>
      JSON.stringify(answerOf(() => Reflect.apply(queue[name], queue, given)) ?? null, inRounds),
    )
    if (actual !== expected) assert.deepEqual(JSON.parse(actual!), JSON.parse(expected!))
  }

  /** In its first second, a new leader may not answer such a call. The model's calls take no time. */
  #outlastPrefetched(): void {
    if (this.#engine.receipts.size === 0) return
    this.#engine.crashesAfter = undefined
    if (this.#engine.isNewLeader) this.#wait()
  }

  #compareAll(): void {
    const length = this.calls.push(['compare'])
    const same = (...call: Call) => {
      this.#both(...call)
      this.calls.length = length
    }
    for (const { id, after, lines } of this.#model.rows) {
      same(id % 2 === length % 2 ? 'get' : 'status', id)
      if (after !== undefined) same('children', id)
      if (lines !== undefined) same('logs', id)
    }
    same('list', { states: [] }, false)
    same('counts')
    same('events')
    if (length % 4 === 0) this.#engine.verifyOrderOfEnds(length % 8 === 0, length % 3)
    for (const name of NAMES) same('find', name)
    if (this.#model.settings.tenants) for (const name of ['', ...NAMES]) same('usedBy', name)
    for (const row of this.#model.rows.filter(isOpen)) this.#compareWait(row)
    this.#engine.verify()
  }

  #compareWait(row: Row): void {
    const { reason, sinceMs, heldBy, willFail, tenant, used } = this.#engine.waitOf(row.id)
    const { rate, tenants } = this.#model.settings
    const isOfCost = (tenant === undefined ? rate || undefined : tenants ? tenants.rate : undefined)?.costPerJob
    assert.equal(used, reason === 'rate' && isOfCost ? this.#model.usedBy(tenant) : undefined)
    const reported = [reason, heldBy ?? tenant ?? [], willFail ? 'fails' : []].flat().join(' ')
    const reasons = this.#model.reasonsOf(row, this.#engine.hasIdleWorker)
    // An SQS worker counts for a while after its last request.
    if (reasons.includes('noWorker') && this.calls.some(([call]) => call === 'receive'))
      reasons.push(...this.#model.reasonsOf(row, false, true))
    if (this.#engine.hasKilledWorker && reasons.includes('noWorker')) reasons.push('lostWorker')
    const running = this.#model.rows.filter(isRunning).map(({ id }) => id)
    const beside = this.#engine.hasIdleWorker ? this.#engine.jobsOfIdleWorker : running
    if (this.#model.mayIsolate(row, beside)) reasons.push('isolation')
    assert(reasons.includes(reported), `job ${row.id} waits for ${reported}, and not for one of [${reasons}]`)
    const times = this.#model.timesOf(row)
    const isCorrect = times.some((ms) => Math.abs(sinceMs - ms) < ROUND_MS / 2)
    assert(isCorrect, `job ${row.id} waits since ${sinceMs}, and not ${times}`)
  }

  /** Both sides do all that is due. A worker that waits must then have one of the jobs that are next. */
  #rest(): void {
    const [model, engine] = [this.#model, this.#engine]
    engine.rest()
    model.pass(0)
    this.checkRules()
    if (!engine.hasIdleWorker) return
    const beside = engine.jobsOfIdleWorker
    this.#start(engine.begin(), beside, false)
  }

  #start(job: ReturnType<EngineQueue['begin']>, beside: readonly number[], isReceived: boolean): void {
    const model = this.#model
    const next = model.next(job?.id, beside).map(({ id }) => id)
    if (job === undefined) return assert(next.length === 0, `the worker gets no job, and next are [${next}]`)
    this.calls.push(['begins', job])
    assert(next.includes(job.id), `the worker gets job ${job.id}, and next are [${next}]`)
    model.passOver(job.id, beside)
    this.checkRules()
    assert.equal(job.checkpoint ?? null, model.get(job.id).checkpoint)
    assert.equal(job.attempt, model.start(job.id, isReceived))
    this.#totals.delete(job.id)
  }

  #startWorker(): void {
    this.#rest()
    this.calls.push(['startWorker'])
    this.#engine.startWorker()
    this.#rest()
  }

  /** Lets a worker start a job, and calls `run` for a job of that kind of worker. */
  #withStarted(n: number, { isOverHttp }: Step, run: (id: number) => void): void {
    if (isOverHttp) this.#receive()
    else this.#startWorker()
    this.#withJob(n, isOverHttp ? isInFlight : isRunning, run)
  }

  /** With a cost of 0 the worker sends its total again. */
  #charge(id: number, cost: number): void {
    // It could get a job before the charge has arrived.
    this.#engine.stopIdleWorker()
    this.#totals.set(id, (this.#totals.get(id) ?? 0) + cost)
    this.#both('charge', id, this.#totals.get(id)!)
  }

  /** Ends an attempt as far as the client allows that outcome. */
  #settle(id: number, outcome: Outcome): void {
    const { rows, settings } = this.#model
    const row = rows.find((each) => each.id === id)!
    if (outcome.is === 'handedOver') {
      this.#both('saveCheckpoint', id, `call ${this.calls.length}`)
      // A Node.js worker lets a job that runs at most once run on.
      if (!row.isReceived && this.#model.runsOnce(row)) return
    } else if (outcome.is === 'returned' && outcome.pauses) {
      if (!isOpen(row)) outcome = { is: 'returned', delayMs: null }
      else if (!settings.tenants) outcome = { ...outcome, pauses: 'group' }
    }
    this.#both('settle', id, outcome)
  }

  #suspend(
    id: number,
    { jobs, others, onChildFailure, checkpoint, exclusive }: Extract<Step, { does: 'suspend' }>,
  ): void {
    // The model cannot take a `dedupeId` back if it finds a cycle.
    const children = this.#jobsOf(jobs.map(({ dedupeId: _, dedupeMs, replace, maxWaitMs, ...job }) => job))
    const after = [...children.map((job) => job.id), ...others.map((n) => this.#withJob(n, Boolean, Number)!)]
    // It could get the job's slot before the children have committed.
    this.#engine.stopIdleWorker()
    this.#both('suspend', id, { children, after, onChildFailure, checkpoint, exclusive })
  }

  /** The open jobs keep coming back. Jobs that are added meanwhile succeed. */
  #churn(step: Extract<Step, { does: 'churn' }>): void {
    const { rounds, outcome, newJob } = step
    const lastOld = this.#added.length
    for (let round = 0; round < rounds; round++) {
      if (newJob !== undefined) this.#both('add', this.#jobsOf([newJob]))
      this.#withStarted(round, step, (id) => this.#settle(id, id > lastOld ? DELETED : outcome))
      this.#rest()
      if ([...this.#model.paused.values()].some(Number.isFinite)) this.#wait()
    }
    this.#wait()
  }

  #loop(step: Extract<Step, { does: 'loop' }>): void {
    const endless = this.#model.rows.filter(isOpen).map(({ id }) => id)
    const ways = step.ways.map((each) => [...each])
    for (let round = 0; round < step.rounds; round++) {
      this.#withStarted(round, step, (id) => {
        const own = ways[endless.indexOf(id)] ?? [DELETED]
        const way = own.shift()!
        own.push(way)
        if (way === 'suspend' || way === 'poll') this.#takeStep(id, way, step.exclusive)
        else this.#settle(id, way)
      })
      this.#rest()
      if ([...this.#model.paused.values()].some(Number.isFinite)) this.#wait()
    }
  }

  /** Suspends a job for a child, and removes that child before it can start. */
  #takeStep(id: number, way: 'suspend' | 'poll', exclusive: boolean | undefined): void {
    const children = this.#jobsOf([way === 'poll' ? { delayMs: ROUND_MS } : {}])
    const after = children.map((child) => child.id)
    this.#engine.stopIdleWorker()
    this.#both('suspend', id, { children, after, onChildFailure: undefined, checkpoint: undefined, exclusive })
    this.#both('change', 'remove', after[0]!)
  }

  #receive(): void {
    this.#rest()
    this.#engine.stopIdleWorker()
    this.calls.push(['receive'])
    this.#start(this.#engine.receive(), [], true)
  }

  #deleteLate(n: number): void {
    const [model, engine] = [this.#model, this.#engine]
    this.#rest()
    const hasOldReceipt = (row: Row) =>
      (isOpen(row) || row.state === 'dead') && (engine.receipts.get(row.id)?.length ?? 0) > Number(isInFlight(row))
    this.#withJob(n, hasOldReceipt, (id) => {
      this.calls.push(['deleteLate', id])
      engine.deleteLate(id)
      model.deleteLate(id)
    })
  }

  /** Gives a job's worker more slots. If one stays free, each job must name what keeps it from that slot. */
  #addSlots(id: number): void {
    const engine = this.#engine
    this.#rest()
    engine.stopIdleWorker()
    for (let slots = 0; slots < 3 && !engine.hasIdleWorker; slots++) {
      this.calls.push(['addSlot', id])
      engine.addSlot(id)
      this.#rest()
    }
    for (const row of this.#model.rows.filter(isOpen)) this.#compareWait(row)
    engine.stopIdleWorker()
  }

  #update(id: number, update: Update): void {
    // Other jobs may pass this one meanwhile.
    this.#engine.stopIdleWorker()
    const row = this.#model.rows.find((each) => each.id === id)
    // A `dedupeId` holds while its job is delayed, unless the broker has forgotten it before.
    if (row?.dedupeId !== undefined && row.queued !== undefined) update = { value: 'c' }
    // A job keeps its age if its time stays the same to the millisecond, and the model's clock is not that exact.
    if (update.delayMs && row?.dueMs === this.#model.now.ms + update.delayMs)
      update = { ...update, delayMs: update.delayMs + ROUND_MS }
    if (!this.#mayExpire) this.#both('update', id, update)
  }

  #hearDeaths(): void {
    this.#rest()
    if (!this.#mayExpire) this.#both('hearDeaths')
  }

  #killWorker(id: number): void {
    this.#wait(ROUND_MS - GROUP_AWAY_MS)
    this.calls.push(['killWorker', id])
    const ids = this.#engine.killWorker(id)
    this.#wait(GROUP_AWAY_MS)
    this.#model.loseWorker(ids)
    this.#rest()
  }

  #wait(ms: number = ROUND_MS): void {
    this.calls.push(['wait', ms])
    this.#engine.stopIdleWorker()
    this.#rest()
    for (let left = ms - TICK_MS; left >= 0; left -= TICK_MS) {
      this.#engine.passTo(this.#model.now.ms + TICK_MS + (left > 0 ? LATE_MS : 0))
      this.#model.pass(TICK_MS)
    }
  }

  /** Gives the jobs their ids and their children. Duplicate parents with new children have tests of their own. */
  #jobsOf(plans: readonly JobPlan[]): NewJob[] {
    const jobs: NewJob[] = []
    const isPlain = (job: JobPlan) => (job.unique ?? job.dedupeId) === undefined
    for (const { after, onChildFailure, ...plan } of plans) {
      const earlier = [...this.#model.rows, ...(isPlain(plan) ? jobs.filter(({ dedupeId }) => !dedupeId) : [])].slice(
        -6,
      )
      const children = earlier.length > 0 && after?.map((n) => earlier[n % earlier.length]!.id)
      jobs.push({
        id: this.#added.length + jobs.length + 1,
        ...plan,
        ...(children && { after: children, ...(onChildFailure && { onChildFailure }) }),
      })
    }
    this.#added.push(...jobs)
    return jobs
  }

  #filterOf({ ids, ...filter }: Filter): Filter {
    return { ...filter, ...(ids && { ids: ids.map((n) => this.#anyJob(n, () => true)) }) }
  }

  /** Mostly a job that fits, and first one that is on its way into the queue. Otherwise any, also one that is gone. */
  #anyJob(n: number, fits: (row: Row) => boolean): number {
    const moving = this.#model.rows.find(
      (row) => fits(row) && row.queued === this.#model.now && (row.after ?? row.delayMs),
    )
    if (moving !== undefined) return moving.id
    return (n < 40 && this.#withJob(n, fits, (id) => id)) || 1 + (n % (this.#added.length + 1))
  }

  #withJob<Result>(n: number, fits: (row: Row) => unknown, run: (id: number) => Result): Result | undefined {
    const rows = this.#model.rows.filter(fits)
    return rows.length === 0 ? undefined : run(rows[n % rows.length]!.id)
  }
}

const isParent = (row: Row) => row.after !== undefined
/** At a Node.js worker. */
const isRunning = (row: Row) => row.isRunning && !row.isReceived
/** At an HTTP or SQS worker. */
const isInFlight = (row: Row) => Boolean(row.isRunning && row.isReceived)
const shown = (value: unknown) =>
  typeof value === 'string'
    ? value
    : inspect(value, { depth: null, breakLength: Number.POSITIVE_INFINITY, compact: true })

/** Times are compared by their rounds. */
function inRounds(key: string, value: unknown): unknown {
  return key === 'atMs' && value !== null ? ROUND_MS * Math.floor((value as number) / ROUND_MS) : value
}

/** The result of a call, or the code of its refusal. */
function answerOf<Result>(call: () => Result): Result | string {
  try {
    return call()
  } catch (error) {
    if (error instanceof GomqError) return error.code
    throw error
  }
}

/** Whether the answer to a call waits until no worker can start a job that it has prefetched. */
function recalls(call: Call): boolean {
  if (call[0] === 'settle') return call[2].is === 'returned' && call[2].pauses !== undefined
  return call[0] === 'configure' || (call[0] === 'pause' && call[1])
}
