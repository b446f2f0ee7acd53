import { JOB_STATES } from '@gomq/protocol'
import * as fc from 'fast-check'
import type { Action, Filter, NewJob, Outcome, Settings, Update, Waiting } from '../../src/testing/calls.js'

/**
 * Time passes in rounds of this many ms. Calls come at the start of a round, and every timer ends a few seconds into
 * one. So the small delays that a broker may have decide nothing.
 */
export const ROUND_MS = 20_000

/** Limits of `keep` that no program reaches. */
export const KEEP_ALL = { count: 1_000, ms: 86_400_000 } as const

/** A job to add. `after` has numbers that choose among the earlier jobs. */
export type JobPlan = Omit<NewJob, 'id'>

/** What a step does. `job` and `ids` are numbers that choose among the jobs that exist then. */
export type Deed =
  | { readonly does: 'add' | 'addElsewhere'; readonly jobs: readonly JobPlan[] }
  | { readonly does: 'cancel' | 'erase' | 'log' | 'progress' | 'save' | 'killWorker'; readonly job: number }
  | { readonly does: 'cancelFlow' | 'removeFlow' | 'removeChild' | 'addSlots' | 'replaceWorker'; readonly job: number }
  | { readonly does: 'receive' | 'release' | 'delete' | 'deleteLate'; readonly job: number }
  | { readonly does: 'saveCheckpoint' | 'startOver'; readonly job: number }
  | { readonly does: 'complete'; readonly job: number; readonly result: string | null }
  | { readonly does: 'charge'; readonly job: number; readonly cost: number }
  | { readonly does: 'resetUsed'; readonly tenant: string | undefined }
  | SuspendDeed
  | { readonly does: 'update'; readonly job: number; readonly update: Update }
  | { readonly does: 'change'; readonly action: Action; readonly job: number }
  | { readonly does: 'changeAll'; readonly action: Action | 'cancel'; readonly filter: Filter }
  | { readonly does: 'list'; readonly filter: Filter; readonly isNewestFirst: boolean; readonly skip?: number }
  | { readonly does: 'settle' | 'work'; readonly job: number; readonly outcome: Outcome }
  | { readonly does: 'churn'; readonly rounds: number; readonly outcome: Outcome; readonly newJob: JobPlan | undefined }
  | LoopDeed
  | { readonly does: 'configure'; readonly settings: Partial<Settings> }
  | { readonly does: 'pause'; readonly isPaused: boolean; readonly tenant: string | undefined }
  | {
      readonly does:
        | 'startWorker'
        | 'hearDeaths'
        | 'purge'
        | 'wait'
        | 'crash'
        | 'crashWithWorker'
        | 'snapshot'
        | 'clean'
    }

/** A running job waits for new `jobs`, and for `others` that exist. */
interface SuspendDeed extends Pick<Waiting, 'onChildFailure' | 'checkpoint' | 'exclusive'> {
  readonly does: 'suspend'
  readonly job: number
  readonly jobs: readonly JobPlan[]
  readonly others: readonly number[]
}

/**
 * The first jobs never end. Each has a list of `ways` to come back, and uses them in turn. All other jobs succeed.
 * `suspend` waits for a child that ends at once, so that the job is ready before the next start. `poll` does so for a
 * delayed child.
 */
interface LoopDeed {
  readonly does: 'loop'
  readonly rounds: number
  readonly ways: readonly (readonly (Outcome | 'suspend' | 'poll')[])[]
  readonly exclusive: boolean | undefined
}

/** One step of a program. */
export type Step = Deed & {
  /** What follows: the engine comes to rest; it is also compared; or the next step begins right after the answer. */
  readonly ending: 'rest' | 'compare' | 'hurry'
  /** See `EngineQueue.crashesAfter`. */
  readonly crashesAfter: number | undefined
  /** For `work`, `charge`, `suspend`, `churn` and `loop`: whether the worker takes its job over HTTP. */
  readonly isOverHttp?: boolean
}

/** A queue, and what happens to it. */
export interface Program {
  readonly settings: Settings
  readonly hasTinyLimits: boolean
  readonly steps: readonly Step[]
}

