/** Most entries of a batch, and most messages of a receive, as at Amazon. */
export const BATCH_ENTRIES_MAX = 10

/** Most bytes of a message with its attributes, and of all messages of a batch, as at Amazon. */
export const MESSAGE_BYTES_MAX: number = 1024 * 1024

/** Most attributes of a message, as at Amazon. */
export const MESSAGE_ATTRIBUTES_MAX = 10

/** Longest delay, as at Amazon. */
export const DELAY_SEC_MAX = 900

/** Longest poll, as at Amazon. */
export const WAIT_SEC_MAX = 20

/** Longest visibility timeout, as at Amazon. */
export const VISIBILITY_SEC_MAX = 43_200

/** Most tags of a queue, as at Amazon. */
export const TAGS_MAX = 50

/** Most move tasks that are listed for a queue, as at Amazon. */
export const MOVE_TASKS_MAX = 10

/** Highest rate that a move task can be given, as at Amazon. Also the most messages in one of its steps. */
export const MOVES_PER_SEC_MAX = 500

/** Most queues in one page of a list, as at Amazon. */
export const LISTED_QUEUES_MAX = 1000

/** Most fields of a form, and most entries of a list or map. A full batch has 400; more would only cost time. */
export const PARAMETERS_MAX = 1000

/** Most characters of a client's value that an error repeats. */
export const SHOWN_LENGTH_MAX = 1024

/** Largest difference between the date of a signature and the broker's clock. It limits replays. */
export const CLOCK_SKEW_MS_MAX: number = 15 * 60_000

/** Most access keys that stay decrypted in memory. */
export const KNOWN_KEYS_MAX = 1024
