import { GROUP_DEFAULTS, type GroupSettingsPart, jobTraitsOf, PacketType, QUEUE_KEEPS_DONE } from '@gomq/protocol'
import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { PRODUCER_SETTING_PAUSE_MS } from '../../src/limits.js'
import { NATIVE } from '../support/engine-bench.js'
import { numberOf } from '../support/job-bench.js'
import { QUEUE, QueueBench, queueJob } from '../support/queue-bench.js'

/** Settings, with one number for each. The first four are a job's defaults. */
interface Given {
  readonly maxAttempts?: number
  readonly maxInterruptions?: number
  readonly retryMs?: number
  readonly doneMs?: number
  readonly deadCount?: number
  readonly inWorkMax?: number
}

type Step =
  | {
      readonly is: 'add'
      readonly user: keyof typeof USERS
      readonly given: Given
      readonly attempts: number | undefined
    }
  | { readonly is: 'work' | 'set' | 'pin'; readonly given: Given }
  | { readonly is: 'crash' | 'snapshot' }

/** The connection of each user. The partner may only enqueue. */
const USERS = { team: 1, partner: 2 }

const DEFAULTS: Given = { maxAttempts: GROUP_DEFAULTS.maxAttempts, doneMs: QUEUE_KEEPS_DONE.ms!, inWorkMax: 0 }

/** Whose settings count: a pin's, then a worker's or an operator's, then a producer's. */
class SettingsModel {
  readonly jobs: { readonly given: Given; readonly attempts: number | undefined }[] = []
  #ofProducers: Given | undefined
  #stated: Given = {}
  #pinned: Given = {}

