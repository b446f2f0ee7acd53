import { MESSAGE_BYTES_LIMIT } from '@gomq/protocol'

// Limits of the client: of its memory, its packets and its waits.

/**
 * A batch takes no more records after this many bytes. Large enough that the round trip does not matter, small enough
 * for an even latency.
 */
export const BATCH_BYTES_MAX: number = 128 * 1024

/**
 * A batch takes no more records after this number. Otherwise one answer would settle so many promises that it blocks
 * the event loop.
 */
export const BATCH_RECORDS_MAX = 8192

/** Bytes of memory that the id of a buffered message takes besides its characters. */
export const ID_OVERHEAD_BYTES = 24

/**
 * Messages with an id that are sent one by one and have no answer. From this number on, later batches wait. Each such
 * message takes about a kilobyte of memory.
 */
export const SINGLE_MESSAGES_MAX = 4096

/**
 * A batch takes new records for this fraction of its timeout. Its records share one deadline, so a publish times out
 * too early by at most this fraction. If batches were open for a fixed time instead, slow producers with many topics
 * would send smaller batches and become even slower.
 */
export const BATCH_OPEN_SHARE: number = 1 / 16

/** Publishes that may wait for buffer space. Limits the heap of a program that awaits nothing. */
export const PARKED_PUBLISHES_MAX = 100_000

/**
 * Bytes of publishes that may wait for buffer space, with text as UTF-16. Limits the memory of a program that publishes
 * large messages and awaits nothing. Small messages reach {@link PARKED_PUBLISHES_MAX} first.
 */
export const PARKED_BYTES_MAX: number = 256 * 1024 * 1024

/**
 * Bytes of unused batch builders that are kept for later. Otherwise a producer that once had many topics would keep a
 * buffer for each.
 */
export const IDLE_BUILDERS_BYTES_MAX: number = 4 * 1024 * 1024

/**
 * How often a batch may move to another producer epoch before its publishes are rejected. Prevents an endless exchange
 * with the broker.
 */
export const BATCH_RESTAMPS_MAX = 3

/** Milliseconds until a producer tries again after the broker's disk was full. Each further wait is twice as long. */
export const DISK_FULL_RETRY_MS_MIN = 250

/**
 * The longest wait before a retry after DISK_FULL, in ms. The backoff stops many producers from keeping a full broker
 * busy.
 */
export const DISK_FULL_RETRY_MS_MAX = 4_000

/**
 * If the broker is silent for this long, in ms, while something waits for it, the client drops the connection. Long
 * enough for a disk that stalls, because there is no other broker to try.
 */
export const PATIENCE_MS_DEFAULT = 15_000

/**
 * Replaces {@link PATIENCE_MS_DEFAULT} if the client knows several brokers: another broker may be the leader by now.
 */
export const CLUSTER_PATIENCE_MS = 5_000

/** Default timeout of requests, in ms. */
export const REQUEST_TIMEOUT_MS_DEFAULT = 10_000

/** Default timeout of a publish, in ms, reconnecting included. */
export const PUBLISH_TIMEOUT_MS_DEFAULT = 30_000

/**
 * Default limit on the bytes of unacknowledged records. This is enough for ten small messages per batch with 10,000
 * topics. A larger buffer would not be faster, because the garbage collector copies long-lived objects.
 */
export const BUFFER_BYTES_MAX_DEFAULT: number = 8 * 1024 * 1024

/**
 * A program that awaits `writable()` continues when less than this fraction of the buffer is in use: 1 MiB by default.
 * With so little data waiting, its promises settle soon, before the garbage collector has to copy them.
 */
export const BUFFER_SHARE: number = 1 / 8

/**
 * Like {@link BUFFER_SHARE}, for `publishAll`, whose messages share one promise. Enough to keep the broker busy while
 * it syncs.
 */
export const BULK_BUFFER_SHARE: number = 1 / 4

/**
 * If the waiting batches have fewer bytes than this on average, a program may fill more of the buffer, so that the
 * batches grow. With thousands of topics each batch would otherwise have one or two records, and a batch costs ten
 * times as much as a small record.
 */
export const SMALL_BATCH_BYTES: number = 1024

/**
 * The fraction of the buffer that may be filled to let small batches grow. The rest is for messages that the program
 * publishes before it checks again.
 */
export const SMALL_BATCHES_BUFFER_SHARE: number = 7 / 8

/** Messages that the broker may send before the loop asks for them, by default. */
export const PREFETCH_MESSAGES_DEFAULT = 8192

/** Bytes that the broker may send before the loop asks for them, by default. */
export const PREFETCH_BYTES_DEFAULT: number = 4 * 1024 * 1024

/**
 * Milliseconds for which automatic acknowledgements (`ack: 'auto'`) are collected. The broker then stores them
 * together, with one sync. If the process is killed meanwhile, their messages are delivered again.
 */
export const ACKS_GATHER_MS = 5

/**
 * Milliseconds for which acknowledgements of quick handlers are collected, to be sent together. If the process is
 * killed meanwhile, their messages are delivered again.
 */
