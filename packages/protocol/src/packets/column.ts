import { BATCH_RECORDS_MAX, TOPIC_BYTES_MAX } from '../limits.js'
import { type Field, integer, list, refuseField, text } from './field.js'

/**
 * A value for each record of a batch. Each distinct value is listed once.
 *
 *     a b a a  ->  [['a', 'b'], [0, 1, 0, 0]]
 *     a a a a  ->  [['a'], []]
 */
export type Column<T> = readonly [values: readonly T[], indexes: readonly number[]]

/** @param all  not empty */
export function columnOf<T>(all: readonly T[]): Column<T> {
  if (all.every((value) => value === all[0])) return [[all[0]!], []]
  const known = new Map<T, number>()
  const indexes = all.map((value) => known.get(value) ?? known.set(value, known.size).size - 1)
  return [[...known.keys()], indexes]
}

/** The value of the record at `index`. A record without an index has the first value. */
export function valueAt<T>(column: Column<T>, index: number): T {
  return column[0][column[1][index] ?? 0]!
}

/** A {@link Column} in a packet. */
export function columnField<T extends string | number>(field: Field<T>): Field<Column<T>> {
  const description = '[distinct values, for each record the index of its value; missing indexes are 0]'
  const [valuesField, placesField] = [
    list(field, BATCH_RECORDS_MAX),
    list(integer(0, BATCH_RECORDS_MAX), BATCH_RECORDS_MAX),
  ]
  return {
    description,
    encode: (column) => column,
    decode: (given, where) => {
      if (!Array.isArray(given)) refuseField(where, description, given)
      const [values, indexes] = [valuesField.decode(given[0], where), placesField.decode(given[1], where)]
      if (values.length === 0 || indexes.some((place) => place >= values.length)) refuseField(where, description, given)
      return [values, indexes]
    },
  }
}

/** The long topics of jobs in a packet. */
export const topicsField: Field<Column<string>> = columnField(text(TOPIC_BYTES_MAX))
