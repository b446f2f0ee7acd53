import type {
  ClusterView,
  Coordinator,
  CopyMark,
  Replica,
  ReplicaLog,
  ReplicaRecordStore,
  Transport,
  WatchedLog,
} from '@gomq/cluster'
import { changedCoordinator, changedTransport, changedViews, sameMessage } from '@gomq/cluster/testing'
import type { Epoch, Offset } from '@gomq/protocol'
import type { Log } from '@gomq/storage'
import type { Plant } from '../plant.js'

/** The state that a planted bug can read, besides the port that it changes. */
export interface Planted {
  readonly plant: Plant | null
  readonly id: string
  readonly log: Log
  isLeading(): boolean
  /** The epoch that the broker knows. */
  epoch(): Epoch
  replicas(): readonly Replica[]
}

/**
 * The log that a broker's replication uses, with the planted bug. Either a new disk has the identity of the lost disk,
 * or a leader forgets removed tombstones, or reports written records as synced.
 */
export function plantedLog(replicated: ReplicaLog, { plant, id, log, isLeading }: Planted): ReplicaLog {
  if (plant === 'kept-identity') return Object.create(replicated, { storeId: { value: id } })
  if (plant === 'forgotten-tombstones') return Object.create(replicated, { removedTombstones: { value: undefined } })
  if (plant !== 'unsynced-leader') return replicated
  const lies: PropertyDescriptorMap & ThisType<ReplicaLog> = {
    syncedOffset: { get: () => (isLeading() ? log.writtenOffset : log.syncedOffset) },
    // The real log would refuse a high watermark above the synced records.
    setHighWatermark: {
      value: (offset: Offset) =>
        replicated.setHighWatermark(Math.max(log.highWatermark, Math.min(offset, log.syncedOffset)) as Offset),
    },
  }
  return Object.create(replicated, lies)
}

/** What a broker's replication hears of its disk, with the planted bug. */
export function plantedHealth(health: WatchedLog | undefined, { plant }: Planted): WatchedLog | undefined {
  if (health === undefined || plant === 'unwatched-disk') return undefined
  if (plant !== 'unwatched-space' && plant !== 'unwatched-speed') return health
  const lie = plant === 'unwatched-space' ? { space: 'ample' as const } : { syncMs: 0 }
  return {
    readCopy: health.readCopy,
    mendFrom: (sources) => health.mendFrom(sources),
    watchSaves: (progress) => health.watchSaves(progress),
    get condition() {
      return { ...health.condition, measures: { ...health.condition.measures!, ...lie } }
    },
  }
}

/** The network links of a broker, with the planted bug. */
export function plantedTransport(transport: Transport, planted: Planted): Transport {
  const { plant, log } = planted
  if (plant === 'early-confirmations')
    return changedTransport(transport, sameMessage, (message) =>
      message.kind === 'synced' ? { ...message, offset: log.logEndOffset } : message,
    )
  if (plant === 'silent-saves')
    return changedTransport(transport, (message) => (message.kind === 'disk' ? { ...message, isBusy: false } : message))
  if (plant === 'uncompared-disks')
    return changedTransport(transport, (message) =>
      message.kind === 'majorityDisks' ? { ...message, syncMs: 0 } : message,
    )
  if (plant === 'no-epoch-check')
    return changedTransport(transport, (message) => {
      const known = planted.epoch()
      return message.kind === 'hello' && message.epoch < known ? { ...message, epoch: known } : message
    })
  if (plant === 'no-truncation')
    return changedTransport(transport, (message) =>
      message.kind === 'welcome' ? { ...message, epochStarts: log.epochStarts } : message,
    )
  if (plant === 'wide-truncation')
    return changedTransport(transport, (message) => {
      if (message.kind !== 'welcome') return message
      const end = message.highWatermark
      const epochStarts = message.epochStarts.filter(({ startOffset }) => startOffset < end)
      return { ...message, logEndOffset: end, epochStarts }
    })
  if (plant === 'no-promises')
    return changedTransport(transport, (message) => (message.kind === 'promise' ? { ...message, forMs: 0 } : message))
  return transport
}

/** The store of a broker's replica record, with the planted bug. */
export function plantedRecords(records: ReplicaRecordStore, { plant }: Planted): ReplicaRecordStore {
  if (plant !== 'forgotten-promises') return records
  return { load: () => records.load(), save: (record) => records.save({ ...record, promiseMs: undefined }) }
}

/** The coordinator client of a broker, with the planted bug. */
export function plantedCoordinator(coordinator: Coordinator, { plant, id, log, replicas }: Planted): Coordinator {
  const isMine = (view: ClusterView) =>
    view.inSync?.members.some((each) => each.id === id && each.storeId === log.storeId) === true
  if (plant === 'stale-in-sync-set') {
    let last: ClusterView['inSync']
    const remembered = (view: ClusterView): ClusterView => {
      if (isMine(view)) last = view.inSync
      if (view.leader !== undefined || last === undefined || view.inSync === undefined) return view
      return { ...view, inSync: { ...last, modRevision: view.inSync.modRevision } }
    }
    return changedViews(coordinator, remembered)
  }
  if (plant === 'small-in-sync-set')
    return changedViews(coordinator, (view) =>
      view.cluster === undefined ? view : { ...view, cluster: { ...view.cluster, replicas: 1 } },
    )
  if (plant === 'forgotten-marks') {
    let own: CopyMark | undefined
    const remembered = changedViews(coordinator, (view) => ({ ...view, copies: own === undefined ? [] : [own] }))
    return changedCoordinator(remembered, {
      markCopy: async (request) => {
        const { mark } = request
        const view = await coordinator.read().catch(() => undefined)
        const known = view?.copies.find((copy) => copy.id === mark.id && copy.storeId === mark.storeId)
        const outcome = await coordinator.markCopy({ ...request, revision: known?.modRevision ?? 0 })
        if (outcome.kind !== 'done') return { kind: 'unknown' }
        own = { ...mark, modRevision: 1 }
        return { kind: 'done', view: { ...outcome.view, copies: [own] } }
      },
    })
  }
  if (plant === 'unclean-election')
    return changedViews(coordinator, (view) => {
      if (view.inSync === undefined || view.leader !== undefined) return view
      return { ...view, inSync: { ...view.inSync, members: replicas() } }
    })
  return coordinator
}