/** A program that rests after each of these deeds. */
export function programOf(settings: Partial<Settings>, deeds: readonly Deed[]): Program {
  const usual = { maxAttempts: 2, retry: { delaysMs: [1_000] }, inWorkMax: 0, tenants: false } as const
  return {
    settings: { ...usual, keep: { done: KEEP_ALL, dead: KEEP_ALL }, ...settings },
    hasTinyLimits: false,
    steps: deeds.map((deed) => ({ ending: 'rest', crashesAfter: undefined, ...deed })),
  }
}

/** The `unique` names, keys, kinds, tenants and `dedupeId`s. There are few, so that jobs meet. */
export const NAMES: readonly string[] = ['a', 'b']

const of = fc.constantFrom
const record = <Value>(fields: { [Key in keyof Value]: fc.Arbitrary<Value[Key]> }) =>
  fc.record(fields, { noNullPrototype: true }) as fc.Arbitrary<Value>
const weighted = <Value>(...choices: (readonly [number, fc.Arbitrary<Value>])[]) =>
  fc.oneof({ withCrossShrink: true }, ...choices.map(([weight, arbitrary]) => ({ weight, arbitrary })))
/** Merges each of these parts with a chance of one in `odds`. */
const someOf = <Value>(odds: number, parts: readonly fc.Arbitrary<Partial<Value>>[]): fc.Arbitrary<Partial<Value>> =>
  fc
    .tuple(...parts.map((part) => weighted<Partial<Value>>([odds - 1, fc.constant({})], [1, part])))
    .map((chosen) => Object.assign({}, ...chosen))

const name = of(...NAMES)
const job = fc.nat(59)
const ms = of(1_000, ROUND_MS + 1_000, 2 * ROUND_MS + 1_000)
// Half a second apart from all other timers.
const keepMs = of(KEEP_ALL.ms, ROUND_MS + 1_500, 1_500)
const maxAttempts = of(3, 2, 1)
const retry = of({ delaysMs: [1_000] }, { delaysMs: [1_000, ROUND_MS + 1_000] }, { firstMs: 8_000, maxMs: 16_000 })
const kept = record({
  count: of(KEEP_ALL.count, KEEP_ALL.count, 3, 1),
  ms: weighted([3, of(KEEP_ALL.ms)], [2, keepMs]),
})

const quotaOf = (count: number) => ({ count, perMs: 31 * 86_400_000, burst: count, costPerJob: 0 })

/** The settings that change while a program runs. */
const SETTINGS = {
  events: of(true, true, false),
  retry,
  inWorkMax: of(0, 0, 1, 2),
  tenants: of<Settings['tenants'][]>(
    false,
    false,
    { inWorkMax: 0 },
    { inWorkMax: 1 },
    { inWorkMax: 0, rate: quotaOf(3) },
  ),
  keep: record({ done: kept, dead: kept }),
}

const OPTIONS: fc.Arbitrary<JobPlan>[] = [
  record({ kind: name }),
  record({ priority: of(9, 3) }),
  record({ tenant: name }),
  record({ maxAttempts }),
  record({ maxInterruptions: of(0, 1) }),
  record({ retry }),
  record({ key: name }),
  record({ delayMs: ms, isAtTime: fc.boolean() }),
  record({ ttlMs: ms }),
  record({ keepMs }),
  record({ after: fc.array(job, { minLength: 1, maxLength: 3 }) }),
  record({ onChildFailure: of('wait', 'fail') }),
  fc.oneof(
    record({ unique: name, uniqueWhile: of('open', 'waiting') }),
    record({ dedupeId: name, dedupeMs: ms }),
    fc.oneof(
      record({ dedupeId: name, replace: of(true), delayMs: ms }),
      record({ dedupeId: name, replace: of(true), delayMs: ms, maxWaitMs: ms }),
    ),
  ),
]

const error = of('error x', 'error y')
const handOver = of<Outcome[]>({ is: 'handedOver' })
const pauseOf = (delayMs: fc.Arbitrary<number>): fc.Arbitrary<Outcome> =>
  record({ is: of('returned'), delayMs, pauses: of('group', 'tenant') })