export const ACKS_TOGETHER_MS = 1

/** When this many acknowledgements are collected, they are sent without waiting for {@link ACKS_TOGETHER_MS}. */
export const ACKS_TOGETHER_MAX = 256

/** Bytes of a SUBSCRIBE besides its filters and its name, at most. */
export const PACKET_OVERHEAD_BYTES = 128

/**
 * The client grants no more credit while a subscription has more separate ranges of unacknowledged messages than this.
 * Limits the heap of a program that acknowledges few messages. The broker's own limit on these ranges is lower.
 */
export const UNACKED_RANGES_MAX = 20_000

/** Largest will, in bytes. The first frame has a limit, and also needs space for credentials and names. */
export const WILL_BYTES_MAX: number = 60 * 1024

/** Requests that may wait for an answer. Limits the heap of a program that awaits nothing. */
export const PENDING_REQUESTS_MAX = 100_000

/** Milliseconds between two requests for the lag. */
export const LAG_INTERVAL_MS = 1_000

/**
 * Bytes of deliveries that can be queued ahead of the answer to a publish: the largest message, plus the buffers of the
 * broker and of both operating systems. If more arrives without the answer, the network is not what delays it, and the
 * client stops extending the timeouts of publishes.
 */
export const BYTES_BEFORE_ANSWER_MAX: number = MESSAGE_BYTES_LIMIT + 16 * 1024 * 1024

/** Messages of a group that a consumer may have at a time, by default: waiting in the client, or with the program. */
export const GROUP_HELD_MAX_DEFAULT = 8192

/** Bytes of a group's messages that may be on their way to a consumer or wait in its client, by default. */
export const GROUP_BYTES_MAX_DEFAULT: number = 4 * 1024 * 1024

/**
 * The client asks for as many messages of a group as the program finishes in this time, in ms. More messages would only
 * wait here while another consumer could work on them.
 */
export const GROUP_AHEAD_MS = 50

/**
 * The longest time, in ms, that a leaving consumer tries to report its finished messages to an unreachable broker.
 * Deployments seldom give a program more time to shut down.
 */
export const GROUP_LEAVING_MS_MAX = 30_000

/**
 * Milliseconds that a message of a group may wait in the client while the program takes none. Then another consumer may
 * get it. In a group with tenants no message that was fetched ahead waits longer.
 */
export const GROUP_WAIT_MS_MAX = 100

/**
 * Milliseconds that a message of a group with several priorities may wait in the client, even if the program takes
 * others. Then it is given back, so that a more urgent message can pass it.
 */
export const GROUP_QUEUED_MS_MAX = 250

/**
 * While a client works on messages of a group, it sends a packet at least this often, in ms. So the broker can tell a
 * busy process from a dead one.
 */
export const GROUP_SIGN_MS = 1_000

/**
 * The least and the most milliseconds for which a broker leaves its messages to a member that it cannot reach. Between
 * these, the group's `ackTimeoutMs` applies.
 */
export const GROUP_KEPT_MS_MIN = 1_000
/** See {@link GROUP_KEPT_MS_MIN}. */
export const GROUP_KEPT_MS_MAX = 8_000

/**
 * While a client works on messages of a group, the broker has half of `ackTimeoutMs` to answer a ping, and at least
 * this many ms. Then the client connects again, in time to keep its messages.
 */
export const GROUP_PING_MS_MIN = 500

/**
 * Milliseconds for which a suspect of a crash waits for the consumer's other messages to end, before its last attempt.
 * The consumer gets nothing meanwhile, so one long job must not hold it up.
 */
export const GROUP_DRAIN_MS_MAX = 10_000

/**
 * Milliseconds for which the broker may hold one request for the end or the progress of a job. Then the client asks
 * again. So a wait that the program has aborted soon leaves no trace.
 */
export const JOB_POLL_MS = 20_000

/** The least milliseconds between two reports of a job's progress. */
export const JOB_PROGRESS_MS = 100

/**
 * Bytes of results that share a SETTLE; a larger result has one of its own. With the ranges of offsets they fit into
 * the smallest frame.
 */
export const SETTLE_RESULTS_BYTES_MAX: number = 64 * 1024

/** Bytes of a batch whose jobs are due at different times. The broker reads the batch at each of these times. */
export const SPREAD_BATCH_BYTES_MAX: number = 8 * 1024

/** Number of batches from which separate calls of `queue.add` are sorted by priority, so that they need no more. */
export const UNSORTED_BATCHES_MAX = 8

/** Milliseconds for which a worker fetches nothing ahead after its follow-up jobs were promoted. */
export const PROMOTED_EXACT_MS = 5_000

/** Number of keys whose last batch the producer remembers. Keeps a lasting backlog from filling the memory. */
export const ORDERED_KEYS_MAX = 65_536

/** Counted bytes of chunks that the broker may push to a reader of output. A slow reader holds them, and one page. */
export const OUTPUT_CREDIT_BYTES: number = 32 * 1024
