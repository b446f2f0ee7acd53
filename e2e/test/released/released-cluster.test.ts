import { setTimeout as sleep } from 'node:timers/promises'
import { connect, type GomqClient, type Job, type Worker } from '@gomq/client'
import { FEATURE_LEVEL_MAX } from '@gomq/protocol'
import { expect, test } from 'vitest'
import { RELEASED, TESTED } from '../../releases/versions.js'
import { isLong } from '../support/campaign.js'
import { connectMqtt } from '../support/clients/mqtt-client.js'
import { type Surviving, survive } from '../support/loads/survival.js'
import { BROKER_MAIN, type BrokerProcess } from '../support/processes/broker-process.js'
import { ClusterProcesses, nextLeader, statusOf } from '../support/processes/cluster-processes.js'
import { skipWithoutEtcd } from '../support/processes/etcd-process.js'
import { Release } from '../support/released/release.js'

/** Switches the brokers to another program as the manual says: one by one when all are in sync, and the leader last. */
async function bringTo(
  main: string,
  { cluster, gaps }: Pick<Surviving, 'cluster'> & Partial<Surviving>,
): Promise<void> {
  const leader = await cluster.leader()
  for (const broker of [...cluster.others(leader), leader]) {
    const stop = async () => void (await broker.stop())
    await (gaps === undefined ? stop() : gaps.across(stop))
    await broker.restart({ main })
    await cluster.settled()
  }
}

/** Repeats a step in the background. The returned function ends that, and rejects if a step has failed. */
function keepOn(step: (n: number) => Promise<unknown>): () => Promise<void> {
  let isOn = true
  const loop = (async () => {
    for (let n = 0; isOn; n++) await step(n).then(() => sleep(20))
  })()
  loop.catch(() => {})
  return () => {
    isOn = false
    return loop
  }
}

const PATIENT = { publishTimeoutMs: 120_000 }

/**
 * The release that a cluster starts with, the one that it goes back to, and the QoS of the load. A short run has one
 * case with the newest and the oldest release.
 */
const CASES = isLong
  ? RELEASED.flatMap((version) => ([1, 2] as const).map((qos) => [version, version, qos] as const))
  : [[RELEASED.at(-1)!, RELEASED[0]!, 2] as const]

skipWithoutEtcd()

test.each(CASES.filter(([from]) => TESTED.includes(from)))(
  'a cluster of release %s can be upgraded broker by broker, and downgraded to %s, under load of QoS %i',
  async (from, to, qos) => {
    using first = new Release(from)
    using last = new Release(to)
    const gaps = await survive(`upgrade from ${from}`, { qos, cluster: { main: first.broker } }, async (surviving) => {
      const { cluster, note } = surviving
      const levels = async () => (await statusOf(await cluster.leader()))?.brokers.map((each) => each.featureLevelMax)
      // The oldest release reports no feature level.
      const levelsOfLast = to === from ? await levels() : Array(3).fill(undefined)
      await bringTo(BROKER_MAIN, surviving)
      expect(await levels(), 'all are of today').toEqual(Array(3).fill(FEATURE_LEVEL_MAX))
      note(`upgraded after ${surviving.gaps.count('acked')} acked`)
      await bringTo(last.broker, surviving)
      expect(await levels(), 'all are of the release').toEqual(levelsOfLast)
    })
    expect(gaps.count('refused') + gaps.count('unknown'), 'no publish failed').toBe(0)
  },
)

