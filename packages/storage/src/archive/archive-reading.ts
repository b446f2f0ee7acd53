import { baseOffsetOf, GomqError, type Offset } from '@gomq/protocol'
import { type ArchivedObject, type ChainLink, chainOf, listObjects } from './archive-listing.js'
import type { ArchivedLog } from './archive-record.js'

/** Requests that run ahead of the reader, and the size of their objects. One request runs in any case. */
const AHEAD_REQUESTS = 16
const AHEAD_BYTES = 48 * 1024 * 1024

/** The batches that begin in `[from, to)`, or why they cannot be read. */
export type ReadLink =
  | (ChainLink & { readonly object: ArchivedObject; readonly batches: readonly Uint8Array[] })
  | { readonly from: Offset; readonly to: Offset; readonly problem: string }

/** Yields each item with the result of `fetch`, in order, while the next ones are fetched. */
export async function* fetchAhead<Item, Result>(
  items: readonly Item[],
  bytesOf: (item: Item) => number,
  fetch: (item: Item) => Promise<Result>,
): AsyncGenerator<[Item, Result], void> {
  const running: Promise<Result>[] = []
  let [next, bytes] = [0, 0]
  for (const item of items) {
    for (; next < items.length && running.length < AHEAD_REQUESTS && bytes < AHEAD_BYTES; next++) {
      bytes += bytesOf(items[next]!)
      running.push(fetch(items[next]!))
      // If the reader stops, this result is never awaited.
      running.at(-1)!.catch(() => undefined)
    }
    bytes -= bytesOf(item)
    yield [item, await running.shift()!]
  }
}

/** The result of `work`, or the error that names a missing or damaged object. */
export function orDamage<T>(work: Promise<T>): Promise<T | GomqError> {
  return work.catch((error: unknown) => {
    if (error instanceof GomqError && error.code === 'CORRUPT_LOG') return error
    throw error
  })
}

/**
 * Reads the links of a chain. If an object cannot be read, others with the same offsets are read in its place: a
 * running broker joins small objects, and removes them.
 *
 * @param isUsable  whether an object may take the place of another
 */
export async function* readChain(
  log: ArchivedLog,
  links: readonly ChainLink[],
  read: (object: ArchivedObject) => Promise<readonly Uint8Array[]>,
  isUsable: (object: ArchivedObject) => boolean,
): AsyncGenerator<ReadLink, void> {
  const fetch = async ({ object }: ChainLink) => object && orDamage(read(object))
  let doneTo = 0
  for await (const [link, result] of fetchAhead(links, ({ object }) => object?.bytes ?? 0, fetch)) {
    const { to, object } = link
    const from = Math.max(link.from, doneTo) as Offset
    if (from >= to) continue
    if (object === undefined || result === undefined) yield { from, to, problem: missingText(log, from, to) }
    else if (result instanceof GomqError) {
      const isOther = (other: ArchivedObject) => other.key !== object.key && isUsable(other)
      const [other] = chainOf((await listObjects(log, from)).filter(isOther), from)
      if (other?.object === undefined) yield { from, to, problem: result.message }
      else {
        doneTo = Math.min(other.to, links.at(-1)!.to)
        yield* readChain(log, [{ ...other, to: doneTo as Offset }], read, isOther)
        if (doneTo < to) yield* readChain(log, [{ ...link, from: doneTo as Offset }], read, isUsable)
      }
    } else {
      const batches = result.filter((batch) => baseOffsetOf(batch) >= from && baseOffsetOf(batch) < to)
      yield { from, to, object, batches }
    }
  }
}

/** Says that no object has these offsets. */
export function missingText({ store, logId }: ArchivedLog, from: number, to: number): string {
  return `the objects of the log ${logId} in ${store.address} with the offsets ${from} to ${to} are missing`
}
