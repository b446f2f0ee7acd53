/** The most messages that one request takes, extends or settles. It must fit into one turn of the event loop. */
export const TAKE_MESSAGES_MAX = 100

/** The most bytes of messages in one answer, unless it has only one message. */
export const TAKE_BYTES_MAX: number = 8 * 1024 * 1024

/** The longest wait of one request, in ms. Proxies and load balancers end requests that are silent for longer. */
export const TAKE_WAIT_MS_MAX = 20_000

/** Longer than any receipt. */
export const RECEIPT_LENGTH_MAX = 1_024
