import { connect, type GomqClient } from '@gomq/client'
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { gomqctl } from '../../support/clients/gomqctl.js'
import { sharedBroker } from '../../support/processes/shared-broker.js'

const broker = sharedBroker()
let mq: GomqClient

beforeAll(async () => {
  mq = await connect(broker.url, { clientId: 'shop' })
})
afterAll(() => mq.close({ timeoutMs: 0 }))

/** Runs a command that must succeed. */
async function run(line: string): Promise<{ out: string; err: string; rows: string[][] }> {
  const { code, stdout, stderr } = await gomqctl(broker, line.split(' '))
  expect(code, stderr).toBe(0)
  const lines = stdout.split('\n').filter(Boolean)
  return { out: stdout, err: stderr, rows: lines.map((each) => each.split('\t')) }
}

/** A queue whose one worker is busy. Three jobs are dead, one runs, three are queued and one is delayed. */
async function busyQueue(name: string) {
  const queue = mq.queue<{ order: number }>(name, { maxAttempts: 1 })
  const add = async (order: number, options = {}) => (await queue.add({ order }, options)).id
  const dead = [await add(1, { kind: 'invoice' }), await add(2, { kind: 'invoice' }), await add(3, { kind: 'welcome' })]
  const running = await add(4)
  queue.work(async (job) => {
    if (job.kind !== undefined) throw new Error(job.kind === 'invoice' ? 'no paper' : 'no such address')
    job.progress(40)
    await new Promise((resolve) => job.signal.addEventListener('abort', resolve))
  })
  for await (const { progress } of queue.job(running).watch()) if (progress === 40) break
  await Promise.allSettled(dead.map((id) => queue.job(id).result()))
  await queue.pause()
  const queued = [await add(5), await add(6, { unique: `${name}-6` }), await add(7)]
  return { queue, add, dead, running, queued, delayed: await add(8, { delayMs: 3_600_000 }) }
}

describe('one command', () => {
  let jobs: Awaited<ReturnType<typeof busyQueue>>
  beforeAll(async () => {
    jobs = await busyQueue('mail')
  })

  test('reports how many jobs wait', async () => {
    expect((await run('queues')).rows).toContainEqual('mail 1 1 0 3 1 0 0 3 0 paused'.split(' '))
  })

  test('reports which is the oldest', async () => {
    const { rows } = await run('jobs list --queue mail --state queued -n 1')
    expect(rows.map(([id, , , , added]) => [id, Date.parse(added!) > 0])).toEqual([[jobs.queued[0], true]])
  })

  test('tells what fails, and why', async () => {
    const { rows } = await run('jobs list --queue mail --state dead,retrying')
    expect(rows.map((row) => `${row[2]}: ${row[7]}`)).toEqual([
      'invoice: Error: no paper',
      'invoice: Error: no paper',
      'welcome: Error: no such address',
    ])
    expect((await run('jobs list --queue mail --error address')).rows.map(([id]) => id)).toEqual([jobs.dead[2]])
    const ofKind = await gomqctl(broker, ['jobs', 'list', '--queue', 'mail', '--error-kind', 'Error: no such address'])
    expect(ofKind.stdout.match(/^\w+/gm)).toEqual([jobs.dead[2]])
  })

  test('tells what runs, and since when', async () => {
    const { rows } = await run('jobs list --queue mail --state inWork')
    expect(rows.map((row) => [row[0], Date.parse(row[9]!) > 0, row[10]])).toEqual([[jobs.running, true, '40']])
  })

  test('tells where the job of an order is', async () => {
    const id = await (await busyQueue('orders')).add(4711)
    const found = async (text: string) => (await run(`search ${text} --job-ids`)).rows.map((row) => row.slice(-3))
    // The digits may also be a part of the id of another job.
    expect(await found('4711')).toContainEqual(['{"order":4711}', id, 'queued'])
    expect(await found('mail-6')).toEqual([['{"order":6}', jobs.queued[1], 'queued']])
    expect(await found(jobs.running)).toEqual([['{"order":4}', jobs.running, 'inWork']])
  })

  test('retries the dead jobs of one kind', async () => {
    const { queue } = await busyQueue('bills')
    expect((await run('jobs retry --queue bills --kind invoice --dry-run')).err).toMatch(
      '2 dead jobs of the queue bills would be queued',
    )
    expect((await run('jobs retry --queue bills --kind invoice')).err).toMatch(
      '2 dead jobs of the queue bills are queued',
    )
    expect(await queue.counts()).toMatchObject({ dead: 1, queued: 5 })
  })

  test('runs a delayed job', async () => {
    const { queue, delayed } = await busyQueue('digests')
    expect((await gomqctl(broker, ['jobs', 'retry', delayed])).stderr).toMatch("'gomqctl jobs run' ends its wait")
    await run(`jobs run ${delayed}`)
    expect(await queue.counts()).toMatchObject({ delayed: 0, queued: 4 })
  })

  test('removes only the queued jobs', async () => {
    const { queue } = await busyQueue('exports')
    expect((await run('jobs remove --queue exports --state queued')).err).toMatch(
      '3 queued jobs of the queue exports are removed',
    )
    expect(await queue.counts()).toMatchObject({ queued: 0, delayed: 1, inWork: 1, dead: 3 })
  })

  test('says what a purge would take', async () => {
    expect((await run('groups purge $queues/mail --dry-run')).err).toMatch(
      /1 delayed job .*\n3 queued jobs .*\n1 running job of the queue mail would be cancelled/,
    )
  })
})

