import { durationText, runText, type ScheduleDetails, type ScheduleFilter } from '@gomq/api'
import { GomqError } from '@gomq/client'
import { ignoredChange, scheduleOfQueue } from '@gomq/protocol'
import { type Command, Option } from 'commander'
import { pagesOf } from '../../connecting/admin.js'
import { usageError } from '../../output/exit.js'
import { printable, timeText } from '../../output/format.js'
import { type Columns, placeCell, printPages, timeCell } from '../../output/lists.js'
import { print } from '../../output/output.js'
import { distanceText } from '../../output/units.js'
import { type AdminCommand, type AdminRun, addAdminCommand, addListedNoun } from '../../program/command.js'
import {
  parseAgeMs,
  parseAgeOrZeroMs,
  parseCount,
  parseHeader,
  parseOffset,
  parseQueueName,
  parseTopicName,
  parseTtlMs,
} from '../../program/options.js'

interface QueueOption {
  readonly queue?: string
}

/** Options of `schedules set`. An option that is not given keeps its value. */
interface ScheduleOptions extends QueueOption {
  readonly kind?: string
  readonly cron?: string
  readonly timeZone?: string
  /** Milliseconds. */
  readonly every?: number
  /** Milliseconds. */
  readonly spread?: number
  readonly missed?: ScheduleDetails['missed']
  readonly skipWhileOpen?: string
  readonly startAt?: string
  readonly endAt?: string
  readonly maxRuns?: number
  readonly key?: string
  readonly header?: Readonly<Record<string, string>>
  /** Milliseconds. */
  readonly ttl?: number
  readonly scheduleVersion?: number
  readonly pin?: boolean
  readonly replace?: boolean
}

type ScheduleChange = `${'set' | 'edit' | 'pause' | 'resume' | 'run' | 'delete'}Schedule`

const SCHEDULE_VERSION = '--schedule-version'

const COLUMNS: Columns<ScheduleDetails> = [
  ['NAME', ({ name }) => name],
  ['TO', ({ topic }, isTable) => placeCell(topic, isTable)],
  ['WHEN', (schedule, isTable) => `${whenText(schedule)}${isTable && schedule.pin ? ' (pinned)' : ''}`],
  ['NEXT', ({ nextRunAt }) => timeCell(nextRunAt)],
  ['LAST', ({ lastRunAt }) => timeCell(lastRunAt)],
  [
    'STATE',
    ({ isPaused, nextRunAt }, isTable) =>
      isPaused ? 'paused' : nextRunAt === null ? 'ended' : isTable ? 'active' : 'open',
  ],
  // Released scripts read the last field of a pipe as the state.
  ['LAST RUNS', ({ lastRuns }) => outcomesText(lastRuns), (_, isTable) => isTable],
]

/** The name of a queue's schedule begins with that of the queue, and only an active schedule has a next run. */
const NARROW_COLUMNS: Columns<ScheduleDetails> = [
  ['NAME', ({ name, topic, queue }) => (queue === undefined ? `${name} to ${topic}` : name)],
  ...COLUMNS.filter(([title]) => title === 'WHEN'),
  ['NEXT', ({ isPaused, nextRunAt }) => (isPaused ? 'paused' : (timeCell(nextRunAt) ?? 'ended'))],
  [
    'LAST RUNS',
    ({ lastRunAt, lastRuns }) =>
      [lastRunAt !== null && distanceText(lastRunAt, Date.now()), outcomesText(lastRuns)].filter(Boolean).join(': '),
  ],
]

