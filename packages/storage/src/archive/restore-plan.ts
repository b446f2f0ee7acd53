import type { Offset } from '@gomq/protocol'
import { type ArchivedObject, type ChainLink, chainOf, type ListedBase } from './archive-listing.js'

/** A moment of a log: before this offset, or before the first batch of this time. Empty: the end of the log. */
export interface Moment {
  readonly offset?: number | undefined
  /** Ms since 1970. */
  readonly timeMs?: number | undefined
}

/** The start of every log. A restore from here needs all objects. */
export const EMPTY_BASE: ListedBase = {
  key: '',
  bytes: 0,
  endOffset: 0 as Offset,
  timeMs: Number.NEGATIVE_INFINITY,
  batchesFrom: 0 as Offset,
}

/** Whether a log that ends at `endOffset`, with a batch of `timeMs`, has nothing from the moment on. */
export function isBefore({ endOffset, timeMs }: { endOffset: number; timeMs: number }, moment: Moment): boolean {
  return endOffset <= (moment.offset ?? endOffset) && (moment.timeMs === undefined || timeMs < moment.timeMs)
}

/**
 * The steps from a base to a moment. The last one may reach beyond the moment. A step without an object is a gap that
 * prevents the restore.
 */
export function linksTo(moment: Moment, base: ListedBase, objects: readonly ArchivedObject[]): ChainLink[] {
  const endOffset = objects.reduce((end, { to }) => Math.max(end, to), base.endOffset as number) as Offset
  const whole = objects.filter(({ isThinned }) => !isThinned)
  const links = chainOf(whole, base.batchesFrom)
  const reached = links.at(-1)?.to ?? base.batchesFrom
  if (reached < endOffset) links.push({ from: reached, to: endOffset, object: undefined })
  const isLate = ({ from }: ChainLink, i: number) =>
    from >= base.endOffset && !isBefore({ endOffset: from + 1, timeMs: links[i - 1]?.object?.lastTimeMs ?? 0 }, moment)
  const late = links.findIndex(isLate)
  return late < 0 ? links : links.slice(0, late)
}

/** The last moment up to `offset` that the listed objects can restore, with the time of its last batch. */
export function lastMoment(
  offset: number,
  bases: readonly ListedBase[],
  objects: readonly ArchivedObject[],
): { readonly endOffset: Offset; readonly timeMs: number } | undefined {
  for (const base of [EMPTY_BASE, ...bases].filter(({ endOffset }) => endOffset <= offset).reverse()) {
    const links = linksTo({ offset }, base, objects)
    const gap = links.findIndex(({ object }) => object === undefined)
    const last = gap < 0 ? links.at(-1) : links[gap - 1]
    const endOffset = Math.min(offset, last?.to ?? base.batchesFrom) as Offset
    if (endOffset >= Math.max(1, base.endOffset))
      return { endOffset, timeMs: Math.max(base.timeMs, last?.object?.lastTimeMs ?? 0) }
  }
  return undefined
}

/** The oldest base whose objects are all listed: no earlier moment can be restored. */
export function firstBase(bases: readonly ListedBase[], objects: readonly ArchivedObject[]): ListedBase | undefined {
  return [EMPTY_BASE, ...bases].find((base) =>
    linksTo({ offset: Math.max(1, base.endOffset) }, base, objects).every(({ object }) => object !== undefined),
  )
}