  get ofQueue(): Given {
    return { ...DEFAULTS, ...this.#ofProducers, ...this.#stated, ...this.#pinned }
  }

  ofJob(index: number): Given {
    const { given, attempts } = this.jobs[index]!
    return { ...DEFAULTS, ...given, ...this.#stated, ...this.#pinned, ...(attempts && { maxAttempts: attempts }) }
  }

  apply(step: Step): void {
    if (!('given' in step)) return
    const { inWorkMax, deadCount } = step.given
    if (step.is === 'add') this.jobs.push(step)
    if (step.is === 'add' && step.user === 'team')
      this.#ofProducers = {
        ...(this.#ofProducers ?? (deadCount !== undefined && { deadCount })),
        ...(inWorkMax !== undefined && { inWorkMax }),
      }
    // A pin holds `keep` as a whole.
    else if (step.is === 'pin')
      this.#pinned = { ...this.#pinned, ...(deadCount && { doneMs: this.ofQueue.doneMs! }), ...step.given }
    else if (step.is !== 'add') this.#stated = { ...this.#stated, ...step.given }
    this.#ofProducers ??= {}
  }
}

const numbers = {
  maxAttempts: fc.constantFrom(1, 2, 3, GROUP_DEFAULTS.maxAttempts),
  maxInterruptions: fc.constantFrom(0, 1),
  retryMs: fc.constantFrom(100, 200),
  inWorkMax: fc.constantFrom(0, 50, 60),
}
const keeps = { doneMs: fc.constantFrom(5_000, 20_000, QUEUE_KEEPS_DONE.ms!), deadCount: fc.constantFrom(100, 200) }
const given = fc.record({ ...numbers, ...keeps }, { requiredKeys: [] })
const steps: fc.Arbitrary<Step> = fc.oneof(
  {
    weight: 6,
    arbitrary: fc.record({
      is: fc.constant('add'),
      user: fc.constantFrom('team', 'partner'),
      given,
      attempts: fc.constantFrom(undefined, undefined, 4),
    }),
  },
  { weight: 1, arbitrary: fc.record({ is: fc.constantFrom('work', 'set'), given }) },
  {
    weight: 1,
    arbitrary: fc.record({
      is: fc.constant('pin'),
      given: fc.oneof(fc.record({ maxAttempts: numbers.maxAttempts }), fc.record({ deadCount: keeps.deadCount })),
    }),
  },
  { weight: 2, arbitrary: fc.record({ is: fc.constantFrom('crash', 'snapshot') }) },
)

test('a producer changes only its own jobs, and a worker, an operator or a pin overrules it', async () => {
  await fc.assert(
    fc.property(fc.array(steps, { minLength: 2, maxLength: 8 }), (program) => {
      const [bench, model] = [benchWithUsers(), new SettingsModel()]
      for (const step of program) {
        run(bench, step, model.jobs.length)
        model.apply(step)
        const settings = bench.state.groups.get(QUEUE)?.settings
        if (settings === undefined) continue
        const { maxAttempts, maxInterruptions, retry, keep, inWorkMax } = settings
        const [retryMs] = 'delaysMs' in retry ? retry.delaysMs : []
        const found = { maxAttempts, retryMs, doneMs: keep!.done!.ms, deadCount: keep!.dead?.count, inWorkMax }
        expect({ ...found, maxInterruptions }).toEqual(model.ofQueue)
        for (const i of model.jobs.keys()) expect(bench.get(i).maxAttempts).toBe(model.ofJob(i).maxAttempts)
      }
      if (model.jobs.length > 0) expectEnds(bench, model)
    }),
    { numRuns: 100 },
  )
})

function benchWithUsers(): QueueBench {
  const bench = new QueueBench()
  for (const [name, subscribe] of [['team', ['#']] as const, ['partner', []] as const]) {
    const user = { name, secret: name, roles: [], publish: ['#'], subscribe, administer: subscribe }
    bench.changeUsers({ kind: 'addUser', user })
  }
  connectUsers(bench)
  return bench
}

function connectUsers(bench: QueueBench): void {
  for (const [name, id] of Object.entries(USERS)) bench.connectAs(name, id, name, { features: NATIVE })
}

function run(bench: QueueBench, step: Step, number: number): void {
  if (step.is === 'add') {
    bench.pass(PRODUCER_SETTING_PAUSE_MS)
    const job = queueJob(number, { settings: settingsOf(step.given) }, { maxAttempts: step.attempts })
    const from = USERS[step.user]
    expect(bench.answerTo(bench.sendAdd([job], from), from)?.type).toBe(PacketType.TRANSACTED)
  } else if (step.is === 'work') {
    bench.leave(join(bench, settingsOf(step.given), 0))
  } else if ('given' in step) {
    const change = { ...settingsOf(step.given), pin: step.is === 'pin' }
    bench.command(({ groups }, nowMs) => groups.put(QUEUE, change, undefined, nowMs))
  } else if (step.is === 'snapshot') bench.takeSnapshot()
  else {
    bench.crash()
    connectUsers(bench)
  }
}

/** @returns the connection of the new worker */
function join(bench: QueueBench, settings: GroupSettingsPart, messages: number): number {
  const id = 100 + bench.requestId()
  bench.connectAs('team', id, `worker ${id}`, { features: NATIVE })
  bench.sendJoin(id, QUEUE, { member: id, consumer: 'worker', settings, messages })
  bench.commitAll()
  return id
}

/** Jobs with an even number fail until they are dead. The others are done, and stay for their time. */
function expectEnds(bench: QueueBench, model: SettingsModel): void {
  const worker = join(bench, {}, 1_000)
  const attempts = model.jobs.map(() => 0)
  for (let round = 0; round <= GROUP_DEFAULTS.maxAttempts; round++) {
    bench.pass(10)
    for (const handed of bench.takeHanded(worker)) {
      const number = numberOf(handed)
      attempts[number]!++
      bench.sendBegin(worker, [handed])
      bench.settle(worker, [handed], number % 2 === 0 ? 'retry' : 'done', number % 2 === 0 ? { delayMs: 0 } : {})
    }
  }
  expect(attempts).toEqual(model.jobs.map((_, i) => (i % 2 === 0 ? model.ofJob(i).maxAttempts : 1)))
  for (const i of model.jobs.keys()) {
    const [own, { settings }] = [jobTraitsOf(bench.get(i).job.topic), bench.state.groups.get(QUEUE)!]
    const retry = own.retry ?? settings.retry
    expect(own.maxInterruptions ?? settings.maxInterruptions).toBe(model.ofJob(i).maxInterruptions)
    expect('delaysMs' in retry ? retry.delaysMs[0] : undefined).toBe(model.ofJob(i).retryMs)
  }
  for (const passedMs of [12_000, 24_000]) {
    bench.pass(12_000)
    const areKept = model.jobs.map((_, i) => !(bench.get(i) instanceof Error))
    expect(areKept).toEqual(model.jobs.map((_, i) => i % 2 === 0 || model.ofJob(i).doneMs! > passedMs))
  }
}

function settingsOf({
  maxAttempts,
  maxInterruptions,
  retryMs,
  doneMs,
  deadCount,
  inWorkMax,
}: Given): GroupSettingsPart {
  const keep = { ...(doneMs && { done: { ms: doneMs } }), ...(deadCount && { dead: { count: deadCount } }) }
  return {
    maxAttempts,
    maxInterruptions,
    inWorkMax,
    retry: retryMs ? { delaysMs: [retryMs] } : null,
    keep: doneMs || deadCount ? keep : null,
  }
}
