import type { OperationName, QueueInfo } from '@gomq/api'
import { queueOf, stateWord } from '@gomq/protocol'
import type { Command } from 'commander'
import { ask } from '../../connecting/admin.js'
import type { Columns } from '../../output/lists.js'
import { print } from '../../output/output.js'
import { type AdminCommand, addAdminCommand, addListedNoun } from '../../program/command.js'
import { parseEach, parseQueueGroup } from '../../program/options.js'
import { makeChange } from '../../program/planned-change.js'
import { addQueueSettingOptions } from '../groups/group-settings.js'
import { addTenants } from '../groups/group-tenants.js'
import { purgeGroup, showGroup } from '../groups/groups.js'
import { parseSettingName, setQueue, unpinQueue } from './queue-settings.js'
import { ageCell, queueWaitsText, reasonCell } from './wait-text.js'

const STATES = ['queued', 'inWork', 'dead', 'retrying', 'delayed', 'blocked', 'done', 'cancelled'] as const

const HEALTH_COLUMNS: Columns<QueueInfo> = [
  ['NAME', ({ name }) => name],
  ['WHY', ({ isPaused, waits }) => (isPaused ? 'paused' : reasonCell(waits?.[0]))],
  ['FOR', ({ waits }) => ageCell(waits?.[0]?.since)],
  ['WORKERS', ({ workers }) => workers],
]

const COUNT_COLUMNS: Columns<QueueInfo> = STATES.map((state) => [
  stateWord(state).toUpperCase(),
  ({ counts }) => counts[state],
])

/** Adds `queues`. */
export function addQueues(program: Command): void {
  const queues = addListedNoun(program, {
    noun: 'queues',
    operation: 'listQueues',
    description: 'print the queues, with the number of their jobs in each state',
    summary: 'queues: counts, settings, pause and resume',
    permissionRemark: 'results are limited to what you may read',
    help: `
Examples:
  gomqctl queues
  gomqctl queues --json | jq 'select(.workers == 0 and .counts.queued > 0) | .name'
  gomqctl jobs list --queue emails --state dead
`,
    screens: [
      [...HEALTH_COLUMNS, ...COUNT_COLUMNS],
      [...HEALTH_COLUMNS, ['JOBS', countsText]],
    ],
    columns: [
      ['NAME', ({ name }) => name],
      ['WORKERS', ({ workers }) => workers],
      ['DELAYED', ({ counts }) => counts.delayed],
      ['BLOCKED', ({ counts }) => counts.blocked],
      ['QUEUED', ({ counts }) => counts.queued],
      ['IN WORK', ({ counts }) => counts.inWork],
      ['RETRYING', ({ counts }) => counts.retrying],
      ['DONE', ({ counts }) => counts.done],
      ['DEAD', ({ counts }) => counts.dead],
      ['CANCELLED', ({ counts }) => counts.cancelled],
      ['STATE', ({ isPaused }) => (isPaused ? 'paused' : 'open')],
    ],
  })
  addVerb(queues, 'why', {
    operation: 'listGroups',
    description: "print why a queue's jobs are waiting, for how long, and what to do",
    help: `
Example:
  gomqctl queues why emails
`,
    action: async ({ call, globals }, name: string) => {
      const { waits } = (await call({ name })).items[0]!
      await print(`${globals.json ? JSON.stringify({ waits }) : queueWaitsText(waits!)}\n`)
    },
  })
  addVerb(queues, 'show', {
    operation: 'listGroups',
    description: 'print the settings of a queue, its workers, and the jobs that run or wait for a retry',
    help: `
Example:
  gomqctl queues show emails
`,
    action: showGroup,
  })
  const set = addVerb(queues, 'set', {
    operation: 'setGroup',
    aliases: ['create'],
    description: 'create a queue, or change the given settings of a queue',
    help: `
Examples:
  gomqctl queues set emails --max-attempts 3 --retry 10s,1m,1h
  gomqctl queues set emails --keep done=1000,dead=7d
  gomqctl queues set emails --in-work-max 2 --pin

Other settings do not change, nor do the limits that --keep leaves out; '--keep none' resets them.
--tenants replaces all limits of the tenants. A worker that starts with different settings
changes them again, unless they are pinned.
`,
    previews: true,
    action: setQueue,
  }).option('--pin', "keep the given settings until 'queues unpin', whatever workers declare")
  addQueueSettingOptions(set)
  addVerb(queues, 'unpin', {
    operation: 'setGroup',
    description: 'return pinned settings to what a worker last declared; by default all of them',
    help: `
Examples:
  gomqctl queues unpin emails
  gomqctl queues unpin emails in-work-max rate

A setting that no worker has declared gets the value that it would have without the pin.
`,
    action: unpinQueue,
  }).argument('[settings...]', "named like the options of 'queues set'", parseEach(parseSettingName))
  addPausing(queues, 'pause', 'stop starting jobs; running jobs finish, and jobs can still be enqueued')
  addPausing(queues, 'resume', 'resume a queue, even if a worker paused it')
  addTenants(queues, 'queue')
  addVerb(queues, 'purge', {
    operation: 'purgeGroup',
    previews: 'and asks',
    description: 'cancel all unfinished jobs of a queue, including running ones; dead jobs stay',
    help: `
Example:
  gomqctl queues purge emails --dry-run
`,
    action: purgeGroup,
  })
  addVerb(queues, 'delete', {
    operation: 'deleteGroup',
    aliases: ['rm', 'remove'],
    description: 'remove a queue that has no workers, with its jobs and its schedules',
    help: `
Examples:
  gomqctl queues delete emails --dry-run
  gomqctl queues delete emails

It asks before it removes unfinished or dead jobs, unless you redirect a stream or give --json.
At a broker with an --environment it asks on a terminal in any case.
Exits with 75 if it has workers, and with 65 if there is no such queue.
`,
    previews: 'and asks',
    action: (run, name: string) =>
      makeChange(
        run,
        'deleteGroup',
        { name },
        {
          confirmation: `Remove the queue ${queueOf(name)}?`,
          isGrave: ({ noun, state }) => noun === 'job' && state !== 'done' && state !== 'cancelled',
          done: () => `the queue ${queueOf(name)} is removed`,
        },
      ),
  })
}

/** Such as `12 queued, 1 dead`. */
function countsText({ counts }: QueueInfo): string {
  return STATES.flatMap((state) => (counts[state] > 0 ? `${counts[state]} ${stateWord(state)}` : [])).join(', ')
}

function addPausing(queues: Command, verb: 'pause' | 'resume', description: string): void {
  addVerb(queues, verb, {
    operation: 'setGroup',
    description,
    help: `
Example:
  gomqctl queues ${verb} emails
`,
    action: async ({ call, report, globals }, name: string) => {
      // Otherwise a misspelt name would make a new queue.
      await ask(globals, 'listGroups', { name })
      await report(`the queue ${queueOf(name)} is ${verb}d`, await call({ name, isPaused: verb === 'pause' }))
    },
  })
}

/** Adds a command whose argument is a queue. Its action gets the name of the queue's group. */
function addVerb<Name extends OperationName>(queues: Command, verb: string, about: AdminCommand<Name>): Command {
  return addAdminCommand(queues, verb, about).argument('<name>', 'name of the queue', parseQueueGroup)
}
