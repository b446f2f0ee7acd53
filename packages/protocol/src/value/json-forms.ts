// What JSON and msgpack can tell, and a JavaScript value cannot. `parseJson` makes these objects for `packValue`.

/** A number such as `1.0`, which other languages do not take for the integer 1. */
export class WholeFloat {
  readonly value: number

  constructor(value: number) {
    this.value = value
  }

  toJSON(): number {
    return this.value
  }
}

/** An object with a name such as `"42"`. JavaScript would sort those names, and put them first. */
export class OrderedObject {
  readonly fields: ReadonlyMap<string, unknown>

  constructor(fields: ReadonlyMap<string, unknown>) {
    this.fields = fields
  }

  toJSON(): object {
    return Object.fromEntries(this.fields)
  }
}

/** Whether `packValue` writes this number as an integer. It writes all others as doubles, also the larger integers. */
export function isPackedAsInteger(value: number): boolean {
  return (value >>> 0 === value || value >> 0 === value) && !Object.is(value, -0)
}
