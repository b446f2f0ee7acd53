import { bestOf } from '../compare.js'
import type { Figure } from '../figure.js'
import type { ServiceVariant, System } from '../systems/system.js'
import { caseOf } from './course.js'
import { sharing } from './group.js'
import { measure } from './measure.js'
import type { Workload, WorkloadContext } from './workload.js'

const OBJECT_BYTES = 500
const EVERYDAY_BYTES = 450
const CONCURRENCY = 10

/** BullMQ's worker takes each job with a call of its own, so with many callers it gets the best of these. */
const BULLMQ_CONCURRENCIES = [10, 100, 1000]

/** With few callers a round is short, and V8 has compiled all its code only after some 10,000 of them. */
const WARM_UP_SEC = { few: 16, many: 4, mix: 12 }
const WARM_UP_ROUNDS = 15_000

const BULLMQ = ['bullmq-default', 'bullmq-always']

/** Jobs with an id, a state and a result. */
export const add: Workload = {
  name: 'add',
  about: `1,000 callers each add a job of ${OBJECT_BYTES} bytes and await that, one after the other, and a worker with concurrency ${CONCURRENCY} returns a small result for each. BullMQ has the best of the concurrencies ${BULLMQ_CONCURRENCIES.join(', ')}. Counted are handled jobs a second`,
  by: 'rate',
  systems: ['gomq', ...BULLMQ, 'pg-boss'],
  run: async (system, context) => [await atItsBest(system, context, 'add 1000', 1000, 'queue')],
}

/** Few callers, whose worker has a process of its own. */
export const few: Workload = {
  name: 'few',
  about: 'as `add` with 10 callers and one, and as `results` with one',
  by: 'rate',
  systems: ['floor', 'gomq', ...BULLMQ],
  run: async (system, context) => [
    await atItsBest(system, context, 'add 10', 10, 'queue'),
    await atItsBest(system, context, 'add 1', 1, 'queue'),
    ...(system.role === 'floor' ? [] : [await awaitingResults(system, context, 1)]),
  ],
}

/** Jobs as a service has them. */
export const mix: Workload = {
  name: 'mix',
  about:
    'as `add` with 1,000 callers, but the jobs have 5 kinds, 3 priorities and 100 tenants in random order. GoMQ gives the tenants fair shares; for BullMQ they are only data',
  by: 'rate',
  systems: ['gomq', ...BULLMQ],
  run: async (system, context) => [await atItsBest(system, context, 'mix', 1000, 'mix')],
}

/** What a queue's events cost. */
export const events: Workload = {
  name: 'events',
  about: 'as `add` with 1,000 callers, in a queue without and with `events: true`. No client reads the events',
  by: 'rate',
  systems: ['gomq'],
  run: async (system, context) => [
    await atItsBest(system, context, 'events off', 1000, 'queue'),
    await atItsBest(system, context, 'events on', 1000, 'events'),
  ],
}

/** What a short retry costs. */
export const nacks: Workload = {
  name: 'nacks',
  about:
    'as `add` with 1,000 callers, but each job calls `nack({ delayMs: 0 })` once: 10 and 100 at a time, and in batches of 100',
  by: 'rate',
  systems: ['gomq'],
  run: async (system, given) => {
    // The callers are far quicker than this worker, which would not finish their warm-up within the time limit.
    const context = { ...given, messages: Math.min(given.messages, 8000) }
    return [
      await adding(system, context, 'nacks 10', { callers: 1000, concurrency: 10, variant: 'nacks' }),
      await adding(system, context, 'nacks 100', { callers: 1000, concurrency: 100, variant: 'nacks' }),
      await adding(system, context, 'nacks batch', { callers: 1000, concurrency: 100, variant: 'batchNacks' }),
    ]
  },
}

/** Callers that wait for the results of their jobs. */
export const results: Workload = {
  name: 'results',
  about: `100 callers each add a job of ${OBJECT_BYTES} bytes and await its result, one after the other. Counted are jobs a second`,
  by: 'rate',
  systems: ['gomq', ...BULLMQ],
  run: async (system, context) => [await awaitingResults(system, context, 100)],
}

