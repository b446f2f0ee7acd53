import { randomBytes } from 'node:crypto'
import type { GomqError } from '@gomq/client'
import { usageError } from '../output/exit.js'
import { type GlobalOptions, oneTopic } from '../program/options.js'
import type { BenchFlags, BenchKind } from './bench-flags.js'
import type { LoadPlan, ReadPlan } from './bench-plan.js'
import { STAMP_BYTES } from './stamp.js'

/** Default duration of a benchmark, in ms. */
const DURATION_MS_DEFAULT = 10_000

/**
 * Creates the plan from the options. Without a topic, it uses a new one below `bench/`, so that no existing topic is
 * touched.
 * @param id  random number of this run, 32 bits
 * @throws GomqError INVALID_ARGUMENT  the options contradict each other, or the topic is not valid
 */
export function planOf(
  kind: BenchKind,
  flags: BenchFlags,
  globals: Pick<GlobalOptions, 'topic' | 'qos' | 'retain'>,
  id: number = randomBytes(4).readUInt32LE(),
): LoadPlan | ReadPlan {
  if (flags.messages !== undefined && flags.duration !== undefined)
    throw usage('--messages and --duration both say when the benchmark ends; use one of the two')
  if (globals.retain) throw usage('a benchmark publishes no retained messages; leave out --retain and GOMQ_RETAIN')
  return kind === 'sub' ? readPlanOf(flags, globals) : loadPlanOf(kind, flags, globals, id)
}

/** The name of a run in topics and client ids. */
export function runName(id: number): string {
  return id.toString(16).padStart(8, '0')
}

function readPlanOf(flags: BenchFlags, { topic, qos }: Pick<GlobalOptions, 'topic' | 'qos'>): ReadPlan {
  if (topic.length === 0) throw usage("no topic is given to read; name one with --topic or GOMQ_TOPIC, '#' for all")
  const { messages, duration, from, consumers, warmup } = flags
  const isUnbounded = messages === undefined && duration === undefined
  return {
    kind: 'sub',
    filters: topic,
    from,
    qos,
    consumers,
    messages,
    durationMs: isUnbounded && from === 'new' ? DURATION_MS_DEFAULT : duration,
    // The warm-up is a share of the run, so a run of unknown length has none.
    warmupShare: isUnbounded && from !== 'new' ? 0 : warmup,
  }
}

function loadPlanOf(
  kind: LoadPlan['kind'],
  flags: BenchFlags,
  globals: Pick<GlobalOptions, 'topic' | 'qos'>,
  id: number,
): LoadPlan {
  const { size, producers, topics, rate, window, warmup } = flags
  if (kind !== 'pub' && size < STAMP_BYTES)
    throw usage(
      `--size ${size} is too small for the number that each message carries; bench ${kind} needs at least ${STAMP_BYTES} bytes`,
    )
  if (kind === 'latency' && rate === 0)
    throw usage('bench latency sends at a steady --rate, above 0; bench pub measures the greatest rate')
  const topic = globals.topic.length === 0 ? `bench/${runName(id)}` : oneTopic(globals, `bench ${kind}`)
  const durationMs = flags.duration ?? DURATION_MS_DEFAULT
  return {
    kind,
    run: id,
    topic,
    topics: topics === 1 ? [topic] : Array.from({ length: topics }, (_, index) => `${topic}/${index}`),
    filter: topics === 1 ? topic : `${topic}/+`,
    qos: globals.qos,
    sizeBytes: size,
    producers,
    window,
    durationMs,
    consumers: kind === 'pub' ? 0 : flags.consumers,
    ratePerSec: rate,
    isPrecise: flags.precise ?? false,
    // All messages that are due within the duration are sent, even if they are late. Otherwise delays at the end would
    // be hidden.
    messages: flags.messages ?? (rate === 0 ? undefined : Math.max(1, Math.ceil((rate * durationMs) / 1000))),
    warmupShare: warmup,
  }
}

function usage(message: string): GomqError {
  return usageError(message)
}
