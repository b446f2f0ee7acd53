import type { ClusterStatus, Outage, Replication, ReplicationHandler } from '@gomq/cluster'
import { type Epoch, epoch, GomqError, type Offset, type ReadableLevel } from '@gomq/protocol'
import type { Log } from '@gomq/storage'

/**
 * The replication of a broker without a cluster. It leads from the start, with a new epoch each time, and everything on
 * its disk has committed.
 */
export class SoloReplication implements Replication {
  readonly role = 'leader'
  readonly #log: Log
  readonly #handler: ReplicationHandler
  readonly #brokerId: string
  readonly #version: string
  readonly #featureLevelMax: number
  readonly #featureLevelAllowed: number
  readonly #startedAtMs: number
  readonly #epoch: Epoch
  readonly #ownOutage: () => Outage | undefined
  #isStarted = false

  constructor(parts: {
    log: Log
    handler: ReplicationHandler
    brokerId: string
    version: string
    featureLevelMax: number
    /** Below `featureLevelMax` if the level is held. */
    featureLevelAllowed: number
    startedAtMs: number
    ownOutage(): Outage | undefined
  }) {
    this.#log = parts.log
    this.#handler = parts.handler
    this.#brokerId = parts.brokerId
    this.#version = parts.version
    this.#featureLevelMax = parts.featureLevelMax
    this.#featureLevelAllowed = parts.featureLevelAllowed
    this.#startedAtMs = parts.startedAtMs
    this.#ownOutage = parts.ownOutage
    this.#epoch = epoch((parts.log.epochStarts.at(-1)?.epoch ?? 0) + 1)
  }

  get status(): ClusterStatus {
    const { storeId, highWatermark, logEndOffset } = this.#log
    const id = this.#brokerId
    const outage = this.#ownOutage()
    return {
      clusterUuid: '',
      replicas: 1,
      epoch: this.#epoch,
      role: 'leader',
      leaderId: id,
      highWatermark,
      brokers: [
        {
          id,
          storeId,
          role: 'leader',
          addresses: undefined,
          version: this.#version,
          featureLevelMax: this.#featureLevelMax,
          ...(this.#featureLevelAllowed < this.#featureLevelMax && { featureLevelHeld: this.#featureLevelAllowed }),
          startedAtMs: this.#startedAtMs,
          isInSync: true,
          logEndOffset,
          lag: 0,
        },
      ],
      outage,
      problem: outage?.reason,
    }
  }

  get readableLevel(): ReadableLevel {
    const level = this.#featureLevelAllowed
    return { level, reason: `this broker is held at ${level} by --feature-level-max` }
  }

  async start(): Promise<void> {
    this.#isStarted = true
    this.#handler.handleLeading(this.#epoch)
  }

  handleWritten(): void {
    // Records commit when they are on disk, not before.
  }

  handleSynced(syncedOffset: Offset): void {
    if (!this.#isStarted) return
    this.#log.setHighWatermark(syncedOffset)
    this.#handler.handleCommitted(syncedOffset)
  }

  /**
   * False if this process was paused for so long that another broker may have taken over the data directory. Both
   * brokers could then dispatch the messages of the same groups.
   */
  mayAcknowledge(): boolean {
    return !this.#log.mayBeTaken
  }

  async resign(): Promise<void> {
    // There is no other broker.
  }

  async resize(replicas: number): Promise<void> {
    if (replicas === 1) return
    throw new GomqError(
      'INVALID_ARGUMENT',
      'this broker works alone, without a cluster; see docs/operating/cluster.md, "from one broker to a cluster"',
    )
  }

  async stop(): Promise<void> {
    // There is no cluster to leave.
  }
}
