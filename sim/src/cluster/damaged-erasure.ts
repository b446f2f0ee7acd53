import { RETENTION_DEFAULTS } from '@gomq/protocol'
import type { Run, World } from '../world.js'
import type { Cluster } from './cluster.js'
import { isMended } from './failing-disk.js'
import { KeyedTopic } from './keyed-topic.js'

const TOPIC = 'customers'
const KEYS = ['a', 'b', 'c', 'd', 'e', 'f']
/** A few of these fill a segment. */
const VALUE = '.'.repeat(3_000)

/**
 * Flips bits on a follower, compacts a topic, and erases some of its keys before or after the repair. Like the real
 * command, the erasure names only what the leader still has. No broker that reports its scrub may have such a key.
 */
export async function eraseBesideDamage(world: World, cluster: Cluster, run: Run): Promise<void> {
  const { random } = world
  const topic = new KeyedTopic(TOPIC, world, cluster, run)
  const scrub = async (machines = cluster.machines) => {
    let requestAt = 0
    await topic.call((broker) => broker.scrub().then(() => (requestAt = broker.scrubs.requestAt)))
    await topic.until('a scrub does not end', () =>
      machines.every(({ broker }) => broker !== undefined && broker.scrubs.scrubbedTo >= requestAt),
    )
  }
  for (let i = 0; i < 20; i++) await topic.publish(random.chance(0.6) ? random.pick(KEYS) : `other ${i}`, VALUE)
  if (!(await topic.until('not all brokers are in sync', () => cluster.isWell))) return
  const damaged = random.pick(cluster.machines.filter((machine) => machine !== cluster.leader))
  world.faults.add('damage beside an erasure')
  damaged.pace.failure = 'rot'
  for (const { path, bytes } of damaged.life!.log!.sealedSegments.slice(-4))
    if (bytes > 0 && random.chance(0.5)) damaged.disk.flipBit(path, random.below(bytes), random.below(8))
  const policy = { ...RETENTION_DEFAULTS, filter: TOPIC, isCompacted: true }
  await topic.call((broker) => broker.command(({ policies }, nowMs) => policies.put(policy, nowMs)))
  await scrub(random.chance(0.5) ? cluster.machines : cluster.machines.filter((machine) => machine !== damaged))

  const erased = new Set<unknown>(KEYS.filter(() => random.chance(0.7)))
  const leftOn = async ({ life } = cluster.leader!) =>
    (await topic.recordsOf(life!.log!)).filter(({ key }) => erased.has(key))
  await topic.call(async (broker) => {
    const messages = (await leftOn()).map(({ offset }) => ({ topic: TOPIC, offset }))
    await broker.command(({ erasing }, nowMs) => erasing.erase(messages, nowMs))
  })
  await scrub()
  if (!(await isMended(world, damaged, run))) return world.report('a damaged log is mended', damaged.id)
  for (const machine of cluster.machines)
    await topic.call(async () => {
      for (const { key, offset } of await leftOn(machine))
        world.report('erased stays erased', `${machine.id} has ${key} at offset ${offset}`)
    })
}
