import { writeFileSync } from 'node:fs'
import { connect } from '@gomq/client'
import { BrokerRun } from '../../broker-run.js'
import { change, type Scenario } from '../scenario.js'
import type { Stage } from '../stage.js'
import { countOf, leaves, ONE, orderOf, times } from '../steps.js'
import { addFlows } from './flows.js'

/** What gomqctl reads from files and writes to them. */
export const FILES: readonly Scenario[] = [
  {
    name: 'files of jobs',
    size: 50_000,
    features: [
      change(
        'gomqctl',
        'jobs add --lines',
        (s) => s.gomqctl(['jobs', 'add', '--queue', s.name, '--lines', '--json-value'], linesOf(s)),
        leaves('queued'),
      ),
      change(
        'gomqctl',
        'jobs list',
        async (s) => (await s.gomqctl(['jobs', 'list', '--queue', s.name, '--json'])).length,
      ),
      change('gomqctl', 'why', why, ONE),
      change('gomqctl', 'log export', exportLog),
      change('gomqctl', 'log import of jobs that the broker has', importLog, leaves('queued')),
      change('gomqctl', 'log import', importLog, { prepare: ({ queue }) => queue.delete(), ...leaves('queued') }),
      change(
        'gomqctl',
        'log backup --verify',
        (s) => s.gomqctl(['log', 'backup', s.broker.dataDirectory, s.file('backup'), '--verify']),
        {
          count: (s) => exportLog(s, s.file('backup')),
        },
      ),
      change('gomqctl', 'log restore', (s) => s.gomqctl(['log', 'restore', s.file('backup'), s.file('restored')]), {
        count: restoredJobs,
      }),
    ],
  },
  {
    name: 'files of flows',
    size: 3_000,
    features: [
      change('gomqctl', 'log export', exportLog, { prepare: addFlows, expected: (size) => 4 * size }),
      change('gomqctl', 'log import', importLog, { prepare: deleteFlows, ...leaves('blocked') }),
    ],
  },
  {
    name: 'files of messages',
    size: 50_000,
    features: [
      change(
        'gomqctl',
        'pub --lines',
        (s) => s.gomqctl(['--topic', s.name, '--qos', '1', 'pub', '--lines'], linesOf(s)),
        { count: storedMessages },
      ),
      change(
        'gomqctl',
        'sub',
        async (s) => (await s.gomqctl(['sub', s.name, '--from', 'earliest', '--exit-at-end'])).length,
      ),
      change('gomqctl', 'log export', exportLog),
      change('gomqctl', 'log import', importLog, { count: storedMessages, expected: (size) => 2 * size }),
    ],
  },
]

function linesOf({ size }: Stage): string {
  return times(size, (i) => `${JSON.stringify(orderOf(i))}\n`).join('')
}

async function why(stage: Stage): Promise<number> {
  const { id } = (await stage.queue.page({ order: 'newest', limit: 1 })).jobs[0]!
  return Number((await stage.gomqctl(['why', id])).some((line) => line.includes(stage.name)))
}

async function exportLog(stage: Stage, directory = stage.broker.dataDirectory): Promise<number> {
  const topics = ['--topic', stage.name, '--topic', `${stage.name}/children`]
  const lines = await stage.gomqctl(['log', 'export', directory, '--live', ...topics])
  writeFileSync(stage.file('export'), `${lines.join('\n')}\n`)
  return lines.filter((line) => line.includes('"offset"')).length
}

function importLog(stage: Stage): Promise<unknown> {
  return stage.gomqctl(['log', 'import', stage.file('export')])
}

async function deleteFlows({ mq, name, queue }: Stage): Promise<void> {
  await queue.delete()
  await mq.queue(`${name}/children`).delete()
}

async function storedMessages({ mq, name }: Stage): Promise<number> {
  return countOf(await mq.subscribe(name, { from: 'earliest', untilEnd: true }))
}

async function restoredJobs(stage: Stage): Promise<number> {
  await using broker = await BrokerRun.start(stage.file('restored'), { args: ['--mqtt', 'off'] })
  await using mq = await connect(`gomq://${broker.address}`)
  return (await mq.queue(stage.name).counts()).queued
}
