import { join } from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import { SeededRandom } from '@gomq/protocol/testing'
import { expect, test } from 'vitest'
import { putPolicy } from '../../support/audits/cleaning-report.js'
import { isLong, seed } from '../../support/campaign.js'
import { FaultProxy } from '../../support/faults/fault-proxy.js'
import {
  etcdFaults,
  jumpingClock,
  linkFaults,
  type MachineFault,
  machineFaults,
} from '../../support/faults/machine-faults.js'
import { SmallDisk } from '../../support/faults/small-disk.js'
import { AS_PROMISED, SteadyLoad } from '../../support/loads/steady-load.js'
import { BrokerProcess } from '../../support/processes/broker-process.js'
import { ClusterProcesses } from '../../support/processes/cluster-processes.js'
import { etcdMissing } from '../../support/processes/etcd-process.js'

/** Length of a campaign in minutes, with one fault in each: `GOMQ_MINUTES`, or 60. */
const MINUTES = Number(process.env['GOMQ_MINUTES'] ?? 60)
/**
 * The time from one fault to the next, and the longest duration of a fault. Without `GOMQ_LONG=1` each fault happens
 * once, briefly.
 */
const [TURN_MS, FAULT_MS] = isLong ? [60_000, 40_000] : [3_000, 1_500]
/**
 * How long a message of any producer may take to arrive after a fault. The short run shares its machine with other
 * tests.
 */
const STUCK_MS = isLong ? 10_000 : 60_000
const MEASURED_MS = 10_000
/** Filling the disk takes time, so the short run has a smaller one. */
const DISK_MIB = isLong ? 1024 : 256
const PRODUCERS = 3
/** Outside a campaign, all faults of a cluster take too long for one test. */
const PARTS = isLong ? [1] : [1, 2]
/** Messages a second without `GOMQ_LONG=1`. The rate is low because other tests run at the same time. */
const RATE = 3_000
const ARGS = ['--segment-bytes', '16MiB', '--clean-interval-ms', '2000']

test('under load, while machine faults begin and end one after the other, a broker loses, doubles and reorders no message, and all clients continue', async () => {
  const there = SmallDisk.mount(DISK_MIB)
  using disk = typeof there === 'string' ? undefined : there
  await using broker = await BrokerProcess.start({
    nodeArgs: jumpingClock,
    args: ARGS,
    ...(disk !== undefined && { dataDirectory: join(disk.path, 'data') }),
  })
  await using link = await FaultProxy.start(broker.tcp)
  await endure(
    'one broker',
    [broker],
    [`gomq://${link.address}`],
    [...machineFaults(broker, disk), ...linkFaults(link)],
  )
  expect(await broker.stop()).toBe(0)
})

test.for(PARTS)('the same holds for three brokers and their etcd (part %i of the faults)', async (part, context) => {
  if (etcdMissing !== undefined) context.skip(etcdMissing)
  using first = mounted(context)
  using second = mounted(context)
  using third = mounted(context)
  const disks = [first, second, third]
  const dataDirectories = disks.map(({ path }) => join(path, 'data'))
  await using cluster = await ClusterProcesses.start({ args: ARGS, nodeArgs: jumpingClock, dataDirectories })
  const faults = cluster.brokers.flatMap((broker, i) =>
    machineFaults(broker, disks[i]).map((fault) => ({ ...fault, name: `b${i + 1}: ${fault.name}` })),
  )
  const own = [...faults, ...etcdFaults(cluster.etcd)].filter((_, i) => i % PARTS.length === part - 1)
  await endure('three brokers', cluster.brokers, cluster.urls, own)
  await cluster.settled()
})

/** Publishes at a steady rate while the faults begin and end. */
async function endure(
  what: string,
  brokers: readonly BrokerProcess[],
  urls: readonly string[],
  faults: readonly MachineFault[],
): Promise<void> {
  // An hour of load does not fit on a small disk.
  await putPolicy(brokers[0]!, { filter: 'load/#', isAckedRemoved: true })
  const load = await SteadyLoad.start(urls, PRODUCERS)
  load.rate = isLong ? await halfOf(load) : RATE

  const random = new SeededRandom(seed)
  const slowest = new Map<string, number>()
  for (const [turn, fault] of inOrder(faults, random).entries()) {
    const endMs = performance.now() + TURN_MS
    try {
      await delay(random.below(TURN_MS - FAULT_MS))
      await fault.begin()
      await delay(FAULT_MS / 2 + random.below(FAULT_MS / 2))
      await fault.end()
      const tookMs = await load.passed(STUCK_MS)
      slowest.set(fault.name, Math.max(tookMs, slowest.get(fault.name) ?? 0))
    } catch (error) {
      const logs = brokers.map(({ stderr }) => stderr.slice(-2_000)).join('\n---\n')
      throw new Error(`'${fault.name}', turn ${turn}, seed ${seed}: ${(error as Error).message}\n${logs}`)
    }
    if (isLong) await delay(endMs - performance.now())
  }
  const audit = await load.finish()
  const times = [...slowest].map(([name, ms]) => `${name}: ${Math.round(ms)} ms`)
  console.log(
    `machine faults, ${what}, seed ${seed}: ${load.rate} messages a second, ${load.acked} acked, ${load.rejected} not; ` +
      `lost ${audit.lost}, doubled ${audit.doubled}, out of order ${audit.outOfOrder}; longest until all went on after ${times.join(', ')}`,
  )
  expect(audit, `seed ${seed}`).toEqual(AS_PROMISED)
  expect(load.acked, 'a run that hardly publishes proves nothing').toBeGreaterThan(1_000)
}

/** Half of the rate at which this machine can publish and deliver messages. */
async function halfOf(load: SteadyLoad): Promise<number> {
  await load.passed(STUCK_MS)
  const before = load.delivered
  await delay(MEASURED_MS)
  return Math.round((load.delivered - before) / (MEASURED_MS / 1000) / 2)
}

function mounted(context: { skip(reason: string): never }): SmallDisk {
  const disk = SmallDisk.mount(DISK_MIB)
  return typeof disk === 'string' ? context.skip(disk) : disk
}

/** The order of the faults: rounds with each fault once, shuffled. */
function inOrder(faults: readonly MachineFault[], random: SeededRandom): MachineFault[] {
  const turns = isLong ? MINUTES : faults.length
  const ordered: MachineFault[] = []
  while (ordered.length < turns) {
    const round = [...faults]
    while (round.length > 0) ordered.push(...round.splice(random.below(round.length), 1))
  }
  return ordered.slice(0, turns)
}
