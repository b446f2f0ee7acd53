import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { connect, type QueueJobOptions } from '@gomq/client'
import { admin } from '@gomq/client/admin'
import { describe, expect, onTestFinished, test } from 'vitest'
import { BrokerProcess } from '../../support/processes/broker-process.js'
import { ClusterProcesses } from '../../support/processes/cluster-processes.js'
import { skipWithoutEtcd } from '../../support/processes/etcd-process.js'
import { sharedBroker } from '../../support/processes/shared-broker.js'
import { temporaryDirectory } from '../../support/temporary-directory.js'
import {
  type ScriptWorkerOptions,
  type Step,
  shownOutput,
  startScriptWorker,
  WORKER_KINDS,
  type WorkerKind,
} from '../../support/workers/worker-kinds.js'
import { skipWithoutPython, type WorkerProcess } from '../../support/workers/worker-process.js'

// One list of scenarios for every kind of worker. A new rule of jobs gets a scenario here.

const broker = sharedBroker({ args: ['--message-bytes-max', '100000'] })

skipWithoutPython()

const DAILY = { count: 1_000, perMs: 86_400_000, burst: 1_000, costPerJob: 10 }

let queueCount = 0

/** A new queue whose retries come at once, and a file that its handlers can wait for. */
async function scene(kind: WorkerKind, brokers: readonly BrokerProcess[] = [broker]) {
  const mq = await connect(brokers.map(({ url }) => url))
  onTestFinished(() => mq.close())
  const queue = mq.queue(`q${++queueCount}`, { maxAttempts: 3, retry: { delaysMs: [0] } })
  const gate = join(temporaryDirectory(), 'gate')
  return {
    mq,
    queue,
    wait: ['wait', gate] as const,
    open: () => writeFileSync(gate, ''),
    add: (steps: readonly Step[], options?: QueueJobOptions) => queue.add(steps, options),
    start: (options?: Partial<ScriptWorkerOptions>) =>
      startScriptWorker(kind, { brokers, queue: queue.name, ...options }),
  }
}

const linesOf = ({ stdout }: WorkerProcess) => stdout.split('\n').slice(0, -1)
const said = (worker: WorkerProcess, line: string) => expect.poll(() => linesOf(worker)).toContain(line)

async function beginToClose(worker: WorkerProcess): Promise<void> {
  await said(worker, 'waiting')
  worker.kill('SIGTERM')
  await said(worker, 'closing')
}

/** @param midway  runs between the second poll and the third */
async function pollThrice(kind: WorkerKind, brokers?: readonly BrokerProcess[], midway?: () => Promise<void>) {
  const { queue, add, start } = await scene(kind, brokers)
  const watcher = await add([1, 2, 3].flatMap((): Step[] => [['poll'], ['say', 'watcher']]))
  const reaches = (state: string) => expect.poll(() => watcher.status()).toMatchObject({ state })
  const worker = start({ concurrency: 1 })
  for (const poll of [1, 2, 3]) {
    await reaches('blocked')
    if (poll === 2) await midway?.()
    await queue.pause()
    const later = await add([['say', 'later']])
    for await (const { id } of queue.jobs({ states: ['delayed'] })) await queue.job(id).complete(null)
    await reaches('queued')
    await queue.resume()
    await later.result()
  }
  await expect.poll(() => linesOf(worker)).toEqual(['watcher', 'later', 'watcher', 'later', 'later', 'watcher'])
}

/** @param midway  runs between the two suspensions */
async function transferBothWays(kind: WorkerKind, brokers?: readonly BrokerProcess[], midway?: () => Promise<void>) {
  const { add, start, wait, open } = await scene(kind, brokers)
  const ann = await add([['transfer', 'bob']], { key: 'ann' })
  const bob = await add([wait, ['transfer', 'ann']], { key: 'bob' })
  const later = await Promise.all(['ann', 'bob'].map((key) => add([], { key })))
  await said(start({ concurrency: 1 }), 'waiting')
  await midway?.()
  open()
  await expect(bob.result()).rejects.toThrow(new RegExp(`cycle ${bob.id} -> \\w+ -> ${ann.id} -> \\w+ -> ${bob.id}`))
  expect(await bob.status()).toMatchObject({ state: 'dead', attempt: 1 })
  await Promise.all([ann, ...later].map((job) => job.result()))
  await bob.retry()
  await bob.result()
}