const unstored = of({ code: 'MESSAGE_TOO_LARGE', error: 'too large' }, { code: 'INVALID_ARGUMENT', error: 'no JSON' })
const outcome = weighted<Outcome>(
  [1, record({ is: of('done'), result: of(null), unstored })],
  [3, record({ is: of('done'), result: of(null, 'result x', 'result y') })],
  [4, record({ is: of('retry'), error, delayMs: weighted<number | null>([3, of(null, 0)], [1, ms]) })],
  [2, record({ is: of('dead'), error })],
  [1, record({ is: of('returned'), delayMs: fc.option<number, null>(ms, { freq: 2 }) })],
  [1, handOver],
  [1, pauseOf(weighted([3, of(1_000)], [1, ms]))],
)

const filter = fc
  .tuple(
    fc.subarray([...JOB_STATES]),
    someOf<Filter>(5, [
      record({ kind: name }),
      record({ tenant: name }),
      record({ ids: fc.array(job, { minLength: 1, maxLength: 5 }) }),
      record({ error: of('x', 'cancelled') }),
      record({
        states: of(['done', 'dead', 'cancelled'] as const),
        sinceMs: of(0, ROUND_MS),
        untilMs: of(ROUND_MS, 3 * ROUND_MS),
      }),
    ]),
  )
  .map(([states, more]): Filter => ({ states, ...more }))

const update = someOf<Update>(2, [
  record({ value: name }),
  record({ delayMs: fc.oneof(of(0), ms) }),
  record({ priority: of(9, 3) }),
])
const action = of<Action[]>('remove', 'retry', 'runNow')
const jobs = fc.array(someOf(2, OPTIONS), { minLength: 1, maxLength: 4 })
const settings = someOf<Settings>(
  3,
  Object.entries(SETTINGS).map(([key, value]) => record<object>({ [key]: value })),
)

const stepOf = (does: Step['does'], fields: object = {}) =>
  record({
    does: of(does),
    ...fields,
    ending: of('rest', 'compare', 'hurry'),
    crashesAfter: weighted<number | undefined>([15, of(undefined)], [1, fc.nat(4)]),
  }) as fc.Arbitrary<Step>

const step = weighted(
  [6, stepOf('wait')],
  [16, stepOf('add', { jobs })],
  [14, stepOf('work', { job, outcome })],
  [8, stepOf('startWorker')],
  [6, stepOf('settle', { job, outcome })],
  [2, stepOf('progress', { job })],
  [2, stepOf('log', { job })],
  [4, stepOf('save', { job })],
  [5, stepOf('saveCheckpoint', { job })],
  [2, stepOf('startOver', { job })],
  [6, stepOf('update', { job, update })],
  [4, stepOf('update', { job, update: record({ value: name }) })],
  [4, stepOf('killWorker', { job })],
  [2, stepOf('hearDeaths')],
  [4, stepOf('cancel', { job })],
  [2, stepOf('cancelFlow', { job })],
  [2, stepOf('removeFlow', { job })],
  [2, stepOf('removeChild', { job })],
  [12, stepOf('change', { action, job })],
  [4, stepOf('changeAll', { action: of<(Action | 'cancel')[]>('remove', 'retry', 'runNow', 'cancel'), filter })],
  [2, stepOf('list', { filter, isNewestFirst: fc.boolean(), skip: of(0, 0, 1, 4) })],
  [2, stepOf('pause', { isPaused: of(false, false, true), tenant: of(undefined, ...NAMES) })],
  [1, stepOf('configure', { settings })],
  [1, fc.oneof(stepOf('purge'), stepOf('erase', { job }))],
  [1, stepOf('addElsewhere', { jobs })],
  [3, stepOf('crash')],
  [3, stepOf('snapshot')],
  [3, stepOf('clean')],
)

const after = fc.array(job, { minLength: 1, maxLength: 3 })
const flowJob = someOf<JobPlan>(2, [
  record({ after }),
  record({ after, onChildFailure: of('wait', 'fail') }),
  record({ unique: name }),
])

/** Steps in which most jobs are parents, and many children die and are retried. */
const flowStep = weighted(
  [6, step],
  [2, stepOf('add', { jobs: fc.array(flowJob, { minLength: 1, maxLength: 3 }) })],
  [3, stepOf('work', { job, outcome: record({ is: of('dead'), error }) })],
  [2, stepOf('change', { action: of('retry'), job })],
  [2, fc.oneof(stepOf('cancelFlow', { job }), stepOf('removeFlow', { job }), stepOf('removeChild', { job }))],
)

