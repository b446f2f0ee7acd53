import { attemptsOf, type JobAttempt, type JobInfo, type MessageHistory, type MessageInGroup } from '@gomq/api'
import { SeededRandom } from '@gomq/protocol/testing'
import { seedsOf } from '@gomq/test-support/seeds'
import { expect, test } from 'vitest'
import type { Scheduler } from '../../../src/scheduler.js'
import { startBroker } from '../../harness/broker-process.js'
import { call } from '../../harness/http-client.js'
import type { Item } from '../../harness/queue-scene.js'

const SEEDS = seedsOf(1, 4)
const HOUR_MS = 3_600_000
const AGE_MS = 10_000
const OPERATOR = 'a request over HTTP from 127.0.0.1'

/** A broker on whose clock no two requests come in the same millisecond. */
async function bench() {
  let aheadMs = 0
  const scheduler: Scheduler = {
    nowMs: () => Date.now() + aheadMs,
    schedule(delayMs, run) {
      const timer = setTimeout(run, delayMs).unref()
      return { cancel: () => clearTimeout(timer) }
    },
  }
  const broker = await startBroker([], undefined, undefined, { scheduler })
  const send = async <Answer = Item>(method: string, path: string, body?: object) => {
    aheadMs += 2
    const { status, json } = await call(broker, method, path, body)
    expect(status, `${path}: ${JSON.stringify(json)}`).toBeLessThan(300)
    return json as Answer
  }
  const take = async (owner: object) =>
    (await send<{ items: Item[] }>('POST', '/v1/groups/take', { ...owner, waitMs: 20_000, leaseMs: HOUR_MS })).items[0]!
  const settle = ({ receipt }: Item, outcome: string, more = {}) =>
    send('POST', '/v1/groups/settle', { items: [{ receipt, outcome, ...more }] })
  const history = (topic: string, offset: number) =>
    send<MessageHistory>('GET', `/v1/messages/history?topic=${encodeURIComponent(topic)}&offset=${offset}`)
  return { send, take, settle, history, pass: (ms: number) => (aheadMs += ms) }
}

/** What the model knows of a run. The run's index is the process id of its worker. */
interface Run {
  readonly attempt: number
  readonly lines: readonly string[]
  end: 'running' | 'failed' | 'suspended' | 'postponed' | 'done'
}

/** Each shown run is as the model has it, every line is in its place, and a note stands for the other runs. */
function checkRuns(shown: readonly JobAttempt[], runs: readonly Run[]): void {
  const textsOf = (entries: readonly JobAttempt[]) => entries.flatMap(({ logs }) => logs.map(({ text }) => text))
  let [next, notes] = [0, [] as JobAttempt[]]
  const checkLeftOut = (to: number) => {
    const missing = runs.slice(next, to)
    expect(textsOf(notes)).toEqual(missing.flatMap(({ lines }) => lines))
    if (missing.length > 0) expect(notes).not.toEqual([])
    else if (runs.length < 4) expect(notes).toEqual([])
  }
  for (const entry of shown)
    if (entry.isLeftOut) notes.push(entry)
    else {
      const index = Number(/pid (\d+)/.exec(entry.worker!)![1]) - 1
      const { attempt, lines, end } = runs[index]!
      expect(index).toBeGreaterThanOrEqual(next)
      checkLeftOut(index)
      expect([entry.attempt, textsOf([entry]), entry.error]).toEqual([
        attempt,
        lines,
        end === 'failed' ? `e${index}` : null,
      ])
      // The end of the newest run is not kept if the job has no room for its suspension.
      if (end !== 'suspended' || index < runs.length - 1)
        expect([entry.hasSuspended === true, entry.finishedAt !== null]).toEqual([
          end === 'suspended',
          end !== 'running' && end !== 'postponed',
        ])
      ;[next, notes] = [index + 1, []]
    }
  expect([next, notes]).toEqual([runs.length, []])
}

