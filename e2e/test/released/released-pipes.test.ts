import { connect, type GomqClient, type GroupMessage, type Job, type JobOptions } from '@gomq/client'
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { TESTED } from '../../releases/versions.js'
import { gomqctl } from '../support/clients/gomqctl.js'
import { BrokerProcess } from '../support/processes/broker-process.js'
import { isAccepted } from '../support/released/accepted-differences.js'
import { HOUR_MS } from '../support/released/queue-jobs.js'
import { levelOf, Release } from '../support/released/release.js'
import { until } from '../support/until.js'

const SETTINGS = { retry: { delaysMs: [HOUR_MS] }, ackTimeoutMs: HOUR_MS, inWorkMax: 1 }
/** Each job has the state in which it is left as its name. */
const STATES = ['done', 'dead', 'retrying', 'inWork', 'queued', 'delayed']

/** Command lines that change nothing, by the feature level of the first release that has them. */
const LINES: Readonly<Record<number, readonly string[]>> = {
  1: ['-t orders list', '-t orders sub --from earliest --exit-at-end', 'topics', 'policy list'],
  2: ['groups', 'groups show billing', 'groups dead billing', 'cluster'],
  3: ['delayed list orders', 'schedules'],
  4: ['search parcel', 'groups tenants billing'],
  5: [
    ...['queues', 'queues show mail', 'jobs list --queue mail', 'jobs wait --queue mail done', 'search letter'],
    ...['show', 'dead', 'tenants'].map((verb) => `groups ${verb} $queues/mail`),
    ...['search -t returned', 'list returned', 'delayed list $queues/mail/$0'],
    ...STATES.map((name) => `jobs show --queue mail ${name}`),
  ],
  6: ['queues why mail', 'search letter --job-ids', 'groups dead $queues/mail --job-ids'],
}

let broker: BrokerProcess
let mq: GomqClient
let jobsOfGroup: Job[]

beforeAll(async () => {
  broker = await BrokerProcess.start()
  mq = await connect(broker.url)
  await gomqctl(broker, ['policy', 'set', 'orders', '--max-age', '7d'])
  await mq.schedule('yearly', { cron: '0 0 1 1 *' }, 'years', 'new')
  await mq.worker('orders', { ...SETTINGS, group: 'billing', tenants: { by: 'key' } }, handle).ready
  jobsOfGroup = await leaveJobs((options) => mq.group('billing').add('orders', 'parcel', options))
})

afterAll(async () => {
  await broker[Symbol.asyncDispose]()
  await mq.close({ timeoutMs: 1 }).catch(() => {})
})

// These need no release, so only one tier runs them.
if (TESTED.includes('0.1.0'))
  test.each(['list orders', 'search parcel', 'delayed list orders', 'groups dead billing', 'groups show billing'])(
    "%s has the ids of a group's jobs with --job-ids, in JSON and on a terminal",
    async (line) => {
      const anyId = jobsOfGroup.map(({ id }) => id).join('|')
      expect(await printed(`${line} --job-ids`)).toMatch(new RegExp(`\t(${anyId})`))
      expect(await printed(`${line} --json`)).toMatch(new RegExp(anyId))
      expect(await printed(line, { isTerminal: true })).toMatch(new RegExp(anyId))
    },
  )

test.each(TESTED.filter((version) => levelOf(version) < 5))('a pipe gets what it got from release %s', compare)

describe('with a queue', () => {
  beforeAll(async () => {
    const queue = mq.queue('mail', { ...SETTINGS, tenants: true, deadLetterTopic: 'returned' })
    await queue.work(handle).ready
    await leaveJobs((options) => queue.add('letter', options))
  })

  test.each(TESTED.filter((version) => levelOf(version) >= 5))('a pipe gets what it got from release %s', compare)
})

async function compare(version: string): Promise<void> {
  using release = new Release(version)
  for (const line of Object.values(LINES).slice(0, levelOf(version)).flat()) {
    const outputs = await Promise.all([printed(line, { main: release.gomqctl }), printed(line)])
    const [released, today] = outputs.map(rowsOf) as [string[][], string[][]]
    if (!isAccepted(version, `piped ${line}`)) {
      expect.soft(today, line).toEqual(released)
      continue
    }
    expect.soft(today, `${line}: no difference any more; take it off the list`).not.toEqual(released)
    const isKept = (row: string[]) => today.some((ours) => row.every((field, i) => field === (ours[i] ?? field)))
    expect.soft(released.filter(isKept), `${line}: only new lines and last fields may differ`).toEqual(released)
  }
}

function handle(message: GroupMessage): unknown {
  if (message.key === 'dead') return message.fail('no such address')
  if (message.key === 'retrying') return message.nack({ reason: 'busy' })
  return message.key === 'done' ? 'sent\u200f' : new Promise(() => {})
}

async function leaveJobs(add: (options: JobOptions) => Promise<Job>): Promise<Job[]> {
  const jobs = []
  for (const state of STATES) {
    const job = await add({ key: state, unique: state, ...(state === 'delayed' && { delayMs: HOUR_MS }) })
    await until(`the job is ${state}`, async () => (await job.status()).state === state)
    jobs.push(job)
  }
  return jobs
}

async function printed(line: string, options = {}): Promise<string> {
  const env = { GOMQ_HTTP: new URL(broker.httpUrl).host }
  const { code, stdout, stderr } = await gomqctl(broker, line.split(' '), { env, ...options })
  expect(code, `${line}: ${stderr}`).toBe(0)
  expect(stdout, line).not.toBe('')
  return stdout
}

/** The fields of each line. Ages change between two calls, so all numbers become 0. */
function rowsOf(text: string): string[][] {
  const lines = text.replace(/\b\d+((ms|s|m|h)( ?\d+[ms])?)?\b/g, '0').split('\n')
  return lines.slice(0, -1).map((line) => line.split('\t'))
}
