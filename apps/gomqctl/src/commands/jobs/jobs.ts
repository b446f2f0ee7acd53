import {
  type ChunkJson,
  chunkText,
  type JobInfo,
  type JobOwner,
  type JobsPage,
  type NewJob,
  parseExactJson,
  typedJsonOf,
} from '@gomq/api'
import {
  CHILD_FAILURE_RULES,
  errorMessage,
  GomqError,
  groupOfQueue,
  isJobEnd,
  JOB_STATES,
  type JobTraits,
  missingResultError,
  stateWord,
} from '@gomq/protocol'
import { type Command, Option } from 'commander'
import { ask, pagesOf } from '../../connecting/admin.js'
import { addLines, bodyOf, readJobLines } from '../../messages/job-lines.js'
import { groupsOf } from '../../messages/payloads.js'
import { type Payload, PlainValue } from '../../messages/publisher.js'
import { usageError } from '../../output/exit.js'
import { printable } from '../../output/format.js'
import { printPages } from '../../output/lists.js'
import { print } from '../../output/output.js'
import type { Reporter } from '../../output/reporter.js'
import { addAdminCommand, addCommand } from '../../program/command.js'
import {
  type GlobalOptions,
  parseAgeMs,
  parseCount,
  parseDurationMs,
  parseEach,
  parseHeader,
  parseQueueName,
  parseTtlMs,
} from '../../program/options.js'
import { parseLimit, parseRetry } from '../groups/group-settings.js'
import { checkWords, messagesOf } from '../topics/pub.js'
import { addJobChanges } from './job-changes.js'
import {
  addFilterOptions,
  addOwnerOptions,
  addQueryOptions,
  forJob,
  JOB_HELP,
  type QueryOptions,
  queryOf,
} from './job-choice.js'
import { ALL_QUEUES_COLUMNS, childrenLines, errorText, JOB_COLUMNS, JOB_LINE_COLUMNS, jobLines } from './job-text.js'
import { aboutSteps, stepsOf } from './step-text.js'
import { lostTypesOf, storedPayloadOf, typedValueOf } from './typed-payload.js'

/** Milliseconds that one request of `wait` waits; less than the time limit of a request. */
const WAIT_MS = 3_000

/** Number of children that `show` prints. */
const CHILDREN_SHOWN = 10

/** Characters of a value that a table shows. */
const VALUE_LENGTH_MAX = 40

/** Milliseconds between two notes about a long search. */
const PROGRESS_MS = 2_000

const REPLACED = 'another attempt has replaced the output so far'

interface ListOptions extends QueryOptions {
  readonly parent?: string
  readonly newest?: boolean
  readonly sortBy?: 'added' | 'ended'
  readonly skip?: number
  readonly count?: number
}

interface ShowOptions extends JobOwner {
  readonly typedJson?: boolean
}

interface AddOptions extends JobTraits {
  readonly attemptTimeout?: number
  readonly queue?: string
  readonly uniqueWhile?: NewJob['uniqueWhile']
  readonly jsonValue?: boolean
  readonly typedJson?: boolean
  readonly lines?: boolean
  readonly header?: Readonly<Record<string, string>>
  readonly ttl?: number
  readonly at?: string
  readonly key?: string
  readonly unique?: string
  readonly replace?: boolean
  readonly keep?: number
  readonly delay?: number
  readonly after?: string[]
  readonly duplicate?: string[]
  readonly onChildFailure?: NewJob['onChildFailure']
}