test.for(SEEDS)('the history of a job is what has happened to it, seed %i', async (seed) => {
  const random = new SeededRandom(seed)
  const { send, take, settle, history } = await bench()
  await send('POST', '/v1/jobs', { queue: 'other', body: 1 })
  for (let count = 0; count < 2; count++) {
    const { id } = await send('POST', '/v1/jobs', { queue: 'q', body: 1, maxAttempts: 100 })
    const runs: Run[] = []
    const check = async (expected: Partial<JobInfo>) => {
      const read = () => send<JobInfo>('GET', `/v1/jobs?id=${id}`)
      await expect.poll(read, { interval: 5, timeout: 20_000 }).toMatchObject(expected)
      const job = await read()
      checkRuns(attemptsOf(job), runs)
      const { job: short, groups } = await history(job.topic, job.offset)
      expect([job.completedBy, short?.completedBy]).toEqual([expected.completedBy, expected.completedBy])
      expect(groups.filter(({ group }) => group !== job.group)).toEqual([])
    }
    const complete = (job: unknown) => send('PUT', '/v1/jobs/complete', { id: job, ...(count > 0 && { result: 1 }) })
    const length = 1 + random.below(14)
    for (let attempt = 1; ;) {
      const end = random.pick(['suspended', 'suspended', 'suspended', 'failed', 'postponed'] as const)
      const [index, isLast] = [runs.length, runs.length === length - 1]
      const lines = Array.from({ length: random.below(2) + Number(end === 'postponed') }, (_, at) => `${index}.${at}`)
      const run: Run = { attempt, lines, end: 'running' }
      runs.push(run)
      const taken = await take({ queue: 'q', host: 'h', pid: index + 1 })
      if (lines.length > 0) await send('POST', '/v1/groups/extend', { receipts: [taken['receipt']], log: lines })
      if (isLast && random.chance(0.3)) {
        await settle(taken, (run.end = 'done'))
        await check({ state: 'done', attempt, durationMs: expect.any(Number) })
        break
      }
      run.end = end
      let resume = () => send('PUT', '/v1/jobs/run', { id })
      if (end === 'postponed') {
        await settle(taken, 'returned', { delayMs: HOUR_MS })
        await check({ state: attempt > 1 ? 'retrying' : 'delayed' })
      } else if (end === 'failed') {
        const isDead = !isLast && random.chance(0.3)
        await settle(taken, isDead ? 'dead' : 'retry', { reason: `e${index}`, ...(!isDead && { delayMs: HOUR_MS }) })
        await check({ state: isDead ? 'dead' : 'retrying', attempt })
        if (isDead) resume = () => send('PUT', '/v1/jobs/retry', { id })
        attempt = isDead ? 1 : attempt + 1
      } else {
        const queue = `children-${count}-${index}`
        const add = async () => (await send('POST', '/v1/jobs', { queue, body: 1 }))['id']
        const after = [await add(), await add()]
        await send('POST', '/v1/jobs/suspend', { receipt: taken['receipt'], after, onChildFailure: 'wait' })
        await check({ state: 'blocked', blockingChildren: 2 })
        await complete(after[0])
        const isDead = random.chance(0.3)
        if (isDead) await settle(await take({ queue }), 'dead')
        await check({ state: 'blocked', blockingChildren: 1 })
        resume = async () => {
          if (isDead) await send('PUT', '/v1/jobs/retry', { id: after[1] })
          return await complete(after[1])
        }
        attempt = 1
      }
      if (!isLast) await resume()
      else if (random.chance(0.5)) {
        await complete(id)
        await check({ state: 'done', completedBy: OPERATOR, cancelledBy: null, durationMs: null })
      } else {
        await send('DELETE', `/v1/jobs?id=${id}`, {})
        await check({ state: 'cancelled', cancelledBy: OPERATOR })
      }
      if (isLast) break
    }
  }
})

/** What the model knows of the message in one group. */
interface Reader {
  readonly name: string
  state: MessageInGroup['state']
  readonly errors: string[]
  taken?: Item
}

