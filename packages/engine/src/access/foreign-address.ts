import type { Users } from '../state/users/users.js'

/** `ann@example.com`, `Ann <ann@example.com>`, or a list of addresses. Only a name in quotes may have a `/`. */
const MAIL = /^[^/@]*@[^/]*$|^"[^"]*"[^/@]*@[^/]*$/
const URL = /^[a-z][a-z\d.-]*:\/\//i
/** No message can be published to a name with a wildcard, such as `+49 30 1234`, or to an empty one. */
const NO_TOPIC = /^$|[+#]/

/**
 * Whether a header `reply-to` is an address outside the broker, so that its sender needs no permission to it. An
 * address that a permission names is a topic, as `ann@example.com` is with `%u/#` and a user of that name.
 */
export function isForeignAddress(replyTo: string, users: Users): boolean {
  if (NO_TOPIC.test(replyTo)) return true
  const isAddress = MAIL.test(replyTo) || URL.test(replyTo)
  return isAddress && !users.namesFirstLevel(replyTo.split('/', 1)[0]!)
}
