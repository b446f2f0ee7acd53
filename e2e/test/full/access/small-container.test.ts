import { connect } from '@gomq/client'
import { expect, onTestFinished, test } from 'vitest'
import { addUser, authorizationOf, ROOT } from '../../support/clients/users.js'
import { BrokerProcess } from '../../support/processes/broker-process.js'

/** The heap that a broker takes in a container of 256 MiB. */
const HEAP_MIB = 128
const DAY_MS = 86_400_000

/** Text of a length that takes two bytes for each character in memory. */
const wide = (start: string, length: number) => `${start}ж`.padEnd(length, 'x')
const times = <T>(count: number, make: (i: number) => T) => Array.from({ length: count }, (_, i) => make(i))

type Client = Awaited<ReturnType<typeof connect>>

interface Team {
  readonly name: string
  readonly mq: Client
  connect(options: Parameters<typeof connect>[1]): Promise<Client>
  call(method: string, path: string, body: object, headers?: Record<string, string>): Promise<void>
}

/** Each adds the largest entries to one table. A round with another number adds other entries. */
const FILLERS: Record<string, (team: Team, round: number, count: number) => Promise<unknown>> = {
  'groups and queues': ({ name, call }, round) => {
    const filters = times(20, (i) => wide(`${name}/group/${round}/${i}/`, 500))
    return call('PUT', '/v1/groups', { name: `${name}-${round}`, filters })
  },
  'jobs that are open': ({ name, mq }, round, count) =>
    mq.queue(`${name}/crawl`).addAll(times(count, (i) => ({ value: 1, unique: wide(`${round}/${i}/`, 250) }))),
  'delayed messages': ({ name, mq }, _, count) =>
    Promise.all(times(5 * count, () => mq.publish(`${name}/later`, 'x', { delayMs: DAY_MS }))),
  'ids of messages': ({ name, mq }, round, count) =>
    Promise.all(
      times(5 * count, (i) =>
        mq.publish(`${name}/once`, 'x', { dedupeId: wide(`${round}/${i}/`, 250), dedupeMs: DAY_MS }),
      ),
    ),
  'topics with a retained message': ({ name, mq }, round) =>
    Promise.all(
      times(20, (i) => mq.publish(wide(`${name}/${round}-${i}/${'a/'.repeat(190)}`, 30_000), 'x', { retain: true })),
    ),
  sessions: async (team, round) => {
    await using mq = await team.connect({ clientId: `device-${round}` })
    const filters = times(20, (i) => wide(`${team.name}/${round}/${i}/`, 10_000))
    await mq.subscribe(filters, { name: 'all' })
  },
  schedules: ({ name, mq }, round) =>
    Promise.all(
      times(10, (i) => mq.schedule(`${name}-${round}-${i}`, { everyMs: DAY_MS }, `${name}/due`, 'x'.repeat(16_000))),
    ),
}

/** These come last in both orders. The others have used up the budget by then, so they are full after few rounds. */
const LAST_FILLERS: typeof FILLERS = {
  'open subscriptions': ({ name, mq }, round) => mq.subscribe(wide(`${name}/${round}/${'a/'.repeat(190)}`, 30_000)),
  producers: (team) =>
    Promise.all(
      times(10, async () => {
        await using mq = await team.connect({})
        await mq.publish(`${team.name}/once`, 'x')
      }),
    ),
  connections: async (team) => {
    const mq = await team.connect({})
    onTestFinished(() => mq.close())
  },
}

/** The tables that keep capacity for other users. */
const SHARED = ['jobs that are open', 'delayed messages', 'ids of messages', ...Object.keys(LAST_FILLERS)]

