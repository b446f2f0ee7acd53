import { hostname } from 'node:os'
import { connect } from '@gomq/client'
import { admin } from '@gomq/client/admin'
import { expect, test } from 'vitest'
import { gomqctl, gomqctlProcess } from '../support/clients/gomqctl.js'
import { BrokerProcess } from '../support/processes/broker-process.js'
import { sharedBroker } from '../support/processes/shared-broker.js'

const broker = sharedBroker()

const run = (line: string) => gomqctl(broker, line.split(' '))

test('a job shows the host, process, stack and causes of each attempt, also after a restart', async () => {
  await using mq = await connect(broker.url)
  const queue = mq.queue('hooks', { retry: { delaysMs: [0] } })
  const worker = queue.work(function callHook({ attempt }) {
    if (attempt < 3) throw new TypeError('fetch failed', { cause: new Error(`reason ${attempt}`) })
  })
  const job = await queue.add(1)
  await job.result()
  await worker.close()
  await broker.restart()
  expect(await job.get()).toMatchObject({ host: hostname(), pid: process.pid })
  const started = (n: number) => `attempt ${n} started \\S+: ${hostname()}, pid ${process.pid}\n`
  const failed = (n: number) => `${started(n)}.*callHook.*caused by Error: reason ${n}.*`
  const { stdout } = await run(`jobs show ${job.id}`)
  expect(stdout).toMatch(new RegExp(`${failed(1)}${failed(2)}${started(3)}  attempt 3 finished`, 's'))
})

test('a worker over HTTP keeps its process over a restart', async () => {
  const post = async (route: string, body: object) => {
    const request = { method: 'POST', headers: { 'content-type': 'application/json' }, body: JSON.stringify(body) }
    const answer = await fetch(`${broker.httpUrl}/v1/groups/${route}`, request)
    return ((await answer.json()) as { items: { id: string; receipt: string }[] }).items[0]!
  }
  await run('jobs add --queue taken x')
  const { id, receipt } = await post('take', { queue: 'taken', host: 'py', pid: 7, waitMs: 10_000 })
  await broker.restart()
  await post('settle', { items: [{ receipt, outcome: 'done' }] })
  expect(JSON.parse((await run(`jobs show ${id} --json`)).stdout)).toMatchObject({ state: 'done', host: 'py', pid: 7 })
})

test('a schedule with --queue adds jobs, and one with the name of a queue as its topic warns', async () => {
  await using mq = await connect(broker.url)
  const { stderr } = await run('schedules set nightly --queue reports #1 --kind k --every 1h --skip-while-open reports')
  expect(stderr).toMatch(/reports#nightly: it runs next at \S+\n$/)
  await run('schedules run nightly --queue reports')
  expect((await mq.queue('reports').jobs().next()).value).toMatchObject({ value: '#1', kind: 'k' })
  expect(await mq.queue('reports').schedules.list()).toMatchObject([{ name: 'nightly' }])
  expect((await run('schedules set both topic text --queue reports --every 1h')).code).toBe(64)

  expect((await run('schedules set wrong reports --every 1h')).stderr).toMatch('adds no job')
  expect((await run('schedules')).stderr).toMatch(/wrong: .*adds no job/)
  await admin(mq).groups.set('readers', { filters: ['reports'] })
  expect((await run('schedules')).stderr).toBe('')
})

test('queues delete counts with --dry-run, and asks on a terminal', async () => {
  await run('jobs add --queue old --delay 1h x')
  expect((await run('queues delete old --dry-run')).stderr).toMatch('with 1 unfinished job and 0 dead would be removed')
  const env = { NODE_OPTIONS: '--import=data:text/javascript,process.stdin.isTTY=true' }
  const answer = (input: string) =>
    gomqctlProcess(broker, ['queues', 'delete', 'old'], { isTerminal: true, input, env })
  expect(await answer('\n')).toMatchObject({ code: 130, stderr: expect.stringContaining('1 unfinished job') })
  expect((await answer('y\n')).code).toBe(0)
  expect((await run('queues delete old --dry-run')).code).toBe(65)
})

test.each([
  ['with --json', ['stdin', 'stdout', 'stderr'], ['--json']],
  ['if a script reads its output', ['stdin', 'stderr'], []],
])('queues delete does not ask %s', async (_, terminals, options) => {
  await run('jobs add --queue scripted x')
  const preload = terminals.map((name) => `process.${name}.isTTY=true`).join(';')
  const env = { NODE_OPTIONS: `--import=data:text/javascript,${preload}` }
  expect(await gomqctlProcess(broker, ['queues', 'delete', 'scripted', ...options], { env })).toMatchObject({
    code: 0,
    stderr: expect.stringMatching(/^the queue scripted is removed/),
  })
})

test('the audit line of a change names queue, filter and count', async () => {
  await using mq = await connect(broker.url)
  const [first] = await mq.queue('payouts').addAll(['a', 'b', 'b', 'c'].map((kind) => ({ value: 1, kind })))
  await run(`jobs remove ${first!.id}`)
  await run('jobs remove --queue payouts --state queued --kind b')
  await run('queues delete payouts')
  const lines = () => broker.stderr.split('\n').filter((line) => line.includes('"queue":"payouts"'))
  await expect
    .poll(() => lines().map((line) => JSON.parse(line)))
    .toMatchObject([
      { filter: { id: first!.id }, count: 1 },
      { filter: { states: 'queued', kind: 'b' }, count: 2 },
      { request: expect.stringContaining('DELETE'), count: 1 },
    ])
})

test('so does that of a program, once there are users', async () => {
  await using own = await BrokerProcess.start()
  const [password, all] = ['a long password', ['#']]
  const body = JSON.stringify({ name: 'root', password, publish: all, subscribe: all, administer: all })
  await fetch(`${own.httpUrl}/v1/users`, { method: 'POST', headers: { 'content-type': 'application/json' }, body })
  await using mq = await connect(own.url, { username: 'root', password })
  await mq.queue('payouts').addAll([{ value: 1 }, { value: 2 }])
  await mq.queue('payouts').remove({ states: ['queued'] })
  await expect.poll(() => own.stderr).toMatch('"queue":"payouts","filter":{"states":"queued"},"count":2')
})
