import { GomqError, MSGPACK_HEADERS, packValue } from '@gomq/protocol'
import type { JobChoice, JobInfo, MessageContent } from '@gomq/protocol/api/internal'
import { isJobEnd } from '@gomq/protocol/internal'
import type { Command } from 'commander'
import { groupsOf } from '../messages/payloads.js'
import { type Payload, PlainValue } from '../messages/publisher.js'
import { printable, timeText } from '../output/format.js'
import type { Notes } from '../output/notes.js'
import { print } from '../output/output.js'
import { addAdminCommand, addCommand } from '../program/command.js'
import {
  parseAgeMs,
  parseEach,
  parseGroupName,
  parseHeader,
  parseMaxAgeMs,
  parseTopicName,
  parseTtlMs,
} from '../program/options.js'
import { checkWords, messagesOf } from './pub.js'

/** Milliseconds that one request of `wait` waits; less than the time limit of a request. */
const WAIT_MS = 3_000

interface AddOptions {
  readonly jsonValue?: boolean
  readonly header?: Readonly<Record<string, string>>
  readonly ttl?: number
  readonly at?: string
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
  gomqctl jobs add reports reports/sales --json-value '{"month": 1}'
  gomqctl jobs add thumbs images/new - < photo.jpg
`,
    action: async ({ call, globals, notes }, group: string, topic: string, words: string[], options: AddOptions) => {
      const { key, unique, keep: keepMs, ttl: ttlMs, delay: delayMs, at: deliverAt, after } = options
      const content = await contentOf(words, options, notes)
      const added = await call({ group, topic, ...content, key, unique, keepMs, ttlMs, delayMs, deliverAt, after })
      await print(`${globals.json ? JSON.stringify(added) : added.id}\n`)
    },
  })
    .argument('<group>', 'the group that works on it', parseGroupName)
    .argument('<topic>', 'the topic, no wildcards', parseTopicName)
    .argument('<words...>', 'its value, with spaces between the words; -: all of standard input')
    .option('--json-value', 'parse the value as JSON: an object, a number, ...')
    .option('-k, --key <key>', 'the key of its message')
    .option('-H, --header <name=value>', 'a header of its message, may be repeated', parseHeader)
    .option('--unique <name>', 'add none while a job with this name has not ended')
    .option('--keep <duration>', 'how long it is kept after its end; 1h by default', parseAgeMs)
    .option('--ttl <time>', 'do not deliver it after this time: 500ms, 12h, 7d', parseTtlMs)
    .option('--delay <time>', 'deliver it after this time: 10m, 12h, 7d', parseMaxAgeMs)
    .option('--at <time>', 'deliver it at this time: 2027-03-01T09:00:00Z')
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

/** The value of a job, read as `pub` reads one message. */
async function contentOf(words: readonly string[], options: AddOptions, notes: Notes): Promise<MessageContent> {
  const { header: headers, jsonValue = false } = options
  checkWords(words, {})
  const never = new Promise<void>(() => {})
  let payload!: Payload
  for await (const [one] of groupsOf({ words: messagesOf(words, {}), jsonValue }, notes, never)) payload = one!
  const value = payload instanceof PlainValue ? payload.value : payload
  if (typeof value === 'string') return { body: value, headers }
  const inBase64 = (bytes: Uint8Array) => ({ body: Buffer.from(bytes).toString('base64'), encoding: 'base64' }) as const
  if (value instanceof Uint8Array) return { ...inBase64(value), headers }
  // The JSON of the request cannot hold a bigint.
  return { ...inBase64(packValue(value)), headers: { ...headers, ...MSGPACK_HEADERS } as Record<string, string> }
}