/** Steps in which workers have several slots, and many processes crash. */
const crashStep = weighted(
  [6, step],
  [2, stepOf('add', { jobs })],
  [2, stepOf('addSlots', { job })],
  [3, stepOf('replaceWorker', { job })],
  [1, stepOf('crashWithWorker')],
)

/** The options that a program may leave out. Options that belong together are one entry. */
const LEFT_OUT = [
  ...['kind', 'priority', 'tenant', 'maxAttempts', 'retry', 'key', 'ttlMs', 'keepMs', 'after'].map((one) => [one]),
  ['maxInterruptions'],
  ['delayMs', 'isAtTime', 'replace', 'maxWaitMs'],
  ['unique', 'uniqueWhile'],
  ['dedupeId', 'dedupeMs', 'replace', 'maxWaitMs'],
]

/** Each program uses only some of the options, or hardly any two jobs would be alike. */
const programsOf = (someSteps: fc.Arbitrary<Step[]>): fc.Arbitrary<Program> =>
  record({
    steps: someSteps,
    used: fc.subarray(LEFT_OUT),
    settings: record<Settings>({
      maxAttempts,
      maxInterruptions: of<(number | false)[]>(false, 0, 1, 2),
      rate: weighted<NonNullable<Settings['rate']>>([5, of(false)], [1, of(quotaOf(4), quotaOf(9))]),
      ...SETTINGS,
    }),
    hasTinyLimits: fc.boolean(),
  }).map(({ steps, used, ...program }) => {
    const unused = LEFT_OUT.filter((names) => !used.includes(names)).flat()
    const plain = (plan: JobPlan) => Object.fromEntries(Object.entries(plan).filter(([key]) => !unused.includes(key)))
    return { ...program, steps: steps.map((each) => ('jobs' in each ? { ...each, jobs: each.jobs.map(plain) } : each)) }
  })

/** Random programs. */
export const programs: fc.Arbitrary<Program> = programsOf(
  weighted(
    [3, fc.array(step, { maxLength: 80, size: 'max' })],
    [1, fc.array(flowStep, { maxLength: 50, size: 'max' })],
    [2, fc.array(crashStep, { maxLength: 40, size: 'max' })],
  ),
)

const member = record<JobPlan>({ after, onChildFailure: of('fail', 'fail', 'wait') })
const failingStep = weighted(
  [3, flowStep],
  [3, stepOf('add', { jobs: fc.array(fc.oneof(of({}), flowJob, member), { minLength: 2, maxLength: 5 }) })],
  [4, stepOf('work', { job, outcome: record({ is: of('dead'), error }) })],
  [3, stepOf('work', { job, outcome })],
  [2, stepOf('change', { action: of('retry'), job })],
  [1, stepOf('changeAll', { action: of('retry'), filter })],
  [1, stepOf('update', { job, update })],
)

/** Random programs of deep flows, whose jobs die while their siblings go on, and are retried. */
export const failingFlowPrograms: fc.Arbitrary<Program> = record<Program>({
  steps: fc.array(failingStep, { maxLength: 40, size: 'max' }),
  settings: record<Settings>({ ...SETTINGS, maxAttempts }),
  hasTinyLimits: fc.boolean(),
})

const suspend = stepOf('suspend', {
  job,
  jobs: fc.array(someOf(3, OPTIONS), { maxLength: 2 }),
  others: fc.oneof(of([]), fc.array(job, { maxLength: 2 })),
  onChildFailure: of(undefined, undefined, 'wait', 'fail'),
  checkpoint: of(undefined, ...NAMES),
  exclusive: of(undefined, true, true, false),
})
const waitingStep = weighted(
  [8, step],
  [5, flowStep],
  [2, crashStep],
  [6, suspend],
  [3, stepOf('complete', { job, result: of(null, 'answer') })],
  [3, stepOf('work', { job, outcome })],
  [2, fc.oneof(stepOf('crash'), stepOf('snapshot'), stepOf('clean'))],
)

/** Random programs whose jobs are suspended, and are completed from outside. */
export const waitingPrograms: fc.Arbitrary<Program> = programsOf(
  fc.tuple(stepOf('add', { jobs }), fc.array(waitingStep, { maxLength: 50, size: 'max' })).map((steps) => steps.flat()),
)

