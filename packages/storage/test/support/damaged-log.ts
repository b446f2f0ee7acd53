import type { Offset } from '@gomq/protocol'
import { writeSnapshot } from '../../src/snapshot.js'
import { filesOf } from './disk-files.js'
import { storeSingly } from './log-contents.js'
import { locationOf, openSimLog, simDisk } from './open-sim-log.js'

/** Segments of about ten batches. */
export const SMALL_SEGMENTS = { segmentBytes: 2500 } as const

/**
 * The files of a log with 60 batches of two records each in several segments, and two snapshots that begin at 20 and
 * 60.
 *
 * @param isClosed  false: the files as after a crash, with every batch synced
 */
export async function storedLog(
  isClosed = true,
): Promise<{ files: Map<string, Uint8Array>; batches: readonly Uint8Array[] }> {
  const disk = simDisk()
  const { log } = await openSimLog(disk, SMALL_SEGMENTS)
  const batches = await storeSingly(log, 60, (i) => ({ topic: `t/${i % 7}` }))
  for (const at of [20, 60])
    await writeSnapshot({
      ...locationOf(disk),
      beginOffset: at as Offset,
      endOffset: () => (at + 10) as Offset,
      entries: [1, 2, 3].map((n) => new Uint8Array(50).fill(n)),
    })
  if (isClosed) await log.close()
  else disk.crash()
  return { files: await filesOf(disk), batches }
}

export function withFlippedBit(
  files: ReadonlyMap<string, Uint8Array>,
  path: string,
  position: number,
  bit = 0,
): Map<string, Uint8Array> {
  const bytes = files.get(path)!.slice()
  bytes[position]! ^= 1 << bit
  return new Map([...files, [path, bytes]])
}

/** Paths of the segments, the oldest first. */
export function segmentPaths(files: ReadonlyMap<string, Uint8Array>): string[] {
  return [...files.keys()].filter((path) => path.endsWith('.log')).sort()
}

export function baseOfSegment(path: string): number {
  return Number(/(\d{20})\.log/.exec(path)![1])
}

/** One copy of `bytes` for each bit, with that bit flipped. */
export function everyBitFlipped(bytes: Uint8Array): Uint8Array[] {
  return Array.from({ length: 8 * bytes.byteLength }, (_, bit) => {
    const flipped = Uint8Array.from(bytes)
    flipped[bit >> 3]! ^= 1 << (bit & 7)
    return flipped
  })
}
