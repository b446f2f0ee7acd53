/**
 * Milliseconds for which an answer of the broker lets a member start the messages that it has fetched, counted from its
 * request. So the broker need not wait longer for a member that does not confirm a recall.
 */
export const START_PERMIT_MS = 1_000
