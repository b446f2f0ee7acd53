import { join } from 'node:path'
import { connect, type GomqClient, type Job, type QueueJobOptions } from '@gomq/client'
import { admin } from '@gomq/client/admin'
import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { gomqctl } from '../../support/clients/gomqctl.js'
import { reaches } from '../../support/clients/job-world.js'
import { valuesOf } from '../../support/clients/queue-world.js'
import { resultsOf } from '../../support/clients/waiting-jobs.js'
import { BrokerProcess } from '../../support/processes/broker-process.js'
import { temporaryDirectory } from '../../support/temporary-directory.js'

const HOUR_MS = 3_600_000
const hours = fc.integer({ min: 1, max: 9 }).map((count) => count * HOUR_MS)
const text = fc.string({ unit: 'grapheme', minLength: 1, maxLength: 5 })
const bytes = fc.oneof(text, fc.uint8Array({ minLength: 1 }))

/** By what happens to a job: its state before the export, and after the import. */
const FATES = {
  queued: ['queued', 'queued'],
  delayed: ['delayed', 'delayed'],
  updated: ['delayed', 'delayed'],
  blocked: ['blocked', 'blocked'],
  inWork: ['inWork', 'queued'],
  postponed: ['delayed', 'delayed'],
  retrying: ['retrying', 'delayed'],
  done: ['done', undefined],
  dead: ['dead', undefined],
  cancelled: ['cancelled', undefined],
} as const
type Fate = keyof typeof FATES

const anyJob = fc.record(
  {
    value: fc.oneof(bytes, fc.integer(), fc.record({ to: text, sizes: fc.array(fc.nat()) })),
    key: bytes,
    headers: fc.record({ trace: bytes }),
    kind: text,
    tenant: fc.constantFrom('acme', 'Müller & Co'),
    priority: fc.nat(9),
    maxAttempts: fc.integer({ min: 2, max: 50 }),
    retry: fc.oneof(
      fc.record({ delaysMs: fc.array(hours, { minLength: 1, maxLength: 3 }) }),
      hours.map((firstMs) => ({ firstMs, maxMs: 2 * firstMs })),
    ),
    attemptTimeoutMs: hours,
    unique: text,
    keepMs: hours,
    ttlMs: hours.map((ms) => 30 * ms),
  },
  { requiredKeys: ['value'] },
)

async function jobWith(
  mq: GomqClient,
  name: string,
  fate: Fate,
  { value, ...options }: { value: unknown },
): Promise<Job> {
  const queue = mq.queue(name, { retry: { delaysMs: [HOUR_MS] } })
  const job = await queue.add(value, {
    ...options,
    ...(fate === 'delayed' && { delayMs: HOUR_MS }),
    ...(fate === 'blocked' && { after: [await mq.queue('children').add(name)] }),
  })
  if (fate === 'cancelled') await job.cancel()
  else if (fate === 'updated') await job.update({ value: [value], priority: 4, delayMs: HOUR_MS })
  else if (fate === 'inWork') queue.work(() => new Promise(() => {}))
  else if (fate === 'postponed') queue.work((job) => job.postpone(HOUR_MS))
  else if (fate === 'retrying') queue.work(() => Promise.reject(new Error('no'))).on('failed', () => {})
  else if (fate === 'dead') queue.work((job) => job.fail('no')).on('dead', () => {})
  else if (fate === 'done') queue.work(() => {})
  await reaches(job, { state: FATES[fate][0] })
  return job
}

async function exportOf(broker: BrokerProcess, ...args: string[]): Promise<string> {
  return (await gomqctl(broker, ['log', 'export', broker.dataDirectory, '--live', ...args])).stdout
}

async function detailsOf(job: Job): Promise<object> {
  const { value, kind, unique, key, headers, tenant, priority, dueAt } = await job.get()
  return { value, kind, unique, key, headers, tenant, priority, dueAt, topic: (await job.status()).topic }
}

const seed = Date.now()

