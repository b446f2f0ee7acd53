import { setTimeout as delay } from 'node:timers/promises'
import { connect } from '@gomq/client'
import { SeededRandom } from '@gomq/protocol/testing'
import { expect, test } from 'vitest'
import { DONE_ONCE, GroupLedger } from '../../support/audits/group-ledger.js'
import { isLong, seed } from '../../support/campaign.js'
import { readMessages } from '../../support/clients/read-all.js'
import { type CrewOptions, GroupCrew } from '../../support/loads/group-crew.js'
import { BrokerProcess } from '../../support/processes/broker-process.js'
import { ClusterProcesses } from '../../support/processes/cluster-processes.js'
import { etcdMissing } from '../../support/processes/etcd-process.js'
import { until, WAIT_MS } from '../../support/until.js'

/** With `GOMQ_LONG=1`, 100 members work on a million messages, or on `GOMQ_MESSAGES`. */
const [PROCESSES, MEMBERS] = isLong ? [10, 10] : [2, 3]
const MESSAGES = Number(process.env['GOMQ_MESSAGES'] ?? (isLong ? 1_000_000 : 2_000))
/**
 * Fewer keys than messages in progress. This tests ordering by key: without it, messages would overtake others with the
 * same key.
 */
const KEYS = isLong ? 1_000 : 50
/** The first attempt fails for each message whose number is a multiple of this. */
const FAIL_EVERY = 7
const PUBLISHED_AT_ONCE = 5_000
/** The short run has few kills, because each costs the start of a process. */
const KILLS_MAX = isLong ? Number.POSITIVE_INFINITY : 3
/** How late a retry may be in a campaign, which has the machine to itself. */
const LATE_MS_MAX = 1_000

/** Kills count as failures. The limit is so high that no message becomes a dead letter. */
const OPTIONS = {
  group: 'g',
  from: 'earliest',
  concurrency: 20,
  ackTimeoutMs: 10_000,
  maxAttempts: 1_000,
  retry: { delaysMs: [500] },
} as const

/** Kills something while the members work, and starts it again. */
type Strike = (random: SeededRandom) => Promise<void>

async function publishNumbers(urls: readonly string[], topic: string, count: number): Promise<void> {
  // Brokers are sometimes down, and the machine may be busy, so publishes get a long timeout.
  await using mq = await connect(urls, { publishTimeoutMs: WAIT_MS })
  for (let from = 0; from < count; from += PUBLISHED_AT_ONCE) {
    const length = Math.min(PUBLISHED_AT_ONCE, count - from)
    await mq.publishAll(Array.from({ length }, (_, i) => ({ topic, value: from + i, key: `k${(from + i) % KEYS}` })))
  }
}

/** What a broker says about the group. */
async function groupAt({ httpUrl }: BrokerProcess, name: string): Promise<Record<string, number> | undefined> {
  const signal = AbortSignal.timeout(30_000)
  const answer = await fetch(`${httpUrl}/v1/groups?name=${name}`, { signal }).catch(() => undefined)
  if (!answer?.ok) return undefined
  const { items } = (await answer.json()) as { items: readonly Record<string, number>[] }
  return items[0]
}

/** Whether every message of the group is done or dead. */
async function isDone(broker: BrokerProcess, name: string): Promise<boolean> {
  const group = await groupAt(broker, name)
  return group !== undefined && group['lag'] === 0 && group['inWork'] === 0 && group['waiting'] === 0
}

/**
 * Lets the crews work while something is killed now and then, until `broker` says that all groups are done.
 * @returns how long that took, in milliseconds
 */
