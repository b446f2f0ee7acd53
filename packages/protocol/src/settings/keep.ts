import { GROUP_DELAY_MS_MAX } from '../limits.js'
import { checkFields, checkWhole } from './setting-checks.js'

/** Most ended jobs that a limit can name. The broker has capacity for this many jobs in all. */
export const KEEP_COUNT_MAX = 1_000_000

/** How many ended jobs stay, and for how long. The first to end go first, but not within a second of their end. */
export interface KeepLimit {
  /** 0 to 1,000,000. */
  readonly count?: number | undefined
  /** Milliseconds after the end, from 0 up to 366 days. */
  readonly ms?: number | undefined
}

/** Which ended jobs a queue or a group keeps. It never removes an open job. */
export interface KeepSettings {
  /** For jobs that are done or cancelled. A queue keeps them for a day by default, and 100,000 at most. */
  readonly done?: KeepLimit | undefined
  /** For dead jobs, and the dead letters of plain messages. By default they stay until somebody acts. */
  readonly dead?: KeepLimit | undefined
}

/** The limits of a queue for jobs that are done or cancelled, as far as it names none. */
export const QUEUE_KEEPS_DONE: KeepLimit = { count: 100_000, ms: 86_400_000 }

/** @throws GomqError INVALID_ARGUMENT */
export function validateKeep(keep: KeepSettings): void {
  checkFields('keep', keep, ['done', 'dead'], '{ done: { count: 1000 }, dead: { ms: 604_800_000 } }')
  for (const [end, limit] of Object.entries(keep) as [string, KeepLimit | undefined][]) {
    if (limit == null) continue
    checkFields(`keep.${end}`, limit, ['count', 'ms'], '{ count: 1000, ms: 3_600_000 }')
    if (limit.count != null) checkWhole(`keep.${end}.count`, limit.count, 0, KEEP_COUNT_MAX)
    if (limit.ms != null) checkWhole(`keep.${end}.ms`, limit.ms, 0, GROUP_DELAY_MS_MAX, ', which is 366 days')
  }
}

/** The limits of a queue after a change. Each limit that `given` leaves out stays as in `known`, or has its default. */
export function queueKeep(given: KeepSettings, known: KeepSettings = {}): KeepSettings {
  const [defaults, before] = [keepField({ done: QUEUE_KEEPS_DONE }), keepField(known)]
  return fromKeepField(keepField(given).map((limit, i) => limit ?? before[i] ?? defaults[i])) as KeepSettings
}

/** The limits on the wire and on disk: count and time for done, and for dead; nil for none. Empty: no limits. */
export function keepField(keep: KeepSettings | false): (number | null)[] {
  return keep === false ? [] : [keep.done, keep.dead].flatMap((limit) => [limit?.count ?? null, limit?.ms ?? null])
}

/** The reverse of {@link keepField}. The values are not checked. */
export function fromKeepField(values: readonly unknown[]): KeepSettings | false {
  if (values.length === 0) return false
  const [done, dead] = [values.slice(0, 2), values.slice(2)].map(
    ([count, ms]) => (count ?? ms) != null && { ...(count != null && { count }), ...(ms != null && { ms }) },
  )
  return { ...(done && { done }), ...(dead && { dead }) } as KeepSettings
}
