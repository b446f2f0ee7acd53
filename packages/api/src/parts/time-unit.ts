import { checkTimeUnit } from '@gomq/protocol'
import type { Field } from '../field.js'

/** The fields in which a time in seconds gets only a warning, because it loses or repeats no work. */
const READ_TIMES: Partial<Record<string, readonly string[]>> = {
  countJobs: ['since', 'until'],
  listJobs: ['since', 'until'],
  setGroup: ['from'],
}

/** The times of a request that select what is read, in ms since 1970. NaN: the field has no such number. */
export function readTimesOf(operation: string, input: object): (readonly [name: string, ms: number])[] {
  return (READ_TIMES[operation] ?? []).map((name) => timeIn(name, Reflect.get(input, name)))
}

/** The field for a time or a position by which an operation removes or repeats work. It refuses a time in seconds. */
export function refusingSeconds<T>(field: Field<T>): Field<T> {
  return {
    ...field,
    parse: (value, name, nowMs) => {
      const parsed = field.parse(value, name, nowMs)
      checkTimeUnit(...timeIn(name, value))
      return parsed
    },
  }
}

function timeIn(name: string, value: unknown): readonly [name: string, ms: number] {
  // In a position, digits alone are an offset.
  const isPosition = name === 'from' || name === 'to'
  return isPosition ? [`${name}.time`, Number(Object(value).time)] : [name, Number(value)]
}