test('jobs in every state, with any options, are the same after an export and an import', async () => {
  await using source = await BrokerProcess.start()
  await using target = await BrokerProcess.start()
  const mq = await connect(source.url)
  await using other = await connect(target.url)
  const fates = Object.keys(FATES) as Fate[]
  const all = await Promise.all(
    (await fc.sample(anyJob, { seed, numRuns: 6 * fates.length })).map(async (given, i) => {
      const [name, fate] = [`q${i}`, fates[i % fates.length]!]
      const job = await jobWith(mq, name, fate, given)
      return { given, fate, details: await detailsOf(job), copy: other.queue(name).job(job.id) }
    }),
  )
  const input = await exportOf(source)
  await mq.close({ timeoutMs: 0 }).catch(() => {})
  expect(await gomqctl(target, ['log', 'import'], { input })).toMatchObject({ code: 0 })

  // Only an export shows the remaining options.
  const [before, after] = [input, await exportOf(target)].map((file) => {
    const lines = file
      .trim()
      .split('\n')
      .map((line) => JSON.parse(line))
    return new Map(
      lines.map((line) => [
        line.job?.id,
        { ...line, endMs: line.expiresAt ?? (line.ttlMs ? line.deliverAt + line.ttlMs : 0) },
      ]),
    )
  })
  for (const { given, fate, details, copy } of all) {
    const about = `seed ${seed}: ${fate} ${fc.stringify(given)}`
    const state = FATES[fate][1]
    const [was, is] = [before!.get(copy.id), after!.get(copy.id)]
    expect(is?.job, about).toEqual(state && { ...was.job, state, keepMs: given.keepMs })
    if (state === undefined) continue
    expect(await detailsOf(copy), about).toEqual(details)
    expect([is.timestamp, is.endMs > 0], about).toEqual([was.timestamp, 'ttlMs' in given])
    expect(Math.abs(is.endMs - was.endMs), about).toBeLessThan(HOUR_MS / 2)
  }
})

test('an imported parent keeps its onChildFailure, and gomqctl explains and ends its flow', async () => {
  await using source = await BrokerProcess.start()
  await using target = await BrokerProcess.start()
  await using mq = await connect(source.url)
  const run = async (broker: BrokerProcess, line: string) => (await gomqctl(broker, line.split(' '))).stdout.trim()
  const [first, second, removed] = (await mq.queue('q').addAll([1, 2, 3].map((value) => ({ value })))).map(
    ({ id }) => id,
  )
  const parent = await run(
    source,
    `jobs add --queue q p --after ${first} --after ${second} --after ${removed} --on-child-failure wait`,
  )
  await mq.queue('q').job(removed!).remove()
  expect(await gomqctl(target, ['log', 'import'], { input: await exportOf(source) })).toMatchObject({ code: 0 })
  await run(target, `jobs cancel ${second}`)
  expect(await run(target, `why ${parent}`)).toContain(second)
  await run(target, `jobs cancel ${parent} --children`)
  const ended = await run(target, 'jobs list --queue q --state cancelled --sort-by ended')
  expect(ended).toMatch(new RegExp(`${second}.*${first}`, 's'))
  await run(source, `jobs remove ${parent} --children`)
  expect((await mq.queue('q').page()).total).toBe(0)
})

test('an import right after the deletion of its queue brings back every job, and the order of a key', async () => {
  await using broker = await BrokerProcess.start()
  await using mq = await connect(broker.url)
  const queue = mq.queue('q')
  const options = { key: 'k', unique: 'ann', uniqueWhile: 'waiting' } as const
  const jobs = [await queue.add(1, options)]
  const worker = queue.work(async (job) => {
    jobs.push(await queue.add(2, options))
    await job.postpone(HOUR_MS)
  })
  await reaches(jobs[0]!, { state: 'delayed' })
  await worker.close()
  const { at } = await jobs[0]!.status()
  const input = await exportOf(broker)
  const importAll = () => gomqctl(broker, ['log', 'import', '--all-jobs'], { input })
  expect(await gomqctl(broker, ['queues', 'delete', 'q'])).toMatchObject({ code: 0 })
  expect(await importAll()).toMatchObject({ code: 0 })
  expect(await queue.counts()).toMatchObject({ delayed: 2, cancelled: 0 })
  for (const { id } of jobs) expect(await queue.job(id).status()).toMatchObject({ at })

  await queue.job(jobs[1]!.id).cancel()
  expect(await importAll()).toMatchObject({ code: 0, stderr: expect.stringContaining('jobs that will not run: 1') })

  await mq.queue('parents').add(0, { after: [jobs[0]!] })
  await gomqctl(broker, ['queues', 'delete', 'q'])
  expect(await importAll()).toMatchObject({
    code: 65,
    stderr: expect.stringContaining('jobs that will not run: 1; the broker has them as cancelled'),
  })
})

