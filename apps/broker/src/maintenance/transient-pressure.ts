/**
 * How much a filling disk presses on the QoS 0 messages that are stored only for groups. Both steps come before
 * publishes are refused, so that these messages stop no other work.
 *
 * - `none`: ordinary cleanings remove the finished ones.
 * - `tight`: the finished ones must leave the files now, also those at the end of the log.
 * - `short`: all must go, and new ones are not stored.
 */
export type TransientPressure = 'none' | 'tight' | 'short'

const ORDER: readonly TransientPressure[] = ['none', 'tight', 'short']

/** Whether `a` is more than `b`. */
export function pressesMore(a: TransientPressure, b: TransientPressure): boolean {
  return ORDER.indexOf(a) > ORDER.indexOf(b)
}
