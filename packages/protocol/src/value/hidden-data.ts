/** By class. Reading its source is slow. */
const usesPrivateFields = new WeakMap<object, boolean>()

/** Whether an instance seems to have data that its own enumerable fields lack, as a promise or `Headers` do. */
export function hasHiddenData(instance: object): boolean {
  const prototype: object = Object.getPrototypeOf(instance)
  // A plain object of another realm, as in Jest.
  if (Object.getPrototypeOf(prototype) === null) return false
  if (hasPrivateFields(prototype.constructor)) return true
  return Object.keys(instance).length === 0 && (Symbol.toStringTag in instance || Reflect.ownKeys(prototype).length > 1)
}

/** Whether the class of an instance gives it methods or getters, which a copy of its fields lacks. */
export function hasMethods(instance: object): boolean {
  const prototype: object = Object.getPrototypeOf(instance)
  // `Object.prototype`, also that of another realm.
  if (Object.getPrototypeOf(prototype) === null) return false
  return Reflect.ownKeys(prototype).some((name) => name !== 'constructor') || hasMethods(prototype)
}

function hasPrivateFields(type: unknown): boolean {
  if (typeof type !== 'function') return false
  if (!usesPrivateFields.has(type)) {
    const source = Function.prototype.toString.call(type)
    usesPrivateFields.set(
      type,
      /(?:^|[{;.])\s*#[\w$]+\s*(?:[=;}]|$)/m.test(source) || hasPrivateFields(Object.getPrototypeOf(type)),
    )
  }
  return usesPrivateFields.get(type)!
}
