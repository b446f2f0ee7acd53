/**
 * Limits of the formats. Each comment names the unit, and the attack or stall that the limit prevents. The values here
 * are fixed, and every reader checks them before it allocates memory. Operators can change only the limits in the
 * broker's configuration.
 */

/** Bytes of a topic name or filter in UTF-8 [MQTT-4.7.3-3]. Prevents topics from being used as storage. */
export const TOPIC_BYTES_MAX = 65_535

/**
 * Levels (parts between `/`) of a topic name or filter. Prevents deep topics from exhausting the stack or the topic
 * trie (CVE-2019-11779).
 */
export const TOPIC_LEVELS_MAX = 200

/** Records in one batch. Prevents a batch whose table is much larger than its records. */
export const BATCH_RECORDS_MAX = 65_536

/**
 * Total size of the data batches of one atomic unit: 16 MiB. A unit of a single batch may be larger. A unit is written
 * to disk and sent to other brokers in one piece. The limit prevents one unit from delaying all others for long, and
 * from filling the memory of each broker.
 */
export const ATOMIC_UNIT_BYTES_MAX: number = 16 * 1024 * 1024

/** Largest value of a message by default: 4 MiB. An operator may raise it to {@link MESSAGE_BYTES_LIMIT}. */
export const MESSAGE_BYTES_MAX_DEFAULT: number = 4 * 1024 * 1024

/** Largest value of a message that a configuration may allow: 64 MiB. */
export const MESSAGE_BYTES_LIMIT: number = 64 * 1024 * 1024

/**
 * Bytes that key, headers and framing may add to a value in one record: 64 KiB. Prevents headers from being used as
 * storage.
 */
export const RECORD_OVERHEAD_BYTES_MAX: number = 64 * 1024

/** Headers of one record. Prevents hash flooding by header names. */
export const RECORD_HEADERS_MAX = 64

/**
 * Size of a compressed batch after decompression, including header, topic and table: 1 MiB. Prevents a small batch from
 * growing without limit when it is decompressed (a "zip bomb"). Also bounds how long decompressing it blocks other
 * work: about 3 ms.
 */
export const INFLATED_BATCH_BYTES_MAX: number = 1024 * 1024

/**
 * Largest number of bytes that one byte of a DEFLATE stream can represent: the longest match has 258 bytes and takes
 * two bits [RFC 1951].
 */
export const DEFLATE_RATIO_MAX = 1032

/**
 * Batches with fewer bytes of records are not compressed, because preparing the compressor would take longer than it
 * saves.
 */
export const COMPRESSED_RECORDS_BYTES_MIN = 1024

/**
 * Size of a frame before the connection is established: 64 KiB. Prevents clients that are not authenticated from
 * filling the broker's memory (CVE-2017-7651).
 */
export const CONNECT_FRAME_BYTES_MAX: number = 64 * 1024

/**
 * Bytes that a frame may need besides one message of the largest size: batch header, topic, key, headers, packet
 * fields.
 */
export const FRAME_OVERHEAD_BYTES: number = 256 * 1024

/** Size of the largest frame that carries a message of `messageBytesMax`. */
export function frameBytesMaxFor(messageBytesMax: number): number {
  return messageBytesMax + FRAME_OVERHEAD_BYTES
}

/**
 * Bytes by which an incomplete frame must grow to count as a sign of life. It is less than a network packet, so every
 * real transfer counts. A peer cannot keep a connection open by sending a byte now and then.
 */
export const FRAME_GROWTH_BYTES_MIN = 1024

/**
 * Size of the buffer that a small message or value may share with others. A program that keeps one keeps that whole
 * buffer in memory. A buffer for each message would cost more than all other work of a subscriber.
 */
export const SHARED_BUFFER_BYTES_MAX = 4096

/** Largest number of bytes in a PUBLISH frame besides its batch. */
export const PUBLISH_HEAD_BYTES_MAX = 16

/** Nesting of msgpack arrays and maps in a frame. Prevents stack overflow in decoders. */
export const MSGPACK_DEPTH_MAX = 8

/**
 * Elements of all arrays and maps in one frame. Prevents a small frame from needing a large heap when it is decoded.
 */
export const MSGPACK_ELEMENTS_MAX = 100_000

/**
 * Nesting of a message's value. Prevents stack overflow in writers and readers. Ordinary documents have up to 30
 * levels, syntax trees 200.
 */
export const VALUE_DEPTH_MAX = 512

/** The same for JSON, with the levels that a request puts around a value, as in `{"jobs": [{"body": ...}]}`. */
export const JSON_DEPTH_MAX: number = VALUE_DEPTH_MAX + 8

/**
 * Number of array elements, object names and object values in a message's value. Each object adds
 * {@link VALUE_OBJECT_WEIGHT} to the count. Prevents a small message from needing a large heap when it is decoded.
 */
export const VALUE_ELEMENTS_MAX = 10_000_000

/**
 * How many elements an object counts as, in addition to its content. The reason: an empty object takes only one byte in
 * a message, but 200 bytes of heap.
 */
export const VALUE_OBJECT_WEIGHT = 8

/** Bytes of a client id in UTF-8. Prevents client ids from being used as storage. */
export const CLIENT_ID_BYTES_MAX = 256

/** Bytes of the name of a durable subscription in UTF-8. */
export const SUBSCRIPTION_NAME_BYTES_MAX = 1024

/**
 * A checkpoint and CONNACK list at most this many log runs (see `LogRun`), the newest ones. If the broker was started
 * more often than this while a client was away, the client cannot detect that the log was rolled back.
 */
export const LOG_RUNS_MAX = 32

