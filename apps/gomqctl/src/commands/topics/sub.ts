import type { GomqClient, GroupSubscription, SubscribeFrom, Subscription } from '@gomq/client'
import { type Command, Option } from 'commander'
import { withBroker } from '../../connecting/connection.js'
import { readable } from '../../messages/messages.js'
import { onReaderGone } from '../../messages/pipe-reader.js'
import { Exit, ExitCode, usageError } from '../../output/exit.js'
import { type Format, formatMessage } from '../../output/format.js'
import { Interruption } from '../../output/interruption.js'
import { Output } from '../../output/output.js'
import { Reporter } from '../../output/reporter.js'
import { hintAtWildcards } from '../../output/wildcards.js'
import { addCommand } from '../../program/command.js'
import { FROM_OR_JOB_HELP, parseFromOrJob } from '../../program/job-ids.js'
import {
  type GlobalOptions,
  parseCount,
  parseDurationMs,
  parseGroupName,
  withoutScheme,
} from '../../program/options.js'
import { filtersArgument, globalsWithFilters } from './topic-arguments.js'

/** Options of `sub`. */
interface SubOptions {
  readonly from: SubscribeFrom
  readonly count?: number
  /** Milliseconds. */
  readonly timeout?: number
  readonly exitAtEnd?: boolean
  readonly format?: Format
  readonly name?: string
  readonly group?: string
}

/** Milliseconds to wait at the end for the broker to answer the last acknowledgement. */
const LAST_ACK_TIMEOUT_MS = 5000
/**
 * Milliseconds to wait at the end until the subscription is closed at the broker. After that the connection is closed
 * in any case.
 */
const CLOSE_TIMEOUT_MS = 2000

/** Adds `sub`. */
export function addSub(program: Command): void {
  addCommand(program, 'sub', {
    uses: ['topic', 'qos', 'session'],
    aliases: ['subscribe'],
    description: 'subscribe and print messages as they arrive',
    needs: 'subscribe to the topics',
    help: `
Examples:
  gomqctl sub orders/eu                                   new messages, until Ctrl-C
  gomqctl -t 'orders/#' sub --from earliest --exit-at-end the stored messages
  gomqctl -t A sub --from earliest -n 1 -F raw > photo.jpg
  gomqctl -t A sub --from 2026-01-31T12:00:00Z --json
  gomqctl -t A sub -n 1 -W 10s                            wait up to 10 seconds for one message
  gomqctl -t A sub --client-id bill --name bills          continues after the last printed message
  gomqctl sub --group billing                             shares the messages with other consumers

Exits with 75 if --timeout expires before --count messages have arrived. gomqctl acknowledges a
message of a durable subscription or of a group after it has printed it.
`,
  })
    .addArgument(filtersArgument())
    .option('-f, --from <start>', FROM_OR_JOB_HELP, parseFromOrJob, 'new')
    .option('-n, --count <n>', 'stop after this many messages', parseCount)
    .option('-W, --timeout <time>', 'stop after this time: 500ms, 10s, 2m', parseDurationMs)
    .option('--exit-at-end', 'stop when all messages that are stored now are printed')
    .addOption(
      new Option(
        '-F, --format <format>',
        'text: the bytes and a line feed; raw: the bytes alone; json; screen: escaped, for a person ' +
          '(default: screen on a terminal, else text)',
      ).choices(['text', 'raw', 'json', 'screen']),
    )
    .option('--name <name>', 'durable subscription: continues where it stopped; needs --client-id')
    .option(
      '--group <name>',
      'consumer group: each message goes to one of its consumers; --from applies only to a new group or topic',
      parseGroupName,
    )
    .action((filters: string[], options: SubOptions, command: Command) =>
      sub(options, globalsWithFilters(command, filters)),
    )
}

/** Prints messages as they arrive, and acknowledges each after it was printed. */
async function sub(options: SubOptions, globals: GlobalOptions): Promise<void> {
  check(options, globals)
  const reporter = new Reporter(process.stderr, globals.quiet)
  hintAtWildcards(globals.topic, reporter)
  const format = globals.json ? 'json' : (options.format ?? (process.stdout.isTTY ? 'screen' : 'text'))
  await withBroker(globals, reporter, async (mq) => {
    const subscription = await subscribe(mq, options, globals)
    const filters = 'settings' in subscription ? subscription.settings!.filters : globals.topic
    using interruption = new Interruption(process)
    if (options.exitAtEnd !== true)
      reporter.hint(
        `listening to ${filters.join(', ')} at ${globals.connect.map(withoutScheme).join(', ')}; Ctrl-C ends it`,
      )
    mq.on('missed', ({ from, to }) =>
      reporter.warn(`messages were removed before they arrived here: offsets ${from} to ${to - 1} are missing`),
    )
    let isTimedOut = false
    const printer = new Printer(subscription, format, filters)
    void interruption.signalled.then(() => printer.end())
    const timer =
      options.timeout === undefined
        ? undefined
        : setTimeout(() => {
            isTimedOut = true
            void printer.end()
          }, options.timeout)
    try {
      // If the broker does not answer, the iteration never ends, so also stop waiting when `left` resolves.
      await Promise.race([printer.print(options.count ?? Number.POSITIVE_INFINITY, reporter), printer.left])
    } finally {
      clearTimeout(timer)
      await printer.end()
    }
    if (printer.isUnacked)
      reporter.warn('the broker did not get the last acknowledgements; it will deliver those messages again')
    if (isTimedOut && options.count !== undefined && printer.printed < options.count) {
      reporter.warn(`${printer.printed} of ${options.count} messages arrived in time`)
      throw new Exit(ExitCode.TEMPORARY)
    }
    if (interruption.exitCode !== undefined) throw new Exit(interruption.exitCode)
  })
}

