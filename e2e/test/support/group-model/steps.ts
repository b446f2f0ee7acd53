import { setTimeout as delay } from 'node:timers/promises'
import type { SeededRandom } from '@gomq/protocol/testing'
import { BLACK_HOLE } from '../faults/fault-proxy.js'
import { ALL_TOPICS, changedSettings, FIRST_TOPICS, someJob, someTopics, URGENT } from './choices.js'
import { type Entry, nowMs } from './history.js'
import { cancelDelayed, debounce, deleteUnderDelayed, publishWithOneId } from './publishing-steps.js'
import type { Stage, Version } from './stage.js'
import type { WorkerProcess } from './worker-process.js'

/** Steers a round towards a rare state. A step never judges, and must bear any other step beside it. */
export type Step = (stage: Stage, random: SeededRandom) => Promise<void>

/** All steps, in sets that take about the same time. A round takes one set, and a few steps of any set beside it. */
export const STEP_SETS: readonly (readonly Step[])[] = [
  [killWorker, commitWhileCutOff, crashBroker, freezeWorker, publishWithOneId],
  [publishPoison, changeSettings, loseAnswers, removeTopic, cancelDelayed],
  [restartAllPrograms, publishUrgentBehindRetries, freezeBroker, pause, deleteUnderDelayed],
  [redriveBehindKey, deploy, changeUnderRate, silenceWorker, debounce],
]

/** A program that names all topics. */
export const WHOLE: Version = { topics: ALL_TOPICS, concurrency: 4 }

/** Starts a new version beside the old ones, and then closes some of them. */
async function deploy(stage: Stage, random: SeededRandom): Promise<void> {
  const old = stage.running
  const held = await stage.publish({ key: 'deployed', isHeld: true }, 2)
  await stage.runnerOf(held, 500)
  stage.settings = changedSettings(random, stage.settings)
  await stage.start(someVersion(random))
  await delay(random.below(300))
  const closed = old.filter(() => random.chance(0.7)).map((each) => each.close())
  stage.letGo(held)
  await Promise.all(closed)
}

/** Stops all programs. The first that starts again names one topic, so the others leave the group for a while. */
async function restartAllPrograms(stage: Stage, random: SeededRandom): Promise<void> {
  await Promise.all(stage.running.map((each) => each.close()))
  const topic = random.pick(FIRST_TOPICS)
  for (const each of FIRST_TOPICS) await stage.publish({ ...someJob(random), topic: each }, 2)
  await stage.start({ topics: [topic], concurrency: 2 })
  await stage.runnerOf(await stage.publish({ topic }))
  if (random.chance(0.3)) await stage.restartBroker('kill')
  await stage.start({ ...WHOLE, isSplit: random.chance(0.5) })
}

async function removeTopic(stage: Stage, random: SeededRandom): Promise<void> {
  const topic = random.pick(FIRST_TOPICS)
  const others = FIRST_TOPICS.filter((each) => each !== topic)
  await stage.publish({ ...someJob(random), topic }, 3)
  await stage.change(stage.settings, others)
  await stage.publish({ ...someJob(random), topic }, 3)
  await delay(random.below(600))
  if (random.chance(0.5)) await stage.change(stage.settings, FIRST_TOPICS)
  else await stage.start(WHOLE)
}

/** Changes settings while jobs of one key run and others report their failures. */
async function changeSettings(stage: Stage, random: SeededRandom): Promise<void> {
  await stage.publish({ acts: ['nack', 'return'], delayMs: 1_000, workMs: 10 }, 8)
  for (let i = 0; i < 4; i++) {
    await stage.publish({ key: 'changed', workMs: 120 })
    await stage.change(changedSettings(random, stage.settings))
    await delay(random.below(60))
  }
}

async function changeUnderRate(stage: Stage, random: SeededRandom): Promise<void> {
  await stage.change({ ...stage.settings, ratePerSec: 8 })
  await stage.publish({}, 40)
  for (let i = 0; i < 8; i++) {
    await delay(100)
    await stage.change({ ...changedSettings(random, stage.settings), idleExpirySec: 3_601 + i, ratePerSec: 8 })
  }
  await stage.change({ ...stage.settings, ratePerSec: 0 })
}

async function pause(stage: Stage, random: SeededRandom): Promise<void> {
  await stage.operator.set({ isPaused: true })
  await stage.redrive()
  await delay(random.below(400))
  await stage.retryAll()
  await stage.operator.set({ isPaused: false })
}

/** Makes two seconds of retries due at once, and then publishes an urgent job. */
async function publishUrgentBehindRetries(stage: Stage): Promise<void> {
  const jobs = await stage.publish({ acts: ['postpone', 'return'], delayMs: 20_000, workMs: 50 }, 40)
  await stage.sees((entry) => entry.type === 'answer' && entry.job === jobs.at(-1), 10_000)
  const old = stage.running
  await stage.start({ ...WHOLE, concurrency: 1 })
  await Promise.all(old.map((each) => each.close()))
  await stage.retryAll()
  await stage.sees((entry) => entry.type === 'completed' && jobs.includes(entry.job), 10_000)
  await stage.runnerOf(await stage.publish({ topic: URGENT }), 10_000)
  await stage.start(WHOLE)
}

