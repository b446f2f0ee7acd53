import { RETENTION_DEFAULTS } from '@gomq/protocol'
import type { Run, World } from '../world.js'
import type { Cluster } from './cluster.js'
import { isMended } from './failing-disk.js'
import { KeyedTopic } from './keyed-topic.js'

const TOPIC = 'frames'
/** Larger than the tail cache, so that a follower replays the first of two from the disk. */
const VALUE = '.'.repeat(6_000)

/** Holds up a follower's replay, and damages a batch ahead of it that the other brokers have cleaned away. */
export async function damageAheadOfReplay(world: World, cluster: Cluster, run: Run): Promise<void> {
  const topic = new KeyedTopic(TOPIC, world, cluster, run)
  const policy = { ...RETENTION_DEFAULTS, filter: TOPIC, maxCount: 1 }
  await topic.call((broker) => broker.command(({ policies }, nowMs) => policies.put(policy, nowMs)))
  await topic.until('not all brokers are in sync', () => cluster.isWell)
  const damaged = world.random.pick(cluster.machines.filter((machine) => machine !== cluster.leader))
  damaged.pace.failure = 'read'
  await topic.publish('key', VALUE, VALUE)
  for (let i = 0; i < 18; i++) await topic.publish('key', VALUE)
  await run(3_000)
  const { path, bytes } = damaged.life!.log!.sealedSegments[2]!
  damaged.disk.flipBit(path, world.random.below(bytes), 0)
  damaged.pace.failure = 'rot'
  if (!(await isMended(world, damaged, run))) return world.report('a damaged log is mended', damaged.id)
  await topic.until('a refilled broker does not return', () => cluster.isWell)
}
