import { type Command, Option } from 'commander'
import {
  type BenchFlags,
  type BenchKind,
  countUpTo,
  parsePayloadBytes,
  parseRate,
  parseShare,
} from '../bench/bench-flags.js'
import { FROM_HELP, parseCount, parseDurationMs, parseFrom } from './options.js'

/** Largest number of producers, and of consumers. */
const CONNECTIONS_MAX = 1000
const TOPICS_MAX = 10_000
/** Largest number of unacknowledged messages of a producer. The client has a promise for each. */
const WINDOW_MAX = 1_000_000

/** Adds the commands that measure a broker. */
export function addBenchCommands(program: Command, run: (kind: BenchKind, flags: BenchFlags) => Promise<void>): void {
  const bench = program.command('bench').description('measure a broker on this machine with your settings')
  const add = (kind: BenchKind, description: string, options: readonly Option[]) => {
    const command = bench.command(kind).description(description)
    for (const option of options) command.addOption(option)
    command.action((flags: BenchFlags) => run(kind, flags))
  }
  add('pub', 'publish, and measure the rate of acknowledgements and how long they take', [
    ...lengthOptions(),
    ...producerOptions(0),
    ...lastOptions(),
  ])
  add('sub', 'read stored or new messages of topics, and measure the rate', [
    new Option('-f, --from <start>', FROM_HELP).argParser(parseFrom).default('new'),
    ...lengthOptions(),
    consumersOption(),
    ...lastOptions(),
  ])
  add('e2e', 'publish and consume, both acknowledged, and check that every message arrives exactly once', [
    ...lengthOptions(),
    ...producerOptions(0),
    consumersOption(),
    ...lastOptions(),
  ])
  add('latency', 'publish at a steady rate, and measure the time to acknowledgement and delivery', [
    ...lengthOptions(),
    ...producerOptions(1000),
    new Option('--precise', 'watch the clock, to send messages exactly on time; uses a whole core of this machine'),
    consumersOption(),
    ...lastOptions(),
  ])
}

function lengthOptions(): Option[] {
  return [
    new Option('-n, --messages <n>', 'end after this many messages of all producers').argParser(parseCount),
    new Option('--duration <time>', 'end after this time: 500ms, 10s, 2m (default: 10s)').argParser(parseDurationMs),
  ]
}

function producerOptions(rate: number): Option[] {
  return [
    new Option('--size <bytes>', 'size of each payload').argParser(parsePayloadBytes).default(100),
    new Option('--producers <n>', 'connections that publish').argParser(countUpTo(CONNECTIONS_MAX)).default(1),
    new Option('--topics <n>', 'topics that each producer publishes to in turn; several are <topic>/0, <topic>/1, ...')
      .argParser(countUpTo(TOPICS_MAX))
      .default(1),
    new Option('--rate <n>', 'messages a second of all producers together; 0: as fast as they are acknowledged')
      .argParser(parseRate)
      .default(rate),
    new Option('--window <n>', 'unacknowledged messages of a producer')
      .argParser(countUpTo(WINDOW_MAX))
      .default(10_000),
  ]
}

function consumersOption(): Option {
  return new Option('--consumers <n>', 'connections that subscribe; each gets every message')
    .argParser(countUpTo(CONNECTIONS_MAX))
    .default(1)
}

function lastOptions(): Option[] {
  return [
    new Option('--warmup <share>', 'part of the messages, or of the time, that is not measured')
      .argParser(parseShare)
      .default(0.1),
    new Option('--interval <time>', 'print rates on stderr at this interval: 1s, 10s').argParser(parseDurationMs),
  ]
}
