import {
  type Crc32,
  NO_PRODUCER,
  type Offset,
  type Packet,
  PacketType,
  RETENTION_DEFAULTS,
  stampProducer,
} from '@gomq/protocol'
import type { Cleaner, CleaningRules, FileSystem } from '@gomq/storage'

/**
 * Bugs that can be planted to prove that the simulator finds them, in the order of the list:
 *
 * - A log acknowledges before the sync. A producer has no identity. A consumer resumes one message too late. An
 *   acknowledgement is lost.
 * - A cleaner erases one message too many, ignores retained messages, applies a floor to every topic, computes floors
 *   that are too high, or cleans above the snapshots.
 * - A starting broker treats every previous owner of the directory as dead, and writes to a file that a paused process
 *   still has open.
 * - Messages of an atomic unit are stored one by one.
 * - A group treats failed messages as done, accepts answers from a member that no longer has the message, or stores a
 *   transaction without its acknowledgements.
 * - A client acknowledges another client's messages. A member that rejoins does not say which messages it works on.
 * - A schedule sometimes publishes a run a second time, and a new broker publishes a delayed message again.
 */
export const PLANTS = [
  'unsynced-acks',
  'no-dedupe',
  'skipped-offset',
  'lost-acks',
  'wide-erasure',
  'unpinned',
  'wide-floor',
  'high-floors',
  'beyond-snapshot',
  'shared-file',
  'parted-units',
  'forgotten-failures',
  'heard-too-late',
  'unacked-results',
  'foreign-acks',
  'unclaimed-work',
  'repeated-runs',
  'repeated-releases',
] as const

/**
 * Bugs of a cluster, in the order of the list. A follower confirms records that it has not synced. A leader counts its
 * own records before they are synced. A broker accepts leaders of older epochs. A candidate uses an outdated in-sync
 * set. The in-sync set shrinks to one copy. A new disk has the identity of the lost one. Logs are compared only by
 * their length, or cut at their high watermark. Every broker may be elected. The coordinator does not store the marks
 * of copies, so that an older copy can lead. A leader does not know that it has removed tombstones.
 */
export const CLUSTER_PLANTS = [
  'early-confirmations',
  'unsynced-leader',
  'no-epoch-check',
  'stale-in-sync-set',
  'small-in-sync-set',
  'kept-identity',
  'no-truncation',
  'wide-truncation',
  'unclean-election',
  'forgotten-marks',
  'forgotten-tombstones',
] as const

/**
 * Bugs that need a failing disk. The cluster does not hear that a log hangs or is damaged, that a disk is full, or how
 * long syncs take. A follower is silent while it waits for its disk, or takes the other disks for quick ones.
 */
export const DISK_PLANTS = [
  'unwatched-disk',
  'unwatched-space',
  'unwatched-speed',
  'silent-saves',
  'uncompared-disks',
] as const

/** Bugs that need an outage of etcd: a follower gives no promise, or forgets it in a restart. */
export const ETCD_PLANTS = ['no-promises', 'forgotten-promises'] as const

/**
 * Bugs that appear when a broker is reset to an earlier state. A client does not check which log it reads. A restored
 * backup continues at its old end offset, and so reuses offsets.
 */
export const RESTORE_PLANTS = ['unknown-runs', 'reused-offsets'] as const

/** Bugs that need workers that charge: a new leader counts the totals of running attempts again. */
export const CHARGE_PLANTS = ['recounted-totals'] as const

/**
 * A bug that needs little capacity. The broker takes the jobs of all tenants for those of one, so that one tenant's
 * drafts hold back the others.
 */
export const SHORTAGE_PLANTS = ['blind-tenants'] as const

/** One of {@link PLANTS}, {@link CLUSTER_PLANTS} or {@link RESTORE_PLANTS}. */
export type Plant =
  | (typeof PLANTS)[number]
  | (typeof CLUSTER_PLANTS)[number]
  | (typeof DISK_PLANTS)[number]
  | (typeof ETCD_PLANTS)[number]
  | (typeof RESTORE_PLANTS)[number]
  | (typeof CHARGE_PLANTS)[number]
  | (typeof SHORTAGE_PLANTS)[number]

