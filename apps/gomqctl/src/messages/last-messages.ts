import type { SubscribeFrom } from '@gomq/client'

/** How far back the attempts read before the whole log is read: a minute, an hour, a day and 30 days. */
const SPANS_MS = [60_000, 3_600_000, 86_400_000, 2_592_000_000]

/** The part of a subscription that printing needs. */
interface Reader<Message> {
  next(): Promise<IteratorResult<Message, undefined>>
  close(): Promise<void>
}

/**
 * The newest `count` messages, the oldest first. The log can only be read forwards, so each attempt begins earlier.
 * @param read  reads to the end of the log
 */
export async function lastMessages<Message>(
  read: (from: SubscribeFrom) => Promise<AsyncIterable<Message>>,
  count: number,
): Promise<Reader<Message>> {
  let kept: Message[] = []
  for (const from of [...SPANS_MS.map((ms) => ({ time: new Date(Date.now() - ms) })), 'earliest' as const]) {
    kept = []
    for await (const message of await read(from)) if (kept.push(message) === 2 * count) kept = kept.slice(count)
    if (kept.length >= count) break
  }
  let left = kept.slice(-count).values()
  return {
    next: async () => left.next(),
    close: async () => {
      left = [].values()
    },
  }
}
