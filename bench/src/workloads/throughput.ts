import type { System } from '../systems/system.js'
import { TOPIC } from '../systems/system.js'
import type { ConsumeTask, ProduceTask } from '../workers/worker-task.js'
import { caseOf, consuming, fill, flow, producing, readingStored, WARM_UP_LONG_SEC, warmUp } from './course.js'
import { type Case, measure } from './measure.js'
import type { Workload, WorkloadContext } from './workload.js'

/** Largest number of messages of 1 MiB, because they stay on the disk until the server stops. */
const LARGE_MAX = 1000

const AWAY = { subscribers: ['away'], filter: TOPIC }

/** One producer. The messages are kept for one disconnected subscriber. */
export const publish: Workload = {
  ...publishingAs(
    'publish',
    'one producer publishes durable messages, for a subscriber that is away. Counted are acknowledged messages a second',
  ),
  hasAllSizes: true,
}

/** Like {@link publish}, with many topics. */
export const topics: Workload = {
  name: 'topics',
  about:
    'as `publish`, but the messages have 10,000 topics in turn. One subscription to `bench/#` wants them all. In `topics, calls` each message has a call and a promise of its own; only GoMQ',
  by: 'rate',
  run: async (system, context) => {
    const figures = [await publishing(system, context, caseOf('topics', context), { topics: 10_000 })]
    if (system.name !== 'gomq') return figures
    const calls = caseOf('topics, calls', context)
    return [...figures, await publishing(system, context, calls, { topics: 10_000, style: 'each' })]
  },
}

/** Like {@link topics}, with far more topics than the broker remembers as live. */
export const millionTopics: Workload = {
  ...publishingAs(
    'million-topics',
    'as `topics`, but with a million topics in turn, natively and over MQTT; only GoMQ',
    { topics: 1_000_000 },
  ),
  systems: ['gomq', 'gomq-mqtt'],
}

/** Like {@link publish}, with one call and one promise per message. */
export const promises: Workload = publishingAs(
  'promises',
  'as `publish`, but each message has a call and a promise of its own. 10,000 are under way',
  { style: 'promises' },
)

/** Like {@link promises}, with only 100 publishes in flight. */
export const tasks: Workload = publishingAs(
  'tasks',
  '100 tasks of one process publish durable messages one after the other over one connection, and await each',
  { style: 'tasks' },
)

/** Like {@link publish}, with objects. */
export const objects: Workload = publishingAs(
  'objects',
  'as `publish`, but the values are objects of about as many bytes. The client of GoMQ packs them; for the others the program makes JSON of them',
  { style: 'objects' },
)

/** Like {@link publish}, with deduplication. */
export const dedupe: Workload = {
  ...publishingAs('dedupe', 'as `publish`, but each message has a `dedupeId` of its own; only GoMQ', { style: 'ids' }),
  systems: ['gomq'],
}

/** Like {@link publish}, with many connections. */
export const producers: Workload = publishingAs('producers', 'as `publish`, but from 100 connections of one process', {
  connections: 100,
})

/** Like {@link publish}, with security: TLS and users. */
export const secured: Workload = {
  ...publishingAs(
    'secured',
    'as `publish`, but also with clients that connect over TLS, and with a broker that has users and checks their permissions',
  ),
  systems: ['gomq', 'gomq-tls', 'gomq-users'],
}

/** Brokers that speak MQTT, with the same client. */
export const mqtt: Workload = {
  name: 'mqtt',
  about:
    'one producer publishes over MQTT 3.1.1, and one consumer receives. Both use MQTT.js. With QoS 1 the consumer has a persistent session. Counted are received messages a second',
  by: 'rate',
  systems: ['gomq-mqtt', 'mosquitto', 'aedes'],
  run: async (system, context) => [
    await flowing(system, context, { ...caseOf('mqtt qos 0', context), durability: 'none' }, { qos: 0 }),
    await flowing(system, context, caseOf('mqtt qos 1', context)),
  ],
}

/** One producer and one connected, durable consumer. */
export const endToEnd: Workload = {
  name: 'end-to-end',
  about: 'one producer publishes, and one durable consumer acknowledges. Counted are received messages a second',
  by: 'rate',
  hasAllSizes: true,
  run: async (system, context) => [await flowing(system, context, caseOf('end-to-end', context))],
}

