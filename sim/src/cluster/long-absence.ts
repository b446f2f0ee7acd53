import { RETENTION_DEFAULTS } from '@gomq/protocol'
import type { Log } from '@gomq/storage'
import type { Run, World } from '../world.js'
import type { Cluster } from './cluster.js'
import type { ClusterMachine } from './cluster-machine.js'
import { KeyedTopic } from './keyed-topic.js'

const TOPIC = 'table'
const KEYS = ['a', 'b', 'c', 'd', 'e', 'f']
const AWAY_MS = 3_600_000
const FROZEN_MS = 30_000

/**
 * Keeps a broker away while the others delete keys of a compacted topic and remove the tombstones. Leaders fail
 * meanwhile, also while the broker catches up. In the end, each broker's own log must have the same value of each key.
 */
export class LongAbsence {
  readonly #world: World
  readonly #cluster: Cluster
  readonly #run: Run
  readonly #topic: KeyedTopic
  /** The last value of each key; empty if it is deleted. */
  readonly #table = new Map<string, string>()

  constructor(world: World, cluster: Cluster, run: Run) {
    this.#world = world
    this.#cluster = cluster
    this.#run = run
    this.#topic = new KeyedTopic(TOPIC, world, cluster, run)
  }

  async play(): Promise<void> {
    const { random, faults, clock } = this.#world
    const { machines } = this.#cluster
    const policy = {
      ...RETENTION_DEFAULTS,
      filter: TOPIC,
      isCompacted: true,
      tombstoneMs: random.pick([0, 500, 2_000]),
    }
    const compact = (isCompacted: boolean) =>
      this.#topic.call((broker) =>
        broker.command(({ policies }, nowMs) => policies.put({ ...policy, isCompacted }, nowMs)),
      )
    await compact(random.chance(0.7))
    // This raises the feature level for scrubs, which needs all brokers.
    await this.#topic.call((broker) => broker.scrub())
    await this.#write(10, 0.1)
    await this.#topic.until('not all brokers are in sync', () => this.#cluster.isWell)
    const away = random.pick(machines)
    const hasTombstones = random.chance(0.3)
    if (hasTombstones) await this.#write(4, 0.6)
    const thawsAtMs = clock.nowMs() + FROZEN_MS
    // A restarted broker would scrub while it waits for its old lease.
    if (hasTombstones) away.pause(FROZEN_MS, false)
    else away.crash(AWAY_MS)
    faults.add(hasTombstones ? 'long absence with tombstones' : 'long absence')
    // The buffers of a frozen broker must not get the policy.
    await this.#write(1, 0)
    await compact(true)
    if (!hasTombstones) await this.#write(4, 0.6)
    // The first scrub removes the values, and the second their tombstones.
    for (const waitMs of [2_000 + policy.tombstoneMs, 1_500]) {
      await this.#topic.call((broker) => broker.scrub())
      await this.#run(waitMs)
    }
    if (hasTombstones && random.chance(0.5)) await compact(false)
    if (hasTombstones) return this.#checkReturn(away, thawsAtMs)
    if (random.chance(0.5)) this.#cluster.changeHands()
    await this.#write(1, 0.5)
    away.start()
    await this.#run(random.below(1_500))
    if (random.chance(0.5)) random.pick(machines).kill(200)
    await this.#write(1, 0.5)
    const end = this.#cluster.serving?.highWatermark ?? 0
    const hasAll = () => machines.every(({ broker }) => broker !== undefined && broker.highWatermark >= end)
    if (!(await this.#topic.until(`${away.id} does not catch up`, () => this.#cluster.isWell && hasAll()))) return
    // If a broker is down, the call rejects and is repeated.
    for (const machine of machines) await this.#topic.call(async () => this.#compare(machine.id, machine.life!.log!))
  }

  /** Once the broker may lead, it must have no value whose deletion the next leader could not deliver. */
  async #checkReturn(away: ClusterMachine, thawsAtMs: number): Promise<void> {
    const { syncMsMax } = away.pace
    // On a quick disk its own scrub ends before it could join anyway.
    away.pace.syncMsMax = 300
    // Its time to catch up begins when it runs again.
    await this.#run(Math.max(0, thawsAtMs - this.#world.clock.nowMs()), () => this.#cluster.isWell)
    if (!(await this.#topic.until(`${away.id} does not catch up`, () => this.#cluster.isWell))) return
    // A slow follower would rightly be kept out of sync in the scripts that follow.
    away.pace.syncMsMax = syncMsMax
    await this.#topic.call(async () => {
      const own = await this.#topic.recordsOf(away.life!.log!)
      const known = await this.#topic.recordsOf(this.#cluster.leader!.life!.log!)
      for (const { key, value } of own)
        if (value !== '' && !known.some((record) => record.key === key))
          this.#world.report('no reader misses a deletion', `${away.id} is in sync with the deleted ${key}`)
    })
  }

  async #write(count: number, tombstoneShare: number): Promise<void> {
    const { random, clock } = this.#world
    for (let i = 0; i < count; i++) {
      const [key, value] = [random.pick(KEYS), random.chance(tombstoneShare) ? '' : `${clock.events}`]
      await this.#topic.publish(key, value)
      this.#table.set(key, value)
    }
  }

  async #compare(id: string, log: Log): Promise<void> {
    const found = new Map((await this.#topic.recordsOf(log)).map(({ key, value }) => [key, value]))
    for (const [key, value] of this.#table)
      if ((found.get(key) ?? '') !== value)
        this.#world.report('all brokers agree on each key', `${id} has ${key} as '${found.get(key)}', not '${value}'`)
  }
}