test('an import into another queue says that the ids of its jobs are in use', async () => {
  await using broker = await BrokerProcess.start()
  await using mq = await connect(broker.url)
  const [, removed] = await mq.queue('first').addAll([{ value: 1 }, { value: 2 }])
  const input = (await exportOf(broker)).replaceAll('first', 'second')
  await removed!.remove()
  expect(await gomqctl(broker, ['log', 'import', '--all-jobs'], { input })).toMatchObject({
    code: 65,
    stderr: expect.stringContaining('jobs that will not run: 1; their ids are in use'),
  })
  expect(await mq.queue('second').job(removed!.id).status()).toMatchObject({ state: 'queued' })
})

test('an imported flow still spares its duplicates when it is cancelled', async () => {
  await using broker = await BrokerProcess.start()
  await using mq = await connect(broker.url)
  const queue = mq.queue('q')
  const [foreign, own] = [await queue.add('foreign'), await queue.add('own')]
  const children = ['--after', own.id, '--after', foreign.id, '--duplicate', foreign.id]
  await gomqctl(broker, ['jobs', 'add', '--queue', 'q', 'parent', '--unique', 'parent', ...children])
  const input = await exportOf(broker)
  await queue.find('parent').remove()
  await gomqctl(broker, ['log', 'import', '--all-jobs'], { input })
  await queue.find('parent').cancel({ children: true })
  expect([await foreign.status(), await own.status()]).toMatchObject([{ state: 'queued' }, { state: 'cancelled' }])
})

test.for(['remove', 'purge', 'delete'])(
  'after a %s, an import restores the lost jobs and no finished one',
  async (loss) => {
    await using broker = await BrokerProcess.start()
    await using mq = await connect(broker.url)
    const queue = mq.queue('q')
    const ran = [await queue.add('ran'), await queue.add('ran early', { delayMs: HOUR_MS })]
    const child = await queue.add('queued', { kind: 'k', tenant: 't', priority: 3 })
    await queue.add('delayed', { kind: 'k', delayMs: HOUR_MS })
    await queue.add('blocked', { after: [child] })
    const input = await exportOf(broker)
    await ran[1]!.runNow()
    const worker = queue.work((job) => (job.id === child.id ? job.postpone(HOUR_MS) : undefined))
    for (const job of ran) await job.result()
    await reaches(child, { state: 'delayed' })
    await worker.close()
    if (loss !== 'remove') expect(await gomqctl(broker, ['queues', loss, 'q'])).toMatchObject({ code: 0 })
    if (loss === 'delete') await expect.poll(async () => (await queue.page()).total).toBe(0)
    else
      for (const state of ['blocked', 'delayed', 'done', 'cancelled'] as const) await queue.remove({ states: [state] })
    const { code, stderr } = await gomqctl(broker, ['log', 'import'], { input })
    expect([code, stderr]).toEqual([0, expect.stringContaining('jobs left out: 2; they came from this log, and have')])
    expect(await valuesOf(queue.jobs())).toEqual(['queued', 'delayed', 'blocked'])
  },
)

test('a job that has run since its export returns only if the user asks', async () => {
  await using broker = await BrokerProcess.start()
  await using mq = await connect(broker.url)
  const queue = mq.queue('shop/charges')
  const job = await queue.add('charge')
  const [wide, named] = [await exportOf(broker, '-t', 'shop/#'), await exportOf(broker, '-t', queue.name)]
  const worker = queue.work(() => {})
  await job.result()
  await worker.close()
  const ended = await exportOf(broker)
  await job.remove()
  const old = { ...JSON.parse(wide), notInto: undefined }
  for (const [input, args, added] of [
    [wide, ['-t', 'shop/+'], 0],
    [JSON.stringify(old), [], 0],
    [JSON.stringify({ ...old, timestamp: old.timestamp - 1 }), [], 1],
    [wide, ['-t', queue.name], 0],
    [named, [], 0],
    // Release 0.13.0 exported a named queue like this.
    [JSON.stringify({ ...old, notInto: [] }), [], 0],
    [named, ['--all-jobs'], 1],
    [ended.replace('"done"', '"queued"'), [], 1],
  ] as const) {
    const { code, stderr } = await gomqctl(broker, ['log', 'import', ...args], { input })
    expect([code, stderr.includes('jobs left out: 1; they')]).toEqual([0, added === 0])
    expect(await queue.remove({ states: ['queued'] })).toBe(added)
  }
})