if (TESTED.includes('0.3.0'))
  test('programs of 0.3.0 and 0.4.0 share a group while their cluster is upgraded and rolled back', async () => {
    using older = new Release('0.3.0')
    using newer = new Release('0.4.0')
    await using cluster = await ClusterProcesses.start({ main: older.broker, args: ['--mqtt', 'off'] })
    await using a = await (await older.client()).connect(cluster.urls, PATIENT)
    await using b = await (await newer.client()).connect(cluster.urls, PATIENT)
    const owed = new Set<string>()
    const done: string[] = []
    const publish = async (text: string) => {
      for (const [mq, topic] of [
        [a, 'mail/b'],
        [b, 'mail/a'],
        [b, 'mail/both'],
      ] as const) {
        await mq.publish(topic, `${text} ${topic}`, { qos: 2 })
        owed.add(`${text} ${topic}`)
      }
    }
    const start = async (mq: GomqClient): Promise<Worker> => {
      const options = { group: 'mailer', concurrency: 4, maxAttempts: 100, retry: { delaysMs: [50] } }
      const worker = mq.worker([mq === a ? 'mail/a' : 'mail/b', 'mail/both'], options, ({ text, attempt }) => {
        if (attempt === 1 && text.includes('3')) throw new Error('busy')
        done.push(text)
      })
      await worker.ready
      return worker
    }
    const isDone = (part = '') =>
      expect.poll(() => [...owed].filter((text) => text.includes(part) && !done.includes(text))).toEqual([])

    const workers = [await start(a), await start(b)]
    let stop = keepOn((n) => publish(`upgrade ${n}`))
    await bringTo(BROKER_MAIN, { cluster })
    await stop()
    await isDone()

    // A deployment: the first program drops the topic of the second, which then returns with its backlog.
    for (const worker of workers) await worker.close()
    for (let n = 0; n < 10; n++) await publish(`deployment ${n}`)
    workers[0] = await start(a)
    await isDone('mail/a')
    workers[1] = await start(b)
    await isDone()
    for (const worker of workers) await worker.close()
    for (const mq of [a, b]) await start(mq)

    stop = keepOn((n) => publish(`rollback ${n}`))
    await bringTo(older.broker, { cluster })
    await stop()
    await publish('last')
    await isDone()
    expect(
      done.filter((text) => text.startsWith('deployment')),
      'none came twice',
    ).toHaveLength(30)
  })

test.each(TESTED.filter((version) => version === RELEASED.at(-1)))(
  'jobs run in a cluster with brokers of release %s and of this version, whichever leads',
  async (version) => {
    using release = new Release(version)
    await using cluster = await ClusterProcesses.start({ main: release.broker, args: ['--mqtt', 'off'] })
    await using old = await (await release.client()).connect(cluster.urls, PATIENT)
    await using today = await connect(cluster.urls, PATIENT)
    for (const mq of [old, today]) {
      const options = { concurrency: 4, maxAttempts: 100, retry: { delaysMs: [50] } }
      await mq.worker<number>('parts', { ...options, group: 'parts', tenants: { by: 'key' } }, ({ value, attempt }) => {
        if (attempt === 1 && value % 3 === 0) throw new Error('busy')
        return value * 2
      }).ready
      await mq.worker('sums', { ...options, group: 'sums' }, async (message) => {
        let sum = 0
        for await (const { result } of message.results<number>()) sum += result!
        return sum
      }).ready
    }
    const sums: Job<number>[] = []
    const add = async (n: number) => {
      const mq = n % 2 === 0 ? old : today
      const after = [
        await mq.group('parts').add('parts', n, { key: `tenant-${n % 3}`, unique: `part-${n}` }),
        await mq.group('parts').add('parts', 1, { delayMs: 500 }),
      ]
      sums.push(await mq.group('sums').add<number>('sums', n, { after }))
    }
    // The first job raises the feature level, for which all brokers must be there.
    await add(0)
    const stop = keepOn((n) => add(n + 1))
    for (const main of [BROKER_MAIN, release.broker]) {
      const leader = await cluster.leader()
      for (const member of cluster.others(leader)) {
        await member.stop()
        await member.restart({ main })
        await cluster.settled()
      }
      // The lead goes to the other version, with open jobs. The old leader returns as a member.
      await leader.stop()
      await sums.at(-1)!.result()
      await leader.restart()
      await cluster.settled()
      const count = sums.length
      await expect.poll(() => sums.length).toBeGreaterThan(count + 3)
    }
    await stop()
    expect(await Promise.all(sums.map((job) => job.result()))).toEqual(sums.map((_, n) => 2 * n + 2))
  },
)

