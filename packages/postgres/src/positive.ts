import type { Duration } from '@gomq/client'
import { millisecondsOf } from '@gomq/client/internal'
import { GomqError } from '@gomq/protocol'

/** Returns the value of an option. @throws GomqError INVALID_ARGUMENT  it is no whole number from 1 to `max` */
export function positive(name: string, given: Duration, max = 1e13): number {
  const value = name.endsWith('Ms') ? millisecondsOf<number>(name, given) : (given as number)
  if (Number.isInteger(value) && value >= 1 && value <= max) return value
  throw new GomqError('INVALID_ARGUMENT', `${name} is ${String(value)}; it must be a whole number from 1 to ${max}`)
}