test.for(SEEDS)('the history of a message is what has happened to it in each group, seed %i', async (seed) => {
  const random = new SeededRandom(seed)
  const { send, take, settle, history, pass } = await bench()
  const readers = ['a', 'b', 'c', 'd'].map((name): Reader => ({ name, state: 'ahead', errors: [] }))
  for (const { name } of readers) await send('PUT', '/v1/groups', { name, filters: ['t'], maxAttempts: 100 })
  await send('PUT', '/v1/groups', { name: 'other', filters: ['u'] })
  const { offset } = await send<{ offset: number }>('POST', '/pub', { topic: 't', body: 'order' })
  const step = async (reader: Reader): Promise<Reader['state']> => {
    const { name, state, errors } = reader
    const operate = (verb: string) => send('PUT', `/v1/groups/${verb}`, { name, offsets: [offset] })
    if (state === 'ahead' || state === 'returned') {
      reader.taken = await take({ name })
      expect(reader.taken).toMatchObject({ offset })
      return 'inWork'
    }
    if (state === 'inWork') {
      const next = random.pick(['waiting', 'waiting', 'dead', 'dead', 'dead', 'done'] as const)
      if (next !== 'done') errors.push(`e${errors.length}`)
      const more = { waiting: { reason: errors.at(-1), delayMs: HOUR_MS }, dead: { reason: errors.at(-1) }, done: {} }
      await settle(reader.taken!, next === 'waiting' ? 'retry' : next, more[next])
      return next
    }
    if (state !== 'waiting' && state !== 'dead') return state
    const isGivenUp = random.chance(0.2)
    await operate(state === 'dead' ? (isGivenUp ? 'discard' : 'redrive') : isGivenUp ? 'cancel' : 'retry')
    if (isGivenUp) return 'cancelled'
    return state === 'dead' ? 'returned' : await step(Object.assign(reader, { state: 'returned' }))
  }
  const shown = async () => {
    const { gone, keptMessage, groups } = await history('t', offset)
    const states = groups.map(({ group, state, failures = [], isUndeliverable }) => {
      return { name: group, state, errors: failures.map(({ error }) => error), isUndeliverable }
    })
    return { gone, value: keptMessage?.value, states }
  }
  const removedAt = 6 + random.below(8)
  for (let at = 0; at < 30; at++) {
    const reader = random.pick(readers)
    reader.state = await step(reader)
    if (at === removedAt) {
      pass(2 * AGE_MS)
      await send('PUT', '/v1/policies', { filter: 't', maxAgeMs: AGE_MS })
      await send('PUT', '/v1/scrub', {})
      for (const each of readers) if (each.state === 'ahead') each.state = 'missed'
    }
    const isKept = readers.some(({ state }) => ['inWork', 'waiting', 'returned', 'dead'].includes(state))
    await expect.poll(shown, { interval: 5, timeout: 20_000 }).toEqual({
      gone: at < removedAt ? null : isKept ? 'removed' : expect.stringMatching(/removed|unknown/),
      value: at >= removedAt && isKept ? 'order' : undefined,
      states: readers.map(({ name, state, errors }) => ({ name, state, errors })),
    })
  }
})

test.for(['waiting', 'ahead'])('a group does not get a message that has expired while it was %s', async (state) => {
  const { send, take, settle, history, pass } = await bench()
  await send('PUT', '/v1/groups', { name: 'g', filters: ['t'] })
  const { offset } = await send<{ offset: number }>('POST', '/pub', { topic: 't', body: 'x', ttlMs: HOUR_MS / 2 })
  if (state === 'waiting') await settle(await take({ name: 'g' }), 'retry', { delayMs: HOUR_MS })
  expect((await history('t', offset)).groups[0]).not.toHaveProperty('isUndeliverable')
  pass(HOUR_MS / 2)
  expect(await history('t', offset)).toMatchObject({ gone: 'expired', groups: [{ state, isUndeliverable: true }] })
})
