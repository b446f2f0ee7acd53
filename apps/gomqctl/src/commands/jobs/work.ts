import type { GroupMessage, SubscribeFrom, Worker } from '@gomq/client'
import { leaveDeathsToOthers } from '@gomq/client/internal'
import { type Command, Option } from 'commander'
import { withBroker } from '../../connecting/connection.js'
import { globalsOf } from '../../connecting/globals.js'
import { Exit, usageError } from '../../output/exit.js'
import { printable } from '../../output/format.js'
import { Reporter } from '../../output/reporter.js'
import { addCommand } from '../../program/command.js'
import { FROM_OR_JOB_HELP, parseFromOrJob } from '../../program/job-ids.js'
import {
  type GlobalOptions,
  parseCount,
  parseDurationMs,
  parseGroupName,
  parseQueueName,
} from '../../program/options.js'
import { checkKeepsTopics } from '../../work/kept-topics.js'
import { checkProgram } from '../../work/program-file.js'
import { ProgramHandler, type ProgramOptions } from '../../work/program-handler.js'

/** Options of `work`. */
interface WorkOptions extends ProgramOptions {
  readonly queue?: string
  readonly group?: string
  readonly concurrency: number
  readonly from: SubscribeFrom
  readonly count?: number
}

/** Adds `work`. */
export function addWork(program: Command): void {
  addCommand(program, 'work', {
    uses: ['topic', 'session'],
    description: 'run a program for each job of a queue, or message of a group',
    needs: 'subscribe to the topics or the queue; for a queue also publish, or own it',
    advice: ([first]) => (first === undefined ? undefined : 'The options of gomqctl go before the program.'),
    help: `
Examples:
  gomqctl work --queue emails -- python3 send.py                 creates the queue if it is new
  gomqctl work --group thumbs --concurrency 4 -- ./make-thumb.sh
  gomqctl work --group mail -t 'mail/#' -- python3 send.py       creates the group if it is new

--topic must name all topics of a group that exists. GOMQ_TOPIC and the context's topic are ignored.

The program gets the payload on standard input, an object as JSON. It gets these variables:
GOMQ_MESSAGE_TOPIC, GOMQ_MESSAGE_KEY, GOMQ_MESSAGE_KEY_BASE64, GOMQ_MESSAGE_ATTEMPT,
GOMQ_MESSAGE_OFFSET, GOMQ_JOB_ID and GOMQ_JOB_KIND. No shell reads its arguments.

Exit code 0 finishes the message, and the standard output of a job is its result. Otherwise the
attempt has failed, and the end of standard error is the cause. After SIGTERM gomqctl takes no more
messages and lets the programs finish. It passes Ctrl-C on to them. A second signal kills them.
`,
  })
    .argument('<program...>', 'the program and its arguments, after --')
    .addOption(new Option('--queue <name>', 'the queue').argParser(parseQueueName).conflicts(['group', 'from']))
    .option('--group <name>', 'the consumer group; --topic and --from create it if it is new', parseGroupName)
    .option('--concurrency <n>', 'how many programs run at a time', parseCount, 1)
    .option('-f, --from <start>', FROM_OR_JOB_HELP, parseFromOrJob, 'new')
    .option('-n, --count <n>', 'stop after this many runs', parseCount)
    .option('-W, --timeout <time>', 'stop a program that runs longer: 500ms, 10s, 2m', parseDurationMs)
    .option('--json-result', 'parse the standard output of a job as JSON')
    .action((words: string[], options: WorkOptions) => {
      const globals = globalsOf(program)
      // A topic from the environment or a context is meant for other commands, and must not change the group.
      return work(words, options, program.getOptionValueSource('topic') === 'cli' ? globals : { ...globals, topic: [] })
    })
}

async function work(words: readonly string[], options: WorkOptions, globals: GlobalOptions): Promise<void> {
  const { queue, group, from, concurrency, count } = options
  if ((queue ?? group) === undefined) throw usageError('name what to work on, with --queue <name> or --group <name>')
  if (queue !== undefined && globals.topic.length > 0) throw usageError('a queue needs no topic; leave --topic out')
  const reporter = new Reporter(process.stderr, globals.quiet)
  const unusable = checkProgram(words[0]!)
  if (unusable !== undefined) {
    reporter.warn(unusable.text)
    throw new Exit(unusable.exitCode)
  }
  await withBroker(globals, reporter, async (mq) => {
    if (globals.topic.length > 0) await checkKeepsTopics(mq, group!, globals.topic)
    using handler = new ProgramHandler(words, options, reporter)
    let runs = 0
    const handle = (message: GroupMessage) => {
      if (++runs === count) close()
      return handler.handle(message)
    }
    const shared = { concurrency, signal: handler.stopped }
    const worker: Worker =
      queue === undefined
        ? mq.worker(globals.topic, { group: group!, from, ...shared }, handle)
        : mq.queue(queue).work(handle, shared)
    const close = () => void worker.close().catch(() => {})
    handler.closing.addEventListener('abort', close)
    const report = ({ topic, offset, jobId }: GroupMessage, what: string) =>
      reporter.warn(printable(`${queue === undefined ? `${topic} ${offset}` : `job ${jobId}`} ${what}`))
    worker.on('failed', ({ message, error }) =>
      report(message, `has failed in attempt ${message.attempt}: ${error.name}`),
    )
    // The application may have to clean up after a job that has died without a worker.
    leaveDeathsToOthers(worker)
    worker.on('dead', ({ message, error }) =>
      report(message, `${queue === undefined ? 'becomes a dead letter' : 'is dead'}: ${error.name}`),
    )
    worker.on('lost', ({ message, error }) => report(message, `is lost to this worker: ${error.message}`))
    worker.on('cancelled', ({ message }) => report(message, 'is cancelled'))
    await worker.ready
    reporter.hint(`working for the ${queue === undefined ? `group ${group}` : `queue ${queue}`}; Ctrl-C ends it`)
    await worker.done
    if (handler.exitCode !== undefined) throw new Exit(handler.exitCode)
  })
}
