import type { Replication } from '@gomq/cluster'
import { redactedBatch, redactedEntry } from '@gomq/engine'
import { type Log, snapshotStore } from '@gomq/storage'
// Import only types: the archive is loaded on demand.
import type { Archiver } from '@gomq/storage/archive'
import type { BrokerOptions } from '../broker-options.js'
import { knownStats, type Stats } from '../measuring/stats.js'
import type { Roles } from '../role/roles.js'

/** Connects the broker's archive to its log; undefined if it has none. */
export function archiverOf(
  options: BrokerOptions,
  log: Log,
  roles: Roles,
  replication: Replication,
): Archiver | undefined {
  const { archive, brokerId, crc32, inflate, random, scheduler, cluster, log: notes } = options
  return archive?.({
    log,
    brokerId,
    crc32,
    inflate,
    random,
    notes,
    redact: redactedBatch,
    redactEntry: redactedEntry,
    snapshots: snapshotStore(options),
    nowMs: () => scheduler.nowMs(),
    schedule: (delayMs, run) => scheduler.schedule(delayMs, run),
    clusterId: () => cluster && replication.status.clusterUuid,
    leadingEpoch: () => (roles.isServing ? replication.status.epoch : undefined),
    committed: () => roles.committedState && { offset: roles.appliedOffset, erasures: roles.committedState.erasures },
  })
}

/** Numbers for the metrics. Only the leader knows how far the archive is. */
export function archiveStats({ progress }: Archiver): Stats {
  const { archivedTo, lagMs, bytes, error, failures, gaps } = progress
  return knownStats({
    archiveLagSeconds: lagMs === undefined ? undefined : Math.floor(lagMs / 1000),
    archivedTo,
    archiveBytes: bytes,
    isArchiveFailing: Number(error !== undefined),
    archiveFailures: failures,
    archiveGaps: gaps,
  })
}
