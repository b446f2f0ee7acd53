import { connect } from '@gomq/client'
import { admin } from '@gomq/client/admin'
import { expect, test } from 'vitest'
import { PREVIOUS } from '../../../releases/versions.js'
import { connectMqtt } from '../../support/clients/mqtt-client.js'
import { BROKER_MAIN, type BrokerProcess } from '../../support/processes/broker-process.js'
import { ClusterProcesses, inSyncCount, nextLeader, statusOf } from '../../support/processes/cluster-processes.js'
import { skipWithoutEtcd } from '../../support/processes/etcd-process.js'
import { post } from '../../support/released/http-worker.js'
import { Release } from '../../support/released/release.js'
import { PATIENT_CLIENT, UpgradeLoad } from '../../support/released/upgrade-load.js'
import { skipWithoutPython } from '../../support/workers/worker-process.js'

skipWithoutEtcd()
skipWithoutPython()

const HELD = ['--feature-level-max', '11']

/** A cluster of the previous release under load. */
interface Upgrade {
  readonly cluster: ClusterProcesses
  /** The brokers at the start, the leader first. */
  readonly brokers: readonly [BrokerProcess, BrokerProcess, BrokerProcess]
  /** The feature level of the log, as the leader reports it. */
  level(): Promise<number | null | undefined>
  /** Restarts a broker with this version, and without {@link HELD}. */
  upgrade(broker: BrokerProcess): Promise<void>
  /** Waits until so many brokers are in sync, and the load goes on. */
  settled(count?: number): Promise<void>
}

/** Each way upgrades all three brokers. It has the further flags of the release's brokers, and its steps. */
const WAYS: Readonly<Record<string, readonly [readonly string[], (upgrade: Upgrade) => Promise<void>]>> = {
  'the followers come first': [[], followersFirst],
  'its brokers hold the log at level 11, and one is absent and returns': [HELD, withAbsentHeldBroker],
}

test.for(Object.entries(WAYS))(
  `a cluster of release ${PREVIOUS} is upgraded under the load of its programs, and loses nothing, if %s`,
  async ([, [args, steps]]) => {
    using release = new Release(PREVIOUS)
    await using cluster = await ClusterProcesses.start({
      main: release.broker,
      env: release.env,
      args: ['--mqtt', '127.0.0.1:0', ...args],
    })
    const load = await UpgradeLoad.start(release, cluster)
    await load.goesOn()
    const leader = await cluster.leader()
    const level = async () => (await statusOf(await cluster.leader()))?.featureLevel
    await steps({
      ...{ cluster, level },
      brokers: [leader, ...(cluster.others(leader) as [BrokerProcess, BrokerProcess])],
      async upgrade(broker) {
        await broker.stop()
        await broker.restart({ main: BROKER_MAIN, args: broker.args.filter((each) => !HELD.includes(each)) })
      },
      async settled(count = 3) {
        await cluster.settled(120_000, count)
        await load.goesOn()
      },
    })
    expect(await level()).toBe(12)

    await load.stop()
    await using mq = await connect(cluster.urls, PATIENT_CLIENT)
    await load.audit(mq)
  },
)

/** The way of the manual, for a log that has level 12. */
async function followersFirst({ brokers, level, upgrade, settled }: Upgrade): Promise<void> {
  const [leader, ...followers] = brokers
  await prefetchAt(leader)
  expect(await level()).toBe(12)
  for (const follower of followers) {
    await upgrade(follower)
    await settled()
  }
  await expectDevicesThrough(followers[0])

  // The leader follows this version for a while, as after a crash during the upgrade.
  await leader.kill()
  await nextLeader(followers)
  await leader.restart()
  await settled()
  await expectDevicesThrough(leader)
  await upgrade(leader)
  await settled()
}

/** A held broker of the previous release reads more than it allows, so it is not too old for this version. */
async function withAbsentHeldBroker({ cluster, brokers, level, upgrade, settled }: Upgrade): Promise<void> {
  const [leader, follower, absent] = brokers
  const levelAfterPrefetch = async () => prefetchAt(await cluster.leader()).then(level)
  await absent.kill()
  await expect.poll(() => inSyncCount(leader)).toBe(2)
  for (const broker of [follower, leader]) {
    await upgrade(broker)
    await settled(2)
  }
  expect(await levelAfterPrefetch(), 'what the absent broker has last allowed counts').toBe(11)

  await absent.restart()
  await settled()
  expect(await levelAfterPrefetch()).toBe(11)
  await upgrade(absent)
  await settled()
  await expect.poll(levelAfterPrefetch).toBe(12)
}

/** Raises the log to level 12, if all brokers allow that. */
async function prefetchAt(leader: BrokerProcess): Promise<void> {
  await admin(leader.httpUrl).jobs.addAll({ queue: 'prefetched', jobs: [{ body: 'started' }, { body: 'prefetched' }] })
  await post(leader, 'take', { queue: 'prefetched', max: 1, prefetch: 1, waitMs: 20_000 })
}

/** A follower passes MQTT clients on to the leader, which has the other version. */
async function expectDevicesThrough({ mqttUrl }: BrokerProcess): Promise<void> {
  const [reader, sender] = [await connectMqtt(mqttUrl), await connectMqtt(mqttUrl)]
  await reader.subscribeAsync('lamp', { qos: 1 })
  const received = new Promise((resolve) => reader.once('message', (_, payload) => resolve(String(payload))))
  await sender.publishAsync('lamp', 'on', { qos: 1 })
  expect(await received).toBe('on')
  for (const device of [reader, sender]) await device.endAsync()
}