test('an import fails if it leaves out a job whose end the user may not see', async () => {
  await using broker = await BrokerProcess.start()
  await using mq = await connect(broker.url)
  await mq.queue('q').add('kept')
  const lost = await mq.queue('q').add('lost')
  const input = await exportOf(broker)
  await lost.remove()
  const password = 'a long password'
  await admin(broker.url).users.add('root', { password, administer: ['#'] })
  await admin(broker.url, { username: 'root', password }).users.add('sender', { password, publish: ['q'] })
  const env = { GOMQ_USERNAME: 'sender', GOMQ_PASSWORD: password }
  const { code, stderr } = await gomqctl(broker, ['log', 'import'], { input, env })
  expect([code, stderr]).toEqual([65, expect.stringContaining('jobs left out: 1; they came from this log, and may')])
})

test.for([1, 3])('an imported job waits for the newer children of its suspension number %i', async (last) => {
  await using source = await BrokerProcess.start()
  await using target = await BrokerProcess.start()
  await using from = await connect(source.url)
  await using to = await connect(target.url)
  const [documents, parts] = [from.queue('documents'), from.queue('parts')]
  const job = await documents.add('document')
  const chapter = await parts.add('chapter', { after: [await parts.add('page')] })
  let runs = 0
  documents.work((own) => own.suspend({ after: ++runs === last ? [chapter] : [] }))
  await reaches(job, { state: 'blocked' })
  expect(await gomqctl(target, ['log', 'import'], { input: await exportOf(source) })).toMatchObject({ code: 0 })
  for (const name of ['documents', 'parts']) to.queue(name).work(async (own) => [own.value, ...(await resultsOf(own))])
  expect(await to.queue('documents').job(job.id).result()).toEqual(['document', ['chapter', ['page']]])
})

/** Exports three turns of a conversation, of which the first waits for an approval. */
async function exportOfTurns(lock: QueueJobOptions, checkpoint?: string) {
  await using source = await BrokerProcess.start()
  await using mq = await connect(source.url)
  const turns = mq.queue('turns')
  const approval = await mq.queue('approvals').add(null, { delayMs: HOUR_MS })
  turns.work((job) => job.suspend({ after: [approval], checkpoint, exclusive: true }))
  await reaches(await turns.add(1, { ...lock, ttlMs: HOUR_MS }), { state: 'blocked' })
  for (const turn of [2, 3]) await turns.add(turn, lock)
  await turns.add(0, { delayMs: HOUR_MS })
  return { input: await exportOf(source), approval: approval.id }
}

test.for([
  ['key', undefined, [1, 2, 3]],
  ['key', 'asked', [1, 2, 3]],
  // The third turn is a duplicate of the second.
  ['name', undefined, [1, 2]],
] as const)('an imported exclusive job keeps its %s; checkpoint: %s', async ([kept, checkpoint, order]) => {
  const lock: QueueJobOptions = kept === 'key' ? { key: 'ann' } : { unique: 'ann', uniqueWhile: 'waiting' }
  const { input, approval } = await exportOfTurns(lock, checkpoint)
  expect(input, 'a job that has suspended does not expire').not.toMatch(/expiresAt|ttlMs/)
  await using target = await BrokerProcess.start()
  await using mq = await connect(target.url)
  const [turns, ran] = [mq.queue<number>('turns'), [] as number[]]
  await turns.work((job) => void ran.push(job.value)).ready
  expect(await gomqctl(target, ['log', 'import'], { input })).toMatchObject({ code: 0 })
  await (await turns.add(0)).result()
  await mq.queue('approvals').job(approval).complete()
  await expect.poll(() => ran.filter(Boolean)).toEqual(order)
})