/** Adds `schedules`. */
export function addSchedules(program: Command): void {
  const schedules: Command = addListedNoun(program, {
    noun: 'schedules',
    operation: 'listSchedules',
    description: 'print the schedules, when each runs next, and how its last runs ended',
    summary: 'enqueue jobs or publish, by cron or at an interval',
    permissionRemark: 'results are limited to topics that you may read or publish to',
    help: `
Examples:
  gomqctl schedules                                       what runs when
  gomqctl schedules --contains customer-42
  gomqctl schedules run nightly                           now, and at its time as well
  gomqctl schedules --json | jq 'select(.isPaused) | .name'

LAST RUNS, on a terminal: how the last ten ended, the newest first. --json has their times and jobs.
Applications create schedules with mq.schedule().
`,
    warnings: ({ items }) => items.flatMap(({ name, warning }) => (warning ? `${name}: ${warning}` : [])),
    columns: COLUMNS,
    screens: [COLUMNS, NARROW_COLUMNS],
    input: () => schedules.opts<ScheduleFilter>(),
  }).option('--contains <text>', 'list only schedules with this text in their name')
  addVerb(schedules, 'show', {
    operation: 'listSchedules',
    description: 'print one schedule; --json adds its payload',
    help: `
Example:
  gomqctl schedules show nightly --queue reports
`,
    action: ({ globals }, name: string) =>
      printPages(
        pagesOf(globals, 'listSchedules', { name, message: true }),
        { columns: COLUMNS, screens: [COLUMNS, NARROW_COLUMNS], emptyHint: 'no such schedule' },
        globals,
      ),
  })
  addSet(schedules)
  addVerb(schedules, 'unpin', {
    operation: 'editSchedule',
    description: 'return a pinned schedule to what a program last declared',
    help: `
Example:
  gomqctl schedules unpin nightly
`,
    action: async (run, name: string) => {
      const schedule = await run.call({ name, unpin: true })
      await reportNext(run, schedule, `${name} is unpinned, and is set to ${whenText(schedule)};`)
    },
  })
  addVerb(schedules, 'pause', {
    operation: 'pauseSchedule',
    description: 'stop the runs of a schedule',
    help: `
Example:
  gomqctl schedules pause nightly

A deployment that declares the schedule again does not resume it.
`,
    action: async (run, name: string) => reportNext(run, await run.call({ name })),
  })
  addVerb(schedules, 'resume', {
    operation: 'resumeSchedule',
    description: 'resume a schedule; runs that were due during the pause are skipped',
    help: `
Example:
  gomqctl schedules resume nightly
`,
    action: async (run, name: string) => reportNext(run, await run.call({ name })),
  })
  addVerb(schedules, 'run', {
    operation: 'runSchedule',
    description: 'run a schedule now; its next run does not change',
    help: `
Example:
  gomqctl schedules run nightly
`,
    action: async (run, name: string) => {
      const schedule = await run.call({ name })
      const { queue, topic, lastOffset } = schedule
      const done = queue ? `added a job to the queue ${queue}` : `published to ${topic}, at offset ${lastOffset}`
      await reportNext(run, schedule, `${name} has ${done};`)
    },
  })
  addVerb(schedules, 'delete', {
    operation: 'deleteSchedule',
    aliases: ['rm', 'remove'],
    description: 'remove a schedule; the messages that it has published stay',
    help: `
Example:
  gomqctl schedules delete nightly
`,
    action: async ({ call, report }, name: string) => {
      const text = `the schedule ${name} is removed; a program that creates it at startup will create it again`
      await report(text, await call({ name }))
    },
  })
}

/**
 * Lets `schedules set` take its version as `--version 2`, the name that the client and the HTTP API use. Anywhere else,
 * and without a number, that option prints the version of gomqctl.
 */
export function withScheduleVersion(args: readonly string[]): readonly string[] {
  if (args[0] !== 'schedules' || args[1] !== 'set') return args
  return args.map((arg, at) => {
    if (arg === '--version' && /^\d+$/.test(args[at + 1] ?? '')) return SCHEDULE_VERSION
    return arg.replace(/^--version=/, `${SCHEDULE_VERSION}=`)
  })
}