/** Adds `jobs`. */
export function addJobs(program: Command): void {
  const jobs = addCommand(program, 'jobs', {
    description: 'enqueue, list, show, update, retry, cancel or remove jobs',
    needs: null,
  })
  addAdminCommand(jobs, 'add', {
    operation: 'addJob',
    description: 'enqueue a job, or one per line, and print the ids',
    help: `
Examples:
  gomqctl jobs add --queue emails --kind welcome --json-value '{"to": "ann@example.com"}'
  gomqctl jobs add --queue emails --lines --json-value < emails.jsonl
  gomqctl jobs add reports reports/sales --json-value '{"month": 1}'
  gomqctl jobs add thumbs images/new - < photo.jpg

Without --queue the first two words are the group that works on the job, and the topic.
--lines first reads and checks all lines, up to 64 MiB, and skips blank ones.
Then it enqueues up to 1,000 in each call.
`,
    action: async ({ call, globals, reporter }, given: string[], options: AddOptions) => {
      const { queue, uniqueWhile, replace } = options
      const words = queue === undefined ? given.slice(2) : given
      if (options.lines && (queue === undefined || given.length > 0))
        throw usageError('--lines reads the values from standard input; give --queue, and no words')
      if (!options.lines && words.length === 0)
        throw usageError(
          queue === undefined
            ? 'name the group, the topic and the value, or use --queue'
            : 'give the payload of the job, or - to read standard input',
        )
      const target = queue === undefined ? { group: given[0], topic: given[1] } : { queue }
      const { key, unique, keep: keepMs, ttl: ttlMs, delay: delayMs, at: deliverAt, after, onChildFailure } = options
      const shared = {
        key,
        unique,
        uniqueWhile,
        replace,
        keepMs,
        ttlMs,
        delayMs,
        deliverAt,
        after,
        duplicates: options.duplicate,
        onChildFailure,
        ...traitsOf(options),
      }
      const portions = options.lines
        ? addLines(
            await readJobLines(options, reporter),
            (jobs) => ask(globals, 'addJobs', { queue: queue!, jobs }),
            shared,
          )
        : [[await call({ ...target, ...bodyOf(await payloadOf(words, options, reporter), options.header), ...shared })]]
      for await (const added of portions) {
        for (const { warning } of added) if (warning !== undefined) reporter.warn(printable(warning))
        await print(added.map((job) => `${globals.json ? JSON.stringify(job) : job.id}\n`).join(''))
      }
    },
  })
    .usage('[options] (--queue <name> | <group> <topic>) <words...>')
    .argument('[words...]', 'the payload, joined with spaces; -: read standard input')
    .option('--queue <name>', 'the queue, created if needed', parseQueueName)
    .option('--kind <kind>', 'with --queue: the kind of job')
    .option('--priority <n>', 'with --queue: 0 to 9; higher priorities run first', parseLimit)
    .option('--tenant <tenant>', "with --queue: the job's tenant")
    .option('--max-attempts <n>', "with --queue: overrides the queue's setting", parseCount)
    .option('--max-interruptions <n>', "with --queue: overrides the queue's setting", parseLimit)
    .option('--attempt-timeout <time>', 'with --queue: an attempt fails after this time: 10s, 2m', parseDurationMs)
    .option('--retry <delays>', "with --queue: overrides the queue's setting: 1s..10m, or 1s,1m,1h", parseRetry)
    .addOption(new Option('-l, --lines', 'with --queue: a job for each line of standard input').conflicts('unique'))
    .option('--json-value', 'parse the payload as JSON: an object, a number, ...')
    .option('-k, --key <key>', 'the key of its message')
    .option('-H, --header <name=value>', 'a header of its message, may be repeated', parseHeader)
    .option('--unique <name>', 'skip the job if an unfinished job has this name')
    .option('--replace', 'with --queue and --unique: a waiting job with that name gets this payload')
    .addOption(
      new Option('--unique-while <state>', 'waiting: release the unique name when the job starts').choices([
        'open',
        'waiting',
      ]),
    )
    .option(
      '--keep <duration>',
      "how long to keep the finished job (default: the queue's setting, or 1h in a group)",
      parseAgeMs,
    )
    .option('--ttl <time>', 'do not deliver it after this time: 500ms, 12h, 7d', parseTtlMs)
    .option('--delay <time>', 'deliver it after this time: 10m, 12h, 7d', parseAgeMs)
    .option('--at <time>', 'deliver it at this time: 2027-03-01T09:00:00Z')
    .option('--after <id>', 'a job that must finish first; can be repeated', parseEach(String))
    .option(
      '--duplicate <id>',
      'a job of --after that was only duplicated: cancelling the flow spares it; can be repeated',
      parseEach(String),
    )
    .addOption(
      new Option('--on-child-failure <rule>', 'if a job of --after is dead or cancelled (default: fail)').choices(
        CHILD_FAILURE_RULES,
      ),
    )
  addList(jobs)
  addCounts(jobs)
  const show = addAdminCommand(jobs, 'show', {
    operation: 'getJob',
    description: 'print the state, payload, times, attempts, steps, log and result of a job, and its children by state',
    action: async ({ call, globals, reporter }, job: string, { typedJson, ...owner }: ShowOptions) => {
      if (typedJson) return print(`${typedJsonOf(await storedPayloadOf(globals, job, owner))}\n`)
      const found = await forJob(job, owner, call)
      const lost =
        globals.json && found.encoding !== 'base64' && (await lostTypesOf(globals, found.id, {}, found.value))
      if (lost) reporter.warn(`the payload's ${lost} lose their type in JSON; to edit it, use --typed-json`)
      if (globals.json) {
        const steps = await stepsOf(globals, found)
        return print(`${JSON.stringify({ ...found, ...(steps.length > 0 && { steps }) })}\n`)
      }
      const lines = [
        ...jobLines(found),
        ...(await aboutSteps(globals, found)),
        ...(await aboutChildren(globals, found)),
      ]
      await print(`${lines.map(printable).join('\n')}\n`)
    },
  })
  show.option('--typed-json', 'print only the payload, with its types, for jobs update --typed-json')
  const wait = addAdminCommand(jobs, 'wait', {
    operation: 'getJob',
    description: 'wait for a job, and print its result; fails if it is dead or cancelled',
    action: async ({ call, globals }, job: string, owner: JobOwner) => {
      let found = await forJob(job, owner, call)
      while (!isJobEnd(found.state)) found = await call({ id: found.id, waitMs: WAIT_MS })
      checkDone(found)
      const missing = missingResultError(found)
      if (missing !== undefined) throw missing
      await print(`${JSON.stringify(globals.json ? found : found.result)}\n`)
    },
  })
  for (const command of [show, wait]) addOwnerOptions(command).argument('<job>', JOB_HELP)
  addOutput(jobs)
  addUpdate(jobs)
  addComplete(jobs)
  addJobChanges(jobs)
}

