import { setTimeout as delay } from 'node:timers/promises'
import { connect, type WorkerOptions } from '@gomq/client'
import { SeededRandom } from '@gomq/protocol/testing'
import { expect, test } from 'vitest'
import { isLong, rounds, seed } from '../../support/campaign.js'
import { type Job, JobCrew } from '../../support/loads/job-crew.js'
import { BrokerProcess } from '../../support/processes/broker-process.js'
import { ClusterProcesses } from '../../support/processes/cluster-processes.js'
import { until } from '../../support/until.js'

const ROUNDS = rounds(100, 4)
const PROCESSES = isLong ? 10 : 2
const JOBS = ROUNDS * (isLong ? 20 : 15)
const JOB_MS_MAX = isLong ? 60_000 : 2_500
/** Share of the jobs that block their process with a computation. */
const COMPUTING = 0.02
const COMPUTING_MS_MAX = isLong ? 12_000 : 1_000

/** Each version has different settings from the one before. */
const settingsOf = (version: number): WorkerOptions => ({
  ...{ group: 'g', from: 'earliest', concurrency: 3 },
  ...{ ackTimeoutMs: 30_000 - 1_000 * (version % 3), maxAttempts: 3 + (version % 4) },
})

/** A broker, or the leader of a cluster, which the test kills or stops and then starts again. */
interface Site extends AsyncDisposable {
  readonly urls: readonly string[]
  strike(isKilled: boolean, awayMs: number): Promise<void>
  serving(): Promise<BrokerProcess>
}

async function startBroker(): Promise<Site> {
  const broker = await BrokerProcess.start()
  return {
    urls: [broker.url],
    strike: (isKilled, awayMs) => restart(broker, isKilled, awayMs),
    serving: async () => broker,
    [Symbol.asyncDispose]: () => broker[Symbol.asyncDispose](),
  }
}

async function startCluster(): Promise<Site> {
  const cluster = await ClusterProcesses.start()
  return {
    urls: cluster.urls,
    strike: async (isKilled, awayMs) => {
      await restart(await cluster.leader(), isKilled, awayMs)
      await cluster.settled()
    },
    serving: () => cluster.leader(),
    [Symbol.asyncDispose]: () => cluster[Symbol.asyncDispose](),
  }
}

async function restart(broker: BrokerProcess, isKilled: boolean, awayMs: number): Promise<void> {
  await (isKilled ? broker.kill() : broker.stop())
  await delay(awayMs)
  await broker.restart()
}

async function groupAt({ httpUrl }: BrokerProcess): Promise<unknown> {
  const answer = await fetch(`${httpUrl}/v1/groups?name=g`)
  return ((await answer.json()) as { items: readonly unknown[] }).items[0]
}

const SITES: [string, () => Promise<Site>][] = [
  ['a broker that restarts', startBroker],
  ['leaders that are killed', startCluster],
]

test.each(SITES)(
  'a job runs once while its worker lives, whatever happens to connections and while new versions are deployed: %s',
  async (_, start) => {
    const random = new SeededRandom(seed)
    await using site = await start()
    await using crew = new JobCrew(site.urls, 2)
    await using shop = await connect(site.urls)
    await Promise.all(Array.from({ length: PROCESSES }, () => crew.add('jobs', settingsOf(0))))
    const jobs = Array.from(
      { length: JOBS },
      (_, id): Job => ({
        id,
        waitsMs: 10 + Math.floor(random.next() ** 2 * JOB_MS_MAX),
        computesMs: random.next() < COMPUTING ? random.below(COMPUTING_MS_MAX) : 0,
      }),
    )
    await shop.publishAll('jobs', jobs)
    for (let round = 0; round < ROUNDS && crew.ended.size < JOBS; round++) {
      await delay(300 + random.below(isLong ? 3_000 : 1_000))
      if (round % 2 === 0) for (let i = 0; i < crew.size; i++) if (random.next() < 0.7) crew.cut(i)
      if (round % 2 === 1) await site.strike(round % 4 === 1, random.below(500))
      if (round % 10 === 9) crew.killOldest()
      else crew.closeOldest()
      await crew.add('jobs', settingsOf(round))
    }
    await until('all jobs are done', async () => crew.ended.size >= JOBS)
    await crew.close()
    expect(crew.faults(), `seed ${seed}`).toEqual([])
    expect(await groupAt(await site.serving())).toMatchObject({ lag: 0, inWork: 0, waiting: 0, dead: 0 })
  },
)
