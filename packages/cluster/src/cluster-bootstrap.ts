import { type Epoch, GomqError } from '@gomq/protocol'
import { appointCopy, type ClusterRecoveryOptions } from './cluster-recovery.js'
import type { ClusterView, Replica } from './cluster-view.js'
import { includesReplica, isSameReplica } from './core/same-replica.js'

/** The choice of the one broker that may begin the cluster. */
export interface ClusterBootstrap {
  /** Id of that broker; the same at all brokers. */
  readonly id: string
  /**
   * Makes the log continue above every offset that was ever used, as in a recovery.
   * @param isLossless  whether the log replaces no earlier cluster
   */
  skipOffsets(epoch: Epoch, isLossless?: boolean): Promise<void>
  /** Called when the cluster has started with the records of this broker's log. */
  onDone(): void
}

/**
 * Begins the cluster with this log, if it has records and belongs to no cluster: it was restored, or was that of a
 * single broker. If the coordinator knows a cluster of this name, that cluster must have lost all its copies (R27).
 * After a crash at any moment, the same call finishes the work.
 *
 * @returns why it must be tried again later; undefined if it is done, or there is nothing to do
 */
export async function bootstrapCluster(
  options: Omit<ClusterRecoveryOptions, 'word' | 'skipOffsets'>,
  bootstrap: ClusterBootstrap,
): Promise<string | undefined> {
  const { id, log, records, coordinator } = options
  const record = await records.load()
  if (id !== bootstrap.id || log.logEndOffset === 0 || (record?.clusterUuid ?? '') !== '') return undefined
  try {
    const view = await coordinator.read()
    const obstacle = obstacleIn(view, { id, storeId: log.storeId })
    if (obstacle !== undefined) return `${id} does not begin the cluster with its log: ${obstacle}`
    // A new identity keeps out the copies of a replaced cluster, which may have this log's epochs and other records.
    const cluster = view.cluster && { ...view.cluster, uuid: options.newUuid() }
    const appointed = await appointCopy(options, record, { ...view, cluster })
    if (appointed === undefined) return 'the cluster has changed meanwhile'
    await bootstrap.skipOffsets(appointed.epoch, view.cluster === undefined)
    // Last, because a log that belongs to the cluster is not bootstrapped again.
    await records.save(appointed)
  } catch (error) {
    if (error instanceof GomqError && error.code === 'COORDINATOR_UNAVAILABLE') return error.message
    throw error
  }
  bootstrap.onDone()
  return undefined
}

/** Describes a copy of an earlier cluster that exists, or may exist. */
function obstacleIn({ inSync, leader, brokers, copies }: ClusterView, self: Replica): string | undefined {
  const members = (inSync?.members ?? []).filter(({ id }) => id !== self.id)
  const hasRecords = (broker: Replica) => copies.some((mark) => isSameReplica(mark, broker) && mark.highWatermark > 0)
  const survivor =
    brokers.find((broker) => broker.id !== self.id && (includesReplica(members, broker) || hasRecords(broker))) ??
    leader
  if (survivor !== undefined)
    return `${survivor.id} has the log of a cluster of this name. To join that cluster, start ${self.id} with an empty data directory. To replace it, start all other brokers with empty ones`
  const absent = members.filter(({ id }) => !brokers.some((broker) => broker.id === id)).map(({ id }) => id)
  if (absent.length === 0) return undefined
  return `a cluster of this name may have newer messages at ${absent.join(', ')}. If the disks are lost, start these brokers with empty data directories, or give all brokers another --cluster`
}
