/** How each message of a batch has ended, in their order. */
export type BatchEnds = readonly PromiseSettledResult<unknown>[]

/** Tells the ends of a batch from an array that is the result of one job. */
const allEnds = new WeakSet<object>()

/**
 * Calls a batch handler, and reads what it returns. An array with one item for each message holds their results,
 * promises of them, or the items of `Promise.allSettled`.
 *
 * @returns undefined if the handler has returned anything else, so that all messages are done without a result
 * @throws  what the handler throws, or the first rejection in an array of another length, which names no message
 */
export async function endsOfBatch<M>(
  messages: readonly M[],
  handler: (messages: M[]) => unknown,
): Promise<BatchEnds | undefined> {
  const given = [...messages]
  const returned: unknown = await handler(given)
  if (!Array.isArray(returned)) return undefined
  const items: unknown[] = Array.from(returned)
  const ends = items.every(isSettledItem) ? items : await Promise.allSettled(items)
  // The handler may have sorted its array. If it has taken messages out, their order is not known.
  const indexes = new Map(given.map((message, index) => [message, index]))
  const isOneEach = ends.length === messages.length && given.length === messages.length
  if (isOneEach && messages.every((each) => indexes.has(each))) {
    const ordered = messages.map((each) => ends[indexes.get(each)!]!)
    allEnds.add(ordered)
    return ordered
  }
  for (const end of ends) if (end.status === 'rejected') throw end.reason
  return undefined
}

/** The first rejection, if the value is what {@link endsOfBatch} has returned. */
export function rejectionIn(value: unknown): PromiseRejectedResult | undefined {
  return allEnds.has(value as object) ? (value as BatchEnds).find((end) => end.status === 'rejected') : undefined
}

/** A row of a table may have the status `rejected` too, but it has other columns. */
function isSettledItem(item: unknown): item is PromiseSettledResult<unknown> {
  if (typeof item !== 'object' || item === null) return false
  const { status } = item as { readonly status?: unknown }
  if (status !== 'fulfilled' && status !== 'rejected') return false
  return Object.keys(item).length === 2 && Object.hasOwn(item, status === 'fulfilled' ? 'value' : 'reason')
}
