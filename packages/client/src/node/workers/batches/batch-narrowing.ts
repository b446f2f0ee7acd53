/** A call of a batch handler that has thrown. */
export interface FailedCall<M> {
  /** Its messages that the handler has not settled. */
  readonly messages: readonly M[]
  /** Whether the call had only one message. */
  readonly wasAlone: boolean
  readonly error: unknown
}

/** What {@link narrowDown} needs from the worker. */
export interface NarrowingPort<M> {
  /** Whether the message is dead if this attempt fails. */
  isLast(message: M): boolean
  /** Whether an earlier attempt counts as failed. */
  isRetry(message: M): boolean
  /** Takes the message from the call that has failed, which may still run. @returns it for the next call */
  renew(message: M): M
  /** Calls the handler again, in the same attempt. @returns undefined if no message is left to narrow down */
  call(messages: readonly M[], error: unknown): Promise<FailedCall<M> | undefined>
  /** Ends the attempt of a message as failed. */
  fail(message: M, error: unknown): void
}

/** After so many messages in a row have failed alone, the cause is probably not in the messages. */
const LONE_FAILURES_MAX = 2

/**
 * Finds the messages for which a batch has failed, by calling the handler with halves of it. A message loses its last
 * attempt only in a call of its own, unless that attempt is also its first.
 *
 *     [1 2 3 4] fails    [1 2] done    [3 4] fails    [3] fails alone    [4] done
 *
 * A batch of first attempts fails as a whole: most failures pass by themselves, and with `maxAttempts: 1` no message
 * may run twice. If every call fails, as when a database is down, the search ends after about log2(n) calls.
 */
export async function narrowDown<M>(
  first: FailedCall<M>,
  { isLast, isRetry, renew, call, fail }: NarrowingPort<M>,
): Promise<void> {
  let loneFailures = 0
  const search = async (failed: FailedCall<M> | undefined): Promise<void> => {
    if (failed === undefined) return void (loneFailures = 0)
    const { wasAlone, error } = failed
    if (wasAlone) {
      loneFailures++
      return fail(failed.messages[0]!, error)
    }
    const messages = failed.messages.map(renew)
    const middle = Math.ceil(messages.length / 2)
    for (const half of [messages.slice(0, middle), messages.slice(middle)]) {
      if (loneFailures >= LONE_FAILURES_MAX) await failAll(half, error)
      else if (half.length > 0) await search(await call(half, error))
    }
  }
  const failAll = async (messages: readonly M[], error: unknown): Promise<void> => {
    for (const message of messages) if (!isLast(message)) fail(message, error)
    for (const message of messages) if (isLast(message)) await search(await call([message], error))
  }
  // A job with `maxAttempts: 1` may be in a batch with others.
  const isOnce = (message: M) => !isRetry(message) && isLast(message)
  const isNarrowed = first.messages.some(isRetry)
  for (const message of first.messages) if (!isNarrowed || isOnce(message)) fail(message, first.error)
  if (isNarrowed) await search({ ...first, messages: first.messages.filter((message) => !isOnce(message)) })
}