test('the jobs behind an exclusive one keep their order, whatever else waits for them or holds them up', async () => {
  await using source = await BrokerProcess.start()
  await using mq = await connect(source.url)
  const [turns, reports] = [mq.queue('turns'), mq.queue('reports')]
  const named = { unique: 'ann', uniqueWhile: 'waiting' } as const
  const report = await reports.add('report')
  const approval = await mq.queue('approvals').add('approval', { delayMs: HOUR_MS })
  const worker = turns.work((job) => job.suspend({ after: [approval], exclusive: true }))
  await reaches(await turns.add('first', named), { state: 'blocked' })
  await worker.close()
  await turns.add('second', { ...named, key: 'k' })
  await turns.add('third', { key: 'k' })
  reports.work((job) => job.suspend({ children: [{ queue: 'turns', value: 'fourth', key: 'k' }] }))
  await reaches(report, { state: 'blocked' })
  const lines = (await exportOf(source)).trim().split('\n')
  expect(lines.map((line) => JSON.parse(line).value).join(' ')).toBe('approval first second third fourth report')
})

test('the export of a stopped broker has the last value of each job', async () => {
  await using broker = await BrokerProcess.start()
  const mq = await connect(broker.url)
  const queue = mq.queue<string>('imports')
  await queue.addAll(['a', 'b', 'c'].map((value) => ({ value })))
  queue.work(async (job) => {
    for (const page of job.value === 'b' ? [] : [1, 2]) await job.update({ value: job.value + page })
    await job.postpone(HOUR_MS)
  })
  await expect.poll(() => queue.counts()).toMatchObject({ delayed: 3 })
  await mq.close()
  await broker.stop()
  const { code, stdout } = await gomqctl(broker, ['log', 'export', broker.dataDirectory, '-t', 'imports'])
  expect([code, stdout.match(/"[abc]\d*"/g)]).toEqual([0, ['"a12"', '"b"', '"c12"']])
})

test('imported jobs go on from their checkpoints, also beside others and behind a child', async () => {
  await using source = await BrokerProcess.start()
  await using mq = await connect(source.url)
  const approval = await mq.queue('approvals').add(null, { delayMs: HOUR_MS })
  mq.queue<string>('q').work(async (job) => {
    if (job.value === 'suspended') return job.suspend({ after: [approval], checkpoint: 'asked' })
    if (job.value !== 'plain') await job.saveCheckpoint({ of: job.value, bytes: Uint8Array.of(0xff) })
    await job.postpone(HOUR_MS)
  })
  const jobs = await mq.queue('q').addAll(['first', 'plain', 'second', 'suspended'].map((value) => ({ value })))
  await expect.poll(() => mq.queue('q').counts()).toMatchObject({ delayed: 3, blocked: 1 })
  await mq.queue('q').pause()
  await jobs[0]!.runNow()

  await using target = await BrokerProcess.start()
  await using other = await connect(target.url)
  await other.queue('q').work(({ checkpoint }) => checkpoint ?? 'none').ready
  expect(await gomqctl(target, ['log', 'import'], { input: await exportOf(source) })).toMatchObject({ code: 0 })
  const imported = jobs.map(({ id }) => other.queue('q').job(id))
  for (const job of imported.slice(1, 3)) await job.runNow()
  await other.queue('approvals').job(approval.id).complete()
  const saved = (of: string) => ({ of, bytes: expect.objectContaining({ 0: 0xff }) })
  expect(await Promise.all(imported.map((job) => job.result()))).toEqual([
    saved('first'),
    'none',
    saved('second'),
    'asked',
  ])
})

