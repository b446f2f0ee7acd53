import { Option } from 'commander'
import { FROM_HELP, parseCount, parseDurationMs, parseFrom } from '../program/options.js'
import { type BenchKind, countUpTo, parsePayloadBytes, parseRate, parseShare } from './bench-flags.js'

/** Largest number of producers, and of consumers. */
const CONNECTIONS_MAX = 1000
const TOPICS_MAX = 10_000
/** Largest number of unacknowledged messages of a producer. The client has a promise for each. */
const WINDOW_MAX = 1_000_000

/** The options of a benchmark. */
export function benchOptions(kind: BenchKind): Option[] {
  const from = new Option('-f, --from <start>', FROM_HELP).argParser(parseFrom).default('new')
  const precise = new Option('--precise', 'busy-wait to send messages exactly on time; uses a whole core')
  return [
    ...(kind === 'sub' ? [from] : []),
    ...lengthOptions(),
    ...(kind === 'sub' ? [] : producerOptions(kind === 'latency' ? 1000 : 0)),
    ...(kind === 'latency' ? [precise] : []),
    ...(kind === 'pub' ? [] : [consumersOption()]),
    ...lastOptions(),
  ]
}

function lengthOptions(): Option[] {
  return [
    new Option('-n, --messages <n>', 'stop after this many messages in total').argParser(parseCount),
    new Option('--duration <time>', 'stop after this time: 500ms, 10s, 2m (default: 10s)').argParser(parseDurationMs),
  ]
}

function producerOptions(rate: number): Option[] {
  return [
    new Option('--size <bytes>', 'size of each payload').argParser(parsePayloadBytes).default(100),
    new Option('--producers <n>', 'connections that publish').argParser(countUpTo(CONNECTIONS_MAX)).default(1),
    new Option('--topics <n>', 'topics that each producer publishes to in turn; several are <topic>/0, <topic>/1, ...')
      .argParser(countUpTo(TOPICS_MAX))
      .default(1),
    new Option('--rate <n>', 'total messages per second; 0: as fast as they are acknowledged')
      .argParser(parseRate)
      .default(rate),
    new Option('--window <n>', 'maximum unacknowledged messages per producer')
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