async function workUnderKills(
  broker: BrokerProcess,
  crews: readonly GroupCrew[],
  published: Promise<void>,
  strike: Strike,
): Promise<number> {
  const random = new SeededRandom(seed)
  const beganMs = Date.now()
  let isOver = false
  const strikes = (async () => {
    for (let turn = 0; !isOver && turn < KILLS_MAX; turn++) {
      await delay(300 + random.below(isLong ? 4_000 : 500))
      // A strike may take longer than all the work. So the first one comes together with the death of a member.
      const crew = turn === 0 || turn % 3 > 0 ? random.pick(crews) : undefined
      crew?.killOne(random)
      if (turn % 3 === 0) await strike(random)
      await crew?.add()
    }
  })()
  await published
  const names = crews.map(({ group }) => group)
  await until(`the groups ${names.join(', ')} are done`, async () =>
    (await Promise.all(names.map((name) => isDone(broker, name)))).every(Boolean),
  )
  const tookMs = Date.now() - beganMs
  isOver = true
  await strikes
  // The messages of the last killed members must be redelivered first.
  await until('the groups are done', async () =>
    (await Promise.all(names.map((name) => isDone(broker, name)))).every(Boolean),
  )
  for (const crew of crews) await crew.close()
  return tookMs
}

async function shareUnderKills(what: string, broker: BrokerProcess, urls: readonly string[], strike: Strike) {
  const options = { ...OPTIONS, orderBy: 'key', retry: { delaysMs: [50] } } as const
  await using crew = new GroupCrew({ urls, members: MEMBERS, topic: 'jobs', options, failEvery: FAIL_EVERY })
  await crew.add(PROCESSES)
  let strikes = 0
  const tookMs = await workUnderKills(broker, [crew], publishNumbers(urls, 'jobs', MESSAGES), async (random) => {
    strikes++
    await strike(random)
  })
  const ledger = new GroupLedger(MESSAGES, KEYS, crew.files)
  const audit = ledger.audit()
  console.log(
    `groups, ${what} (seed ${seed}): ${MESSAGES} messages, ${PROCESSES * MEMBERS} members in ${PROCESSES} processes, ${crew.kills} killed, ` +
      `${strikes} kills of brokers, ${(tookMs / 1000).toFixed(1)} s, ${ledger.dispatches} deliveries; ${JSON.stringify(audit)}`,
  )
  expect(audit, `seed ${seed}`).toEqual(DONE_ONCE)
  expect(strikes + crew.kills, 'a run without kills proves nothing').toBeGreaterThan(1)
}

test('while members in several processes and the broker are killed, each message of a group is done once, in the order of its key', async () => {
  await using broker = await BrokerProcess.start()
  await shareUnderKills('one broker', broker, [broker.url], async () => {
    await broker.kill()
    await broker.restart()
  })
})

test('the same holds while the leader of a cluster is killed', async (context) => {
  if (etcdMissing !== undefined) context.skip(etcdMissing)
  await using cluster = await ClusterProcesses.start()
  await shareUnderKills('three brokers', cluster.brokers[0]!, cluster.urls, async () => {
    const leader = await cluster.leader()
    await leader.kill()
    await leader.restart()
    await cluster.settled()
  })
})

test('without kills, every message that failed once is retried on time, and every other message is delivered once', async () => {
  await using broker = await BrokerProcess.start()
  const { urls, options } = { urls: [broker.url], options: OPTIONS }
  await using crew = new GroupCrew({ urls, members: MEMBERS, topic: 'jobs', options, failEvery: FAIL_EVERY })
  await crew.add(PROCESSES)
  await publishNumbers(urls, 'jobs', MESSAGES)
  await until('the group is done', () => isDone(broker, 'g'))
  await crew.close()
  const ledger = new GroupLedger(MESSAGES, MESSAGES, crew.files)
  const late = ledger.lateness(OPTIONS.retry.delaysMs[0])
  console.log(
    `groups, retries: ${late.length} of ${MESSAGES} messages failed once; they came again p50 ${late[late.length >> 1]}, p99 ${late[Math.floor(late.length * 0.99)]}, max ${late.at(-1)} ms after their time`,
  )
  expect(ledger.audit()).toEqual(DONE_ONCE)
  expect(late).toHaveLength(Math.ceil(MESSAGES / FAIL_EVERY))
  expect(ledger.dispatches).toBe(MESSAGES + late.length)
  if (isLong) expect(late.at(-1)).toBeLessThan(LATE_MS_MAX)
})

