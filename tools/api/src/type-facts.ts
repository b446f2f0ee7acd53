import { type Symbol as Declared, SymbolFlags, type Type, type UnionOrIntersectionType } from 'typescript/unstable/sync'

/** The name of a class, interface or alias that GoMQ declares. */
export function nameOf(type: Type): string | undefined {
  const symbol = type.getAliasSymbol() ?? type.getSymbol()
  const isNamed =
    symbol !== undefined && symbol.flags & (SymbolFlags.Class | SymbolFlags.Interface | SymbolFlags.TypeAlias)
  // A bundle of declarations tells equal names apart as `Message$1`.
  return isNamed && isOurs(symbol) ? symbol.name.replace(/\$\d+$/, '') : undefined
}

/** Whether the type is a tuple, or a class or interface of the language or of a library. */
export function isForeign(type: Type): boolean {
  const symbol = type.getSymbol()
  if (symbol === undefined) return type.isTypeReference()
  const isNominal = (symbol.flags & (SymbolFlags.Class | SymbolFlags.Interface)) !== 0
  return isNominal && !isOurs(symbol)
}

/** Whether GoMQ declares it, and not the language or a library. */
export function isOurs({ declarations }: Declared): boolean {
  return !/node_modules\/(?!@gomq\/|gomq\/)|^bundled:/.test(declarations[0]?.path ?? '')
}

const parts = new WeakMap<Type, readonly Type[]>()

/** Remembers the answer, because each question to the compiler is a call to another process. */
export function partsOf(type: UnionOrIntersectionType): readonly Type[] {
  if (!parts.has(type)) parts.set(type, type.getTypes())
  return parts.get(type)!
}

/** The compiler numbers the names of private fields and of symbols: `__#12@#private`, `__@iterator@34`. */
export function plainName({ name }: Declared): string {
  return name.replace(/^__#\d+@|@\d+$/g, '')
}
