/** One level below `reply/`, so that a permission for `reply/+` covers it. */
const INBOX = /^reply\/inbox:([^/+#]*):[^/+#:]+$/

/**
 * A topic for replies that clients of this user may subscribe to without a permission.
 * @param user  empty for a client without a user
 * @param id    cannot be guessed, and has no colon
 */
export function inboxOf(user: string, id: string): string {
  return `reply/inbox:${user}:${id}`
}

/** The user in a topic of {@link inboxOf}; undefined for other topics, and for filters with wildcards. */
export function ownerOfInbox(topic: string): string | undefined {
  return INBOX.exec(topic)?.[1]
}

/** Marks a request whose caller gives up at the first report of an error. */
export const FAIL_FAST_HEADER = 'fail-fast'

/** Holds the correlation id in a report of an error. So a requester that does not know reports sees no reply. */
export const FAILED_REQUEST_HEADER = 'failed-request'