/** The packet that a client with the planted bug sends instead of `packet`. */
export function plantedPacket(plant: Plant | null, packet: Packet, crc32: Crc32): Packet {
  const withoutProducer = <T extends { readonly batch: Uint8Array }>(publish: T): T => {
    const batch = publish.batch.slice()
    stampProducer(batch, NO_PRODUCER, crc32)
    return { ...publish, batch }
  }
  if (plant === 'no-dedupe' && packet.type === PacketType.PUBLISH) return withoutProducer(packet)
  if (plant === 'no-dedupe' && packet.type === PacketType.PUBLIST)
    return { ...packet, publishes: packet.publishes.map(withoutProducer) }
  if (plant === 'skipped-offset' && packet.type === PacketType.SUBSCRIBE && packet.from.kind === 'offset')
    return { ...packet, from: { kind: 'offset', offset: (packet.from.offset + 1) as Offset } }
  if (plant === 'lost-acks' && packet.type === PacketType.ACK) return { ...packet, ranges: [2 ** 40, 2 ** 40 + 1] }
  if (plant === 'forgotten-failures' && packet.type === PacketType.SETTLE && packet.outcome === 'retry')
    return { ...packet, outcome: 'done', delayMs: null, reason: null }
  if (plant === 'unclaimed-work' && packet.type === PacketType.JOIN) return { ...packet, claims: null, member: null }
  if (plant === 'unacked-results' && packet.type === PacketType.TRANSACT) return { ...packet, acks: [] }
  return packet
}

/** The packet that a client with the planted bug sees instead of `packet`. */
export function plantedAnswer(plant: Plant | null, packet: Packet): Packet {
  if (plant === 'unknown-runs' && packet.type === PacketType.CONNACK) return { ...packet, logRuns: [] }
  if (plant === 'heard-too-late' && packet.type === PacketType.SETTLED) return { ...packet, late: null }
  return packet
}

/** The files with the planted bug. */
export function plantedFiles(plant: Plant | null, files: FileSystem): FileSystem {
  if (plant !== 'shared-file') return files
  return {
    ...files,
    lock: async (directory, onLost) => {
      const lock = await files.lock(directory, onLost)
      await files.remove(`${directory}/sync-failed`)
      return { ...lock, isAlone: true }
    },
  }
}

/** The cleaner with the planted bug. */
export function plantedCleaner(plant: Plant | null, cleaner: Cleaner): Cleaner {
  return {
    survey: async (log, rules) => {
      const result = await cleaner.survey(log, rules)
      if (plant !== 'high-floors') return result
      const floors = result.floors.map(({ filter }) => ({ filter, before: log.highWatermark }))
      return { ...result, floors }
    },
    clean: (log, rules, budgetBytes) => cleaner.clean(log, plantedRules(plant, rules, log.highWatermark), budgetBytes),
    hasRemoved: (log, rules) => cleaner.hasRemoved!(log, rules),
  }
}

function plantedRules(plant: Plant | null, rules: CleaningRules, highWatermark: Offset): CleaningRules {
  if (plant === 'unpinned') return { ...rules, pinned: new Float64Array(0) }
  if (plant === 'wide-erasure')
    return { ...rules, erased: (rules.erased ?? new Float64Array(0)).map((bound, i) => bound + (i % 2)) }
  if (plant === 'beyond-snapshot') return { ...rules, cleanableTo: highWatermark }
  if (plant !== 'wide-floor') return rules
  const before = rules.rules.reduce((max, rule) => Math.max(max, rule.before), 0) as Offset
  return { ...rules, rules: [...rules.rules, { policy: { filter: '#', ...RETENTION_DEFAULTS }, before }] }
}
