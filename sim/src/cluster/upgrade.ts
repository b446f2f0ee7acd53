import type { Broker } from '@gomq/broker'
import { FEATURE_LEVEL_MAX, GomqError } from '@gomq/protocol'
import type { SeededRandom } from '@gomq/protocol/testing'
import type { World } from '../world.js'
import type { ClusterMachine } from './cluster-machine.js'
import { LATER_LEVEL_MAX } from './feature-levels.js'

/** The cluster that is upgraded. */
export interface Upgraded {
  readonly machines: readonly ClusterMachine[]
  readonly serving: Broker | undefined
}

/**
 * Installs a newer version on one machine after another. A broker uses it from its next start. Meanwhile this class
 * asks the leader for the feature level of the newer version. The log's feature level may rise only when all brokers
 * can read the new level, because a broker that cannot would stop.
 */
export class Upgrade {
  readonly #world: World
  readonly #cluster: Upgraded
  readonly #random: SeededRandom
  #isDone = false

  /** @param random  a separate generator, so that the upgrade does not shift the random numbers of other parts */
  constructor(world: World, cluster: Upgraded, random: SeededRandom) {
    this.#world = world
    this.#cluster = cluster
    this.#random = random
    this.#actLater()
  }

  /** Whether the feature level has risen and every broker knows it. */
  get isDone(): boolean {
    return this.#isDone && this.#cluster.machines.every(({ broker }) => broker?.featureLevel === LATER_LEVEL_MAX)
  }

  /** Installs the newer version on the remaining machines; their processes are restarted soon. */
  finish(): void {
    for (const machine of this.#cluster.machines) machine.featureLevelMax = LATER_LEVEL_MAX
  }

  #actLater(): void {
    if (!this.#isDone) this.#world.clock.schedule(50 + this.#random.below(600), () => this.#act())
  }

  #act(): void {
    const { machines, serving } = this.#cluster
    const machine = this.#random.pick(machines)
    const isOld = machine.broker?.featureLevelMax === FEATURE_LEVEL_MAX
    if (this.#world.isFaulty) machine.featureLevelMax = LATER_LEVEL_MAX
    if (isOld && machine.featureLevelMax === LATER_LEVEL_MAX && this.#random.chance(0.5)) machine.stop()
    if (serving !== undefined) this.#ask(serving)
    this.#actLater()
  }

  #ask(broker: Broker): void {
    broker
      .command((commands, nowMs) => commands.needFeatureLevel(LATER_LEVEL_MAX, 'the simulator', nowMs))
      .then(
        () => {
          this.#world.trace.add('upgrade', `the feature level is ${LATER_LEVEL_MAX}`)
          this.#isDone = true
          for (const { id, broker: each } of this.#cluster.machines)
            if (each?.featureLevelMax === FEATURE_LEVEL_MAX)
              this.#world.report('the feature level waits for all', `${id} reads up to ${FEATURE_LEVEL_MAX}`)
        },
        (error: unknown) => {
          // Another broker may lead now, or the broker may have ended. The next attempt asks again.
          if (!(error instanceof GomqError)) this.#world.report('the feature level waits for all', String(error))
        },
      )
  }
}
