// Packages up to 0.7.0 reach a few internal members of each other's objects by name, and a program may mix releases.
// Programs also call `acknowledge` in place of `ack`.
import { access, acknowledge, cancel, fencePort, group, isClosed, recordOrigin, target } from './member-keys.js'

const KEYS: Record<FormerName, symbol> = {
  access,
  acknowledge,
  cancel,
  fencePort,
  group,
  isClosed,
  recordOrigin,
  target,
}

type FormerName = 'access' | 'acknowledge' | 'cancel' | 'fencePort' | 'group' | 'isClosed' | 'recordOrigin' | 'target'

/** Lets older packages read these members by name. A program may still assign fields of these names. */
export function keepFormerNames(type: { readonly prototype: object }, ...names: FormerName[]): void {
  for (const name of names) defineAssignable(type, name, (self) => Object(self)[KEYS[name]])
}

/** Defines a getter that a program can replace on an object by assigning a field of that name. */
export function defineAssignable<T>(type: { readonly prototype: T }, name: string, read: (self: T) => unknown): void {
  Object.defineProperty(type.prototype, name, {
    configurable: true,
    get() {
      return read(this)
    },
    set(value) {
      Object.defineProperty(this, name, { value, configurable: true, enumerable: true, writable: true })
    },
  })
}

/** An internal member of an object of any release; undefined if it has none. */
export function memberOf<T>(value: unknown, name: FormerName): T | undefined {
  const object = Object(value)
  return object[KEYS[name] in object ? KEYS[name] : name]
}
