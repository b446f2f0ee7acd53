import type { Figure } from '../figure.js'
import { GROUP, type System, TOPIC } from '../systems/system.js'
import { Tally } from '../workers/tally.js'
import { slotsFor } from '../workers/values.js'
import type { WorkerProcess } from '../workers/worker-process.js'
import type { ProduceTask, ShareTask, WorkerResult } from '../workers/worker-task.js'
import { allHave, caseOf, producing, WARM_UP_LONG_SEC, warmUp } from './course.js'
import { type Case, measure } from './measure.js'
import type { Workload, WorkloadContext } from './workload.js'

const MEMBERS = 4

/** One producer, and a group that shares its messages. */
export const group: Workload = {
  name: 'group',
  about: `one producer publishes, and a group of ${MEMBERS} consumers in ${MEMBERS} processes shares the messages. Each message is acknowledged by itself. Counted are received messages a second`,
  by: 'rate',
  run: async (system, context) => [await sharing(system, context, caseOf('group', context), MEMBERS)],
}

/** Like {@link group}, with one worker that is not optimized for speed. */
export const worker: Workload = {
  name: 'worker',
  about:
    'one producer publishes, and one worker calls its handler, which does nothing, for each message: for 1 or for 10 messages at a time. Counted are handled messages a second',
  by: 'rate',
  systems: ['floor', 'gomq', 'nats-always', 'nats-default', 'redis-always', 'redis-everysec', 'rabbitmq'],
  run: async (system, context) => {
    const figures: Figure[] = []
    const messages = Math.min(context.messages, system.backlogMax ?? context.messages)
    for (const concurrency of [1, 10]) {
      const what = caseOf(`worker ${concurrency}`, { ...context, messages })
      figures.push(await sharing(system, context, what, 1, { concurrency }))
    }
    return figures
  },
}

/** Measures one producer, and `count` members of a group that share its messages. */
export function sharing(
  system: System,
  context: WorkloadContext,
  what: Case,
  count: number,
  how: Pick<ShareTask, 'concurrency' | 'variant'> = {},
  producerHow: Partial<ProduceTask> = {},
  warmUpSec: number = WARM_UP_LONG_SEC,
): Promise<Figure> {
  return measure(system, context, what, async (stage) => {
    const filter = (producerHow.topics ?? 1) > 1 ? 'bench/topics/#' : TOPIC
    await stage.prepare({ subscribers: [GROUP], filter, isGroup: true })
    const members: WorkerProcess[] = []
    for (let i = 0; i < count; i++) members.push(await stage.worker({ kind: 'share', member: `member-${i}`, ...how }))
    const producer = await stage.worker(producing(producerHow))
    const group = {
      warmUp: async (messages: number) => {
        await Promise.all(members.map((member) => member.warmUp(0, 0)))
        await allHave(members, messages)
      },
    }
    const { warmed, messages } = await warmUp(what, context.seconds, producer, group, warmUpSec)
    stage.begin()
    for (const member of members) member.start(messages)
    const startMs = performance.now()
    producer.start(messages)
    const published = await producer.done
    await allHave(members, warmed + messages)
    const sec = (performance.now() - startMs) / 1000
    const shares = await Promise.all(members.map((member) => member.finish()))
    const consumed = together(shares, warmed + messages, what.messageBytes)
    return { figure: { ...consumed, ratePerSec: messages / sec }, all: [consumed, published], warmed, messages }
  })
}

/** Combines the members' results. `sent` is the number of messages since the group was created. */
function together(shares: readonly WorkerResult[], sent: number, messageBytes: number): WorkerResult {
  const tally = new Tally(slotsFor(messageBytes))
  for (const { counts = [] } of shares) tally.merge(counts)
  const sum = (field: 'messages' | 'cpuSec') => shares.reduce((total, each) => total + each[field], 0)
  const profile = shares[0]!.profile
  return {
    messages: sum('messages'),
    ratePerSec: 0,
    cpuSec: sum('cpuSec'),
    ...tally.audit(sent),
    ...(profile && { profile }),
  }
}
