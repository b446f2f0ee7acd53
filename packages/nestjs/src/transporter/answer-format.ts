/*
 * An answer is an ordinary reply. A caller that can read a stream says so in its request. It may then get several
 * replies, the parts, which are numbered from 0 and stored. Every other caller gets one reply.
 */

/** Header of a request whose caller can read a stream, and of each part: an id that the caller has chosen. */
export const STREAM_HEADER = 'nest-stream'

/** Header with the number of a part. */
export const PART_HEADER = 'nest-part'

/** Header of the last part. */
export const END_HEADER = 'nest-end'

/** Header of a part that has no value. */
export const EMPTY_HEADER = 'nest-empty'

/** Header of an answer or part that is an error. */
export const ERROR_HEADER = 'nest-error'

/** Milliseconds between the empty parts that tell the caller that the server still has the stream. */
export const HEARTBEAT_MS = 10_000