const rivals = fc.array(
  someOf<JobPlan>(2, [
    record({ key: name }),
    record({ key: of('a') }),
    record({ unique: name, uniqueWhile: of('waiting') }),
    someOf<JobPlan>(4, [
      record({ ttlMs: ms }),
      record({ tenant: name }),
      record({ priority: of(3) }),
      record({ delayMs: ms }),
    ]),
  ]),
  { minLength: 1, maxLength: 4 },
)
const rivalStep = weighted(
  [5, waitingStep],
  [2, stepOf('add', { jobs: rivals })],
  [5, fc.tuple(suspend, rivals).map(([step, jobs]): Step => ({ ...step, jobs: jobs.slice(1) }) as Step)],
  [5, stepOf('work', { job, outcome: record({ is: of('done'), result: of(null) }) })],
)

/** Random programs in which suspended jobs, their children and other jobs mostly share keys and names. */
export const exclusivePrograms: fc.Arbitrary<Program> = record<Program>({
  steps: fc
    .tuple(stepOf('add', { jobs: rivals }), fc.array(rivalStep, { maxLength: 40, size: 'max' }))
    .map((steps) => steps.flat()),
  settings: record<Settings>({ ...SETTINGS, maxAttempts }),
  hasTinyLimits: fc.boolean(),
})

const dying = stepOf('work', { job, outcome: record({ is: of('dead'), error }) })
const keeper = of<JobPlan[]>({ key: 'a' }, { key: 'a' }, { key: 'b' }, { unique: 'a', uniqueWhile: 'waiting' })
const addingKeeper = stepOf('add', { jobs: fc.tuple(keeper) })
const keeping = stepOf('suspend', {
  job,
  jobs: fc.array(fc.oneof(of({}), keeper), { minLength: 1, maxLength: 2 }),
  others: of([]),
  onChildFailure: of('fail', 'fail', 'fail', 'wait'),
  checkpoint: of(undefined),
  exclusive: of(true),
})
const failedKeeper = fc
  .tuple(addingKeeper, fc.array(keeping, { minLength: 1, maxLength: 2 }), dying, dying)
  .map((steps) => steps.flat())
const retriedStep = weighted(
  [4, rivalStep],
  [3, addingKeeper],
  [2, fc.oneof(keeping, dying)],
  [2, stepOf('startWorker')],
  [4, stepOf('change', { action: of('retry'), job })],
  [1, stepOf('changeAll', { action: of('retry'), filter: of({ states: ['dead'] }) })],
  [1, fc.oneof(stepOf('update', { job, update }), stepOf('startOver', { job }))],
)

/** Random programs that begin with dead exclusive flows, and retry them among other jobs with their keys and names. */
export const retriedExclusivePrograms: fc.Arbitrary<Program> = record<Program>({
  steps: fc
    .tuple(
      fc.array(failedKeeper, { minLength: 1, maxLength: 3 }),
      fc.array(retriedStep, { maxLength: 25, size: 'max' }),
    )
    .map((steps) => steps.flat(2)),
  settings: record<Settings>({ ...SETTINGS, maxAttempts }),
  hasTinyLimits: fc.boolean(),
})

const importedJob = someOf<JobPlan>(2, [record({ after }), record({ ttlMs: ms }), record({ delayMs: ms })])

/** Like {@link exclusivePrograms}, and an import adds jobs that keep their keys and names already. */
export const importPrograms: fc.Arbitrary<Program> = fc
  .tuple(exclusivePrograms, fc.array(importedJob, { minLength: 5, maxLength: 5 }))
  .map(([{ steps, ...program }, plans]) => {
    // It keeps a key or a name. Of two jobs that keep one key, an import cannot tell which has borrowed it.
    const imported = ({ unique, uniqueWhile, ...job }: JobPlan, i: number): JobPlan => ({
      ...job,
      ...plans[i % plans.length],
      ...(job.key === undefined && unique && uniqueWhile && { unique, uniqueWhile }),
      isExclusive: true,
    })
    const withImport = (step: Step, i: number): Step[] => {
      // A parent that a child fails keeps its key until its death is stored, and the model ends it at once.
      if (step.does === 'suspend' && step.onChildFailure === 'fail') return [{ ...step, onChildFailure: 'wait' }]
      if (step.does !== 'add') return [step]
      // An import adds one job at a time.
      return step.jobs.map((job, n) => ({ ...step, jobs: [n === i % 3 ? imported(job, i) : job] }))
    }
    return { ...program, steps: steps.flatMap(withImport) }
  })