/** Topic filters in one SUBSCRIBE; the same number as a connection may have. */
export const FILTERS_PER_SUBSCRIBE_MAX = 1000

/** Topic filters in one SUBSCRIBE if the broker's CONNACK does not state a number. */
export const FILTERS_PER_SUBSCRIBE_DEFAULT = 64

/**
 * Ranges of offsets that one durable subscription may have delivered but not acknowledged. Beyond this, deliveries wait
 * for acknowledgements. Prevents a consumer that acknowledges only scattered messages from filling the heap and from
 * bloating the control records that store its cursor.
 */
export const OUTSTANDING_RANGES_MAX = 10_000

/** Half-open offset ranges in one ACK packet. A client with more ranges sends several packets. */
export const ACK_RANGES_MAX = 4096

/** Bytes of the name of a group in UTF-8. */
export const GROUP_NAME_BYTES_MAX = 256

/** Shortest ack timeout of a group, in ms. Keeps busy members from losing their messages. */
export const GROUP_ACK_TIMEOUT_MS_MIN = 100

/** Longest ack timeout of a group, in ms: a day. */
export const GROUP_ACK_TIMEOUT_MS_MAX: number = 24 * 60 * 60 * 1000

/** Largest `maxAttempts` of a group: the number of deliveries before a message is dead-lettered. */
export const GROUP_ATTEMPTS_MAX = 1000

/**
 * Longest time that a message of a group may wait for its next delivery: 366 days. A longer delay is probably a mistake
 * in the unit.
 */
export const GROUP_DELAY_MS_MAX: number = 366 * 24 * 60 * 60 * 1000

/** Number of delays that a group may list, one for each failure. */
export const GROUP_DELAYS_MAX = 100

/**
 * Highest priority of a topic filter of a group. For each priority in use, the group has a cursor of its own in the
 * log.
 */
export const GROUP_PRIORITY_MAX = 9

/** Largest `inWorkMax` (messages in progress at a time) and `ratePerSec` (messages a second) of a group. */
export const GROUP_IN_WORK_MAX = 1_000_000

/** Characters of the reason that a member gives for a failed message; a longer one is cut. */
export const GROUP_REASON_LENGTH_MAX = 1024

/** Characters of each detail of a failure: its code, its causes and its stack. A longer one is cut. */
export const GROUP_DETAIL_LENGTH_MAX = 768

/** Messages in a BEGIN that asks the broker to store their start. Limits the size of the record. */
export const BEGIN_STORED_MAX = 1024

/** Ids of messages in one request. Each gets a control record, and they must fit into one control batch. */
export const REQUEST_IDS_MAX = 10_000

/**
 * Characters of the ids in one request, each counted together with its topic. The log names the topic with each id, so
 * this prevents a small request with a long topic from writing hundreds of megabytes.
 */
export const REQUEST_IDS_TEXT_MAX: number = 4 * 1024 * 1024

/** Largest number of characters of a `dedupeId`. */
export const DEDUPE_ID_LENGTH_MAX = 256

/** Longest deduplication window in milliseconds: 366 days. */
export const DEDUPE_MS_MAX: number = 366 * 24 * 60 * 60 * 1000

/** Default deduplication window in milliseconds: an hour. */
export const DEDUPE_MS_DEFAULT: number = 60 * 60 * 1000

/** Largest size of the name of a schedule in UTF-8. */
export const SCHEDULE_NAME_BYTES_MAX = 256

/**
 * Largest number of characters of a schedule's cron expression, time zone or group. An expression that lists every
 * value of every field is shorter, and a longer one would slow down each run.
 */
export const SCHEDULE_TEXT_LENGTH_MAX = 1_000

/** Shortest time in milliseconds between two runs of a schedule. Keeps a wrong unit from flooding the log. */
export const SCHEDULE_EVERY_MS_MIN = 1_000

/** Largest spread of a schedule in milliseconds: a day. A last run that is further ahead counts as a wrong clock's. */
export const SCHEDULE_SPREAD_MS_MAX: number = 24 * 60 * 60 * 1000

/** Longest time in milliseconds between two runs of a schedule: 366 days. */
export const SCHEDULE_EVERY_MS_MAX: number = 366 * 24 * 60 * 60 * 1000

/**
 * Batches in one transaction. The same limit applies to the subscriptions whose messages a transaction acknowledges.
 */
export const TRANSACTION_BATCHES_MAX = 1000

/** The due time of a job that waits for other jobs: the end of the year 9999. */
export const BLOCKED_DUE_MS = 253_402_300_799_000

/**
 * Milliseconds for which an answer or a dispatch lets a member start messages, counted from the earliest time at which
 * it can have been made. So the broker need not wait longer for a member that does not confirm a recall.
 */
export const START_PERMIT_MS = 1_000

/** The most messages that one request takes, extends or settles. It must fit into one turn of the event loop. */
export const TAKE_MESSAGES_MAX = 100

/** The most bytes of messages in one answer, unless it has only one message. */
export const TAKE_BYTES_MAX: number = 8 * 1024 * 1024

/** The longest wait of one request, in ms. Proxies and load balancers end requests that are silent for longer. */
export const TAKE_WAIT_MS_MAX = 20_000

/** Longer than any receipt. */
export const RECEIPT_LENGTH_MAX = 1_024

/** Number of batches in a PUBLIST. Bounds the work for one packet, and the batches that a producer has in flight. */
export const PUBLIST_BATCHES_MAX = 32

/** Number of recently used topics whose publishers and last values the leader remembers. Bounds their memory. */
export const LIVE_TOPICS_MAX = 10_000
