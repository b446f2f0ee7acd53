/** How often a leader sends a heartbeat to each member and checks the member's lag. */
export const TICK_MS = 250

/** How often a broker renews its lease and reads the coordinator's view (R17). */
export const ROUND_MS = 1000

/** After this long without a successful round, a leader asks for promises, and a follower gives them (R29). */
export const ROUND_OVERDUE_MS = 1500

/**
 * A leader subtracts this from its lease, so that it stops this long before the coordinator can end the lease (R17).
 */
export const LEASE_MARGIN_MS = 1000

/**
 * First pause between two marks of a copy of the log, while more records commit (R25). The pause doubles each time. A
 * restored backup is recognised only if a mark was set after the backup was made.
 */
export const MARK_MS_MIN = 1000

/**
 * Longest pause between two marks. etcd keeps all versions of a mark, about 230 bytes each, until its store is
 * compacted, which does not happen automatically. With one mark a second, three brokers would fill its 2 GiB in five
 * weeks; with one a minute, in six years.
 */
export const MARK_MS_MAX = 60_000

/**
 * How often a broker saves its high watermark on disk (R24) while records commit. Each save costs one small write and
 * sync in addition to the log's.
 */
export const NOTE_MS = 1000

/** How long a broker waits before it repeats a write that failed on a full disk. */
export const RETRY_MS = 1000

/** How often a stopping broker reads whether it has left the in-sync set. */
export const LEAVE_POLL_MS = 50

/** How often the wait before a stop looks at the cluster. */
export const STOP_POLL_MS = 500

/** How long a broker keeps its place among the stopping ones after its wait. It must have left the cluster by then. */
export const STOP_ANNOUNCED_MS = 30_000

/** Bytes that may be sent to a member before it confirms. More would only queue up at a slow member. */
export const WINDOW_BYTES: number = 8 * 1024 * 1024

/** Bytes of one `append` message. A larger batch is sent alone. */
export const APPEND_BYTES_MAX: number = 1024 * 1024

/** Bytes of one part of a snapshot. */
export const CHUNK_BYTES: number = 256 * 1024

/**
 * Parts of a snapshot that may be sent before the member confirms. Without this limit, a member with a slow disk would
 * hold the whole snapshot in memory.
 */
export const CHUNKS_IN_FLIGHT_MAX = 16

/**
 * Messages that may wait at a member for its disk. A leader that obeys {@link WINDOW_BYTES} stays far below this limit,
 * even with its heartbeats. If a peer exceeds it, its link is closed.
 */
export const INBOX_MESSAGES_MAX = 16_384

/**
 * How long a member may be silent while it truncates its log or installs a snapshot. After that its link is reopened.
 */
export const BUSY_MS_MAX = 60_000

/** A leader whose disk hangs hands over when it has waited this many times as long as the others lately have (R28). */
export const STALL_FACTOR = 2

/** A disk is much slower than another if its syncs take this many times as long (R28). */
export const SLOW_FACTOR = 4

/** Shorter syncs never make a disk slow, however quick the others are. */
export const SLOW_SYNC_MS_MIN = 100

/** How long a disk must be much slower than a majority to count as slow. A recovery takes twice as long. */
export const SLOW_AFTER_MS = 10_000

/**
 * How long a leader with a full or slow disk must have a better successor before it hands over. Disks that fill up
 * together are not checked at the same moment.
 */
export const HANDOVER_AFTER_MS = 2000

/** A full copy is emptied when the leader's log has fit on its disk for this long. The sizes can be a second old. */
export const REFILL_AFTER_MS_MIN = 2000

/** That time doubles with each emptying, up to this one. */
export const REFILL_AFTER_MS_MAX = 600_000

/** How long a broker that is asked for a copy of damaged batches may be silent. Its disk may hang. */
export const FETCH_SILENCE_MS = 5000