/** Redrives a job while the next job of its key runs, and then restarts the broker or starts a program. */
async function redriveBehindKey(stage: Stage, random: SeededRandom): Promise<void> {
  await stage.change({ ...stage.settings, orderBy: 'key' })
  await stage.publish({ key: 'redriven', acts: ['fail', 'return'] })
  const held = await stage.publish({ key: 'redriven', isHeld: true })
  await stage.publish({ key: 'redriven', workMs: 50 })
  await stage.runnerOf(held, 10_000)
  await delay(100)
  await stage.redrive()
  if (random.chance(0.8)) await stage.restartBroker(random.pick(['kill', 'stop']))
  else await stage.start(someVersion(random))
  await stage.runnerOf(await stage.publish({}), 10_000)
  await delay(200)
  stage.letGo(held)
}

/** Kills a process while several of its jobs run. */
async function killWorker(stage: Stage, random: SeededRandom): Promise<void> {
  const held = await stage.publish({ isHeld: true, workMs: 100, acts: [random.pick(['return', 'commit'])] }, 5)
  const victim = await stage.runnerOf(held)
  await delay(random.pick([0, 900, 900, 900]))
  await victim?.kill()
  stage.letGo(held)
  await stage.start(WHOLE)
}

/** Publishes a job that kills every process that runs it, behind healthy jobs. */
async function publishPoison(stage: Stage, random: SeededRandom): Promise<void> {
  await stage.publish({ workMs: 700 }, 2)
  await stage.runnerOf(await stage.publish({ acts: ['crash'], workMs: random.pick([0, 100, 500]) }))
}

/** Stops a process, often for so long that others get its jobs. */
async function freezeWorker(stage: Stage, random: SeededRandom): Promise<void> {
  const victim = await someProcess(stage, random)
  if (stage.running.length < 2) await stage.start(WHOLE)
  await victim.freeze(async () => {
    await stage.publish({ workMs: 20 }, 6)
    await delay(random.chance(0.75) ? 1.6 * stage.settings.ackTimeoutMs : 300)
  })
}

/** Silences a connection while its worker runs a job that another worker could take. */
async function silenceWorker(stage: Stage): Promise<void> {
  if (stage.running.length < 2) await stage.start(WHOLE)
  const held = await stage.publish({ isHeld: true })
  const victim = await stage.runnerOf(held)
  await victim?.silence(() => delay(1.6 * stage.settings.ackTimeoutMs))
  stage.letGo(held)
}

/** Loses requests or their answers, a few times in a row. */
async function loseAnswers(stage: Stage, random: SeededRandom): Promise<void> {
  for (let i = 0; i < 3; i++) {
    const victim = await someProcess(stage, random)
    await stage.publish({ workMs: 30, acts: [random.pick(['release', 'nack', 'commit']), 'commit'], delayMs: 300 }, 4)
    await delay(random.below(60))
    const lost = random.pick([{ fromTarget: { isHeld: true } }, { toTarget: { isHeld: true } }])
    await victim.lose(lost, () => delay(random.below(120)))
    await delay(random.below(200))
  }
}

/** Lets a handler commit while its client has no connection, sometimes for so long that it loses the job. */
async function commitWhileCutOff(stage: Stage, random: SeededRandom): Promise<void> {
  const held = await stage.publish({ isHeld: true, acts: ['commit'] }, 2)
  const victim = await stage.runnerOf(held)
  await victim?.lose(BLACK_HOLE, async () => {
    await disconnect(stage, victim)
    stage.letGo(held)
    await delay(random.chance(0.2) ? 1.3 * stage.settings.ackTimeoutMs : 100)
  })
  stage.letGo(held)
}

/** Kills the broker after it has dispatched jobs that never reach their worker. */
async function crashBroker(stage: Stage, random: SeededRandom): Promise<void> {
  const victim = await someProcess(stage, random)
  await victim.lose({ fromTarget: { isHeld: true } }, async () => {
    await stage.publish(someJob(random), 4)
    await delay(random.below(150))
    await stage.restartBroker('kill')
  })
}

function freezeBroker(stage: Stage, random: SeededRandom): Promise<void> {
  return stage.freezeBroker(random.pick([100, 300, 1.2 * stage.settings.ackTimeoutMs]))
}

/**
 * Ends a round: the operator deletes the group while its last worker closes without a connection.
 * @returns whether the group was deleted, and is there again
 */
export async function deleteUnderClosingWorker(stage: Stage): Promise<boolean> {
  const held = await stage.publish({ isHeld: true })
  const last = await stage.runnerOf(held)
  if (last === undefined) return false
  await Promise.all(stage.running.filter((each) => each !== last).map((each) => each.close()))
  let isDeleted = false
  let closed: Promise<void> | undefined
  await last.lose(BLACK_HOLE, async () => {
    await disconnect(stage, last)
    closed = last.close()
    if (await stage.sees(isNext('closing', last))) isDeleted = await stage.operator.delete()
  })
  await stage.sees(isNext('connected', last))
  await delay(100)
  stage.letGo(held)
  await closed
  return isDeleted && (await stage.operator.show()) !== undefined
}

function someVersion(random: SeededRandom): Version {
  return { topics: someTopics(random), concurrency: random.pick([1, 3, 8]), isSplit: random.chance(0.3) }
}

async function someProcess(stage: Stage, random: SeededRandom): Promise<WorkerProcess> {
  return random.pick(stage.running) ?? (await stage.start(WHOLE))
}

async function disconnect(stage: Stage, victim: WorkerProcess): Promise<void> {
  const isDisconnected = isNext('disconnected', victim)
  victim.cut()
  await stage.sees(isDisconnected, 500)
}

function isNext(type: 'closing' | 'connected' | 'disconnected', { name }: WorkerProcess): (entry: Entry) => boolean {
  const fromMs = nowMs()
  return (entry) => entry.type === type && entry.process === name && entry.atMs > fromMs
}
