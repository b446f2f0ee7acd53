import type { NewJob } from '@gomq/engine/testing'
import { SeededRandom } from '@gomq/protocol/testing'

/** The kinds of all jobs. */
export const KINDS = ['mail', 'report', 'video']

const TENANTS = ['acme', 'globex']
const STEPS = 25

/** A queue, and what happens to it. A limit of 0 is none. */
export interface Program {
  readonly inWorkMax: number
  readonly tenants: false | { readonly inWorkMax: number }
  readonly ratePerHour: number
  /** Whether handlers charge. A rate then counts cost, with a prepayment that no attempt exceeds. */
  readonly countsCost: boolean
  readonly maxInterruptions: number | false
  readonly steps: readonly Step[]
}

/**
 * What a handler does with a job: it takes so many ms, fails, exceeds its time limit, or runs until a step ends it.
 * Then `holds` updates the payload, and `checkpoints` saves a checkpoint, at which a closing worker hands the job over.
 */
export type Work = number | 'fails' | 'overruns' | 'holds' | 'checkpoints'

/** A job of a program. Only its first run does its `work`, and the run after a kill or a hand-over. */
export type PlannedJob = Pick<NewJob, 'id' | 'priority' | 'tenant' | 'key'> & {
  readonly kind: string
  readonly work: Work
}

/** A worker with a connection of its own. */
export interface WorkerPlan {
  readonly kinds: readonly string[]
  readonly concurrency: number
  /** 0: no batches. */
  readonly batchSize: number
  readonly latencyMs: number
}

/** A step does not wait for the workers, so most meet jobs on their way. One with nothing to act on is skipped. */
export type Step =
  | { readonly is: 'add'; readonly jobs: readonly PlannedJob[] }
  /** Closes the worker in this place, and starts the planned one. */
  | { readonly is: 'deploy'; readonly place: number; readonly plan?: WorkerPlan }
  /** Closes the worker in this place at rest, and starts the same again. */
  | { readonly is: 'redeploy'; readonly place: number }
  | { readonly is: 'cut'; readonly place: number }
  /** Kills the worker in this place at rest, and starts the same again. */
  | { readonly is: 'kill'; readonly place: number }
  /** With `isUnheard` no worker hears of the pause before it has resolved. */
  | { readonly is: 'pause'; readonly tenant: string | undefined; readonly isUnheard: boolean }
  | { readonly is: 'postpone'; readonly whole: 'wholeGroup' | 'wholeTenant' | undefined }
  | { readonly is: 'run'; readonly starts: number }
  | { readonly is: 'resume' | 'release' | 'compare' | 'passHours' }

/** The program of a seed. Each has only some of the features, because limits and other workers hide faults of order. */
export function programOf(seed: number): Program {
  const random = new SeededRandom(seed)
  const places = random.pick([1, 1, 2, 3])
  const [hasTenants, hasPriorities, hasKeys, hasOwnKinds] = [0.4, 0.3, 0.3, 0.5].map((p) => random.chance(p))
  const ratePerHour = random.pick([0, 0, 0, 100])
  const usualMs = random.pick([0, 1])
  // In a batch, a time limit would also end the attempts of other jobs.
  const hasTimeLimits = seed % 3 === 0
  let lastId = 0

  const job = (): PlannedJob => ({
    id: ++lastId,
    kind: random.pick(KINDS),
    work: random.chance(0.93)
      ? usualMs
      : random.pick<Work>([0, 5, hasTimeLimits ? 'overruns' : 20, 350, 'fails', 'holds', 'holds', 'checkpoints']),
    ...(hasTenants && { tenant: random.pick(TENANTS) }),
    ...(hasPriorities && random.chance(0.3) && { priority: 5 }),
    ...(hasKeys && random.chance(0.2) && { key: random.pick(['a', 'b', 'c']) }),
  })
  const add = (): Step => ({ is: 'add', jobs: Array.from({ length: random.pick([1, 5, 40, 120]) }, job) })
  const deploy = (place = random.below(places), concurrency = random.pick([1, 1, 2, 8])): Step => {
    const own = random.pick(KINDS)
    const plan = {
      kinds: KINDS.filter((kind) => random.chance(0.5) || kind === own || !hasOwnKinds),
      concurrency,
      batchSize: random.pick([0, 0, 0, hasTimeLimits ? 0 : 4]),
      latencyMs: random.pick([0, 0, 3]),
    }
    return { is: 'deploy', place, plan }
  }
  const run = (): Step => ({ is: 'run', starts: 1 + random.below(60) })
  const pause = (): Step => ({
    is: 'pause',
    tenant: hasTenants ? random.pick([undefined, ...TENANTS]) : undefined,
    isUnheard: random.chance(0.1),
  })
  const postpone = (): Step => ({
    is: 'postpone',
    whole: random.pick([undefined, 'wholeGroup', hasTenants ? 'wholeTenant' : 'wholeGroup'] as const),
  })
  const kill = (place = random.below(places)): Step[] => [
    { is: 'resume' },
    deploy(place, 8),
    { is: 'add', jobs: Array.from({ length: 6 }, () => ({ ...job(), work: 'holds' })) },
    { is: 'kill', place },
    { is: 'compare' },
  ]
  const redeploy = (place = random.below(places)): Step[] => [
    { is: 'add', jobs: [{ ...job(), work: 'checkpoints' }, job(), job(), job()] },
    ...Array.from({ length: random.pick([1, 4]) }, () => ({ is: 'redeploy', place }) as const),
  ]
  const weighted: [number, () => Step[]][] = [
    [2, () => [add(), run()]],
    [4, () => [{ is: 'release' }, run()]],
    [3, () => [add(), run(), pause(), { is: 'release' }]],
    [2, () => [postpone()]],
    [5, () => [{ is: 'resume' }, run()]],
    [2, () => [deploy()]],
    [1, () => [{ is: 'deploy', place: random.below(places + 1) }]],
    [2, () => [{ is: 'cut', place: random.below(places) }]],
    [1, kill],
    [2, redeploy],
    [2, () => [{ is: 'compare' }]],
    [ratePerHour > 0 ? 6 : 1, () => [{ is: 'passHours' }, run()]],
  ]
  const choices = weighted.flatMap(([weight, steps]) => Array.from({ length: weight }, () => steps))
  return {
    inWorkMax: random.pick([0, 0, 0, 0, 3]),
    tenants: hasTenants ? { inWorkMax: random.pick([0, 0, 2]) } : false,
    ratePerHour,
    countsCost: seed % 2 === 1,
    maxInterruptions: random.pick([false, 1] as const),
    steps: [
      add(),
      ...Array.from({ length: places }, (_, place) => deploy(place)),
      ...Array.from({ length: STEPS }, () => random.pick(choices)()).flat(),
    ],
  }
}