/** @throws GomqError JOB_DEAD, JOB_CANCELLED  the job has ended in another way */
function checkDone(job: JobInfo): void {
  const { id, state } = job
  if (state !== 'done')
    throw new GomqError(state === 'dead' ? 'JOB_DEAD' : 'JOB_CANCELLED', `job ${id} is ${state}: ${errorText(job)}`)
}

function addOutput(jobs: Command): void {
  const command = addAdminCommand(jobs, 'output', {
    operation: 'getJobChunks',
    description: 'print what a job has written: text and bytes as they are, other values as lines of JSON',
    help: `
A terminal gets bytes as UTF-8, and no control characters. Into a file or pipe,
the command fails if another attempt replaces what it has printed.
`,
    action: async ({ call, globals, reporter }, name: string, options: JobOwner & { readonly follow?: boolean }) => {
      const { id } = await forJob(name, options, (choice) =>
        ask(globals, 'getJob', { ...choice, valueLength: VALUE_LENGTH_MAX }),
      )
      const decoder = new TextDecoder()
      const pieceOf = (chunk: ChunkJson) => {
        // `print` escapes the control characters of a text, which a terminal would obey.
        if (process.stdout.isTTY) return chunkText(chunk, decoder)
        const { value, encoding } = chunk
        return { verbatim: encoding ? Buffer.from(String(value), encoding) : Buffer.from(chunkText(chunk, decoder)) }
      }
      let after: string | undefined
      for (;;) {
        const { output, job } = await call({ id, after, waitMs: options.follow ? WAIT_MS : 0 })
        if (job !== undefined && !options.follow) return
        if (job !== undefined && isJobEnd(job.state)) return checkDone(job)
        for (const item of output) {
          after = item.cursor
          if (globals.json) await print(`${JSON.stringify(item)}\n`)
          else if (item.type === 'chunk') await print(pieceOf(item))
          else if (process.stdout.isTTY) reporter.warn(`${REPLACED}; it starts again`)
          // A file would hold both versions.
          else throw new GomqError('ABORTED', `${REPLACED}; run the command again, or use --json to follow resets`)
        }
      }
    },
  })
  addOwnerOptions(command)
    .argument('<job>', JOB_HELP)
    .option('-f, --follow', 'go on until the job has finished; fails if it is dead or cancelled')
}