const sqsJob = someOf<JobPlan>(3, [
  record({ maxAttempts: of(9) }),
  record({ key: name }),
  record({ kind: name, tenant: name }),
  record({ priority: of(3) }),
  record({ unique: name }),
  record({ after, onChildFailure: of('wait', 'fail') }),
])

const sqsStep = weighted(
  [4, stepOf('add', { jobs: fc.array(sqsJob, { minLength: 1, maxLength: 2 }) })],
  [3, stepOf('receive', { job })],
  [12, stepOf('release', { job })],
  [1, stepOf('delete', { job })],
  [4, stepOf('deleteLate', { job })],
  [3, stepOf('startWorker')],
  [3, stepOf('settle', { job, outcome })],
  [3, fc.oneof(stepOf('cancel', { job }), stepOf('change', { action, job }), stepOf('killWorker', { job }))],
  [3, fc.oneof(stepOf('wait'), stepOf('crash'), stepOf('snapshot'), stepOf('clean'))],
)

/** Random programs with SQS workers beside those of Node.js. */
export const sqsPrograms: fc.Arbitrary<Program> = record<Program>({
  steps: fc.array(sqsStep, { maxLength: 60, size: 'max' }),
  settings: record<Settings>({ ...SETTINGS, maxAttempts: of(1, 2, 9), keep: of({ done: KEEP_ALL, dead: KEEP_ALL }) }),
  hasTinyLimits: fc.boolean(),
})

const returningJob = someOf<JobPlan>(4, [
  record({ key: name }),
  record({ kind: name }),
  record({ tenant: name }),
  record({ priority: of(3) }),
])
const addReturning = stepOf('add', { jobs: fc.array(returningJob, { minLength: 2, maxLength: 4 }) })
const comingBack = of<Outcome[]>(
  { is: 'retry', error: 'error x', delayMs: 0 },
  { is: 'returned', delayMs: 0 },
  { is: 'returned', delayMs: null },
)
const churn = stepOf('churn', {
  // Enough starts to show that one of a few jobs starves.
  rounds: of(24),
  outcome: comingBack,
  newJob: fc.oneof(of(undefined), returningJob),
})
const fewSteps = fc.array(weighted([3, step], [1, stepOf('crash')], [1, stepOf('configure', { settings })]), {
  maxLength: 6,
})

/** Random programs whose jobs fail, are postponed or are released again and again. */
export const churnPrograms: fc.Arbitrary<Program> = record<Program>({
  steps: fc.tuple(addReturning, churn, fewSteps, churn, fewSteps).map((steps) => steps.flat()),
  settings: record<Settings>({ ...SETTINGS, maxAttempts: of(99), keep: of({ done: KEEP_ALL, dead: KEEP_ALL }) }),
  hasTinyLimits: fc.boolean(),
})

const way = weighted<Outcome | 'suspend' | 'poll'>(
  [6, of('poll')],
  [2, of('suspend')],
  [3, comingBack],
  [1, pauseOf(of(1_000))],
)
const loopOf = (rounds: number) =>
  stepOf('loop', {
    rounds: of(rounds),
    ways: fc.array(fc.array(way, { minLength: 1, maxLength: 3 }), { minLength: 1, maxLength: 3 }),
    exclusive: of(undefined, undefined, true),
    isOverHttp: fc.boolean(),
  })

/** Random programs in which jobs suspend without end, beside jobs that fail, postpone or pause without end. */
export const loopPrograms: fc.Arbitrary<Program> = record<Program>({
  // The first loop is long enough to show that one of a few jobs starves.
  steps: fc.tuple(addReturning, loopOf(60), fewSteps, addReturning, loopOf(20), fewSteps).map((steps) => steps.flat()),
  settings: record<Settings>({
    ...SETTINGS,
    tenants: of<Settings['tenants'][]>(false, false, { inWorkMax: 0 }, { inWorkMax: 1 }),
    maxAttempts: of(999),
    keep: of({ done: KEEP_ALL, dead: KEEP_ALL }),
  }),
  hasTinyLimits: fc.boolean(),
})