test('imported jobs repeat no step, also in the middle of a call or a sleep', async () => {
  await using source = await BrokerProcess.start()
  await using from = await connect(source.url)
  const ran: string[] = []
  const work = (mq: GomqClient) => {
    const parts = mq.queue<string, string>('parts', { maxAttempts: 1 })
    parts.work(({ value }) => (ran.push(value) && value === 'bad' ? Promise.reject(new Error('no')) : value))
    return mq.queue<string>('q').work(async (job) => {
      const loaded = await job.step('load', () => ran.push('load') && 'loaded')
      const caught = await job.call('try', parts.prepare('bad')).catch(({ code }) => code)
      if (job.value === 'sleeps') await job.sleep('rest', HOUR_MS)
      const delayMs = job.value === 'calls' ? HOUR_MS : 0
      return [loaded, caught, await job.call('both', [parts.prepare('a'), parts.prepare('b', { delayMs })])]
    })
  }
  work(from)
  const [sleeps, calls] = await from.queue('q').addAll([{ value: 'sleeps' }, { value: 'calls' }])
  await reaches(sleeps!, { state: 'delayed' })
  await expect.poll(() => from.queue('parts').counts()).toMatchObject({ done: 1, delayed: 1 })
  const [, late] = (await calls!.steps()).at(-1)!.children

  await using target = await BrokerProcess.start()
  await using to = await connect(target.url)
  ran.length = 0
  await work(to).ready
  expect(await gomqctl(target, ['log', 'import'], { input: await exportOf(source) })).toMatchObject({ code: 0 })
  const [sleeper, caller] = [to.queue('q').job(sleeps!.id), to.queue('q').job(calls!.id)]
  expect(await sleeper.status()).toMatchObject({ state: 'delayed', at: (await sleeps!.status()).at })
  expect((await caller.steps()).at(-1), 'it shows no result of a child').toMatchObject({
    result: undefined,
    children: [late],
  })
  await to.queue('parts').job(late!).runNow()
  const result = ['loaded', 'JOB_DEAD', ['a', 'b']]
  expect([await caller.result(), ran]).toEqual([result, ['b']])
  await sleeper.runNow()
  expect([await sleeper.result(), ran]).toEqual([result, ['b', 'a', 'b']])
})

test('an import leaves out a job whose steps are too large, and says so', async () => {
  await using source = await BrokerProcess.start()
  await using from = await connect(source.url)
  from.queue<number>('q').work(async (job) => {
    for (let i = 0; i < job.value; i++) await job.step(`part ${i}`, () => 'x'.repeat(2 ** 20))
    await job.sleep('rest', HOUR_MS)
  })
  const jobs = await from.queue('q').addAll([3, 20, 3].map((value) => ({ value })))
  await expect.poll(() => from.queue('q').counts()).toMatchObject({ delayed: 3 })
  await using target = await BrokerProcess.start()
  await using to = await connect(target.url)
  const { code, stderr } = await gomqctl(target, ['log', 'import'], { input: await exportOf(source) })
  expect([code, stderr]).toEqual([65, expect.stringContaining(`${jobs[1]!.id} is left out, because its steps`)])
  expect(await to.queue('q').counts()).toMatchObject({ delayed: 2 })
})

