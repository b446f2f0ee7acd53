import type { Broker } from '@gomq/broker'
import { DeliveredRecords, isControl, RETENTION_DEFAULTS, topicOf } from '@gomq/protocol'
import type { Log } from '@gomq/storage'
import { messageBatch } from '../clients/message-batch.js'
import type { World } from '../world.js'
import type { Cluster } from './cluster.js'
import type { ClusterMachine } from './cluster-machine.js'

const TOPIC = 'table'
const KEYS = ['a', 'b', 'c', 'd', 'e', 'f']
/** Virtual time within which the cluster must complete each step. */
const STEP_MS_MAX = 60_000
const AWAY_MS = 3_600_000
const FROZEN_MS = 30_000

type Run = (durationMs: number, isDone?: () => boolean) => Promise<boolean>

/**
 * Keeps a broker away while the others delete keys of a compacted topic and remove the tombstones. Leaders fail
 * meanwhile, also while the broker catches up. In the end, each broker's own log must have the same value of each key.
 */
export class LongAbsence {
  readonly #world: World
  readonly #cluster: Cluster
  readonly #run: Run
  /** The last value of each key; empty if it is deleted. */
  readonly #table = new Map<string, string>()

  constructor(world: World, cluster: Cluster, run: Run) {
    this.#world = world
    this.#cluster = cluster
    this.#run = run
  }

  async play(): Promise<void> {
    const { random, faults } = this.#world
    const { machines } = this.#cluster
    const policy = {
      ...RETENTION_DEFAULTS,
      filter: TOPIC,
      isCompacted: true,
      tombstoneMs: random.pick([0, 500, 2_000]),
    }
    const compact = (isCompacted: boolean) =>
      this.#call((broker) => broker.command(({ policies }, nowMs) => policies.put({ ...policy, isCompacted }, nowMs)))
    await compact(random.chance(0.7))
    // This raises the feature level for scrubs, which needs all brokers.
    await this.#call((broker) => broker.scrub())
    await this.#write(10, 0.1)
    await this.#until('not all brokers are in sync', () => this.#cluster.isWell)
    const away = random.pick(machines)
    const hasTombstones = random.chance(0.3)
    if (hasTombstones) await this.#write(4, 0.6)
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
      await this.#call((broker) => broker.scrub())
      await this.#run(waitMs)
    }
    if (hasTombstones && random.chance(0.5)) await compact(false)
    if (hasTombstones) return this.#checkReturn(away)
    if (random.chance(0.5)) this.#cluster.changeHands()
    await this.#write(1, 0.5)
    away.start()
    await this.#run(random.below(1_500))
    if (random.chance(0.5)) random.pick(machines).kill(200)
    await this.#write(1, 0.5)
    const end = this.#cluster.serving?.highWatermark ?? 0
    const hasAll = () => machines.every(({ broker }) => broker !== undefined && broker.highWatermark >= end)
    if (!(await this.#until(`${away.id} does not catch up`, () => this.#cluster.isWell && hasAll()))) return
    // If a broker is down, the call rejects and is repeated.
    for (const machine of machines) await this.#call(async () => this.#compare(machine.id, machine.life!.log!))
  }

  /** Once the broker may lead, it must have no value whose deletion the next leader could not deliver. */
  async #checkReturn(away: ClusterMachine): Promise<void> {
    // On a quick disk its own scrub ends before it could join anyway.
    away.pace.syncMsMax = 300
    if (!(await this.#until(`${away.id} does not catch up`, () => this.#cluster.isWell))) return
    await this.#call(async () => {
      const own = await this.#recordsOf(away.life!.log!)
      const known = new Map(await this.#recordsOf(this.#cluster.leader!.life!.log!))
      for (const [key, value] of own)
        if (value !== '' && !known.has(key))
          this.#world.report('no reader misses a deletion', `${away.id} is in sync with the deleted ${key}`)
    })
  }

  async #write(count: number, tombstoneShare: number): Promise<void> {
    const { random, clock } = this.#world
    for (let i = 0; i < count; i++) {
      const [key, value] = [random.pick(KEYS), random.chance(tombstoneShare) ? '' : `${clock.events}`]
      const batch = () => messageBatch(this.#world, TOPIC, [value], { keys: [key] })
      await this.#call((broker) =>
        broker.command(({ publishing }, nowMs) => publishing.publishTogether([batch()], nowMs)),
      )
      this.#table.set(key, value)
    }
  }

  /** The keys and values in a log, oldest first. */
  async #recordsOf(log: Log): Promise<[unknown, string][]> {
    const found: [unknown, string][] = []
    for (let from = log.logStartOffset; from < log.highWatermark; ) {
      const { batches, nextOffset } = await log.read({ from, bytesMax: 64 * 1024 })
      for (const batch of batches.filter((each) => !isControl(each) && topicOf(each) === TOPIC)) {
        const { key, value } = DeliveredRecords.ofBatch(batch, this.#world.crc32).record(0)
        found.push([key, String.fromCharCode(...value)])
      }
      from = nextOffset
    }
    return found
  }

  async #compare(id: string, log: Log): Promise<void> {
    const found = new Map(await this.#recordsOf(log))
    for (const [key, value] of this.#table)
      if ((found.get(key) ?? '') !== value)
        this.#world.report('all brokers agree on each key', `${id} has ${key} as '${found.get(key)}', not '${value}'`)
  }

  /** Repeats a call until it succeeds, each time on the broker that serves then. */
  async #call(call: (broker: Broker) => Promise<unknown>): Promise<void> {
    let asked: Broker | undefined
    let isDone = false
    await this.#until('a call gets no answer', () => {
      const { serving } = this.#cluster
      if (isDone || serving === undefined || serving === asked) return isDone
      asked = serving
      call(serving).then(
        () => (isDone = true),
        () => (asked = undefined),
      )
      return false
    })
  }

  async #until(problem: string, isDone: () => boolean): Promise<boolean> {
    const isInTime = await this.#run(STEP_MS_MAX, isDone)
    if (!isInTime) this.#world.report('service resumes', `${problem}, around a long absence`)
    return isInTime
  }
}