async function teamOf(broker: BrokerProcess, name: string, password: string): Promise<Team> {
  const connectAs: Team['connect'] = (options) => connect(broker.url, { username: name, password, ...options })
  const call: Team['call'] = async (method, path, body, more) => {
    const headers = { 'content-type': 'application/json', authorization: authorizationOf({ name, password }), ...more }
    const answer = await fetch(broker.httpUrl + path, { method, headers, body: JSON.stringify(body) })
    const { code, detail } = (await answer.json()) as { code?: string; detail?: string }
    if (!answer.ok) throw Object.assign(new Error(detail), { code })
  }
  return { name, mq: await connectAs({ requestTimeoutMs: 120_000 }), connect: connectAs, call }
}

/** Runs rounds until one is refused. @returns the refusal */
async function refusalOf(fill: (round: number) => Promise<unknown>): Promise<unknown> {
  for (let round = 0; ; round++)
    try {
      await fill(round)
    } catch (error) {
      return error
    }
}

test.for([
  ['in one order', Object.keys(FILLERS)],
  ['in the other order', Object.keys(FILLERS).reverse()],
] as const)(
  `with a heap of ${HEAP_MIB} MiB, one team fills each table %s: the broker refuses in time, serves another team, and starts again after kill -9`,
  async ([, tables]) => {
    await using broker = await BrokerProcess.start({ nodeArgs: [`--max-old-space-size=${HEAP_MIB}`] })
    expect(broker.stderr).toMatch(/"memoryBytes":268435456,.*"jobsMax":\d+,.*the memory limits these tables/)
    await addUser(broker.httpUrl, { ...ROOT, administer: ['#'] })
    const add = (name: string) => {
      const own = [`${name}/#`]
      return addUser(broker.httpUrl, { name, publish: own, subscribe: own, administer: own }, ROOT)
    }
    const [ofShop, ofHr] = [await add('shop'), await add('hr')]
    const [shop, hr] = [await teamOf(broker, 'shop', ofShop), await teamOf(broker, 'hr', ofHr)]
    await shop.mq.queue('shop/crawl').add(0)
    await hr.mq.queue('hr/crawl').add(0)
    const runJob = async ({ mq }: Team) => {
      const queue = mq.queue<number, number>('hr/payroll')
      await using _worker = queue.work(({ value }) => 2 * value)
      expect(await (await queue.add(21)).result()).toBe(42)
    }
    await runJob(hr)

    for (const table of [...tables, ...Object.keys(LAST_FILLERS)]) {
      const fill = FILLERS[table] ?? LAST_FILLERS[table]!
      const refusal = await refusalOf((round) => fill(shop, round, 2000))
      expect(refusal, broker.stderr.slice(-2000)).toMatchObject({
        code: 'LIMIT_EXCEEDED',
        message: expect.stringContaining(table),
      })
      if (SHARED.includes(table)) await fill(hr, 0, 10)
      await runJob(hr)
    }
    const metrics = await fetch(`${broker.httpUrl}/metrics`, { headers: { authorization: authorizationOf(ROOT) } })
    expect(Number(/^gomq_memory_fill_ratio (\S+)/m.exec(await metrics.text())![1])).toBeGreaterThan(0.95)
    const queued = (await shop.mq.queue('shop/crawl').counts()).queued
    expect(broker.rssMaxMiB).toBeLessThan(2 * HEAP_MIB)
    await Promise.all([shop.mq.close(), hr.mq.close()])

    await broker.kill()
    await broker.restart()
    const [shopAgain, hrAgain] = [await teamOf(broker, 'shop', ofShop), await teamOf(broker, 'hr', ofHr)]
    expect((await shopAgain.mq.queue('shop/crawl').counts()).queued).toBe(queued)
    await expect(FILLERS['jobs that are open']!(shopAgain, -1, 2000)).rejects.toMatchObject({ code: 'LIMIT_EXCEEDED' })
    await runJob(hrAgain)
    expect(broker.rssMaxMiB).toBeLessThan(2 * HEAP_MIB)
    await Promise.all([shopAgain.mq.close(), hrAgain.mq.close()])
  },
)