test('a message that always fails delays no other message, becomes a dead letter with the reason, and is done when it is dispatched again', async () => {
  const count = isLong ? MESSAGES / 10 : 1_000
  const poison = 100
  await using broker = await BrokerProcess.start()
  const urls = [broker.url]
  await publishNumbers(urls, 'jobs', count)
  const work = async (group: string, more: Partial<CrewOptions> = {}) => {
    const options = { ...OPTIONS, group, maxAttempts: 5, retry: { delaysMs: [20] } }
    const crew = new GroupCrew({ urls, members: MEMBERS, topic: 'jobs', options, ...more })
    await crew.add(2)
    await until(`the group ${group} is done`, () => isDone(broker, group))
    return crew
  }
  const spanOf = (crew: GroupCrew) => new GroupLedger(count, count, crew.files).spanMs()
  await using without = await work('without')
  await without.close()
  await using failing = await work('with', { poison })
  await failing.close()
  const [alone, beside] = [spanOf(without), spanOf(failing)]
  console.log(`groups, one message that always fails among ${count}: ${beside} ms, and ${alone} ms without it`)
  expect(new GroupLedger(count, count, failing.files).audit()).toEqual({ ...DONE_ONCE, lost: 1 })
  if (isLong) expect(beside, 'milliseconds for the others').toBeLessThan(3 * alone + 1_000)

  const letters = await readMessages(urls, 'dead/with')
  expect(letters.map(({ value, headers }) => ({ value, ...headers }))).toEqual([
    {
      value: poison,
      'content-type': 'application/msgpack',
      'dead-group': 'with',
      'dead-cause': 'Error: nobody can do this',
      'dead-stack': expect.stringMatching(/^Error: nobody can do this\n {4}at /),
      'dead-attempts': '5',
      'dead-topic': 'jobs',
      'dead-offset': expect.any(String),
      'dead-time': expect.any(String),
    },
  ])
  expect(await groupAt(broker, 'with')).toMatchObject({ dead: 1 })
  const answer = await fetch(`${broker.httpUrl}/v1/groups/redrive`, {
    method: 'PUT',
    headers: { 'content-type': 'application/json' },
    body: JSON.stringify({ name: 'with' }),
  })
  expect(await answer.json()).toMatchObject({ redriven: 1 })
  await using mended = await work('with')
  await mended.close()
  expect(new GroupLedger(count, count, mended.files).audit().lost, 'the others were done before').toBe(count - 1)
  expect(await groupAt(broker, 'with')).toMatchObject({ dead: 0 })
})

test('three stages joined by transactions count every message once, in the order of its key, although workers and the broker are killed', async () => {
  const count = MESSAGES / 10
  await using broker = await BrokerProcess.start()
  const urls = [broker.url]
  const stage = (group: string, topic: string, results: string) =>
    new GroupCrew({ urls, members: MEMBERS, topic, results, options: { ...OPTIONS, group, orderBy: 'key' } })
  await using first = stage('clean', 'raw', 'cleaned')
  await using second = stage('bill', 'cleaned', 'billed')
  await using third = stage('send', 'billed', 'sent')
  const crews = [first, second, third]
  await Promise.all(crews.map((crew) => crew.add(3)))
  let strikes = 0
  const tookMs = await workUnderKills(broker, crews, publishNumbers(urls, 'raw', count), async () => {
    strikes++
    await broker.kill()
    await broker.restart()
  })
  const sent = (await readMessages(urls, 'sent')).map(({ value }) => value as number)
  const kills = crews.reduce((sum, crew) => sum + crew.kills, 0)
  console.log(
    `groups, three stages (seed ${seed}): ${count} messages, ${kills} processes killed, ${strikes} kills of the broker, ${(tookMs / 1000).toFixed(1)} s; ${sent.length} came out`,
  )
  expect(sent).toHaveLength(count)
  expect(new Set(sent).size).toBe(count)
  const last = new Map<number, number>()
  for (const id of sent) {
    expect(id, 'after an earlier one with its key').toBeGreaterThan(last.get(id % KEYS) ?? -1)
    last.set(id % KEYS, id)
  }
})
