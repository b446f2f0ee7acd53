import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import { connect } from '@gomq/client'
import { SeededRandom } from '@gomq/protocol/testing'
import { readMessages } from '../clients/read-all.js'
import { FaultProxy } from '../faults/fault-proxy.js'
import { BrokerProcess } from '../processes/broker-process.js'
import { until } from '../until.js'
import { FIRST_TOPICS, someJob, someSettings, TENANTS } from './choices.js'
import { History, type Job, nowMs } from './history.js'
import { Model } from './model.js'
import { judge, type Outcome, RULES, unfinished, type Violation } from './rules.js'
import { Stage } from './stage.js'
import { deleteUnderClosingWorker, STEP_SETS, WHOLE } from './steps.js'
import type { Result } from './worker-program.js'

/** So many rounds with consecutive seeds take every step. */
export const ROUNDS_FOR_ALL_STEPS: number = STEP_SETS.length
const PATIENCE = {
  publishTimeoutMs: 120_000,
  requestTimeoutMs: 120_000,
  waitForBrokerMs: 120_000,
  reconnect: { minMs: 20, maxMs: 100 },
}

/**
 * Plays one round with a broker of its own, and judges it. The seed decides settings, jobs and steps, but not how the
 * processes interleave.
 * @returns a report for each broken rule
 */
export async function playRound(seed: number): Promise<string[]> {
  const directory = mkdtempSync(join(tmpdir(), 'gomq-model-'))
  using history = new History(join(directory, 'history.jsonl'))
  const reports = await play(seed, directory, history).then(
    (violations) => describe(violations, history),
    (error: Error) => [[`did not end: ${error.stack}`, ...history.describe([])].join('\n')],
  )
  if (reports.length === 0) rmSync(directory, { recursive: true })
  return reports.map((report) => `seed ${seed} ${report}\nthe whole history: ${history.path}`)
}

async function play(seed: number, directory: string, history: History): Promise<Violation[]> {
  const random = new SeededRandom(seed)
  const hasTenants = seed % 3 === 1
  const settings = {
    ...someSettings(random),
    ...(seed % 3 === 2 ? { maxAttempts: 1 } : {}),
    ...(hasTenants && { tenants: TENANTS }),
  }
  const hasPriorities = seed % 5 !== 0
  await using broker = await BrokerProcess.start()
  await using producerProxy = await FaultProxy.start(broker.tcp)
  await using producer = await connect(`gomq://${producerProxy.address}`, PATIENCE)
  await using prober = await connect(broker.url, PATIENCE)
  await using stage = new Stage({
    broker,
    producer,
    producerProxy,
    prober,
    history,
    directory,
    hasPriorities,
    settings,
  })
  let probedMs = nowMs()
  const probe = async () => {
    await stage.probe(probedMs)
    probedMs = nowMs()
  }

  const deadOffsets = await repeatDuring(probe, async () => {
    await stage.start({ topics: FIRST_TOPICS, concurrency: random.pick([3, 4, 8]) })
    const forJobs = fork(random)
    await repeatDuring(
      () => stage.publish(someJob(forJobs)),
      () => takeSteps(stage, seed, random),
    )
    return finishWork(stage)
  })

  const model = new Model(history.read())
  const violations = judge(model, { hasPriorities, hasTenants, deadOffsets, ...(await readStored(broker)) })
  if (await deleteUnderClosingWorker(stage))
    violations.push({ rule: 2, text: 'a closing worker has made the deleted group again', jobs: [] })
  return violations
}

/** Takes the steps of one set in any order, some of them with another step beside. */
async function takeSteps(stage: Stage, seed: number, random: SeededRandom): Promise<void> {
  const left = [...STEP_SETS[seed % STEP_SETS.length]!]
  while (left.length > 0) {
    const together = left.splice(random.below(left.length), 1)
    if (random.chance(0.3)) together.push(random.pick(STEP_SETS.flat()))
    const taken = together.map((step) => {
      stage.history.note({ type: 'step', name: step.name })
      return step(stage, fork(random))
    })
    await Promise.allSettled(taken)
    await Promise.all(taken)
  }
}

/** Deploys a program with all topics, and waits until the broker has nothing left. @returns the dead offsets */
async function finishWork(stage: Stage): Promise<number[]> {
  stage.history.note({ type: 'step', name: 'finishWork' })
  await Promise.all(stage.running.map((each) => each.close()))
  await stage.start({ ...WHOLE, concurrency: 8 })
  let deadOffsets: number[] = []
  let idleAnswers = 0
  const isOver = async () => {
    const group = await stage.operator.show()
    const isIdle = group !== undefined && group.lag + group.inWork + group.waiting === 0
    idleAnswers = isIdle && !(await stage.hasDelayedJobs()) ? idleAnswers + 1 : 0
    if (idleAnswers < 2) return false
    await stage.noteStored()
    deadOffsets = (await stage.operator.deadOffsets()) ?? deadOffsets
    return unfinished(new Model(stage.history.read()), deadOffsets).length === 0 || idleAnswers > 60
  }
  // If the group hangs, the model names the jobs that are left.
  await until('the group has done its work', isOver).catch(async (error) => {
    stage.history.note({ type: 'hangs', group: await stage.operator.describe() })
    await stage.noteStored()
    deadOffsets = (await stage.operator.deadOffsets()) ?? []
    if (unfinished(new Model(stage.history.read()), deadOffsets).length === 0) throw error
  })
  return deadOffsets
}

async function readStored({ url }: BrokerProcess): Promise<Pick<Outcome, 'deadLetters' | 'results'>> {
  const letters = await readMessages(url, 'dead/#')
  return {
    deadLetters: letters.map(({ value, headers }) => ({ job: (value as Job).id, cause: `${headers?.['dead-cause']}` })),
    results: (await readMessages(url, 'results')).map(({ value }) => value as Result),
  }
}

/** For each broken rule: its violations, and the history of the first one. */
function describe(violations: readonly Violation[], history: History): string[] {
  return Object.entries(RULES).flatMap(([rule, text]) => {
    const found = violations.filter((violation) => String(violation.rule) === rule)
    if (found.length === 0) return []
    const title = `breaks rule ${rule} (${text}), ${found.length} times`
    const examples = found.slice(0, 5).map((violation) => `- ${violation.text}`)
    return [title, ...examples, ...history.describe(found[0]!.jobs)].join('\n')
  })
}

/** Repeats `action` with short pauses until `main` has ended. */
async function repeatDuring<T>(action: () => Promise<unknown>, main: () => Promise<T>): Promise<T> {
  let isOver = false
  const repeated = (async () => {
    for (; !isOver; await delay(70)) await action()
  })()
  const result = main().finally(() => (isOver = true))
  await Promise.allSettled([repeated, result])
  await repeated
  return result
}

/** A generator of its own, so that the timing of its user does not change what others draw. */
function fork(random: SeededRandom): SeededRandom {
  return new SeededRandom(random.below(2 ** 32))
}
