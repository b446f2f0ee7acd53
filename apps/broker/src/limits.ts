/** Limits for the connections of the broker. Each comment names the attack or problem that the limit prevents. */

import { JOB_WAIT_MS_MAX, TAKE_WAIT_MS_MAX } from '@gomq/protocol'

/**
 * Time from the start of a connection to a complete CONNECT. Ends connections that send nothing, or a byte a second.
 */
export const CONNECT_TIMEOUT_MS = 10_000

/**
 * With more unsent output than this, a connection gets no deliveries and is not read from. Keeps a slow consumer from
 * filling the memory.
 */
export const PENDING_OUTPUT_BYTES_MAX: number = 1024 * 1024

/** When the unsent output has fallen to this size, deliveries and reading continue. */
export const PENDING_OUTPUT_BYTES_LOW: number = 512 * 1024

/** A connection above the output limit is closed with SLOW_CONSUMER if no byte could be sent for this long. */
export const OUTPUT_STALL_MS = 10_000

/**
 * While the output of all clients is over its limit, this many bytes replace {@link PENDING_OUTPUT_BYTES_MAX}, and are
 * the size of a read from the log. So clients with small messages are still served.
 */
export const CROWDED_OUTPUT_BYTES: number = 16 * 1024

/**
 * Time in which a sender must complete a frame that does not fit into the buffer, while other senders wait. Keeps a
 * client that sends half a frame from stopping all large messages.
 */
export const FRAME_TURN_MS = 10_000

/**
 * Bytes of a full buffer that a connection or request may still take, so that small ones are not refused because of
 * what others send.
 */
export const BUFFER_BYTES_SPARED: number = 64 * 1024

/**
 * Interval of the progress reports to a client whose large frame is arriving. A client that works on jobs may
 * give up its connection after half a second without a report.
 */
export const RECEIVING_INTERVAL_MS = 250

/** Frames up to this size are copied into one chunk with their neighbours. Larger payloads are sent without copying. */
export const JOINED_FRAME_BYTES_MAX: number = 8 * 1024

/**
 * A graceful shutdown writes a snapshot if the log has grown by this many bytes since the last one, so that the next
 * start has little to replay.
 */
export const SHUTDOWN_SNAPSHOT_BYTES: number = 4 * 1024 * 1024

/** Interval between checks of the free disk space, which other programs use, too. */
export const DISK_CHECK_INTERVAL_MS = 1_000

/** Interval between checks for outages, which are logged. An outage shorter than this is only an election. */
export const OUTAGE_CHECK_INTERVAL_MS = 1_000

/**
 * Publishes are accepted again when the free space exceeds the reserve by this share of the reserve. Keeps the broker
 * from switching between refusing and accepting at each check.
 */
export const DISK_RESUME_SHARE: number = 1 / 8

/**
 * Share of the disk's reserve that a follower, and delayed messages that are due, must leave free. By default that is
 * one segment and one snapshot, which a cleaning may need.
 */
export const DISK_CLEANER_SHARE: number = 1 / 2

/** Share of the disk's reserve that the results and the output of all jobs may use. */
export const DISK_ALLOWANCE_SHARE: number = 1 / 4

/**
 * Share of the disk's reserve that the results of running jobs must leave free. It is above the cleaner's share, so
 * that delayed messages and parents go on, and followers with an equal disk stay in sync.
 */
export const DISK_RESULTS_LEFT_SHARE: number = 5 / 8

/**
 * Multiples of the disk's reserve below which the free space presses on QoS 0 messages; see `TransientPressure`. The
 * lower one leaves time for a cleaning, and is above the space from which publishes are accepted again.
 */
export const DISK_TRANSIENT_RESERVES: { readonly tight: number; readonly short: number } = { tight: 2, short: 1.25 }

/** Most bytes of results and output that a leader stores for running jobs while it waits for a full follower. */
export const FOLLOWER_OVERDRAFT_BYTES_MAX: number = 4 * 1024 * 1024

/**
 * On a nearly full disk, the end of the log is made cleanable again when it has grown by this share of the space that
 * delayed messages may still use.
 */
export const DISK_TAIL_SHARE: number = 1 / 4

/** And by at least these bytes, so that the cleaning's own records do not cause the next snapshots. */
export const DISK_TAIL_BYTES_MIN: number = 16 * 1024

/** Largest number of pinned offsets that a cleaning collects without a pause. It pauses earlier after 1 ms. */
export const PINNED_SLICE_OFFSETS = 8_192

/**
 * Time that a stopping leader waits for pending records to commit, and then for another broker that can lead. Keeps a
 * cluster without a majority from delaying the exit of the process.
 */
export const HANDOVER_TIMEOUT_MS = 5_000

/**
 * Time that a stopping leader gives the HTTP requests that it has started. Keeps a slow one from delaying a handover.
 */
export const HTTP_DRAIN_MS_MAX = 1_000

/**
 * Time that a stopping broker waits for the first request of an HTTP connection. The answer 503 tells the client that
 * nothing was done, which a closed connection does not. The limit keeps a silent connection from delaying the stop.
 */
