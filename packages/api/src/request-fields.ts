import { type FieldTable, flag, oneOf } from './field.js'
import type { Operation } from './operation.js'

const EXACT = {
  answer: 'Whether integers beyond 2^53 are numbers in the answer. By default they are text, which no reader rounds.',
  request: 'Has no effect: the integers of a request are always exact.',
}

/**
 * The fields of an operation's request. `exactIntegers` is for other languages, and is not part of `input`, because the
 * admin client would round such integers.
 */
export function fieldsOf({
  method,
  input,
  jobValuesIn,
}: Pick<Operation<unknown, unknown>, 'method' | 'jobValuesIn'> & { readonly input: FieldTable }): FieldTable {
  if (jobValuesIn === undefined) return input
  return {
    ...input,
    exactIntegers: method === 'GET' ? flag(EXACT[jobValuesIn]) : oneOf([true, false], EXACT[jobValuesIn], false),
  }
}
