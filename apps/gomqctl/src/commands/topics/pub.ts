import { GomqError, type PublishOptions } from '@gomq/client'
import type { Command } from 'commander'
import { withBroker } from '../../connecting/connection.js'
import { globalsOf } from '../../connecting/globals.js'
import { groupsOf } from '../../messages/payloads.js'
import { plainValueOf } from '../../messages/plain-value.js'
import { type Payload, Publisher, type PublishOutcome } from '../../messages/publisher.js'
import { checkTemplate } from '../../messages/template.js'
import { Exit, usageError } from '../../output/exit.js'
import { Interruption } from '../../output/interruption.js'
import { print } from '../../output/output.js'
import { Progress } from '../../output/progress.js'
import { Reporter } from '../../output/reporter.js'
import { messagesText } from '../../output/units.js'
import { addCommand } from '../../program/command.js'
import {
  type GlobalOptions,
  oneTopic,
  parseAgeMs,
  parseCount,
  parseDurationMs,
  parseHeader,
  parseTtlMs,
} from '../../program/options.js'

/** Options of `pub`. */
interface PubOptions {
  /** Publish each word as a message of its own, and not all words as one message. */
  readonly each?: boolean
  readonly lines?: boolean
  readonly key?: string
  readonly header?: Readonly<Record<string, string>>
  /** Time to live in milliseconds. */
  readonly ttl?: number
  /** Milliseconds until the messages are delivered. */
  readonly delay?: number
  /** When the messages are delivered. */
  readonly at?: string
  /** How many times all messages are published. */
  readonly count?: number
  /** Milliseconds between messages. */
  readonly interval?: number
  /** Fill in the placeholders of the messages. */
  readonly template?: boolean
  /** Parse each message as JSON and publish the value. */
  readonly jsonValue?: boolean
}

/** Adds `pub`. */
export function addPub(program: Command): void {
  addCommand(program, 'pub', {
    uses: ['topic', 'qos', 'retain', 'session'],
    aliases: ['publish'],
    description: 'publish a message; without words, each line of standard input is one',
    summary: 'publish messages',
    needs: 'publish to the topic',
    help: `
Examples:
  gomqctl -t A -q 1 pub hello world                       one message, 'hello world', stored
  gomqctl pub orders/eu hello -q 1                        the topic as the first word
  gomqctl -t A -q 1 pub --each one two                    two messages
  gomqctl -t A -q 1 pub --json-value '{"id":7}'           an object, as applications publish it
  gomqctl -t A -q 1 pub -- -1                             a message that begins with -
  journalctl -f | gomqctl -t logs -q 1 pub --lines        each line as it arrives
  gomqctl -t image -q 1 pub - < photo.jpg                 a whole file as one message
  gomqctl -t orders/eu -q 1 -k c42 -H trace=x pub '{}'    with a key and a header
  gomqctl -t door -q 1 pub --retain open                  the last value, for later subscribers too
  gomqctl -t A -q 1 pub --ttl 12h 'gone tomorrow'
  gomqctl -t A pub -n 1000 --interval 100ms --template '{"n":{{n}},"at":"{{time}}"}'

With --qos 0, the default, only connected subscribers get the message, unless it is retained
or a group reads its topic.
The exit code is 0 if the broker has refused none. With --qos 1 it is 0 only if the broker has
acknowledged all messages; otherwise gomqctl prints how many it has acknowledged.
`,
  })
    .argument(
      '[words...]',
      'one message, with spaces between the words; -: all of standard input is one message. Without --topic the first word is the topic',
    )
    .option('--each', 'publish each word as a message of its own')
    .option('--json-value', 'parse each message as JSON and publish the value: an object, a number, ...')
    .option('-l, --lines', 'one message for each line of standard input; the default without words')
    .option('-k, --key <key>', 'key of the messages')
    .option('-H, --header <name=value>', 'header of the messages, may be repeated', parseHeader)
    .option('--ttl <time>', 'do not deliver the messages after this time: 500ms, 12h, 7d', parseTtlMs)
    .option('--delay <time>', 'deliver the messages after this time: 10m, 12h, 7d', parseAgeMs)
    .option('--at <time>', 'deliver the messages at this time: 2027-03-01T09:00:00Z')
    .option('-n, --count <n>', 'publish the words, or -, this many times', parseCount)
    .option('--interval <time>', 'pause between messages: 500ms, 10s, 2m', parseDurationMs)
    .option('--template', 'fill in {{n}} (1, 2, ...), {{time}}, {{uuid}} and {{random:N}} (N characters)')
    .action((words: string[], options: PubOptions) => {
      const globals = globalsOf(program)
      if (globals.topic.length > 0 || words.length === 0) return pub(words, options, globals)
      // One word alone may be a message whose topic was forgotten.
      if (words.length === 1 && !options.lines) {
        const advice = 'the topic may come first: pub orders/eu hello, or pub orders/eu --lines for standard input'
        new Reporter(process.stderr, globals.quiet).hint(advice)
        return pub(words, options, globals)
      }
      return pub(words.slice(1), options, { ...globals, topic: words.slice(0, 1) })
    })
}

/**
 * Publishes the words as one message (or as one message each), or standard input as a whole or line by line. Succeeds
 * only if every message was acknowledged; otherwise the error says how many were. With QoS 0 it succeeds if the broker
 * has refused none.
 */
