/**
 * Makes `instanceof` true for instances of other copies of a class, too. A handler in a thread gets its message from
 * one copy of the client, and imports another. Subclasses recognise only their own instances.
 */
export function recogniseCopies(type: { readonly prototype: object }, name: string): void {
  const mark = Symbol.for(`gomq.${name}`)
  Object.defineProperty(type.prototype, mark, { value: true })
  Object.defineProperty(type, Symbol.hasInstance, {
    value(this: unknown, value: unknown): boolean {
      return this === type ? mark in Object(value) : Function.prototype[Symbol.hasInstance].call(this, value)
    },
  })
}
