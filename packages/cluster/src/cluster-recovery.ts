import { type Epoch, GomqError, type Offset } from '@gomq/protocol'
import type { ClusterView, Replica } from './cluster-view.js'
import type { Coordinator } from './coordinator.js'
import { mismatchOf } from './core/election.js'
import type { LogView } from './core/log-view.js'
import { includesReplica, isSameReplica } from './core/same-replica.js'
import { ageOf } from './core/stale-copy-marks.js'
import type { ReplicaRecord, ReplicaRecordStore } from './replica-log.js'

/** The factor of the coordinator's epoch in a position; see {@link RecoveryWord}. */
const COORDINATOR_EPOCH_WEIGHT = 1_000_000

/**
 * Epochs that a recovery skips if the coordinator has lost its data. An absent copy may have led in epochs that this
 * one never heard of. It must not share an epoch with the recovered cluster, or rank above it in a later recovery.
 */
const UNKNOWN_EPOCHS = 1_000

/** Options of {@link recoverCluster}. */
export interface ClusterRecoveryOptions {
  /** Id of this broker. */
  readonly id: string
  /** Number of brokers in the cluster, in case the coordinator has lost the cluster's data. */
  readonly replicas: number
  /** The feature level that this broker allows, in the same case. */
  readonly featureLevelMax?: number | undefined
  readonly coordinator: Coordinator
  readonly log: LogView
  readonly records: ReplicaRecordStore
  readonly word: RecoveryWord
  /** See {@link ClusterRecovery.skipOffsets}. */
  skipOffsets(epoch: Epoch, isLossless?: boolean): Promise<void>
  /** Creates an identity for a cluster that begins with the log of a single broker. */
  newUuid(): string
}

/** An operator's decision that the cluster continues with this copy of the log. */
export interface ClusterRecovery {
  readonly word: RecoveryWord
  /**
   * Makes the log continue above every offset that was ever used. Other copies may have had records after this log's
   * end. Those records are lost, but clients may remember their offsets, so the offsets must not be used again. `epoch`
   * begins at the log's end, and never has a leader. The promise settles when the change and a snapshot of the state at
   * the log's end are on disk. Other brokers need that snapshot to copy this log.
   */
  skipOffsets(epoch: Epoch, isLossless?: boolean): Promise<void>
  /** Called with whether a recovery was necessary. */
  onDone(wasNeeded: boolean): void
}

/**
 * The value of `--recover-at`, with which the operator confirms a recovery. The error of a refused recovery prints it.
 * The manual calls it the position of a copy. It has the end of the log, and a number made of two epochs:
 *
 * - The epoch of the log's last record ranks the copies. Each leader began with all committed records (R5, R14), so the
 *   longest log of the highest epoch has them too. A longer log of a lower epoch ends in records that never committed.
 * - The epoch of the in-sync set in the coordinator is the same for all copies. Every later leader raises it, so a
 *   confirmation can be used only once.
 *
 *       51200@5        the log ends in epoch 5, and the coordinator was wiped
 *       51200@7000005  the same log, and the coordinator has epoch 7
 */
export interface RecoveryWord {
  readonly end: Offset
  /** If undefined, the recovery is refused. */
  readonly epoch: number | undefined
}

/**
 * Makes this copy of the log the only member of the in-sync set, when an operator has decided so. This is needed if no
 * broker in sync is left, or if the coordinator has lost the cluster's data (R2, R19). The cluster continues with the
 * records of this copy; records that only other copies have are lost. Nothing commits before f + 1 copies are in sync
 * again. A new cluster can also begin in this way, with the log of a single broker or of a restored backup.
 *
 * Does nothing if this copy matches the coordinator's data, and this copy or another in-sync copy can lead. So it does
 * no harm to start a broker again with the same option. After a crash at any moment, the same call finishes the
 * recovery.
 *
 * @returns whether the recovery was done
 * @throws GomqError CONFIG_INVALID           this copy does not match the coordinator's data and another broker leads
 *   or can lead; or the confirmation does not match; or this log has no state. In each case nothing was changed
 * @throws GomqError COORDINATOR_UNAVAILABLE  the coordinator could not be read, or did not answer the write; try again
 */
export async function recoverCluster(options: ClusterRecoveryOptions): Promise<boolean> {
  const { id, coordinator, log, records } = options
  const record = await records.load()
  const view = await coordinator.read()
  const self = { id, storeId: log.storeId }
  const others = othersThatCan(view, self)
  const isOfNone = record === undefined || record.clusterUuid === ''
  const isKnown = isOfNone || mismatchOf(record, log, view) === undefined
  const mark = view.copies.find((copy) => isSameReplica(copy, self))
  // A data directory that was restored from an older copy (R25) may be listed as in sync, but it cannot lead.
  const isWhole = !isOfNone && record.isBehind !== true && ageOf(record, log, mark) === undefined
  const canLead = isWhole && includesReplica(view.inSync?.members ?? [], self)
  if (isKnown && (others !== undefined || canLead)) {
    // Half done: the coordinator accepted this copy in an earlier recovery, which crashed before `skipOffsets`.
    const isHalfDone = others === undefined && isAlone(view, self) && log.logEndOffset > 0
    if (!isHalfDone || options.word.end !== log.logEndOffset) return false
    await options.skipOffsets(view.inSync!.epoch)
    return true
  }
  const reason = others ?? reasonAgainst(options, self, record, view)
  if (reason !== undefined) throw refusal(reason)
  const appointed = await appointCopy(options, record, view, isKnown ? 0 : UNKNOWN_EPOCHS)
  if (appointed === undefined) throw refusal('the cluster has changed meanwhile')
  await records.save(appointed)
  await options.skipOffsets(appointed.epoch, isOfNone && view.cluster === undefined)
  return true
}