/** The cases of {@link everyday}: how many jobs come before the measurement, and how many are measured. */
const EVERYDAY = [
  { name: 'new', callers: 1, awaitsResults: false, before: 0, jobs: 2000 },
  { name: 'warm', callers: 1, awaitsResults: false, before: 8000, jobs: 4000 },
  { name: 'results', callers: 1, awaitsResults: true, before: 8000, jobs: 2000 },
  { name: 'ten', callers: 10, awaitsResults: false, before: 8000, jobs: 10_000 },
]

/** Jobs at the load that most services have. */
export const everyday: Workload = {
  name: 'everyday',
  about: `one process adds jobs of ${EVERYDAY_BYTES} bytes, and its worker with concurrency ${CONCURRENCY} returns a result for each. \`new\` is one caller's first 2,000 jobs in new processes. The others begin after 8,000 jobs: one caller, one that awaits each result, and ten`,
  by: 'rate',
  systems: ['gomq', ...BULLMQ],
  run: async (system, context) => {
    const figures: Figure[] = []
    for (const { name, before, jobs, ...how } of EVERYDAY) {
      const what = caseOf(`everyday ${name}`, { ...context, messageBytes: EVERYDAY_BYTES })
      const figure = await measure(system, context, what, async (stage) => {
        const service = await stage.worker({ kind: 'everyday', concurrency: CONCURRENCY, ...how })
        await service.warmUp(Math.min(before, context.messages), context.timeLimitSec)
        stage.begin()
        service.start(Math.min(jobs, context.messages))
        const done = await service.done
        return { figure: done, all: [done], messages: done.messages }
      })
      figures.push(figure)
    }
    return figures
  },
}

function awaitingResults(system: System, context: WorkloadContext, callers: number): Promise<Figure> {
  const what = caseOf(`results ${callers}`, { ...context, messageBytes: OBJECT_BYTES })
  return measure(system, context, what, async (stage) => {
    const caller = await stage.worker({ kind: 'call', callers, variant: 'queue', sec: context.seconds })
    await caller.warmUp(WARM_UP_ROUNDS * callers, warmUpSecFor(callers) * Math.min(1, context.seconds))
    stage.begin()
    caller.start(0)
    const done = await caller.done
    return { figure: done, all: [done], messages: done.messages }
  })
}

async function atItsBest(
  system: System,
  context: WorkloadContext,
  name: string,
  callers: number,
  variant: ServiceVariant,
): Promise<Figure> {
  const tried: Figure[] = []
  for (const concurrency of BULLMQ.includes(system.name) && callers === 1000 ? BULLMQ_CONCURRENCIES : [CONCURRENCY])
    tried.push(await adding(system, context, name, { callers, concurrency, variant }))
  return bestOf(tried, 'rate')!
}

function adding(
  system: System,
  context: WorkloadContext,
  name: string,
  how: { readonly callers: number; readonly concurrency: number; readonly variant: ServiceVariant },
): Promise<Figure> {
  const { callers, concurrency, variant } = how
  // A warm-up takes at most a quarter of the messages.
  const messages = Math.min(context.messages, 4 * WARM_UP_ROUNDS * callers, system.backlogMax ?? context.messages)
  const what = caseOf(name, { ...context, messages, messageBytes: OBJECT_BYTES })
  const sec = variant === 'mix' ? WARM_UP_SEC.mix : warmUpSecFor(callers)
  if (system.role === 'floor') return sharing(system, context, what, 1, {}, { style: 'tasks', callers }, sec)
  return sharing(system, context, what, 1, { concurrency, variant }, { style: 'service', callers, variant }, sec)
}

function warmUpSecFor(callers: number): number {
  return callers <= 10 ? WARM_UP_SEC.few : WARM_UP_SEC.many
}