describe.for(WORKER_KINDS)('%s', (kind) => {
  test('a job is retried until its attempts are used up, and a postponement uses none', async () => {
    const { add, start } = await scene(kind)
    const passing = await add([['postponeOnce'], ['failBefore', 3], ['log', 'at last'], ['return', { pages: 3 }]])
    const failing = await add([['failBefore', 9]])
    const hopeless = await add([['deadLetter', 'no such file']])
    start()
    expect(await passing.result()).toEqual({ pages: 3 })
    expect(await passing.logs()).toMatchObject([{ attempt: 3, text: 'at last' }])
    const cause = { code: 'NOT_YET', message: expect.stringContaining('attempt 3 of 3') }
    await expect(failing.result()).rejects.toMatchObject({ code: 'JOB_DEAD', cause })
    await expect(hopeless.result()).rejects.toThrow('no such file')
    expect(await hopeless.status()).toMatchObject({ state: 'dead', attempt: 1 })
  })

  test('a job whose result cannot be stored is done, and its caller hears why', async () => {
    const { add, start } = await scene(kind)
    const jobs = [await add([['returnLong', 120_000]]), await add([['returnLong', 2_000_000]])]
    start()
    for (const job of jobs) {
      await expect(job.result()).rejects.toMatchObject({ code: 'MESSAGE_TOO_LARGE' })
      expect(await job.status()).toMatchObject({ state: 'done', attempt: 1, code: 'MESSAGE_TOO_LARGE' })
    }
  })

  test('a parent that reads such a result is dead at once, and one that reads none is done', async () => {
    const { add, start } = await scene(kind)
    const split: Step = ['split', [[['returnLong', 120_000]]]]
    const [reader, other] = [await add([split, ['collect']]), await add([split, ['return', 'joined']])]
    start()
    await expect(reader.result()).rejects.toThrow(/job \w+ is done, but has no result/)
    expect([await reader.status(), await other.result()]).toMatchObject([{ state: 'dead', attempt: 1 }, 'joined'])
  })

  test('output and a checkpoint after postpone, nack or release count, and no attempt passes them', async () => {
    const { add, start, wait, open } = await scene(kind)
    const worker = start({ concurrency: 4 })
    const jobs = await Promise.all(
      (['postpone', 'nack', 'release'] as const).map((how) => add([['decide', how], wait, ['write', how], ['save']])),
    )
    await expect.poll(() => linesOf(worker)).toHaveLength(3)
    for (const job of jobs) expect(await job.status()).toMatchObject({ state: 'inWork' })
    open()
    const ends = jobs.map(async (job) => [(await shownOutput(job.output())).text, (await job.status()).attempt])
    expect((await Promise.all(ends)).join(' ')).toBe('postpone,1 nack,2 release,1')
    expect(linesOf(worker)).toHaveLength(3)
  })

  test('the first decision counts, whatever follows: another one, a result, an error or a time limit', async () => {
    const { add, start, wait } = await scene(kind)
    const later: Step[] = [['decide', 'postpone'], ['return', 1], ['failBefore', 9], wait]
    const failed = await Promise.all(later.map((step) => add([['decide', 'fail'], step], { attemptTimeoutMs: 1_000 })))
    const postponed = await add([['decide', 'postpone'], ['decide', 'fail'], ['save'], ['return', 'whole']])
    start()
    for (const job of failed) {
      await expect(job.result()).rejects.toThrow('decided')
      expect(await job.status()).toMatchObject({ state: 'dead', attempt: 1 })
    }
    expect([await postponed.result(), (await postponed.get()).attempt]).toEqual(['whole', 1])
  })

  test('a checkpoint that can never be stored overrules a decision, and makes the job dead', async () => {
    const { add, start } = await scene(kind)
    start()
    for (const then of ['throw', 'fail'] as const) {
      const job = await add([
        ['decide', 'postpone'],
        ['saveLong', then],
      ])
      await expect(job.result()).rejects.toThrow('checkpoint')
      expect(await job.status()).toMatchObject({ state: 'dead', attempt: 1 })
    }
  })

  test("a producer's maxInterruptions applies only to its own jobs", async () => {
    const { mq, queue, add, start, wait, open } = await scene(kind)
    const [once, other] = [await mq.queue(queue.name, { maxInterruptions: 0 }).add([wait]), await add([wait])]
    const worker = start({ concurrency: 2, closeTimeoutMs: 100 })
    await expect.poll(() => linesOf(worker)).toEqual(['waiting', 'waiting'])
    await beginToClose(worker)
    await expect(once.result()).rejects.toMatchObject({ code: 'JOB_DEAD' })
    open()
    start()
    await other.result()
  })

  test('a decision counts if a closing worker stops its handler', async () => {
    const { add, start, wait } = await scene(kind)
    const job = await add([['decide', 'fail'], wait])
    const worker = start({ closeTimeoutMs: 100 })
    await beginToClose(worker)
    await expect(job.result()).rejects.toThrow('decided')
  })

  test('a time limit stops the handler, and the next attempt begins when it has ended', async () => {
    const { add, start, wait } = await scene(kind)
    const job = await add([wait], { attemptTimeoutMs: 1_000, maxAttempts: 2 })
    const worker = start({ concurrency: 2 })
    await expect(job.result()).rejects.toThrow('did not end within 1000 ms')
    await expect.poll(() => linesOf(worker)).toEqual(['waiting', 'stopped', 'waiting', 'stopped'])
  })

  test("a worker's own time limit applies to the jobs that have none", async () => {
    const { add, start, wait } = await scene(kind)
    const plain = await add([wait], { maxAttempts: 1 })
    const patient = await add([wait], { maxAttempts: 1, attemptTimeoutMs: 1_000 })
    start({ concurrency: 2, timeoutMs: 500 })
    await expect(plain.result()).rejects.toThrow('500 ms')
    await expect(patient.result()).rejects.toThrow('1000 ms')
  })

  // Each take of an HTTP worker stands alone, so the broker cannot keep the suspects of its crash apart.
  if (kind !== 'HTTP')
    test('a job that crashes its process is dead, and the sound jobs beside it are done', async () => {
      const { add, start, wait, open } = await scene(kind)
      const culprit = await add([wait, ['crash']])
      const sound = await Promise.all([1, 2, 3].map((value) => add([wait, ['sleep', 300], ['return', value]])))
      let worker = start({ concurrency: 4 })
      await expect.poll(() => linesOf(worker)).toHaveLength(4)
      open()
      const ends = Promise.allSettled([culprit, ...sound].map((job) => job.result()))
      // As a supervisor does. A Python worker outlives its children.
      while (!Array.isArray(await Promise.race([ends, worker.exitCode]))) worker = start({ concurrency: 4 })
      expect(await ends).toMatchObject([{ reason: { code: 'JOB_DEAD' } }, { value: 1 }, { value: 2 }, { value: 3 }])
    })

  test('a cancelled job stops, and keeps its key until then', async () => {
    const { add, start, wait } = await scene(kind)
    const job = await add([['progress', 0.5], wait], { key: 'k' })
    const next = await add([['say', 'next']], { key: 'k' })
    const worker = start({ concurrency: 2 })
    await expect.poll(() => job.status()).toMatchObject({ state: 'inWork', progress: 0.5 })
    await job.cancel()
    await next.result()
    await expect.poll(() => linesOf(worker)).toEqual(['waiting', 'stopped', 'next'])
    expect(await job.status()).toMatchObject({ state: 'cancelled' })
  })

  test('a retry goes on from the checkpoint, and the output behind that is discarded', async () => {
    const { add, start } = await scene(kind)
    const job = await add([['say', 'a'], ['write', 'a'], ['save'], ['say', 'b'], ['write', 'b'], ['failBefore', 2]])
    const worker = start()
    expect(await shownOutput(job.output())).toMatchObject({ text: 'ab' })
    await expect.poll(() => linesOf(worker)).toEqual(['a', 'b', 'b'])
  })

  test('a closing worker hands a job over at its checkpoint: it keeps its place, attempt and life', async () => {
    const { add, start, wait, open } = await scene(kind)
    const old = start()
    await (await add([])).result()
    const ttlMs = 3_000
    const job = await add([wait, ['write', 'a'], ['save'], ['say', 'second half'], ['write', 'b']], { ttlMs })
    await beginToClose(old)
    const backlog = await add([['say', 'backlog']])
    await sleep(ttlMs)
    open()
    expect([await old.exitCode, linesOf(old)]).toEqual([0, ['waiting', 'closing']])
    const next = start()
    expect(await shownOutput(job.output())).toMatchObject({ text: 'ab' })
    await backlog.result()
    await expect.poll(() => linesOf(next)).toEqual(['second half', 'backlog'])
    expect(await job.status()).toMatchObject({ state: 'done', attempt: 1 })
  })

  test('after the timeout of closing a job is handed over, or is dead if it runs at most once', async () => {
    const { add, start, wait } = await scene(kind)
    const [job, once] = [await add([wait]), await add([wait], { maxAttempts: 1 })]
    const worker = start({ concurrency: 2, closeTimeoutMs: 100 })
    await expect.poll(() => linesOf(worker)).toEqual(['waiting', 'waiting'])
    worker.kill('SIGTERM')
    expect(await worker.exitCode).toBe(0)
    await expect(once.result()).rejects.toMatchObject({ code: 'JOB_DEAD' })
    expect(await job.status()).toMatchObject({ state: 'queued', attempt: 0 })
  })

  test('a job that runs at most once goes on past its checkpoints in a closing worker', async () => {
    const { add, start, wait, open } = await scene(kind)
    const job = await add([wait, ['save'], ['return', 'whole']], { maxAttempts: 1 })
    const worker = start()
    await beginToClose(worker)
    open()
    expect([await job.result(), await worker.exitCode]).toEqual(['whole', 0])
  })

  test('a job adds its children as it suspends, and gets new ones when it is started over', async () => {
    const { mq, queue, add, start } = await scene(kind)
    const script = (name: string, ...more: Step[]): Step[] => [
      ['write', `${name} `],
      ['split', [[['return', `${name} 1`]], [['return', `${name} 2`]]]],
      ...more,
      ['write', 'joined'],
      ['collect'],
    ]
    const job = await add(script('wrong', ['deadLetter', 'the wrong document']))
    start()
    await expect(job.result()).rejects.toThrow('the wrong document')
    await job.update({ value: script('right') })
    await job.retry({ clearCheckpoint: true })
    expect(await job.result()).toEqual(['right 1', 'right 2'])
    expect(await shownOutput(job.output())).toMatchObject({ text: 'right joined' })
    expect(await admin(mq).jobs.counts({ queue: queue.name })).toMatchObject({ done: 5, dead: 0 })
  })

  test('a job that polls lets a later job go first from its third poll on', () => pollThrice(kind))

  test('of two opposite transfers the second is dead at once, and both accounts go on', () => transferBothWays(kind))

  test('what exceeds the prepayment counts however an attempt ends, and holds back only its tenant', async () => {
    const { queue, add, start, wait } = await scene(kind)
    await queue.set({ tenants: { rate: DAILY } })
    const charges: Step[] = [
      ['charge', 20],
      ['charge', 10.5],
    ]
    const scripts: Record<string, Step[]> = {
      small: [['charge', 3]],
      retried: [...charges, ['failBefore', 2]],
      postponed: [...charges, ['postponeOnce']],
      dead: [...charges, ['deadLetter', 'no']],
      suspended: [...charges, ['split', [[]]]],
      large: [['charge', 5_000]],
    }
    const jobs = await Promise.all(Object.entries(scripts).map(([tenant, steps]) => add(steps, { tenant })))
    const stopping: Step[] = [...charges, ['chargeAtStop', 100], wait]
    const late = await add(stopping, { tenant: 'late', attemptTimeoutMs: 1_000, maxAttempts: 1 })
    const worker = start({ concurrency: 2 })
    await Promise.allSettled([...jobs, late].map((job) => job.result()))
    const held = await add([], { tenant: 'large' })
    const cancelled = await add(stopping, { tenant: 'cancelled' })
    await expect.poll(() => linesOf(worker)).toEqual(['waiting', 'stopped', 'waiting'])
    await cancelled.cancel()
    const used = async () => Object.fromEntries((await queue.tenants()).map(({ name, used }) => [name, used]))
    await expect.poll(used).toEqual({
      ...{ small: 10, retried: 61, postponed: 61, dead: 30.5, suspended: 30.5, '': 10 },
      ...{ large: 5_000, late: 130.5, cancelled: 130.5 },
    })
    expect(await held.status()).toMatchObject({ state: 'queued', attempt: 0 })
  })

  test('a job prepays a budget once, however often it fails or pauses its tenant or queue', async () => {
    const { queue, add, start } = await scene(kind)
    await queue.set({ tenants: { rate: DAILY } })
    const jobs = await Promise.all([
      add([['pauseTwice', 'tenant']], { tenant: 'tenant' }),
      add([['pauseTwice', 'queue']], { tenant: 'queue' }),
      add([['failBefore', 3]], { tenant: 'failed' }),
      add(
        [
          ['charge', 4],
          ['pauseTwice', 'queue'],
        ],
        { tenant: 'charged' },
      ),
    ])
    start({ concurrency: 2 })
    for (const job of jobs) await job.result()
    const used = Object.fromEntries((await queue.tenants()).map(({ name, used }) => [name, used]))
    expect(used).toEqual({ tenant: 10, queue: 10, failed: 10, charged: 12 })
  })

  if (kind !== 'HTTP')
    test('a charge arrives while its handler blocks', async () => {
      const { queue, add, start } = await scene(kind)
      await queue.set({ tenants: { rate: DAILY } })
      await add([
        ['charge', 700],
        ['sleep', 600_000],
      ])
      start()
      await expect.poll(() => queue.tenants()).toMatchObject([{ inWork: 1, used: 700 }])
    })

  test('a full broker works off jobs that add children, and fails none of them', async () => {
    await using full = await BrokerProcess.start({ args: ['--jobs-max', '150'] })
    const { queue, add, start } = await scene(kind, [full])
    const script: Step[] = [
      ['split', [[], []]],
      ['say', 'joined'],
    ]
    let count = 0
    const refusal = await (async () => {
      for (; ; count++) await add(script, { maxAttempts: 2 })
    })().catch((error) => error)
    expect(refusal).toMatchObject({ code: 'LIMIT_EXCEEDED' })
    const worker = start({ concurrency: 4 })
    await expect.poll(() => linesOf(worker).length).toBe(count)
    expect(await queue.counts()).toMatchObject({ dead: 0, blocked: 0, queued: 0 })
  })
})