function whenText({ cron, timeZone, everyMs, spreadMs }: ScheduleDetails): string {
  const times = everyMs ? `every ${durationText(everyMs)}` : `${cron} ${timeZone}`
  return spreadMs ? `${times}, spread over ${durationText(spreadMs)}` : times
}

/** Such as `dead, 9 done`. */
function outcomesText(runs: ScheduleDetails['lastRuns'] = []): string | undefined {
  const rows: { readonly outcome: string; count: number }[] = []
  for (const outcome of runs.map(runText))
    if (rows.at(-1)?.outcome === outcome) rows.at(-1)!.count++
    else rows.push({ outcome, count: 1 })
  return rows.map(({ outcome, count }) => (count === 1 ? outcome : `${count} ${outcome}`)).join(', ') || undefined
}

function addSet(schedules: Command): void {
  const set: Command = addVerb(schedules, 'set', {
    operation: 'setSchedule',
    description: 'create a schedule, or change the given settings of one',
    help: `
Examples:
  gomqctl schedules set nightly --queue reports full --cron '0 2 * * *' --time-zone Europe/Berlin
  gomqctl schedules set nightly --queue reports --cron '0 3 * * *'   the same, an hour later
  gomqctl schedules set beat jobs/check --every 10m

What you leave out stays as it is, and the answer says what has changed. -H replaces all headers.
A paused schedule stays paused. Without --pin, a program that declares the schedule undoes the
change when it starts.
`,
    action: async (
      run,
      name: string,
      first: string | undefined,
      second: string | undefined,
      options: ScheduleOptions,
      command: Command,
    ) => {
      const { topic, body } = contentOf(options, first, second)
      if (options.cron !== undefined && options.every !== undefined)
        command.error("error: say when the schedule runs, either with --cron '0 2 * * *' or with --every 10m")
      const { every: everyMs, spread: spreadMs, ttl: ttlMs, ...others } = options
      const { header: headers, scheduleVersion: version, replace, ...same } = others
      const content = replace ? { body: body ?? '' } : { body, ifExists: 'merge' as const }
      const schedule = await run
        .call({ name, topic, ...content, everyMs, spreadMs, headers, ttlMs, version, ...same })
        .catch(inOptions)
      // The broker's own warning does not name the option.
      const ignored = ignoredChange(version ?? 0, schedule.version)
      if (!ignored) return reportNext(run, schedule, `${name}:${changesText(schedule)}`)
      await warn(run, `${name}: ${ignored}, as in ${SCHEDULE_VERSION} ${schedule.version}`, schedule)
    },
  })
    .argument('[topic]', 'where it publishes; leave it out with --queue', (text) =>
      set.opts<QueueOption>().queue === undefined ? parseTopicName(text) : text,
    )
    .argument('[text]', 'the payload of its messages or jobs (default: empty)')
    .option('--kind <name>', 'with --queue: the kind of its jobs')
    .option('--cron <expression>', "minute, hour, day of month, month and day of week, such as '0 2 * * *'")
    .option('--time-zone <name>', 'time zone of --cron, such as Europe/Berlin (default: UTC)')
    .option('--every <time>', 'an interval instead of --cron: 10s, 5m, 1h', parseAgeMs)
    .option('--spread <time>', 'run later by a part of this time that follows from the name; 0: none', parseAgeOrZeroMs)
    .addOption(
      new Option('--missed <what>', 'which missed runs are published late (default: last)').choices([
        'last',
        'skip',
        'all',
      ]),
    )
    .option('--skip-while-open <name>', 'skip a run while an earlier one is unfinished in this queue or group')
    .option('--start-at <time>', 'no run before this time: 2027-03-01T09:00:00Z')
    .option('--end-at <time>', 'no run after this time')
    .option('--max-runs <n>', 'stop after this many runs', parseCount)
    .option('-k, --key <key>', 'key of its messages (default: the name of the schedule)')
    .option('-H, --header <name=value>', 'header of its messages; may be given several times', parseHeader)
    .option('--ttl <time>', 'do not deliver a message after this time: 12h, 7d', parseTtlMs)
    .option(`${SCHEDULE_VERSION} <n>`, 'change nothing if the schedule has a higher version', parseOffset)
    .option('--pin', 'keep programs that declare the schedule from changing it')
    .option('--replace', 'give everything that you leave out its default')
}