function subscribe(
  mq: GomqClient,
  { from, name, group, exitAtEnd = false }: SubOptions,
  { topic, qos, cleanSession }: GlobalOptions,
): Promise<Subscription | GroupSubscription> {
  if (group !== undefined) return mq.subscribe(topic, { group, from })
  const isDurable = name !== undefined || cleanSession === false
  return mq.subscribe(topic, {
    // A durable subscription needs acknowledgements, or its position would never move.
    qos: isDurable ? (Math.max(1, qos) as 1 | 2) : qos,
    from,
    untilEnd: exitAtEnd,
    ...(name !== undefined && { name }),
  })
}

/** @throws GomqError INVALID_ARGUMENT */
function check(options: SubOptions, globals: GlobalOptions): void {
  if (globals.topic.length === 0 && options.group === undefined)
    throw usageError("no topic is given; name one with --topic or GOMQ_TOPIC, '#' for all")
  if (options.group !== undefined && (options.name !== undefined || options.exitAtEnd === true))
    throw usageError(
      `--group cannot be used with ${options.name === undefined ? '--exit-at-end: the messages of a group go to any connected consumer; use --count or --timeout' : '--name: a group is durable by itself'}`,
    )
  if (options.name !== undefined && globals.clientId === undefined)
    throw usageError('--name makes the subscription durable, which needs a client id; give one with --client-id')
}

/** Prints the messages of one subscription, and acknowledges exactly those that it has printed. */
class Printer {
  printed = 0
  /** Whether an acknowledgement did not reach the broker. */
  isUnacked = false
  /** Resolves when {@link end} is done. */
  readonly left: Promise<void>
  #resolveLeft!: () => void
  readonly #subscription: Subscription | GroupSubscription
  readonly #format: Format
  readonly #withTopic: boolean
  readonly #output: Output
  #ending: Promise<void> | undefined
  #lastAck: Promise<void> | undefined

  constructor(subscription: Subscription | GroupSubscription, format: Format, filters: readonly string[]) {
    this.#subscription = subscription
    this.#format = format
    this.#withTopic = filters.length > 1 || /[+#]/.test(filters[0]!)
    this.#output = new Output(process.stdout, () => void this.end())
    onReaderGone(process.stdout.fd, () => void this.end())
    this.left = new Promise((resolve) => (this.#resolveLeft = resolve))
  }

  async print(countMax: number, reporter: Reporter): Promise<void> {
    for await (const message of readable(this.#subscription, reporter, countMax)) {
      if (this.#ending !== undefined) return
      this.printed++
      const drained = this.#output.write(formatMessage(message, this.#format, this.#withTopic), () =>
        this.#acknowledge(message.ack()),
      )
      if (drained !== undefined) await drained
    }
  }

  /**
   * Stops printing, acknowledges what was printed, then closes the subscription. Later calls return the same promise.
   */
  end(): Promise<void> {
    this.#ending ??= this.#leave()
    return this.#ending
  }

  async #leave(): Promise<void> {
    await this.#output.flush()
    await settledWithin(this.#lastAck, LAST_ACK_TIMEOUT_MS)
    await settledWithin(this.#subscription.close(), CLOSE_TIMEOUT_MS)
    this.#resolveLeft()
  }

  /** Messages that are acknowledged together share one promise. */
  #acknowledge(ack: Promise<void>): void {
    if (ack === this.#lastAck) return
    this.#lastAck = ack
    ack.catch(() => (this.isUnacked = true))
  }
}

async function settledWithin(promise: Promise<void> | undefined, timeoutMs: number): Promise<void> {
  if (promise === undefined) return
  let timer: NodeJS.Timeout | undefined
  const timeout = new Promise<void>((resolve) => (timer = setTimeout(resolve, timeoutMs)))
  await Promise.race([promise.catch(() => {}), timeout])
  clearTimeout(timer)
}