function addUpdate(jobs: Command): void {
  const update = addAdminCommand(jobs, 'update', {
    operation: 'updateJob',
    permissionRemark: 'as for jobs retry, and publish to change a payload',
    description: 'change the payload, due time or priority of a waiting or dead job',
    help: `
Examples:
  gomqctl jobs update --queue emails welcome-ann --json-value '{"to": "ann@example.org"}'
  gomqctl jobs update --queue emails welcome-ann --delay 1h --priority 9

To edit a payload and keep its dates, bytes and bigints:
  gomqctl jobs show --queue emails welcome-ann --typed-json > payload.json
  gomqctl jobs update --queue emails welcome-ann --typed-json - < payload.json
`,
    action: async (
      { call, globals, report, reporter },
      job: string,
      words: string[],
      options: AddOptions & JobOwner,
    ) => {
      const { priority, delay: delayMs, at: deliverAt } = options
      const payload = words.length === 0 ? undefined : await payloadOf(words, options, reporter)
      const isPlain = payload instanceof PlainValue && !options.typedJson
      const lost = isPlain && (await lostTypesOf(globals, job, options, payload.value))
      const content = payload === undefined ? {} : bodyOf(payload, undefined)
      const change = { ...content, priority, delayMs, deliverAt }
      await report('the job is updated', await forJob(job, options, (choice) => call({ ...choice, ...change })))
      if (lost) reporter.warn(`the old payload had ${lost}, and the new one has none; to write them, use --typed-json`)
    },
  })
  addOwnerOptions(update)
    .argument('<job>', JOB_HELP)
    .argument('[words...]', 'the new payload; -: read standard input')
    .option('--json-value', 'parse the payload as JSON')
    .addOption(
      new Option('--typed-json', 'parse it as JSON with $date, $bytes and $bigint tags').conflicts('jsonValue'),
    )
    .option('--priority <n>', '0 to 9; higher priorities run first', parseLimit)
    .option('--delay <time>', 'make it due after this time: 10m, 12h, 7d', parseAgeMs)
    .option('--at <time>', 'make it due at this time: 2027-03-01T09:00:00Z')
}

function addComplete(jobs: Command): void {
  const complete = addAdminCommand(jobs, 'complete', {
    operation: 'completeJob',
    permissionRemark: 'work on its queue, or administer it',
    description: 'make a waiting job done with a result, without running it',
    help: `
Examples:
  gomqctl jobs complete --queue approvals refund-1007 --json-value '{"approved": true}'
`,
    action: async ({ call, report }, job: string, text: string | undefined, options: AddOptions & JobOwner) => {
      const result = text !== undefined && options.jsonValue ? resultIn(text) : text
      await report('the job is done', await forJob(job, options, (choice) => call({ ...choice, result })))
    },
  })
  addOwnerOptions(complete)
    .argument('<job>', JOB_HELP)
    .argument('[result]', 'its result, as text')
    .option('--json-value', 'parse the result as JSON')
}

function resultIn(json: string): unknown {
  try {
    return parseExactJson(json)
  } catch (cause) {
    throw usageError(`the result is not valid JSON: ${errorMessage(cause)}`, cause)
  }
}

function addCounts(jobs: Command): void {
  const counts = addAdminCommand(jobs, 'counts', {
    operation: 'countJobs',
    description: 'print the number of jobs in each state',
    help: `
Examples:
  gomqctl jobs counts --queue emails --kind welcome --since 12h
  gomqctl jobs counts --queue emails --wait
`,
    action: async ({ call, globals, reporter }, { wait, ...options }: QueryOptions & { readonly wait?: boolean }) => {
      let found = await call(queryOf(options))
      await warnOfUnknownQueue(globals, options, reporter)
      while (wait && JOB_STATES.some((state) => !isJobEnd(state) && found[state] > 0))
        found = await call({ ...queryOf(options), waitMs: WAIT_MS })
      await print(
        `${globals.json ? JSON.stringify(found) : JOB_STATES.map((state) => `${process.stdout.isTTY ? stateWord(state) : state} ${found[state]}`).join('\n')}\n`,
      )
    },
  })
  addFilterOptions(counts).option('--wait', 'first wait until all these jobs have finished')
}