/** What `set` has changed of an existing schedule. */
function changesText({ changes = [], pin }: ScheduleDetails): string {
  if (changes.length === 0) return pin ? ' it is pinned;' : ''
  const lasting = pin ? 'it is pinned' : 'without --pin, a program that declares it undoes that'
  return ` changed ${changes.map(inOptionWords).join(', ')}; ${lasting};`
}

/** A change such as `everyMs from 1000 to 2000`, with the name and the values of its option. */
function inOptionWords(change: string): string {
  if (/^\w+Ms /.test(change))
    return change.replace(/^(\w+)Ms/, '--$1').replace(/\d+/g, (ms) => durationText(Number(ms)))
  return change.replace(/^\w+(?= from )/, (name) => `--${name.replace(/[A-Z]/g, '-$&').toLowerCase()}`)
}

/** With `--queue`, the text takes the place of the topic. */
function contentOf({ queue }: QueueOption, first: string | undefined, second: string | undefined) {
  if (queue === undefined ? first === undefined : second !== undefined)
    throw usageError('name either a topic, or a queue with --queue; put a text with spaces in quotes')
  return queue === undefined ? { topic: first, body: second } : { body: first }
}

/** Adds a command whose first argument is a schedule. Its action gets the whole name, also with `--queue`. */
function addVerb<Name extends ScheduleChange | 'listSchedules'>(
  schedules: Command,
  verb: string,
  about: AdminCommand<Name>,
): Command {
  const command: Command = addAdminCommand<Name>(schedules, verb, {
    ...about,
    action: (run, name: string, ...rest) => {
      const { queue } = command.opts<QueueOption>()
      return about.action(run, (queue === undefined ? name : scheduleOfQueue(queue, name)) as never, ...rest)
    },
  })
  return command
    .argument('<name>', 'name of the schedule')
    .option('--queue <name>', 'the queue in which the schedule enqueues jobs', parseQueueName)
}

type Reporter = Omit<AdminRun<ScheduleChange>, 'call'>

/** Says when the schedule runs next, and what has no effect. */
function reportNext(run: Reporter, schedule: ScheduleDetails, start = `${schedule.name}:`): Promise<void> {
  const { nextRunAt, isPaused, warning } = schedule
  const stop = isPaused ? 'it is paused' : 'it has ended'
  const text = `${start} ${nextRunAt === null ? stop : `it runs next at ${timeText(nextRunAt)}`}`
  return typeof warning === 'string'
    ? warn(run, `${text}${nextRunAt === null && !isPaused ? ':' : ', but'} ${warning}`, schedule)
    : run.report(text, schedule)
}

async function warn({ reporter, globals }: Reporter, text: string, schedule: ScheduleDetails): Promise<void> {
  reporter.warn(printable(text))
  if (globals.json) await print(`${JSON.stringify(schedule)}\n`)
}

/** Throws the broker's error with the names of options in place of those of fields. */
function inOptions(error: unknown): never {
  if (!(error instanceof GomqError)) throw error
  const message = error.message
    .replace(/\beveryMs(?:: (\d+))?/g, (_, ms?: string) => (ms ? `--every ${durationText(Number(ms))}` : '--every'))
    .replace(/\bspreadMs\b/g, '--spread')
    .replace(/\b(timeZone|startAt|endAt|maxRuns)\b/g, (name) => `--${name.replace(/[A-Z]/, '-$&').toLowerCase()}`)
    .replace(/(?<=in place of |only to )cron\b/g, '--cron')
  throw new GomqError(error.code, message, { cause: error })
}