export const HTTP_FIRST_REQUEST_MS_MAX = 250

/** Time that an HTTP request waits for a leader. After it, the client should try another broker. */
export const LEADER_WAIT_MS_MAX = 5_000

/**
 * Time that a failed broker may take to leave its cluster, so that another broker can lead at once. After this time the
 * process exits in any case.
 */
export const LEAVING_TIMEOUT_MS = 500

/** Highest value of `--dedupe-ids-max`. A start reads a snapshot at once, so it must stay below 2 GiB. */
export const DEDUPE_IDS_LIMIT = 30_000_000

/** Milliseconds within which a removed message leaves all files, by default. */
export const SCRUB_WITHIN_MS_DEFAULT = 86_400_000

/** Most messages that one request erases. Their offsets and topics are held in memory. */
export const ERASED_AT_ONCE_MAX = 1_000_000

/** Most jobs of a tenant that one request erases. Their offsets are stored with each step of the erasure. */
export const ERASED_TENANT_JOBS_MAX = 10_000

/** Messages that are erased in one step of the engine; more would delay other clients' messages. */
export const ERASED_PER_STEP = 1_000

/** Milliseconds that a shutdown waits for the leader to remove this broker from the in-sync set. */
export const LEAVE_IN_SYNC_MS = 1_000

/** Milliseconds that a shutdown waits for the archive to get the end of the log. The next start copies the rest. */
export const ARCHIVE_FINISH_MS = 3_000

/**
 * Time without a byte in either direction after which an HTTP connection is closed. Ends connections of clients that do
 * not read their answer. It is well above the longest time for which a request may ask to wait.
 */
export const HTTP_SILENCE_MS_MAX: number = Math.max(JOB_WAIT_MS_MAX, TAKE_WAIT_MS_MAX) + 15_000

/** Largest number of HTTP connections, by default. Keeps them from using up the memory and the open files. */
export const HTTP_CONNECTIONS_MAX = 2_000

/**
 * Milliseconds of one kind of work, or of one consumer's requests, in one turn of the event loop. With more, all other
 * clients would have to wait.
 */
export const TURN_MS = 5

/**
 * Number of a client's commands for jobs that are taken in one turn of the event loop. Thousands that it sends at once
 * would block all other clients for a second.
 */
export const JOB_COMMANDS_PER_TURN = 32

/** How often a broker checks whether its log can be written and read. */
export const HEALTH_CHECK_MS = 500

/** A disk hangs if a write or read has waited this long. Shorter waits are common on network volumes. */
export const DISK_STALL_MS = 5000

/** A broker tells its leader the longest of this many last waits for its disk. */
export const DISK_WAITS_KEPT = 3

/** How long a wait for the disk is remembered if no others follow. */
export const DISK_WAITS_KEPT_MS = 600_000

/** Longest pause between two attempts to repair the log. Each attempt may read whole segments. */
export const REPAIR_PAUSE_MS_MAX = 60_000

/** How long consumers wait for a handover or a copy after damage was found. Then they get the error. */
export const REPAIR_WAIT_MS = 15_000

/** Largest body of an HTTP request that needs no user, so that strangers cannot fill the memory for bodies. */
export const OPEN_BODY_BYTES_MAX: number = 16 * 1024

/** Most bytes that are read of a worker's outcomes, to get past results that are too large. Ends an endless body. */
export const SETTLE_READ_BYTES_MAX: number = 512 * 1024 * 1024

/** Heap that an element of a parsed JSON body may take. See `countElements`. */
export const JSON_ELEMENT_BYTES = 32

/** Time for each answer of the OpenID provider, so that a sign-in does not hang with it. */
export const OIDC_TIMEOUT_SEC = 10

/** Number of codes that are exchanged at once, so that strangers cannot flood the OpenID provider through a broker. */
export const OIDC_EXCHANGES_MAX = 32

/**
 * Entries in the history of clients. Each part has its own limit, so that neither strangers nor short-lived programs
 * push out the devices that have trouble.
 */
export const CLIENT_HISTORY_ENTRIES_MAX = { troubled: 10_000, unauthenticated: 2_000, closed: 2_000 } as const

/** The memory of a full history of clients. With less, it has fewer entries in proportion. */
export const CLIENT_HISTORY_BYTES_MAX: number = 17 * 1024 * 1024

/** Client ids of which the history knows whether they came again. It has at most as many entries. */
export const CLIENT_HISTORY_IDS_MAX = 14_000

/** Characters of a text in the history of clients. A refused client id, or a topic in a message, may have 64 KiB. */
export const CLIENT_HISTORY_TEXT_LENGTH_MAX = 256

/** The step in which a broker of a cluster counts how long a sync takes. */
export const SYNC_STEP_MS = 20

/** The speed of a disk is judged by this many last syncs. */
export const SYNC_TIMES_KEPT = 5

/** If syncs took this long, an idle broker tests its disk, to notice a recovery. No quicker disk counts as slow. */
export const SYNC_PROBED_MS_MIN = 50
