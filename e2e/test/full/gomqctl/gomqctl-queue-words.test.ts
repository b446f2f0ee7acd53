import { execFileSync, spawn } from 'node:child_process'
import { once } from 'node:events'
import { mkdtempSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { connect, type GomqClient } from '@gomq/client'
import { JOB_WAIT_REASONS, shellWord, stateWord } from '@gomq/protocol'
import { afterAll, beforeAll, expect, test } from 'vitest'
import { gomqctl } from '../../support/clients/gomqctl.js'
import { reaches } from '../../support/clients/job-world.js'
import { until } from '../../support/until.js'

const BROKER = new URL('../../../../apps/broker/', import.meta.url)
const PLUMBING = /\$queues|(?<!\/)\bgroup|consumer|dead.letter|in ?work\b|mqtt errors/i
const QUEUE = 'shop/welcome-emails'
const HOUR_MS = 3_600_000
const STATES = ['done', 'dead', 'retrying', 'inWork', 'queued', 'delayed'] as const

const directory = mkdtempSync(join(tmpdir(), 'gomq-words-'))
const ids: Record<string, string> = {}
let broker: ReturnType<typeof startOnTerminal>
let mq: GomqClient

/** Starts a broker under a pseudo-terminal. */
function startOnTerminal() {
  const words = [process.execPath, fileURLToPath(new URL('bin/gomq.js', BROKER)), '--data-dir', directory]
  const line = `exec ${words.map(shellWord).join(' ')} --tcp 127.0.0.1:0 --http 127.0.0.1:0 --mqtt off --connections-max 50`
  const child = spawn('script', ['-qec', line, '/dev/null'], { env: { PATH: process.env['PATH'] } })
  const started = { child, screen: '', ended: once(child, 'close') }
  child.stdout.on('data', (chunk) => (started.screen += String(chunk).replaceAll('\r', '')))
  return started
}

const addressOf = (name: string) => new RegExp(` ${name}=(\\S+)`).exec(broker.screen)![1]!

/** Runs a command line as a shell reads it, on a terminal of 80 columns. */
function typed(line: string) {
  const words = execFileSync('sh', ['-c', `printf '%s\\0' ${line}`], { encoding: 'utf8' }).split('\0')
  return gomqctl({ tcp: addressOf('tcp') }, words.slice(0, -1), { isTerminal: true, columns: 80 })
}

beforeAll(async () => {
  broker = startOnTerminal()
  await until('the broker is ready', async () => /gomq ready .*\n/.test(broker.screen))
  mq = await connect(`gomq://${addressOf('tcp')}`)
  const queue = mq.queue(QUEUE, { tenants: { inWorkMax: 1 }, retry: { delaysMs: [HOUR_MS] }, ackTimeoutMs: HOUR_MS })
  queue.work((job) => {
    if (job.value === 'ann dead') return job.fail('no such address')
    if (job.value === 'ann retrying') return job.nack({ reason: 'try: gomqctl nothing' })
    return job.value === 'ann done' ? 'sent' : new Promise(() => {})
  })
  for (const state of STATES) {
    const job = await queue.add(`ann ${stateWord(state)}`, {
      tenant: 'acme',
      ...(state === 'delayed' && { delayMs: HOUR_MS }),
    })
    await until(`the job is ${state}`, async () => (await job.status()).state === state)
    ids[state] = job.id
  }
  await queue.schedule('yearly', { cron: '0 2 1 1 *', timeZone: 'Europe/Berlin' }, 'x')
})

afterAll(async () => {
  await mq?.close({ timeoutMs: 1 }).catch(() => {})
  broker.child.stdin.write('\x03')
  await broker.ended
  rmSync(directory, { recursive: true })
})

test('the first screen has no log line, and its commands work', async () => {
  expect(broker.screen).toMatch(new RegExp(`^\n  GoMQ .*\n\n  Console  http://${addressOf('http')}\n`))
  const lines = broker.screen.match(/(?<=npx gomqctl ).*/g)!
  for (const line of lines) expect(await typed(line)).toMatchObject({ code: 0 })
})

test('a failed start is printed once', async () => {
  const second = startOnTerminal()
  expect((await second.ended)[0]).not.toBe(0)
  expect(second.screen).toMatch(/^gomq: the data directory .*\n$/)
})

test.each(['queues', 'groups', 'schedules', 'search ann', `queues tenants ${QUEUE}`, `jobs list --queue ${QUEUE}`])(
  '%s is one table within 80 columns',
  async (line) => {
    const { stdout } = await typed(line)
    expect(stdout).toMatch(/^[A-Z ]{20,80}\n(.{1,80}\n)+$/)
    expect(stdout).not.toMatch(PLUMBING)
  },
)

test('queues counts the jobs of every state, by a word that gomqctl and HTTP accept', async () => {
  const { stdout } = await typed('queues')
  for (const state of STATES) {
    const word = state === 'inWork' ? 'running' : state
    expect(stdout).toContain(`1 ${word}`)
    expect((await typed(`jobs list --queue ${QUEUE} --state ${word.toUpperCase()}`)).stdout).toContain(ids[state])
    const answer = await fetch(`http://${addressOf('http')}/v1/jobs/list?queue=${QUEUE}&states=${word}`)
    expect(await answer.json()).toMatchObject({ items: [{ id: ids[state] }] })
  }
})

test('queues set accepts the values that queues show prints', async () => {
  const { stdout } = await typed(`queues show ${QUEUE}`)
  const options = ['ack timeout', 'max attempts', 'retry', 'in-work-max', 'tenants', 'keep'].map((row) => {
    const value = new RegExp(`^${row}  +(.*)`, 'm').exec(stdout)![1]
    return `--${row.replace(' ', '-')} '${value}'`
  })
  expect((await typed(`queues set copy ${options.join(' ')}`)).stderr).toMatch(/its\stenants\sare\sin-work-max=1/)
})

test('a retry shows its error, which is not taken for the command', async () => {
  expect((await typed(`queues why ${QUEUE}`)).stdout).toMatch(/"try: gomqctl nothing".*:\n +gomqctl jobs run/)
})

test('jobs list names the columns that do not fit', async () => {
  expect((await typed(`jobs list --queue ${QUEUE}`)).stderr).toMatch(/no room for .*TENANT/s)
  expect((await typed(`jobs list --queue ${QUEUE} --json`)).stderr).toBe('')
})

test('the error of a purged job speaks of its queue, and its status keeps the text that programs compare', async () => {
  const job = await mq.queue('purged').add(1)
  await typed('queues purge purged')
  await expect(job.result()).rejects.toThrow('its queue was purged')
  expect((await job.status()).error).toContain('its group was purged')
})

test('a payload that looks like JSON gets a hint', async () => {
  expect((await typed(`jobs add --queue plain '{"a":1}'`)).stderr).toContain('--json-value')
  expect((await typed(`jobs add --queue plain '{"a":1}' --json-value`)).stderr).toBe('')
})

test('no answer, refusal, alert or log line tells what a queue is made of', async () => {
  const verbs = ['why', 'show', 'tenants', 'pause', 'resume', 'purge --dry-run', 'set --max-attempts 9999999999']
  const lines = [
    ...[
      'disk',
      'disk --sum',
      'cluster',
      'queues set plain --dead-letter-topic copies',
      'queues set-tenant plain a --pause',
    ],
    ...[QUEUE, 'plain', 'missing'].flatMap((queue) => verbs.map((verb) => `queues ${verb} ${queue}`)),
    ...Object.values(ids).flatMap((id) => [`why ${id}`, `jobs run ${id}`, `jobs update ${id} --priority 1`]),
    ...[`jobs counts --queue ${QUEUE}`, `queues delete -y ${QUEUE}`, `queues purge ${QUEUE}`],
    ...[`jobs show ${ids['delayed']}`, `jobs wait ${ids['delayed']}`, `jobs list --queue ${QUEUE}`],
  ]
  for (const line of lines) {
    const { stdout, stderr } = await typed(line)
    expect.soft(stdout + stderr, line).toMatch(/\S/)
    expect.soft(stdout + stderr, line).not.toMatch(PLUMBING)
  }
  await expect.poll(() => broker.screen).toMatch(/which are dead now.*purge/s)
  expect(broker.screen).not.toMatch(PLUMBING)
})

test.each([
  [`it's "a" b$HOME/*;`, `o'neil & $co`],
  ['-q', '--json'],
  ['list', ''],
  ['"padded" ', ' t '],
])('each command that the advice for a wait names works for the queue %j and the tenant %j', async (name, tenant) => {
  // Real jobs would need a full disk or a full broker for some of the reasons.
  const { waitWords } = await import(new URL('dist/node/operations/waits/wait-explanations.js', BROKER).href)
  const queue = mq.queue(name, { tenants: true })
  const [dead, delayed] = await queue.addAll([{ value: 1 }, { value: 2, delayMs: HOUR_MS }])
  const worker = queue.work((job) => job.fail('no'))
  await reaches(dead!, { state: 'dead' })
  await worker.close()
  const lines = JOB_WAIT_REASONS.flatMap((reason) =>
    [{}, { tenant }, { kind: tenant }, { heldBy: dead!.id }, { postponements: 1 }].flatMap((facts) => {
      const { advice } = waitWords(`$queues/${name}`, { reason, since: 0, ...facts }, false, delayed!.id)
      return (advice as string).match(/(?<=gomqctl ).*?(?=\. |$)/g) ?? []
    }),
  )
  expect(new Set(lines).size).toBeGreaterThan(15)
  for (const line of new Set(lines)) {
    const { code, stderr } = await typed(line.replace(' N', ' 7'))
    expect.soft(`${code} ${stderr}`, line).toMatch(/^0 (?!.*no queue has)/s)
  }
  expect(await queue.tenants()).toContainEqual(expect.objectContaining({ name: tenant, inWorkMax: 7 }))
})

test('each command works that disk advises, or the manual for an alert', async () => {
  const { id } = await mq.queue('alerted').add(1)
  await typed('groups set billing orders')
  const names: Record<string, string> = { QUEUE: 'alerted', GROUP: 'billing', FILTER: 'orders', ID: id }
  const manual = readFileSync(new URL('../../docs/operating/monitoring.md', BROKER), 'utf8')
  const ofAlerts = manual.match(/(?<=`gomqctl )[^`]+/g)!.map((line) => line.replace(/[A-Z]+/g, (word) => names[word]!))
  const ofDisk = (await typed('disk')).stdout.match(/(?<=gomqctl ).*/g)!
  for (const line of new Set([...ofDisk, ...ofAlerts])) {
    const { code, stderr } = await typed(line)
    expect.soft(`${code} ${stderr}`, line).toMatch(/^0 (?!.*no queue has)/s)
  }
})

test('a wrong path is answered with the routes near it', async () => {
  const detailOf = async (path: string) => (await fetch(`http://${addressOf('http')}${path}`)).text()
  expect(await detailOf('/v1/schedules/x')).toMatch(/there are (\w+ \/v1\/schedules\S*, )+and the others/)
  expect(await detailOf('/prefix/v1/queues')).toContain('there are GET /v1/queues, ')
})
