import { type FieldTable, flag, oneOf } from './field.js'
import type { Operation } from './operation.js'

const EXACT =
  'Whether integers beyond 2^53 stay exact: as 64-bit integers in the request, and as numbers in the answer.'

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
  return { ...input, exactIntegers: method === 'GET' ? flag(EXACT) : oneOf([true, false], EXACT, false) }
}