/**
 * Makes this copy the whole in-sync set, with an epoch above all that are known.
 * @returns the replica record to save; undefined if a broker leads, or the set has changed since `view`
 * @throws GomqError COORDINATOR_UNAVAILABLE  the outcome is unknown
 */
export async function appointCopy(
  { id, log, coordinator, replicas, featureLevelMax, newUuid }: Omit<ClusterRecoveryOptions, 'word' | 'skipOffsets'>,
  record: ReplicaRecord | undefined,
  view: ClusterView,
  skippedEpochs = 0,
): Promise<ReplicaRecord | undefined> {
  const self = { id, storeId: log.storeId }
  const knownEpoch = Math.max(record?.epoch ?? 0, log.epochStarts.at(-1)?.epoch ?? 0, view.inSync?.epoch ?? 0)
  // No broker has led in this epoch, so no other copy has records of it.
  const epoch = (knownEpoch + skippedEpochs + 1) as Epoch
  const clusterUuid = record?.clusterUuid || (view.cluster?.uuid ?? newUuid())
  const outcome = await coordinator.appoint({
    cluster: { ...(view.cluster ?? { replicas, foundersLevel: featureLevelMax }), uuid: clusterUuid },
    epoch,
    member: self,
    inSyncRevision: view.inSync?.modRevision ?? 0,
  })
  if (outcome.kind === 'unknown')
    throw new GomqError(
      'COORDINATOR_UNAVAILABLE',
      'the coordinator did not say whether the cluster is recovered; start the broker in the same way again',
    )
  if (outcome.kind === 'refused') return undefined
  const { coordinatorId } = outcome.view
  const coordinatorRevision = outcome.view.inSync?.modRevision ?? 0
  const mark = view.copies.find((copy) => isSameReplica(copy, self))
  // The higher mark makes this directory count as the broker's newest copy, even if it lacks records.
  return {
    clusterUuid,
    epoch,
    coordinatorId,
    coordinatorRevision,
    isFilling: false,
    mark: { count: 1 + Math.max(mark?.count ?? 0, record?.mark?.count ?? 0), run: '' },
  }
}

/** Whether this copy is the only member of the in-sync set. */
function isAlone({ inSync }: ClusterView, self: Replica): boolean {
  return inSync?.members.length === 1 && includesReplica(inSync.members, self)
}

/** Describes another broker that leads or could lead; undefined if there is none. */
function othersThatCan({ leader, inSync, brokers }: ClusterView, self: Replica): string | undefined {
  if (leader !== undefined && leader.id !== self.id)
    return `${leader.id} leads; if it is lost, wait until its lease has run out`
  const living = inSync?.members.find((member) => member.id !== self.id && includesReplica(brokers, member))
  return living && `${living.id} is in sync and runs: it can lead`
}

/** Why the cluster may not be recovered from this copy, regardless of the other brokers; undefined if it may. */
function reasonAgainst(
  { log, word }: ClusterRecoveryOptions,
  self: Replica,
  record: ReplicaRecord | undefined,
  view: ClusterView,
): string | undefined {
  const { cluster, inSync } = view
  if (log.logEndOffset === 0) return 'this data directory is empty, there is nothing in it to recover from'
  const clusterUuid = record?.clusterUuid ?? ''
  if (record?.isFilling) return 'this copy was being filled again and has no state; recover from another one'
  if (cluster !== undefined && clusterUuid !== '' && cluster.uuid !== clusterUuid)
    return `the coordinator has another cluster of that name, ${cluster.uuid}, and this copy belongs to ${clusterUuid}: choose another --cluster`
  const logEpoch = log.epochStarts.at(-1)?.epoch ?? 0
  const coordinatorEpoch = inSync?.epoch ?? 0
  const epoch = coordinatorEpoch * COORDINATOR_EPOCH_WEIGHT + logEpoch
  // If this copy is the only member of the set, an earlier recovery did not finish, and nothing was acknowledged since.
  if (word.end === log.logEndOffset && (isAlone(view, self) || word.epoch === epoch)) return undefined
  return `this log ends at ${log.logEndOffset} with epoch ${logEpoch}, and everything below ${Math.max(log.highWatermark, record?.highWatermark ?? 0)} was known to be committed; to continue with it, give --recover-at ${log.logEndOffset}@${epoch}`
}

function refusal(reason: string): GomqError {
  return new GomqError(
    'CONFIG_INVALID',
    `the cluster was not recovered, and nothing was changed: ${reason}; see docs/operating/cluster.md, "recover"`,
  )
}