if (TESTED.includes('0.5.0'))
  test('producers and workers of 0.5.0 and of this version share a queue during and after an upgrade', async () => {
    using release = new Release('0.5.0')
    await using cluster = await ClusterProcesses.start({ main: release.broker, args: ['--mqtt', 'off'] })
    const level = async () => (await statusOf(await cluster.leader()))?.featureLevel
    const queueOf = (mq: GomqClient) => mq.queue('q', { tenants: true })
    const add = (mq: GomqClient) =>
      queueOf(mq).addAll(
        [0, 1, 2, 3].map((i) => ({ value: i, kind: `k${i}`, tenant: `t${i % 2}`, key: 'k', delayMs: i < 2 ? 0 : i })),
      )
    const work = async (mq: GomqClient, jobs: Job[]) => {
      await using _ = queueOf(mq).work(({ topic }) => topic, { concurrency: 4 })
      expect(await Promise.all(jobs.map((job) => job.result()))).toEqual(
        jobs.map((_, i) => `$queues/q/$0/t${i % 2}/k${i % 4}`),
      )
    }
    await using old = await (await release.client()).connect(cluster.urls, PATIENT)
    const workTogether = async (hasLevel6: boolean) => {
      await using today = await connect(cluster.urls, PATIENT)
      for (const worker of [old, today]) await work(worker, [...(await add(today)), ...(await add(old))])
      const other = today.queue('other')
      const calls = [
        other.add(1),
        other.add(2, { attemptTimeoutMs: 5 }),
        other.schedule('s', { everyMs: 60_000 }, 3, { attemptTimeoutMs: 5 }),
      ]
      const ofLimits = hasLevel6 ? 'ok' : 'UNSUPPORTED_FEATURE'
      expect(
        await Promise.all(
          calls.map((call) =>
            call.then(
              () => 'ok',
              ({ code }) => code,
            ),
          ),
        ),
      ).toEqual(['ok', ofLimits, ofLimits])
      expect(await level()).toBe(hasLevel6 ? 6 : 5)
    }
    const restart = async (broker: BrokerProcess, main: string) => {
      await broker.stop()
      await broker.restart({ main })
      await cluster.settled()
    }
    await workTogether(false)
    const last = await cluster.leader()
    for (const member of cluster.others(last)) await restart(member, BROKER_MAIN)
    const stored = await add(old)
    await restart(last, release.broker)
    expect(await cluster.leader()).not.toBe(last)
    await workTogether(false)
    await restart(last, BROKER_MAIN)
    await work(old, [...stored, ...(await add(old))])
    expect(await level(), 'clients of 0.5.0 do not raise it').toBe(5)
    await workTogether(true)
  })

test.each(TESTED.filter((version) => version === RELEASED.at(-1)))(
  'devices get in through a follower of release %s or of this version, while the other one leads',
  async (version) => {
    using release = new Release(version)
    await using cluster = await ClusterProcesses.start({ main: release.broker, args: ['--mqtt', '127.0.0.1:0'] })
    const old = await cluster.leader()
    const letIn = async (follower: BrokerProcess) => {
      // A leader of 0.11.0 or earlier may lose a CONNECT, so the devices try again.
      const devices = await Promise.all(Array.from({ length: 100 }, () => connectMqtt(follower.mqttUrl)))
      await devices[0]!.subscribeAsync('a', { qos: 1 })
      const received = new Promise((resolve) => devices[0]!.once('message', (_, payload) => resolve(String(payload))))
      await devices.at(-1)!.publishAsync('a', 'through', { qos: 1 })
      expect(await received).toBe('through')
      for (const device of devices) device.end(true)
    }
    for (const follower of cluster.others(old)) {
      await follower.stop()
      await follower.restart({ main: BROKER_MAIN })
      await cluster.settled()
    }
    await letIn(cluster.others(old)[0]!)
    await old.stop()
    await nextLeader(cluster.others(old))
    await old.restart()
    await letIn(old)
  },
)
