import { type Field, refuseField } from './field.js'

/** An object as an array of its fields, in this order. Later versions may add fields at the end. */
export function tuple<T extends object>(fields: { readonly [Name in keyof T]-?: Field<T[Name]> }): Field<T> {
  const entries = Object.entries(fields) as [keyof T & string, Field<unknown>][]
  const description = `[${entries.map(([name]) => name).join(', ')}]`
  return {
    description,
    encode: (value) => {
      const values = entries.map(([name, field]) => field.encode(value[name]))
      while (values.at(-1) === null && entries[values.length - 1]![1].isAddedLater) values.pop()
      return values
    },
    decode: (values, where) => {
      if (!Array.isArray(values)) refuseField(where, description, values)
      const value: Record<string, unknown> = {}
      for (const [i, [name, field]] of entries.entries())
        if (i < values.length || !field.isAddedLater) value[name] = field.decode(values[i], `${where}.${name}`)
      return value as T
    },
  }
}
