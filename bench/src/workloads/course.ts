import { setTimeout as sleep } from 'node:timers/promises'
import { TOPIC } from '../systems/system.js'
import type { WorkerProcess } from '../workers/worker-process.js'
import type { ConsumeTask, ProduceTask, WorkerResult } from '../workers/worker-task.js'
import type { Case, Stage } from './measure.js'
import type { WorkloadContext } from './workload.js'

/** Approximate duration of a warm-up, and the largest fraction of the messages that it may use. */
const WARM_UP_SEC = 1
const WARM_UP_SHARE = 0.25

/**
 * Warm-up duration for workloads that take longer to become steady, because each message is published separately, or
 * there are many topics or processes.
 */
export const WARM_UP_LONG_SEC = 8

const POLL_EVERY_MS = 2

/** Subscribers that read stored messages. */
const READER = 'late'
const READERS_WARM_UP = 'early'

/** The number of messages of a finished warm-up (`warmed`), and of the measurement after it (`messages`). */
export interface Warm {
  readonly warmed: number
  readonly messages: number
}

/** The receiver of a producer's warm-up messages. `warmUp` resolves when all of them have arrived. */
export interface WarmingConsumer {
  warmUp(messages: number, sec: number): Promise<unknown>
}

/**
 * Warms up the producer and the consumer; settles when both have finished. The number of messages for the measurement
 * is computed from the producer's rate in its largest round. If the consumer finished later than the producer, that
 * rate is lowered in proportion.
 */
export async function warmUp(
  { messagesMax }: Case,
  seconds: number,
  producer: WorkerProcess,
  consumer?: WarmingConsumer,
  warmUpSec: number = WARM_UP_SEC,
): Promise<Warm> {
  const startMs = performance.now()
  const warmed = await producer.warmUp(Math.ceil(messagesMax * WARM_UP_SHARE), warmUpSec * Math.min(1, seconds))
  const publishedMs = performance.now()
  await consumer?.warmUp(warmed.messages, WARM_UP_SEC)
  const ratePerSec = warmed.ratePerSec * ((publishedMs - startMs) / (performance.now() - startMs))
  return { warmed: warmed.messages, messages: messagesFor(ratePerSec, seconds, messagesMax - warmed.messages) }
}

/** Number of messages for a measurement of this duration. */
export function messagesFor(ratePerSec: number, seconds: number, messagesMax: number): number {
  return Math.max(1, Math.min(messagesMax, Math.ceil(ratePerSec * seconds)))
}

/** Waits until the workers together have handled this number of messages. */
export async function allHave(workers: readonly WorkerProcess[], messages: number): Promise<void> {
  while (workers.reduce((sum, { progress }) => sum + progress, 0) < messages) await sleep(POLL_EVERY_MS)
}

/** Measures a producer and a consumer at the same time. */
export async function flow(
  stage: Stage,
  producer: WorkerProcess,
  consumer: WorkerProcess,
  messages: number,
): Promise<{ readonly published: WorkerResult; readonly consumed: WorkerResult }> {
  stage.begin()
  consumer.start(messages)
  producer.start(messages)
  const published = await producer.done
  return { published, consumed: await consumer.finish() }
}

/** Stores messages for a disconnected reader, without measuring. Returns the number of messages. */
export async function fill(stage: Stage, what: Case, seconds: number): Promise<number> {
  await stage.prepare({ subscribers: [READER, READERS_WARM_UP], filter: TOPIC })
  const producer = await stage.worker(producing())
  const { warmed, messages } = await warmUp(what, seconds, producer)
  producer.start(messages)
  await producer.done
  return warmed + messages
}

/** Starts and warms up a reader for the messages of {@link fill}. */
export async function readingStored(
  stage: Stage,
  stored: number,
  how: Partial<ConsumeTask> = {},
): Promise<WorkerProcess> {
  const role = consuming({ subscribers: [READER], stored: { warmUpAs: READERS_WARM_UP }, ...how })
  const reader = await stage.worker(role)
  await reader.warmUp(Math.ceil(stored * WARM_UP_SHARE), WARM_UP_SEC)
  return reader
}

/** The {@link Case} of a workload, with the number and size of messages from the command line. */
export function caseOf(workload: string, { messages, messageBytes }: WorkloadContext): Case {
  return { workload, messagesMax: messages, messageBytes }
}

/** The task of a consumer. */
export function consuming(how: Partial<ConsumeTask> = {}): ConsumeTask {
  return { kind: 'consume', subscribers: ['live'], qos: 1, isTimed: false, ...how }
}

/** The task of a producer. */
export function producing(how: Partial<ProduceTask> = {}): ProduceTask {
  return { kind: 'produce', connections: 1, topics: 1, qos: 1, ...how }
}
