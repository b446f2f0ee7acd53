/**
 * The most bytes that one call may write. They go as Base64 into one parameter, which must fit into a string of
 * Node.js. The largest message that a broker can take has half as many.
 */
export const INSERT_BYTES_MAX: number = 128 * 1024 * 1024

/** One of so many calls of `once` for a group removes old notes of that group, and up to ten times as many. */
export const CALLS_PER_CLEANING = 100

/** The most groups for which the calls are counted. It bounds the memory. */
export const GROUPS_COUNTED_MAX = 10_000

/** The longest `step` of `once`. Its note must fit into an entry of an index. */
export const STEP_LENGTH_MAX = 200
