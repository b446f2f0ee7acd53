// The archive, for the other packages of GoMQ. Unstable: any release may change it.

export { SKIPPED_OFFSETS_MIN } from '../limits.js'
export { type ArchiveBase, type BaseSegment, readBase, readSnapshotPart } from './archive-base.js'
export { dumpArchive } from './archive-dump.js'
export {
  type ArchivedObject,
  type ChainLink,
  chainOf,
  type ListedBase,
  listBases,
  listLogs,
  listObjects,
} from './archive-listing.js'
export type { ArchivedLog } from './archive-record.js'
export { restoreArchive } from './archive-restore.js'
export { verifyArchive } from './archive-verification.js'
export { type ArchivedErasures, readErasures, withoutErased } from './archived-erasures.js'
export { readBatches, readBlocks, type TopicBlock } from './batches-object.js'
export { readReceipt } from './restore-receipt.js'
export { type ArchiveProgress, Archiver, type ArchiverOptions } from './writing/archiver.js'
