import { change, read, type Scenario } from '../scenario.js'
import type { Stage } from '../stage.js'
import {
  affected,
  countOf,
  countTo,
  inBulks,
  inParallel,
  ONE,
  orderOf,
  overview,
  type Page,
  poll,
  times,
} from '../steps.js'

const DRY = { dryRun: true } as const
const MESSAGES_PER_GROUP = 500

/** Messages in one topic and in many, and their readers. */
export const TOPICS: readonly Scenario[] = [
  {
    name: 'one topic',
    size: 200_000,
    features: [
      change('Node.js', 'publishAll', publishAll, { prepare: (s) => setGroup(s, s.name), count: lagOf }),
      change('Node.js', 'replay', (s) => replay(s, s.name)),
      change('HTTP', 'search', (s) => countOf(s.admin.messages.search({ topic: s.name, text: 'user-7@' })), ONE),
      read('HTTP', 'dry run: seek', (s) => affected(s.admin.groups.seek(s.name, 'new', DRY))),
      read('HTTP', 'dry run: set a policy', (s) => affected(s.admin.policies.set(s.name, { maxAgeMs: 1, ...DRY }))),
      read('HTTP', 'dry run: delete', (s) => affected(s.admin.topics.delete(s.name, DRY))),
      change('Node.js', 'consume in a group', (s) => consume(s, [s.name], s.size)),
      change('HTTP', 'seek back', (s) => s.admin.groups.seek(s.name, 'earliest'), { count: lagOf }),
      change('HTTP', 'delete', (s) => affected(s.admin.topics.delete(s.name))),
    ],
  },
  {
    name: 'messages of 10 keys',
    size: 30_000,
    features: [
      change(
        'Node.js',
        'publish',
        (s) => inParallel(s.size, 1_000, (i) => s.mq.publish(s.name, orderOf(i), { key: `user-${i % 10}` })),
        { prepare: (s) => setGroup(s, s.name), count: lagOf },
      ),
      change('Node.js', 'fail in a group', (s) => consume(s, [s.name], s.size, 'refused'), {
        count: async (s) => (await s.admin.groups.get(s.name)).dead,
      }),
      change('HTTP', 'redrive', (s) => affected(s.admin.groups.redrive(s.name))),
      change(
        'HTTP',
        'erase a key',
        async (s) => (await s.admin.messages.erase({ filter: s.name, key: 'user-7' })).messages,
        { expected: (size) => size / 10 },
      ),
    ],
  },
  {
    name: 'delayed messages',
    size: 30_000,
    features: [
      change('Node.js', 'publish', (s) =>
        inParallel(s.size, 1_000, (i) => s.mq.publish(s.name, orderOf(i), { delayMs: 3_600_000 + i })),
      ),
      read('console', 'the next ones', async (s) => Math.sign((await poll(s, '/v1/delayed/next')).items.length), ONE),
      change('HTTP', 'list', (s) => countOf(s.admin.delayed.list(s.name))),
    ],
  },
  {
    name: 'topics of one message',
    size: 50_000,
    features: [
      change(
        'Node.js',
        'publish',
        (s) => inParallel(s.size, 1_000, (i) => s.mq.publish(`${s.name}/${i}`, orderOf(i))),
        { prepare: (s) => setGroup(s, s.name), count: lagOf },
      ),
      change('Node.js', 'replay', (s) => replay(s, `${s.name}/#`)),
      change('Node.js', 'consume in a group', (s) => consume(s, [s.name], s.size)),
      read('console', 'overview', overview, ONE),
      read(
        'console',
        'tree of topics',
        async (s) => (await poll(s, `/v1/topics/tree?under=${s.name}/&limit=10`)).items.length,
        { expected: () => 10 },
      ),
      read(
        'console',
        'find a topic',
        async (s) => (await poll(s, `/v1/topics?contains=${s.name}/${s.size - 1}`)).items.length,
        ONE,
      ),
      read(
        'console',
        'explain a topic',
        async (s) =>
          Math.sign((await poll<{ readerCount: number }>(s, `/v1/topics/why?topic=${s.name}/7`)).readerCount),
        ONE,
      ),
      change('console', 'disk', async (s) => Math.sign((await s.admin.topics.disk()).bytes), ONE),
      read('HTTP', 'dry run: set a policy', (s) =>
        affected(s.admin.policies.set(`${s.name}/#`, { maxAgeMs: 1, ...DRY })),
      ),
    ],
  },
  {
    name: 'groups of one topic',
    size: 100,
    features: [
      change('HTTP', 'create', (s) => inParallel(s.size, 10, (i) => setGroup(s, groupsOf(s)[i]!))),
      change('Node.js', 'deliver 500 messages to each', fanOut, { expected: (size) => size * MESSAGES_PER_GROUP }),
      read(
        'console',
        'list',
        async (s) =>
          (await poll<Page<{ name: string }>>(s, '/v1/groups?limit=1000')).items.filter(({ name }) =>
            name.startsWith(s.name),
          ).length,
      ),
    ],
  },
]

function publishAll({ mq, name, size }: Pick<Stage, 'mq' | 'name' | 'size'>): Promise<void> {
  return inBulks(size, (numbers) => mq.publishAll(name, numbers.map(orderOf)))
}

/** Creates a group for all topics of the stage. */
function setGroup({ admin, name }: Stage, group: string): Promise<unknown> {
  return admin.groups.set(group, { filters: [`${name}/#`] })
}

function groupsOf({ name, size }: Stage): string[] {
  return times(size, (i) => `${name}-${i}`)
}

async function lagOf({ admin, name }: Stage): Promise<number> {
  return (await admin.groups.get(name)).lag
}

async function replay({ mq }: Stage, filter: string): Promise<number> {
  return countOf(await mq.subscribe(filter, { from: 'earliest', untilEnd: true }))
}

/** @param error  makes each message a dead letter */
async function consume({ mq, name }: Stage, groups: string[], count: number, error?: string): Promise<number> {
  const { tick, reached } = countTo(count)
  const workers = groups.map((group) =>
    mq.worker(`${name}/#`, { group, concurrency: 20 }, (message) => {
      if (error !== undefined) message.fail(error)
      tick()
    }),
  )
  for (const worker of workers) worker.on('dead', () => undefined)
  await reached
  await Promise.all(workers.map((worker) => worker.close()))
  return reached
}

async function fanOut(stage: Stage): Promise<number> {
  const consumed = consume(stage, groupsOf(stage), stage.size * MESSAGES_PER_GROUP)
  await publishAll({ ...stage, size: MESSAGES_PER_GROUP })
  return consumed
}
