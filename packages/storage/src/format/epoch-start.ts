import type { Epoch, Offset } from '@gomq/protocol'

/** Where an epoch begins. */
export interface EpochStart {
  readonly epoch: Epoch
  /** Offset of its first record. */
  readonly startOffset: Offset
}

/** Flattens epoch starts into one array, as the files store them. */
export function flatEpochStarts(starts: readonly EpochStart[]): number[] {
  return starts.flatMap((start) => [start.epoch, start.startOffset])
}

/** Reads epoch starts from a flat array. */
export function epochStartsOf(flat: readonly number[]): EpochStart[] {
  const starts: EpochStart[] = []
  for (let i = 0; i < flat.length; i += 2) starts.push({ epoch: flat[i] as Epoch, startOffset: flat[i + 1] as Offset })
  return starts
}

/** Joins the epoch starts of neighbouring ranges: each epoch once, at its first offset. */
export function joinedEpochStarts(ranges: Iterable<readonly EpochStart[]>): EpochStart[] {
  const joined: EpochStart[] = []
  for (const starts of ranges)
    for (const start of starts) if (start.epoch > (joined.at(-1)?.epoch ?? -1)) joined.push(start)
  return joined
}

/** The epochs from `from` on. An epoch that began earlier gets `from` as its start. */
export function epochStartsFrom(starts: readonly EpochStart[], from: Offset): EpochStart[] {
  const current = starts.findLastIndex(({ startOffset }) => startOffset <= from)
  return starts
    .slice(Math.max(0, current))
    .map(({ epoch, startOffset }) => ({ epoch, startOffset: Math.max(startOffset, from) as Offset }))
}
