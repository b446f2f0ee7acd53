import type { Inflate, Offset } from '@gomq/protocol'
import { readBase } from './archive-base.js'
import { type ArchivedObject, chainOf, listBases, listObjects } from './archive-listing.js'
import { readChain } from './archive-reading.js'
import type { ArchivedLog } from './archive-record.js'
import { readErasures, withoutErased } from './archived-erasures.js'
import { readBlocks, type TopicBlock } from './batches-object.js'
import type { Moment } from './restore-plan.js'

/** Options of a dump of an archive. */
export interface ArchiveDumpOptions {
  readonly log: ArchivedLog
  readonly inflate: Inflate
  readonly from: Moment
  readonly to: Moment
  /** Whether the batches of a topic are fetched. Control batches have the empty topic. */
  readonly wants: (topic: string) => boolean
}

/** Batches, or a range of offsets that cannot be read, or one that was cleaned before it was copied. */
export type ArchivePiece =
  | { readonly kind: 'batches'; readonly batches: readonly Uint8Array[] }
  | { readonly kind: 'damage'; readonly problem: string }
  | { readonly kind: 'thinned'; readonly from: Offset; readonly to: Offset }

/**
 * Reads the batches of some topics in the order of the log, without erased messages. Fetches only the blocks of these
 * topics that reach into the range, so some batches may lie outside it.
 *
 * @throws GomqError CORRUPT_LOG  the list of erasures or the newest base is damaged
 */
export async function* dumpArchive(options: ArchiveDumpOptions): AsyncGenerator<ArchivePiece, void> {
  const { log, inflate, wants } = options
  const { offset: from = 0, timeMs: fromMs = 0 } = options.from
  const { offset: to = Number.POSITIVE_INFINITY, timeMs: toMs = Number.POSITIVE_INFINITY } = options.to
  const listed = await listObjects(log)
  const oldest = listed.reduce((a, b) => (b.from < a.from ? b : a), listed[0]!) as ArchivedObject | undefined
  const needsOlder = oldest !== undefined && oldest.from > from && oldest.firstTimeMs >= fromMs
  const objects = [...(needsOlder ? await partsBefore(log, oldest) : []), ...listed]
  const erasures = await readErasures(log)
  const start = objects.reduce((start, object) => Math.min(start, object.from), Number.POSITIVE_INFINITY)
  const chain = chainOf(objects, Math.max(from, start) as Offset)
  const links = chain.flatMap((link, i) => {
    // The times of a gap, or of an object without batches, lie between those of its neighbours.
    const firstTimeMs = link.object?.firstTimeMs || (chain[i - 1]?.object?.lastTimeMs ?? 0)
    const lastTimeMs = link.object?.lastTimeMs || chain[i + 1]?.object?.firstTimeMs || Number.POSITIVE_INFINITY
    if (link.from >= to || firstTimeMs >= toMs || lastTimeMs < fromMs) return []
    // The batch with the first wanted offset may begin before it.
    return i === 0 && link.object !== undefined ? { ...link, from: link.object.from } : link
  })
  const isWanted = (block: TopicBlock) => block.lastTimeMs >= fromMs && block.firstTimeMs < toMs && wants(block.topic)
  const read = (object: ArchivedObject) => readBlocks(log, object, isWanted)
  for await (const link of readChain(log, links, read, () => true)) {
    if ('problem' in link) yield { kind: 'damage', problem: link.problem }
    else {
      if (link.object.isThinned) yield { kind: 'thinned', from: link.from, to: link.to }
      yield { kind: 'batches', batches: withoutErased(link.batches, erasures, { crc32: log.crc32, inflate }) }
    }
  }
}

/** The newest base has the messages that the broker still keeps, also if they are older than all objects. */
async function partsBefore(log: ArchivedLog, oldest: ArchivedObject): Promise<ArchivedObject[]> {
  const newest = (await listBases(log)).at(-1)
  const segments = newest === undefined ? [] : (await readBase(log, newest.key)).segments
  const parts = segments.flatMap(({ parts }) => parts).filter(({ from }) => from < oldest.from)
  // What lies between two parts was cleaned away, and is no gap.
  return parts.map((part, i) => ({
    ...part,
    to: parts[i + 1]?.from ?? oldest.from,
    firstTimeMs: 0,
    lastTimeMs: oldest.firstTimeMs,
    isThinned: true,
  }))
}
