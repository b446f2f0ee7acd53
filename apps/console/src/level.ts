/** How much attention something needs. */
export type Level = 'bad' | 'warn' | 'ok' | 'idle'

/** Things change between `ok` and `idle` all the time, which must not move their rows. */
const RANKS: Readonly<Record<Level, number>> = { bad: 0, warn: 1, ok: 2, idle: 2 }

/** Sorts the worst first. */
export function byLevel(a: { readonly level: Level }, b: { readonly level: Level }): number {
  return RANKS[a.level] - RANKS[b.level]
}