async function pub(words: readonly string[], options: PubOptions, given: GlobalOptions): Promise<void> {
  // A delayed message gets at least QoS 1: it is stored anyway, and the user needs its offset to cancel it.
  const isDelayed = options.delay !== undefined || options.at !== undefined
  const globals = { ...given, qos: isDelayed ? given.qos || 1 : given.qos }
  const topic = oneTopic(globals)
  checkWords(words, options)
  const reporter = new Reporter(process.stderr, globals.quiet)
  const publishOptions: PublishOptions = {
    qos: globals.qos,
    retain: globals.retain,
    ...(options.key !== undefined && { key: options.key }),
    ...(options.header !== undefined && { headers: options.header }),
    ...(options.ttl !== undefined && { ttlMs: options.ttl }),
    ...(options.delay !== undefined && { delayMs: options.delay }),
    ...(options.at !== undefined && { deliverAt: options.at }),
  }
  await withBroker(globals, reporter, async (mq) => {
    using interruption = new Interruption(process)
    if (globals.qos === 0 && !globals.retain && !options.delay && options.at === undefined)
      reporter.hint('QoS 0: not stored unless a group reads the topic; --qos 1 stores it')
    const progress = new Progress(process.stderr)
    const publisher = new Publisher(mq, topic, publishOptions, (count) => progress.update(count))
    const stopListening = mq.on('refused', (error) => publisher.handleRefused(error))
    const readFailure = await publishAll(
      publisher,
      groupsOf(
        { ...options, words: messagesOf(words, options), retain: globals.retain },
        reporter,
        Promise.race([interruption.signalled, publisher.failed]),
      ),
    )
    let outcome = await publisher.finish()
    if (globals.qos === 0) {
      // When the connection has closed, the broker has reported all messages that it refuses.
      await mq.close()
      outcome = await publisher.finish()
    }
    stopListening()
    progress.stop()
    await report(outcome, readFailure, topic, globals, reporter)
    if (interruption.exitCode !== undefined) throw new Exit(interruption.exitCode)
  })
}

/**
 * Turns the words into messages: one message with spaces between the words, as `echo` prints them, or with `each` one
 * message per word.
 */
export function messagesOf(words: readonly string[], { each = false }: Pick<PubOptions, 'each'>): readonly string[] {
  return each || words.length === 0 ? words : [words.join(' ')]
}

/** @throws GomqError INVALID_ARGUMENT  the words do not fit the options */
export function checkWords(words: readonly string[], options: PubOptions): void {
  if (words.length > 0 && options.lines === true)
    throw usageError('--lines reads messages from standard input, and words are given too; use one of the two')
  if (words.length === 0 && options.each === true)
    throw usageError(
      '--each publishes each word as a message, but there are no words; without --each, each line of standard input is a message',
    )
  if (words.length > 1 && (options.each === true ? words.includes('-') : words[0] === '-'))
    throw usageError(
      "'-' stands for all of standard input and other words are given too; publish them by themselves, " +
        "or quote a message that begins with a dash: pub '- x'",
    )
  if (words.length === 0 && options.count !== undefined)
    throw usageError(
      "--count repeats words, or all of standard input as '-'; lines are published as they come, each once",
    )
  if (words[0] === '-') return
  for (const [i, message] of messagesOf(words, options).entries())
    if (options.template === true) checkTemplate(message)
    else if (options.jsonValue === true) plainValueOf(message, i + 1)
}

/**
 * Publishes messages as they become available. Returns a read error instead of throwing it, because the caller must
 * still wait for the messages that were already published.
 */
async function publishAll(
  publisher: Publisher,
  groups: AsyncIterable<readonly Payload[]>,
): Promise<GomqError | undefined> {
  try {
    for await (const group of groups) await publisher.publish(group)
    return undefined
  } catch (error) {
    return GomqError.from(error)
  }
}

async function report(
  outcome: PublishOutcome,
  readFailure: GomqError | undefined,
  topic: string,
  globals: GlobalOptions,
  reporter: Reporter,
): Promise<void> {
  const { succeeded, lastOffset } = outcome
  const isStored = globals.qos > 0
  const verb = isStored ? 'stored' : 'sent'
  const failure = outcome.failure ?? readFailure
  if (failure !== undefined) throw failureOf(outcome, failure, verb)
  if (globals.json) {
    const result = { topic, messages: succeeded, ...(isStored && succeeded > 0 && { lastOffset }) }
    await print(`${JSON.stringify(result)}\n`)
  }
  const where = isStored && succeeded > 0 ? `, the last at offset ${lastOffset}` : ''
  reporter.report(`${messagesText(succeeded)} ${verb}${where}`)
}

/** Extends the failure with the number of the failed message, the count of successful messages, and advice. */
function failureOf(outcome: PublishOutcome, failure: GomqError, verb: string): GomqError {
  const { handedOver, succeeded, isCountExact, failedAt, isRefused } = outcome
  const place = failedAt !== undefined && handedOver > 1 ? `message ${failedAt}: ` : ''
  const advice =
    failure.code === 'MESSAGE_TOO_LARGE' && outcome.failure !== undefined
      ? '; publish it in parts, or start the broker with a greater --message-bytes-max'
      : ''
  const others = `${isCountExact ? '' : 'at least '}${messagesText(succeeded)} ${succeeded === 1 ? 'is' : 'are'} ${verb}`
  const count = !isRefused && (handedOver > 1 || succeeded > 0) ? ` (${others})` : ''
  return new GomqError(failure.code, `${place}${failure.message}${advice}${count}`, { cause: failure })
}