test('a change of named jobs says how far it has come before it failed', async () => {
  const { queue, dead, running } = await busyQueue('partly')
  const { code, stderr } = await gomqctl(broker, ['jobs', 'retry', dead[0]!, dead[0]!, running, dead[1]!])
  expect(code).not.toBe(0)
  expect(stderr).toMatch(`1 job is queued again; the command has stopped at "${running}"`)
  expect(await queue.counts()).toMatchObject({ dead: 2 })
})

test('a job shows its value, its attempts, who has cancelled it, and its open children first', async () => {
  const { queue, add, dead, running, queued } = await busyQueue('books')
  await queue.job(queued[0]!).cancel()
  expect((await run(`jobs show ${queued[0]}`)).out).toMatch(/value: \{"order":5\}.*cancelled by: client shop at /s)
  expect((await run(`jobs show ${dead[0]}`)).out).toMatch(/duration: .*attempt 1 failed .*: Error: no paper/s)
  const parent = await add(9, { after: [...dead, running].map((id) => queue.job(id)), onChildFailure: 'run' })
  expect((await run(`jobs show ${parent}`)).out).toMatch(`children: 1 in progress, 3 dead\n    ${running} in progress`)
  expect((await run(`jobs list --parent ${parent}`)).rows.map(([id]) => id)).toEqual([running, ...dead])
})

test('the retry of one parent says which children it takes along', async () => {
  const { queue, dead } = await busyQueue('scans')
  const parent = await mq.queue('albums').add(1, { after: dead.map((id) => queue.job(id)) })
  await parent.result().catch(() => {})
  expect((await run(`jobs retry ${parent.id} --dry-run`)).err).toContain('3 dead jobs of the queue scans would be')
  expect((await run(`jobs retry ${parent.id}`)).err).toContain('3 dead jobs of the queue scans are queued')
})

test('the lists of messages print the id of a job, and commands take it in place of an offset', async () => {
  const group = mq.group('reports')
  const worker = mq.worker('reports', { group: 'reports', maxAttempts: 1 }, (job) => job.fail('no data'))
  await worker.ready
  const dead = await group.add('reports', 1)
  await dead.result().catch(() => {})
  await worker.close()
  const [queued, delayed] = [await group.add('reports', 2), await group.add('reports', 3, { delayMs: 3_600_000 })]
  const lastCells = async (line: string) => (await run(`${line} --job-ids`)).rows.map((row) => row.at(-1))
  expect(await lastCells('groups dead reports')).toEqual([dead.id])
  expect(await lastCells('delayed list reports')).toEqual([delayed.id])
  expect(await lastCells('list reports')).toEqual([dead.id, queued.id])
  for (const [line, { id }] of [
    ['list reports', queued],
    ['search 2 -t reports', queued],
    ['delayed list reports', delayed],
    ['groups dead reports', dead],
  ] as const) {
    expect((await run(`${line} --json`)).out, line).toMatch(id)
    expect((await gomqctl(broker, line.split(' '), { isTerminal: true })).stdout, line).toMatch(id)
  }
  expect((await run(`sub reports --from ${queued.id} -n 1`)).out).toBe('2\n')
  expect((await run(`search --offset ${queued.id} --job-ids`)).out).toMatch(queued.id)
  expect((await run(`why reports ${dead.id}`)).out).toMatch('group reports: dead letter')
  expect((await run(`groups redrive reports ${dead.id}`)).err).toMatch('1 dead letter of the group reports is queued')
  await run(`groups cancel reports ${queued.id}`)
  await run(`delayed cancel reports ${delayed.id}`)
  for (const { id } of [queued, delayed]) expect((await run(`jobs show ${id}`)).out).toMatch('cancelled by: ')
  const secret = await mq.queue('secrets').add(1)
  expect((await run(`topics erase --queue secrets ${secret.id}`)).err).toMatch(
    '1 queued job of the queue secrets is erased',
  )
  expect((await gomqctl(broker, ['groups', 'retry', 'reports', '0'.repeat(24)])).stderr).toMatch('no job has the id')
})

test('jobs are listed and cancelled by payload in all queues, but only on request', async () => {
  const ids = [(await mq.queue('east').add('initech')).id, (await mq.queue('west').add('initech')).id]
  await mq.queue('west').add('globex')
  const line = 'jobs cancel --state queued --payload initech'
  for (const wrong of [line, `${line} ${ids[0]}`, `${line} --all-queues --topic east`, `jobs run ${ids[0]} --dry-run`])
    expect((await gomqctl(broker, wrong.split(' '))).code, wrong).toBe(64)
  expect((await run(`${line} --all-queues --dry-run`)).err).toMatch(
    /^nothing is changed; (1 queued job of the queue (east|west) would be cancelled\n){2}$/,
  )
  expect((await run(`${line} --all-queues`)).err).toMatch(/^(1 queued job of the queue (east|west) is cancelled\n){2}$/)
  expect((await run('jobs list --payload initech')).rows.map((row) => row.slice(0, 2))).toEqual(
    ids.map((id) => [id, 'cancelled']),
  )
  expect((await gomqctl(broker, ['jobs', 'list', '--payload', 'globex'], { isTerminal: true })).stdout).toMatch(
    /QUEUE.*west/s,
  )
})