describe('every kind', () => {
  skipWithoutEtcd()

  test("a tenant's daily budget holds through a failover and a kill of all brokers, and holds up no other", async () => {
    await using cluster = await ClusterProcesses.start()
    const leader = await cluster.leader()
    const brokers = [leader, ...cluster.others(leader)]
    const all = await Promise.all(
      WORKER_KINDS.map(async (kind) => {
        const { queue, add, start, wait, open } = await scene(kind, brokers)
        await queue.set({ tenants: { rate: DAILY } })
        const worker = start()
        await (await add([['charge', 995]], { tenant: 'before' })).result()
        const job = await add([['charge', 600], wait, ['charge', 395]], { tenant: 'meanwhile' })
        await said(worker, 'waiting')
        await expect.poll(() => queue.tenants({ tenant: 'meanwhile' })).toMatchObject([{ used: 600 }])
        return { kind, queue, add, open, job }
      }),
    )
    const expectHeld = async (queued: number) => {
      for (const { kind, queue, add } of all) {
        for (const tenant of ['before', 'meanwhile']) await add([], { tenant })
        await (await add([], { tenant: 'other' })).result()
        const held = { used: 995, queued, waitsFor: 'rate' }
        const tenants = [{ name: 'before', ...held }, { name: 'meanwhile', ...held }, { name: 'other' }]
        expect(await queue.tenants(), kind).toMatchObject(tenants)
      }
    }
    await leader.kill()
    for (const { open } of all) open()
    for (const { job } of all) await job.result()
    await expectHeld(1)
    await Promise.all(cluster.others(leader).map((each) => each.kill()))
    await Promise.all(brokers.map((each) => each.restart()))
    await expectHeld(2)
  })

  test('a new leader knows the polls of a job, and the keys for which a flow waits', async () => {
    await using cluster = await ClusterProcesses.start()
    const leader = await cluster.leader()
    const brokers = [leader, ...cluster.others(leader)]
    const runs = WORKER_KINDS.flatMap((kind) => [pollThrice, transferBothWays].map((run) => ({ kind, run })))
    const waiting: (() => void)[] = []
    const midway = () => new Promise<void>((resolve) => waiting.push(resolve))
    const failOver = async () => {
      await expect.poll(() => waiting.length).toBe(runs.length)
      await leader.kill()
      for (const goOn of waiting) goOn()
    }
    await Promise.all([failOver(), ...runs.map(({ kind, run }) => run(kind, brokers, midway))])
  })

  test('a job goes on through a failover, and runs no step twice', async () => {
    await using cluster = await ClusterProcesses.start()
    const leader = await cluster.leader()
    const all = await Promise.all(
      WORKER_KINDS.map(async (kind) => {
        const { add, start, wait, open } = await scene(kind, [leader, ...cluster.others(leader)])
        const job = await add([
          ...([['write', 'a'], ['save'], ['write', 'b'], wait, ['write', 'c'], ['save']] as const),
          ...([
            [
              'split',
              [
                [
                  ['say', 'child'],
                  ['return', 1],
                ],
              ],
            ],
            ['write', 'd'],
            ['collect'],
          ] as const),
        ])
        const worker = start()
        await said(worker, 'waiting')
        return { kind, job, worker, open }
      }),
    )
    await leader.kill()
    for (const { open } of all) open()
    for (const { kind, job, worker } of all) {
      expect([await shownOutput(job.output()), await job.result()], kind).toEqual([{ text: 'abcd', resets: 0 }, [1]])
      await expect.poll(() => linesOf(worker), { message: kind }).toEqual(['waiting', 'child'])
    }
  })
})