const longJob = someOf<JobPlan>(3, [
  returningJob,
  record({ tenant: name }),
  record({ key: name }),
  record({ ttlMs: fc.oneof(ms, of(8 * ROUND_MS + 1_000)) }),
])
const addLong = stepOf('add', { jobs: fc.array(longJob, { minLength: 2, maxLength: 4 }) })
const longJobStep = weighted(
  [6, step],
  [2, addLong],
  [4, stepOf('wait')],
  [3, stepOf('saveCheckpoint', { job })],
  [8, stepOf('work', { job, outcome: fc.oneof(handOver, pauseOf(ms), outcome) })],
  [3, stepOf('settle', { job, outcome: pauseOf(ms) })],
  [3, stepOf('work', { job, outcome: record({ is: of('dead'), error }) })],
  [1, stepOf('addSlots', { job })],
  [3, fc.oneof(stepOf('startOver', { job }), stepOf('change', { action: of('retry'), job }))],
  [1, stepOf('pause', { isPaused: of(false), tenant: of(undefined, ...NAMES) })],
  [3, fc.oneof(stepOf('crash'), stepOf('snapshot'), stepOf('clean'))],
)
const longJobSteps = (maxLength: number) => fc.array(longJobStep, { maxLength, size: 'max' })
const longChurn = fc.oneof(
  stepOf('churn', { rounds: of(2, 5), outcome: handOver, newJob: fc.oneof(of(undefined), longJob) }),
  stepOf('churn', { rounds: of(3, 16, 28), outcome: pauseOf(of(1_000)), newJob: of(undefined) }),
)

/** Random programs whose jobs save checkpoints, are handed over, and pause their queue or tenant. */
export const longJobPrograms: fc.Arbitrary<Program> = record<Program>({
  steps: fc.tuple(addLong, longJobSteps(8), addLong, longChurn, longJobSteps(20)).map((steps) => steps.flat()),
  settings: record<Settings>({
    ...SETTINGS,
    maxAttempts: of(2, 9),
    rate: of<NonNullable<Settings['rate']>[]>(false, false, quotaOf(9), quotaOf(30)),
    keep: of({ done: KEEP_ALL, dead: KEEP_ALL }),
  }),
  hasTinyLimits: fc.boolean(),
})

/** Random programs in which HTTP workers hand jobs over and suspend them, beside workers of Node.js. */
export const httpPrograms: fc.Arbitrary<Program> = fc
  .oneof(longJobPrograms, waitingPrograms, exclusivePrograms)
  .map(({ steps, ...program }) => ({ ...program, steps: steps.map((step, i) => ({ ...step, isOverHttp: i % 4 > 0 })) }))

const budgetOf = (count: number, costPerJob: number) => ({ ...quotaOf(count), costPerJob })
const budgets = {
  rate: of<NonNullable<Settings['rate']>[]>(false, budgetOf(200, 10), budgetOf(600, 4), quotaOf(30)),
  tenants: of<Settings['tenants'][]>(
    false,
    { inWorkMax: 0, rate: budgetOf(60, 10) },
    { inWorkMax: 1, rate: budgetOf(150, 4) },
    { inWorkMax: 0, rate: quotaOf(9) },
  ),
}
const costStep = weighted(
  [10, stepOf('charge', { job, cost: of(0, 3, 7.5, 12, 12, 40, 500) })],
  [1, stepOf('configure', { settings: record(budgets) })],
  [2, stepOf('resetUsed', { tenant: of(undefined, '', ...NAMES) })],
  [1, stepOf('crash')],
)

/** The programs of HTTP workers, with rates that count cost, and a charge, reset, crash or new rate between steps. */
export const costPrograms: fc.Arbitrary<Program> = fc
  .tuple(httpPrograms, record(budgets), fc.array(costStep, { minLength: 30, maxLength: 30 }))
  .map(([{ steps, settings, ...program }, rates, more]) => ({
    ...program,
    settings: { ...settings, ...rates },
    steps: steps.flatMap((step, i) => {
      const next = more[i % more.length]!
      return i % 3 === 2 ? [step] : [step, { ...next, isOverHttp: i % 2 > 0 }]
    }),
  }))