function addList(jobs: Command): void {
  const list = addAdminCommand(jobs, 'list', {
    operation: 'listJobs',
    aliases: ['ls'],
    description: 'print the jobs of all queues, one queue or a group, the oldest first; or the children of a job',
    help: `
Examples:
  gomqctl jobs list --queue emails --state queued -n 1    the oldest that waits
  gomqctl jobs list --queue emails --state running        what runs, and since when
  gomqctl jobs list --queue emails --state dead,retrying  what fails, and why
  gomqctl jobs list --payload order-1007                  its jobs in all queues
  gomqctl jobs list --group reports --error timeout --newest --json
`,
    action: async ({ globals, reporter }, { parent, newest, sortBy, skip, count, ...options }: ListOptions) => {
      // A cell of a table shows no more, and a value may have megabytes.
      const valueLength = process.stdout.isTTY && !globals.json ? VALUE_LENGTH_MAX : undefined
      const query = {
        ...queryOf(options, parent),
        order: newest ? 'newest' : 'oldest',
        sortBy,
        skip,
        valueLength,
      } as const
      const pages = firstOf(pagesOf(globals, 'listJobs', query, searchProgress(reporter)), count)
      const lineColumns =
        (options.queue ?? options.group ?? parent) === undefined ? ALL_QUEUES_COLUMNS : JOB_LINE_COLUMNS
      const layout = { columns: JOB_COLUMNS, lineColumns, emptyHint: 'there are no such jobs' }
      await printPages(pages, layout, globals)
      await warnOfUnknownQueue(globals, options, reporter)
    },
  })
  addQueryOptions(list)
    .addOption(
      new Option('--parent <id>', "list this job's children instead, unfinished ones first").conflicts([
        'queue',
        'group',
        'newest',
      ]),
    )
    .option('--newest', 'print the newest first')
    .addOption(
      new Option('--sort-by <time>', 'ended needs --state with done, dead or cancelled (default: added)').choices([
        'added',
        'ended',
      ]),
    )
    .option('--skip <n>', 'skip this many jobs', parseLimit)
    .option('-n, --count <n>', 'stop after this many jobs', parseCount)
}

/** Returns a function that gets each page, and tells a person how far a long search has come. */
function searchProgress(reporter: Reporter): (page: JobsPage) => void {
  let [count, reportedMs] = [0, Date.now()]
  return ({ searched, next }) => {
    count += searched ?? 0
    if (count === 0 || next === undefined || Date.now() - reportedMs < PROGRESS_MS) return
    reportedMs = Date.now()
    reporter.hint(`searched ${count} jobs so far; Ctrl-C stops the search`)
  }
}

/** A queue that does not exist yet has no jobs, which is no error. But its name is probably misspelt. */
async function warnOfUnknownQueue(globals: GlobalOptions, { queue }: JobOwner, reporter: Reporter): Promise<void> {
  if (queue === undefined) return
  await ask(globals, 'listGroups', { name: groupOfQueue(queue) }).catch((error: GomqError) => {
    if (error.code === 'NO_SUCH_GROUP') reporter.warn(printable(error.message))
  })
}

async function* firstOf<Entry>(pages: AsyncIterable<readonly Entry[]>, countMax = Number.POSITIVE_INFINITY) {
  let left = countMax
  for await (const page of pages) {
    yield page.slice(0, left)
    left -= page.length
    if (left <= 0) return
  }
}

/** The lines that count the children of a job by state, and name the first of them. */
export async function aboutChildren(globals: GlobalOptions, { id: parent, children }: JobInfo): Promise<string[]> {
  if (children === 0) return []
  const counts = await ask(globals, 'countJobs', { parent })
  const { items } = await ask(globals, 'listJobs', { parent, limit: CHILDREN_SHOWN, valueLength: VALUE_LENGTH_MAX })
  return childrenLines(parent, counts, items)
}

/** The value of a job, read as `pub` reads one message. */
async function payloadOf(words: readonly string[], options: AddOptions, reporter: Reporter): Promise<Payload> {
  const { jsonValue = false, typedJson } = options
  checkWords(words, {})
  const never = new Promise<void>(() => {})
  let payload!: Payload
  for await (const [one] of groupsOf({ words: messagesOf(words, {}), jsonValue }, reporter, never)) payload = one!
  if (typedJson && !(payload instanceof PlainValue)) return typedValueOf(payload)
  if (!jsonValue && /^\s*(\{.*\}|\[.*\])\s*$/s.test(words.join(' ')))
    reporter.hint('the payload is stored as text; for an object or a list, add --json-value')
  return payload
}

/** Each trait has a flag. */
function traitsOf(options: AddOptions): Required<JobTraits> {
  const { kind, priority, tenant, maxAttempts, maxInterruptions, retry, attemptTimeout } = options
  return { kind, priority, tenant, maxAttempts, maxInterruptions, retry, attemptTimeoutMs: attemptTimeout }
}