test('jobs show lists the steps of a job, and jobs retry starts from one', async () => {
  await using broker = await BrokerProcess.start()
  await using mq = await connect(broker.url)
  const job = await mq.queue('q').add(1)
  const worker = mq.queue('q').work(async (own) => {
    await own.step('load', () => 'x'.repeat(1_000))
    await own.sleep('rest\x1b[2J', 1)
    await own.fail()
  })
  await reaches(job, { state: 'dead' })
  await worker.close()
  const { stdout } = await gomqctl(broker, ['jobs', 'show', job.id])
  expect(stdout).toMatch(/steps: 2\n.* "load": took \d+ms, result: "x{199}…\n.* "rest.u001b.2J": a sleep of \dms\n/)
  expect(await gomqctl(broker, ['jobs', 'retry', job.id, '--from-step', 'rest\x1b[2J'])).toMatchObject({ code: 0 })
  const { steps } = JSON.parse((await gomqctl(broker, ['jobs', 'show', job.id, '--json'])).stdout)
  expect(steps).toMatchObject([{ name: 'load', result: 'x'.repeat(1_000) }])
})

test.for([0, HOUR_MS])('an import leaves out a job that a caller has completed; delay: %i', async (delayMs) => {
  await using broker = await BrokerProcess.start()
  await using mq = await connect(broker.url)
  const approvals = mq.queue('approvals', { keep: { done: { count: 0 } } })
  const job = await approvals.add('refund', { delayMs })
  const input = await exportOf(broker)
  await job.complete('approved')
  await expect.poll(() => job.status().catch(({ code }) => code)).toBe('NO_SUCH_JOB')
  const { code, stderr } = await gomqctl(broker, ['log', 'import'], { input })
  expect([code, stderr]).toEqual([0, expect.stringContaining('have finished since')])
  expect(await approvals.counts()).toMatchObject({ queued: 0, delayed: 0 })
})

test('an import creates the schedules that the broker lacks, with the runs that are left', async () => {
  await using source = await BrokerProcess.start()
  await using mq = await connect(source.url)
  const yearly = { cron: '0 9 1 1 *', timeZone: 'Europe/Berlin', skipWhileOpen: true }
  const options = { kind: 'mail', priority: 3, key: 'ann', headers: { trace: 't' }, ttlMs: HOUR_MS }
  await mq.queue('reminders').schedule('ann', yearly, { to: 'ann' }, options)
  await mq.queue('reminders').schedule('known', yearly, 'old')
  await mq.schedule('pulse', { everyMs: HOUR_MS, startAt: Date.now(), maxRuns: 3 }, 'pulse', 'beat')
  const spread = { everyMs: HOUR_MS, spreadMs: HOUR_MS, startAt: Date.UTC(2100, 0) }
  await mq.schedule('paused', spread, 'pulse')
  await mq.schedules.pause('paused')
  await mq.schedule('ended', { everyMs: HOUR_MS, startAt: Date.now(), maxRuns: 1 }, 'pulse')
  const counts = async () => (await mq.schedules.list()).map(({ runCount }) => runCount)
  await expect.poll(counts).toEqual([1, undefined, 1, undefined, undefined])

  await using target = await BrokerProcess.start()
  await using other = await connect(target.url)
  await other.queue('reminders').schedule('known', yearly, 'new')
  const { code, stderr } = await gomqctl(target, ['log', 'import'], { input: await exportOf(source) })
  expect([code, stderr]).toEqual([0, expect.stringContaining('schedules created: 3')])
  const [, , pulse, ann] = await mq.schedules.list()
  expect(await other.schedules.list()).toMatchObject([
    { name: 'paused', isPaused: true, settings: spread },
    { name: 'pulse', nextRun: pulse!.nextRun, settings: { maxRuns: 2 }, runCount: 0 },
    { name: 'reminders#ann', topic: ann!.topic, settings: ann!.settings, nextRun: ann!.nextRun },
    { name: 'reminders#known' },
  ])
  const seen: unknown[] = []
  other.queue('reminders').work(({ value, key, headers }) => void seen.push([value, key, headers?.['trace']]))
  for (const name of ['ann', 'known']) await other.queue('reminders').schedules.run(name)
  await expect
    .poll(() => seen)
    .toEqual([
      [{ to: 'ann' }, 'ann', 't'],
      ['new', null, undefined],
    ])
})

test('a restored backup has the checkpoint of a job', async () => {
  await using source = await BrokerProcess.start()
  await using mq = await connect(source.url)
  mq.queue('q').work((job) => job.saveCheckpoint(230).then(() => job.postpone(HOUR_MS)))
  const job = await mq.queue('q').add(1)
  await reaches(job, { state: 'delayed' })
  const [backup, dataDirectory] = [join(temporaryDirectory(), 'backup'), join(temporaryDirectory(), 'restored')]
  await gomqctl(source, ['log', 'backup', source.dataDirectory, backup])
  await gomqctl(source, ['log', 'restore', backup, dataDirectory])
  await using target = await BrokerProcess.start({ dataDirectory })
  await using other = await connect(target.url)
  other.queue('q').work(({ checkpoint }) => checkpoint)
  const restored = other.queue('q').job(job.id)
  await restored.runNow()
  expect(await restored.result()).toBe(230)
})

test('an import names a file that is missing, before it connects', async () => {
  const result = await gomqctl({ tcp: '127.0.0.1:1' }, ['log', 'import', 'missing.jsonl'])
  expect(result).toMatchObject({ code: 74, stderr: expect.stringMatching(/^gomqctl: ENOENT.*missing\.jsonl'\n$/) })
})
