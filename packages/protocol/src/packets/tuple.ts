import { type Field, refuseField } from './field.js'

/** An object as an array of its fields, in this order. Later versions may add fields at the end. */
export function tuple<T extends object>(fields: { readonly [Name in keyof T]-?: Field<T[Name]> }): Field<T> {
  const names = Object.keys(fields)
  const places = names.map((name) => `.${name}`)
  const all = Object.values(fields) as Field<unknown>[]
  const description = `[${names.join(', ')}]`
  return {
    description,
    encode: (value) => {
      const values = all.map((field, i) => field.encode(value[names[i] as keyof T]))
      while (values.at(-1) === null && all[values.length - 1]!.isAddedLater) values.pop()
      return values
    },
    decode: (values, where) => {
      if (!Array.isArray(values)) refuseField(where, description, values)
      const value: Record<string, unknown> = {}
      for (let i = 0; i < all.length; i++)
        if (i < values.length || !all[i]!.isAddedLater) value[names[i]!] = all[i]!.decode(values[i], where + places[i])
      return value as T
    },
  }
}
