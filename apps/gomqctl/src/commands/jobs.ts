import { GomqError } from '@gomq/protocol'
import type { JobChoice, JobInfo } from '@gomq/protocol/api/internal'
import { isJobEnd } from '@gomq/protocol/internal'
import type { Command } from 'commander'
import { printable, timeText } from '../output/format.js'
import { print } from '../output/output.js'
import { addAdminCommand, addCommand } from '../program/command.js'
import { parseAgeMs, parseEach, parseGroupName, parseTopicName } from '../program/options.js'

/** Milliseconds that one request of `wait` waits; less than the time limit of a request. */
const WAIT_MS = 3_000

interface AddOptions {
  readonly text?: boolean
  readonly key?: string
  readonly unique?: string
  readonly keep?: number
  readonly delay?: number
  readonly after?: string[]
}

/** Adds `jobs`. */
export function addJobs(program: Command): void {
  const jobs = addCommand(program, 'jobs', { description: 'add, show, wait for or cancel a job', needs: null })
  addAdminCommand(jobs, 'add', {
    operation: 'addJob',
    description: 'add a job, and print its id',
    help: `
Examples:
  gomqctl jobs add reports reports/sales '{"month": 1}'
`,
    action: async ({ call, globals }, group: string, topic: string, value: string, options: AddOptions) => {
      const { text, key, unique, keep: keepMs, delay: delayMs, after } = options
      const added = await call({
        group,
        topic,
        body: text ? value : jsonFrom(value),
        key,
        unique,
        keepMs,
        delayMs,
        after,
      })
      await print(`${globals.json ? JSON.stringify(added) : added.id}\n`)
    },
  })
    .argument('<group>', 'the group that works on it', parseGroupName)
    .argument('<topic>', 'the topic, no wildcards', parseTopicName)
    .argument('<value>', 'its value in JSON')
    .option('--text', 'the value is text, not JSON')
    .option('--key <key>', 'the key of its message')
    .option('--unique <name>', 'add none while a job with this name has not ended')
    .option('--keep <duration>', 'how long it is kept after its end; 1h by default', parseAgeMs)
    .option('--delay <duration>', 'how long it waits first', parseAgeMs)
    .option('--after <id>', 'a job that must end first; can be repeated', parseEach(String))
  const show = addAdminCommand(jobs, 'show', {
    operation: 'getJob',
    description: 'print the state, progress and result of a job',
    action: async ({ call, globals }, job: string, { group }: { group?: string }) => {
      const found = await call(choiceOf(job, group))
      await print(`${globals.json ? JSON.stringify(found) : jobLines(found).map(printable).join('\n')}\n`)
    },
  })
  const wait = addAdminCommand(jobs, 'wait', {
    operation: 'getJob',
    description: 'wait for a job, and print its result; fails if it is dead or cancelled',
    action: async ({ call, globals }, job: string, { group }: { group?: string }) => {
      let found = await call(choiceOf(job, group))
      while (!isJobEnd(found.state)) found = await call({ id: found.id, waitMs: WAIT_MS })
      const { id, state, error, result } = found
      if (state !== 'done')
        throw new GomqError(state === 'dead' ? 'JOB_DEAD' : 'JOB_CANCELLED', `job ${id} is ${state}: ${error}`)
      if (error !== null) throw new GomqError('INVALID_ARGUMENT', `job ${id} is done, but has no result: ${error}`)
      await print(`${JSON.stringify(globals.json ? found : result)}\n`)
    },
  })
  const cancel = addAdminCommand(jobs, 'cancel', {
    operation: 'cancelJob',
    description: 'cancel a job, also one that is in progress',
    action: async ({ call, report }, job: string, { group }: { group?: string }) => {
      const answer = await call(choiceOf(job, group))
      await report(answer.isCancelled ? 'the job is cancelled' : 'the job had ended before', answer)
    },
  })
  for (const command of [show, wait, cancel])
    command
      .argument('<job>', 'its id; with --group, its unique name')
      .option('--group <group>', 'find the job by its name in this group', parseGroupName)
}

/** A job in sentences. */
export function jobLines({ id, group, topic, offset, state, attempt, at, ...job }: JobInfo): string[] {
  const words = { blocked: 'waits for other jobs', inWork: 'in progress' }[state as string] ?? state
  const time = at === null ? '' : `, ${isJobEnd(state) ? 'since' : 'due'} ${timeText(at)}`
  return [
    `job ${id} of group ${group}: ${words}${attempt > 0 ? `, attempt ${attempt}` : ''}${time}`,
    `  message: ${topic} ${offset}`,
    job.children > 0 && `  jobs before it: ${job.children}`,
    job.progress !== null && `  progress: ${JSON.stringify(job.progress)}`,
    job.result !== null && `  result: ${JSON.stringify(job.result)}`,
    job.error !== null && `  error: ${job.error}`,
  ].filter((line) => line !== false)
}

function choiceOf(job: string, group: string | undefined): JobChoice {
  return group === undefined ? { id: job } : { group, name: job }
}

function jsonFrom(value: string): unknown {
  try {
    return JSON.parse(value, (_, each) => {
      if (Number.isInteger(each) && !Number.isSafeInteger(each)) throw new Error(`${each} would be rounded; quote it`)
      return each
    })
  } catch (error) {
    const why = (error as Error).message
    throw new GomqError('INVALID_ARGUMENT', `the value cannot be read as JSON (${why}); for text, add --text`)
  }
}
