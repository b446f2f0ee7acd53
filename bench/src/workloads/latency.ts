import type { Figure } from '../figure.js'
import { type System, TOPIC } from '../systems/system.js'
import type { WorkerResult } from '../workers/worker-task.js'
import { caseOf, consuming, fill, flow, readingStored, WARM_UP_LONG_SEC, warmUp } from './course.js'
import { measure } from './measure.js'
import type { Workload, WorkloadContext } from './workload.js'

const RATES_PER_SEC = [1_000, 10_000]
/** Most messages for a producer that awaits each one. The time limit may end the measurement earlier. */
const AWAITED_MAX = 100_000
/** Live messages a second while another consumer catches up. */
const BESIDE_PER_SEC = 1_000

/** Latency from publish to arrival, at fixed rates. */
export const latency: Workload = {
  name: 'latency',
  about:
    'one producer publishes at a fixed rate, whatever the broker does, and one durable consumer acknowledges. The latency is the time from the planned moment of a message to its arrival',
  by: 'p99',
  run: async (system, context) => {
    const figures: Figure[] = []
    for (const ratePerSec of RATES_PER_SEC) figures.push(await paced(system, context, ratePerSec))
    return figures
  },
}

/** One publish at a time. */
export const awaited: Workload = {
  name: 'awaited',
  about: 'one producer publishes durable messages one after the other, and awaits each',
  by: 'rate',
  run: async (system, context) => {
    const what = caseOf('awaited', context)
    const figure = await measure(system, context, what, async (stage) => {
      await stage.prepare({ subscribers: ['away'], filter: TOPIC })
      const producer = await stage.worker({ kind: 'awaited', sec: context.seconds })
      const { warmed } = await warmUp(what, context.seconds, producer, undefined, WARM_UP_LONG_SEC)
      stage.begin()
      producer.start(AWAITED_MAX)
      const published = await producer.done
      return { figure: published, all: [published], warmed, messages: published.messages }
    })
    return [figure]
  },
}

/** A consumer that catches up, and its effect on live messages. */
export const mixed: Workload = {
  name: 'mixed',
  about:
    'one consumer reads its stored messages, and another one gets 1,000 live messages a second. Counted are the stored messages a second. The latency is that of the live ones',
  by: 'rate',
  run: async (system, context) => {
    const what = caseOf('mixed', context)
    const figure = await measure(system, context, what, async (stage) => {
      const stored = await fill(stage, what, context.seconds)
      await stage.prepare({ subscribers: ['live'], filter: TOPIC })
      const beside = { kind: 'paced', ratePerSec: BESIDE_PER_SEC } as const
      const [live, producer] = await stage.workers(consuming({ isTimed: true }), beside)
      await warmUp(what, context.seconds, producer, live, WARM_UP_LONG_SEC)
      const late = await readingStored(stage, stored)
      const flowing = flow(stage, producer, live, Math.ceil(BESIDE_PER_SEC * context.seconds))
      late.start(stored)
      // Awaits both together, so that an early failure of either is noticed.
      const [read, { published, consumed }] = await Promise.all([late.done, flowing])
      const figure = { ...read, ...(consumed.latency && { latency: consumed.latency }) }
      return { figure, all: [read, published, consumed], messages: stored, ...ackOf(published) }
    })
    return [figure]
  },
}

function paced(system: System, context: WorkloadContext, ratePerSec: number): Promise<Figure> {
  const messages = Math.ceil(ratePerSec * context.seconds)
  const what = caseOf(`latency ${ratePerSec}/s`, context)
  return measure(system, context, what, async (stage) => {
    await stage.prepare({ subscribers: ['live'], filter: TOPIC })
    const [consumer, producer] = await stage.workers(consuming({ isTimed: true }), { kind: 'paced', ratePerSec })
    const { warmed } = await warmUp(what, context.seconds, producer, consumer, WARM_UP_LONG_SEC)
    const { published, consumed } = await flow(stage, producer, consumer, messages)
    return { figure: consumed, all: [consumed, published], warmed, messages, ...ackOf(published) }
  })
}

function ackOf({ latency }: WorkerResult) {
  return latency === undefined ? {} : { ackLatency: latency }
}