/** Like {@link endToEnd}, with messages of 1 MiB. */
export const large: Workload = {
  name: 'large',
  about: 'as `end-to-end`, but with messages of 1 MiB',
  by: 'rate',
  run: async (system, context) => {
    const messagesMax = Math.max(20, Math.min(LARGE_MAX, Math.floor(context.messages / 1000)))
    return [await flowing(system, context, { workload: 'large', messagesMax, messageBytes: 1024 * 1024 })]
  },
}

/** One durable consumer that reads stored messages. */
export const catchUp: Workload = {
  name: 'catch-up',
  about: 'one durable consumer was away and reads its stored messages. Counted are received messages a second',
  by: 'rate',
  hasAllSizes: true,
  run: async (system, context) => [await reading(system, context, caseOf('catch-up', context))],
}

/** Like {@link catchUp}, but reads one message at a time. */
export const loop: Workload = {
  name: 'loop',
  about: 'as `catch-up`, but a `for await` loop gets one message at a time',
  by: 'rate',
  systems: ['gomq'],
  run: async (system, context) => [await reading(system, context, caseOf('loop', context), { isLoop: true })],
}

/** One producer and one consumer without any guarantees; nothing is stored. */
export const qos0: Workload = {
  name: 'qos0',
  about:
    'one producer, one consumer. Nothing is stored or acknowledged, so messages may be lost. Counted are received messages a second',
  by: 'rate',
  run: async (system, context) => [
    await flowing(system, context, { ...caseOf('qos0', context), durability: 'none' }, { qos: 0 }),
  ],
}

/** One producer, and many durable consumers that each get every message. */
export const fanOut: Workload = {
  name: 'fan-out',
  about:
    'one producer, and 10 or 100 durable consumers in one process. Each consumer gets every message. Counted are received messages a second, of all consumers together',
  by: 'rate',
  run: async (system, context) => {
    const { messages, messageBytes } = context
    const figures = []
    for (const count of [10, 100]) {
      const messagesMax = Math.max(20, Math.floor(messages / count))
      const what = { workload: `fan-out ${count}`, messagesMax, messageBytes }
      figures.push(await flowing(system, context, what, { subscribers: count }))
    }
    return figures
  },
}

/** A workload that only publishes. */
function publishingAs(name: string, about: string, how: Partial<ProduceTask> = {}): Workload {
  const run: Workload['run'] = async (system, context) => [
    await publishing(system, context, caseOf(name, context), how),
  ]
  return { name, about, by: 'rate', run }
}

function publishing(system: System, context: WorkloadContext, what: Case, how: Partial<ProduceTask> = {}) {
  return measure(system, context, what, async (stage) => {
    await stage.prepare({ ...AWAY, filter: how.topics === undefined ? TOPIC : 'bench/#' })
    const producer = await stage.worker(producing(how))
    const warmUpSec = how.topics === undefined ? undefined : WARM_UP_LONG_SEC
    const { warmed, messages } = await warmUp(what, context.seconds, producer, undefined, warmUpSec)
    stage.begin()
    producer.start(messages)
    const published = await producer.done
    return { figure: published, all: [published], warmed, messages }
  })
}

function reading(system: System, context: WorkloadContext, what: Case, how: Partial<ConsumeTask> = {}) {
  return measure(system, context, what, async (stage) => {
    const messages = await fill(stage, what, context.seconds)
    const reader = await readingStored(stage, messages, how)
    stage.begin()
    reader.start(messages)
    const read = await reader.finish()
    return { figure: read, all: [read], messages }
  })
}

function flowing(
  system: System,
  context: WorkloadContext,
  what: Case,
  { qos = 1, subscribers: count = 1 }: { readonly qos?: 0 | 1; readonly subscribers?: number } = {},
) {
  return measure(system, context, what, async (stage) => {
    const subscribers = Array.from({ length: count }, (_, i) => `live-${i}`)
    if (qos === 1) await stage.prepare({ subscribers, filter: TOPIC })
    const [consumer, producer] = await stage.workers(consuming({ qos, subscribers }), producing({ qos }))
    const { warmed, messages } = await warmUp(what, context.seconds, producer, consumer)
    const { published, consumed } = await flow(stage, producer, consumer, messages)
    return { figure: consumed, all: [consumed, published], warmed, messages, operations: messages * count }
  })
}
