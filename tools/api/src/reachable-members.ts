import {
  type Checker,
  type Symbol as Declared,
  SignatureKind,
  SymbolFlags,
  type Type,
  TypeFlags,
} from 'typescript/unstable/sync'
import { isForeign, isOurs, nameOf, partsOf, plainName } from './type-facts.js'

/**
 * The members that a program can reach from the exports of some modules, through properties, parameters, results and
 * type arguments. A type without a name is called after its place, such as `Log.stats()`.
 */
export class ReachableMembers {
  /** Such as `Engine.start`. */
  readonly names: Set<string> = new Set()
  readonly #checker: Checker
  readonly #oldNames: ReadonlyMap<string, string>
  readonly #typeNames = new Set<string>()
  readonly #typeNamesByPlace = new Map<string, Set<string>>()
  readonly #seen = new Set<string>()
  readonly #trail = new Set<number>()

  /** @param oldNames  the names under which renamed types are listed */
  constructor(checker: Checker, modules: readonly Declared[], oldNames: ReadonlyMap<string, string> = new Map()) {
    this.#checker = checker
    this.#oldNames = oldNames
    for (const module of modules)
      for (const exported of checker.getExportsOfModule(module)) {
        const symbol = exported.flags & SymbolFlags.Alias ? checker.getAliasedSymbol(exported) : exported
        if (symbol.flags & SymbolFlags.Type) this.#visit(exported.name, checker.getDeclaredTypeOfSymbol(symbol))
        if (symbol.flags & SymbolFlags.Value && !this.#isUnobtainable(module, exported))
          this.#visit(exported.name, checker.getTypeOfSymbol(symbol))
      }
  }

  /** The old names of types, by their new ones. A renamed type has the place and the members of one that is gone. */
  renamesSince(released: ReachableMembers): Map<string, string> {
    const oldNames = new Map(this.#oldNames)
    for (const [place, names] of this.#typeNamesByPlace)
      for (const name of names) {
        if (released.#typeNames.has(name) || oldNames.has(name)) continue
        const gone = [...(released.#typeNamesByPlace.get(place) ?? [])].filter((old) => !names.has(old))
        // Another package may still have a type of the old name.
        const match = gone.find((old) =>
          released.#membersOf(old).every((member) => this.names.has(name + member) || this.names.has(old + member)),
        )
        if (match !== undefined) oldNames.set(name, match)
      }
    return oldNames
  }

  /**
   * Whether the engine exports this class or function only as a type, so that no program can call it. Other packages
   * describe the shapes of HTTP with such exports.
   */
  #isUnobtainable(module: Declared, { name }: Declared): boolean {
    if (!module.name.includes('/engine/dist/')) return false
    return this.#checker.getPropertyOfType(this.#checker.getTypeOfSymbol(module)!, name) === undefined
  }

  #visit(place: string, type: Type | undefined): void {
    if (type === undefined || !(type.flags & (TypeFlags.StructuredType | TypeFlags.Instantiable))) return
    const name = nameOf(type)
    if (name !== undefined) {
      this.#typeNames.add(name)
      this.#typeNamesByPlace.set(place, (this.#typeNamesByPlace.get(place) ?? new Set<string>()).add(name))
    }
    if (this.#trail.has(type.id)) return
    const isNamed = name !== undefined
    // Only a type without a name could lead to ever longer places.
    if (!isNamed) this.#trail.add(type.id)
    if (type.isTypeReference())
      for (const each of this.#checker.getTypeArguments(type))
        if (each !== type && !(each.flags & TypeFlags.TypeParameter)) this.#visit(place, each)
    // All instances of a generic class have the same members.
    this.#visitParts(
      isNamed ? (this.#oldNames.get(name) ?? name) : place,
      type.isTypeReference() ? type.getTarget() : type,
    )
    this.#trail.delete(type.id)
  }

  #visitParts(owner: string, type: Type): void {
    const key = `${owner} ${type.id}`
    if (this.#seen.has(key)) return
    this.#seen.add(key)
    if (type.isUnionType() || type.isIntersectionType()) for (const part of partsOf(type)) this.#visit(owner, part)
    else if (!type.isObjectType()) this.#visit(owner, this.#checker.getBaseConstraintOfType(type))
    else if (!isForeign(type)) this.#visitObject(owner, type)
  }

  #visitObject(owner: string, type: Type): void {
    const checker = this.#checker
    const members = checker
      .getPropertiesOfType(type)
      .filter((each) => isOurs(each) && !/#private$|^prototype$/.test(each.name))
    for (const [at, memberType] of this.#typesOf(members).entries()) {
      const name = `${owner}.${plainName(members[at]!)}`
      this.names.add(name)
      this.#visit(name, memberType)
    }
    for (const { valueType } of checker.getIndexInfosOfType(type)) this.#visit(`${owner}[]`, valueType)
    for (const kind of [SignatureKind.Call, SignatureKind.Construct])
      for (const signature of checker.getSignaturesOfType(type, kind)) {
        for (const [at, each] of this.#typesOf(signature.getParameters()).entries())
          this.#visit(`${owner}(${at})`, each)
        this.#visit(`${owner}()`, checker.getReturnTypeOfSignature(signature))
      }
  }

  #typesOf(symbols: readonly Declared[]): readonly (Type | undefined)[] {
    return symbols.length === 0 ? [] : this.#checker.getTypeOfSymbol(symbols)
  }

  #membersOf(typeName: string): string[] {
    return [...this.names].filter((name) => name.startsWith(`${typeName}.`)).map((name) => name.slice(typeName.length))
  }
}
