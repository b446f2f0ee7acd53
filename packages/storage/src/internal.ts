// For the other packages of GoMQ. Unstable: any release may change it.

export { MemoryStore } from './archive/memory-store.js'
export type { ByteRange, ListedObject, ListOptions, ObjectStore } from './archive/object-store.js'
export { readLogOrigin } from './inspection/log-origin.js'
export { EXPIRY_MARGIN_MS } from './limits.js'
export { writeProgressOf } from './log-parts.js'
export type { Damage } from './reading/log-damage.js'
export { replayLog } from './reading/log-replay.js'
export { type CopySource, readCopy, repairFromCopy } from './replication/segment-repair.js'
export { streamSnapshot } from './replication/snapshot-stream.js'
export { offsetWithoutLoss } from './skipped-offsets.js'
export { readNewestSnapshot, removeRejectedSnapshots } from './snapshot.js'
export { withIndexSpace } from './writing/index-space.js'
