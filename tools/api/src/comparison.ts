import { existsSync, readFileSync } from 'node:fs'
import {
  type Checker,
  type Symbol as Declared,
  type Signature,
  SignatureKind,
  SymbolFlags,
  type Type,
  TypeFlags,
} from 'typescript/unstable/sync'
import { isForeign, nameOf, partsOf, plainName } from './type-facts.js'

/** The problem of a lost member that a release declared, but marked as internal. */
export const INTERNAL_IS_GONE = 'was published as internal, and is gone'

/** Who makes a value: the library, so that a program reads it, or the program, which passes or implements it. */
type Maker = 'library' | 'program'

const other = (maker: Maker): Maker => (maker === 'library' ? 'program' : 'library')
const PRIMITIVES = [TypeFlags.StringLike, TypeFlags.NumberLike, TypeFlags.BigIntLike, TypeFlags.BooleanLike]
const NOTHING = TypeFlags.Undefined | TypeFlags.Void

interface Member {
  readonly type: Type
  readonly isOptional: boolean
  readonly symbol: Declared
}

/** Something that a program of a release may rely on, and that is no longer true. */
export interface Break {
  /** The declaration, such as `Engine.putPolicy`. */
  readonly name: string
  readonly problem: string
  /** The declarations that lead to it, beginning with an export. */
  readonly via: readonly string[]
}

/**
 * Compares the declared types of a release with today's, member by member. The compiler's own assignability cannot do
 * this: to it, two copies of a class with private fields or of a branded number have nothing in common, and it lets
 * methods narrow their parameters.
 *
 * A union that the library returns may gain alternatives of a kind that it had, such as a new error code. Members
 * that the release marked as internal or unstable may change their types.
 */
export class Comparison {
  readonly breaks: Break[] = []
  readonly #checker: Checker
  readonly #isLeftOut: (name: string) => boolean
  readonly #trail: string[] = []
  readonly #seen = new Set<string>()
  readonly #members: Map<number, Map<string, Member>>
  /** A trial only chooses among overloads or alternatives, so it does not look into named types. */
  readonly #isTrial: boolean

  /** @param isLeftOut  whether a declaration is not compared, nor what only it leads to */
  constructor(checker: Checker, isLeftOut: (name: string) => boolean, parent?: Comparison) {
    this.#checker = checker
    this.#isLeftOut = isLeftOut
    this.#members = parent === undefined ? new Map() : parent.#members
    this.#isTrial = parent !== undefined
  }

  /** Compares the module of an entry point with today's, if there is one. */
  compareModules(entry: string, released: Declared, today: Declared | undefined): void {
    if (today === undefined) return this.#report(entry, 'is gone')
    const checker = this.#checker
    const [olds, news] = [this.#typeOf(released), this.#typeOf(today)]
    for (const { name } of checker.getExportsOfModule(released)) {
      // A class that is exported with `export type` is no property of its module.
      const [was, is] = [checker.getPropertyOfType(olds, name), checker.getPropertyOfType(news, name)]
      if (was === undefined) continue
      if (is === undefined) this.#report(name, `is no longer exported by ${entry}`)
      else this.#compare(name, this.#typeOf(was), this.#typeOf(is), 'library')
    }
    const resolved = (symbol: Declared) =>
      symbol.flags & SymbolFlags.Alias ? checker.getAliasedSymbol(symbol) : symbol
    const exports = checker.getExportsOfModule(today)
    for (const exported of checker.getExportsOfModule(released)) {
      const { name } = exported
      const found = exports.find((each) => each.name === name)
      const [was, is] = [resolved(exported), found && resolved(found)]
      if (!(was.flags & SymbolFlags.Type)) continue
      if (is === undefined || !(is.flags & SymbolFlags.Type)) {
        this.#report(name, `is no longer exported by ${entry}`)
        continue
      }
      const [wasType, isType] = [checker.getDeclaredTypeOfSymbol(was), checker.getDeclaredTypeOfSymbol(is)]
      // If a function or class uses the type, that has shown who makes it: options may become optional, results not.
      if (!this.#seen.has(`${wasType.id} ${isType.id} program`)) this.#compare(name, wasType, isType, 'library')
      // A program may name each alternative of an exported union.
      for (const each of wasType.isUnionType() ? alternativesOf(wasType) : [])
        if (this.#counterpart(each, alternativesOf(isType), 'program') === undefined)
          this.#report(name, `no longer includes ${this.#text(each)}`)
    }
  }

  #compare(place: string, was: Type, is: Type, maker: Maker): void {
    if (was.id === is.id || was.flags & TypeFlags.Any || is.flags & TypeFlags.Any) return
    if ((maker === 'library' ? was : is).flags & TypeFlags.Unknown) return
    if (maker === 'library' && was.flags & TypeFlags.Void) return
    if (maker === 'program' && is.flags & TypeFlags.Void) return
    if (this.#isLeftOut(place)) return
    this.#trail.push(place)
    const [olds, news] = [alternativesOf(this.#boundOf(was)), alternativesOf(this.#boundOf(is))]
    for (const made of maker === 'library' ? news : olds) {
      const taken = this.#counterpart(made, maker === 'library' ? olds : news, maker)
      if (taken !== undefined) {
        if (maker === 'library') this.#compareAlike(place, taken, made, maker)
        else this.#compareAlike(place, made, taken, maker)
      } else if (maker === 'program') this.#report(place, `no longer takes ${this.#text(made)}`)
      else if (!olds.some((each) => this.#isSibling(each, made)))
        this.#report(place, `was ${this.#text(was)}, and is ${this.#text(is)}`)
    }
    this.#trail.pop()
  }

  /** Compares two types that are not unions, and that {@link #counterpart} has paired. */
  #compareAlike(place: string, was: Type, is: Type, maker: Maker): void {
    if (was.id === is.id || !isObject(was) || !isObject(is)) return
    const checker = this.#checker
    const name = nameOf(was)
    if (this.#isTrial && place !== '' && name !== undefined && name === nameOf(is)) return
    if (isForeign(was) || isForeign(is)) {
      const [olds, news] = [was, is].map((type) => (type.isTypeReference() ? checker.getTypeArguments(type) : []))
      for (const [at, each] of olds!.entries()) if (news![at]) this.#compare(place, each, news![at], maker)
      return
    }
    const key = `${was.id} ${is.id} ${maker}`
    if (this.#seen.has(key)) return
    this.#seen.add(key)
    // A program cannot make an instance of a class with private fields: it passes on one that it got.
    const isOpaque = [...this.#membersOf(was).keys()].some((member) => member.endsWith('#private'))
    this.#compareMembers(name ?? place, was, is, isOpaque ? 'library' : maker)
    for (const kind of [SignatureKind.Call, SignatureKind.Construct]) {
      const [olds, news] = [checker.getSignaturesOfType(was, kind), checker.getSignaturesOfType(is, kind)]
      const callee = kind === SignatureKind.Construct ? `new ${name ?? place}` : (name ?? place)
      if (!this.#isLeftOut(callee)) for (const signature of olds) this.#compareOverloads(callee, signature, news, maker)
    }
  }

  #compareMembers(owner: string, was: Type, is: Type, maker: Maker): void {
    const [olds, news] = [this.#membersOf(was), this.#membersOf(is)]
    for (const [name, member] of olds) {
      if (name.endsWith('#private') || name === 'prototype') continue
      const today = news.get(name)
      if (today?.type.id !== member.type.id && this.#isInternal(member)) {
        if (today === undefined) this.#report(`${owner}.${name}`, INTERNAL_IS_GONE)
      } else if (today === undefined) this.#report(`${owner}.${name}`, 'is gone')
      else if (maker === 'program' && member.isOptional && !today.isOptional)
        this.#report(`${owner}.${name}`, 'is required now')
      else this.#compare(`${owner}.${name}`, member.type, today.type, maker)
    }
    for (const [name, member] of maker === 'program' ? news : [])
      if (!olds.has(name) && !member.isOptional)
        this.#report(`${owner}.${name}`, 'is new and required, in a type that programs pass or implement')
    const indexes = this.#checker.getIndexInfosOfType(is)
    for (const { keyType, valueType } of this.#checker.getIndexInfosOfType(was)) {
      const today = indexes.find((each) => each.keyType.id === keyType.id)
      if (today === undefined) this.#report(owner, `has no index of ${this.#text(keyType)} any more`)
      else this.#compare(`${owner}[]`, valueType, today.valueType, maker)
    }
  }

  /** Compares a signature with the one of today's overloads that fits it best. */
  #compareOverloads(place: string, was: Signature, overloads: readonly Signature[], maker: Maker): void {
    const is = this.#best(overloads, (trial, each) => trial.#compareSignatures(place, was, each, maker))
    if (is === undefined) this.#report(place, 'can no longer be called')
    else this.#compareSignatures(place, was, is, maker)
  }

  #compareSignatures(place: string, was: Signature, is: Signature, maker: Maker): void {
    const [olds, news] = [this.#parametersOf(was), this.#parametersOf(is)]
    const [passed, taken] = maker === 'library' ? [olds, news] : [news, olds]
    for (const [at, parameter] of taken.entries())
      if (parameter.isRequired && !passed[at]?.isRequired && (maker === 'library' || passed[at] === undefined))
        this.#report(`${place}(${parameter.name})`, maker === 'library' ? 'is required now' : 'is no longer passed')
    for (const [at, { name, type }] of olds.entries())
      if (news[at] !== undefined) this.#compare(`${place}(${name})`, type, news[at].type, other(maker))
      else if (maker === 'library') this.#report(`${place}(${name})`, 'is gone')
    const [wasResult, isResult] = [was, is].map((each) => this.#checker.getReturnTypeOfSignature(each)!)
    this.#compare(`${place}()`, wasResult!, isResult!, maker)
  }

  /** Finds the alternative that takes a value of the type `made`. Objects are paired by name, or else by their tags. */
  #counterpart(made: Type, alternatives: readonly Type[], maker: Maker): Type | undefined {
    if (alternatives.includes(made)) return made
    if (!isObject(made)) return alternatives.find((each) => this.#takesPlain(each, made))
    const objects = alternatives.filter((each) => isObject(each) && this.#mayTakeObject(each, made))
    const name = nameOf(made)
    const namesakes = objects.filter((each) => name !== undefined && nameOf(each) === name)
    return this.#best(namesakes.length > 0 ? namesakes : objects, (trial, each) =>
      maker === 'library' ? trial.#compareAlike('', each, made, maker) : trial.#compareAlike('', made, each, maker),
    )
  }

  #takesPlain(taken: Type, made: Type): boolean {
    if (made.isLiteralType() && taken.isLiteralType()) return made.value === taken.value
    if (made.flags & NOTHING && taken.flags & NOTHING) return true
    if (made.flags & TypeFlags.TypeParameter && taken.flags & TypeFlags.TypeParameter) return true
    return this.#checker.isTypeAssignableTo(made, taken) || this.#text(made) === this.#text(taken)
  }

  #mayTakeObject(taken: Type, made: Type): boolean {
    if (isForeign(taken) && isForeign(made)) {
      const [takenName, madeName] = [taken.getSymbol()?.name, made.getSymbol()?.name]
      const isWider =
        takenName === `Readonly${madeName}` || (takenName === 'Iterable' && /Array|Set|Gen/.test(madeName!))
      return takenName === madeName || isWider || this.#checker.isTypeAssignableTo(made, taken)
    }
    if (isForeign(taken) !== isForeign(made)) return this.#checker.isTypeAssignableTo(made, taken)
    const members = this.#membersOf(made)
    return [...this.#membersOf(taken)].every(([name, member]) => {
      if (!['kind', 'type'].includes(name) || !members.has(name)) return true
      const [takenTag, madeTag] = [member.type, members.get(name)!.type]
      return !takenTag.isLiteralType() || !madeTag.isLiteralType() || takenTag.value === madeTag.value
    })
  }

  /** Whether `made` is one more of what `known` is: another literal of its kind, or an object with another tag. */
  #isSibling(known: Type, made: Type): boolean {
    if (isObject(known)) return isObject(made) && !isForeign(known) && !isForeign(made)
    return made.isLiteralType() && PRIMITIVES.some((kind) => known.flags & kind && made.flags & kind)
  }

  /** The candidate with the fewest breaks. */
  #best<T>(candidates: readonly T[], compare: (trial: Comparison, candidate: T) => void): T | undefined {
    if (candidates.length < 2) return candidates[0]
    const counts = candidates.map((candidate) => {
      const trial = new Comparison(this.#checker, this.#isLeftOut, this)
      compare(trial, candidate)
      return trial.breaks.length
    })
    return candidates[counts.indexOf(Math.min(...counts))]
  }

  #parametersOf(signature: Signature): { name: string; type: Type; isRequired: boolean }[] {
    const parameters = signature.getParameters()
    return parameters.flatMap((parameter, at) => {
      const type = this.#typeOf(parameter)
      const isRest = signature.hasRestParameter && at === parameters.length - 1
      const types = isRest && type.isTypeReference() ? this.#checker.getTypeArguments(type) : [type]
      return types.map((each) => ({
        name: parameter.name,
        type: each,
        isRequired: isRest
          ? this.#checker.isTupleType(type) && !alternativesOf(each).some(({ flags }) => flags & NOTHING)
          : !(parameter.valueDeclaration?.resolve() as { questionToken?: unknown })?.questionToken,
      }))
    })
  }

  #membersOf(type: Type): Map<string, Member> {
    const known = this.#members.get(type.id)
    if (known !== undefined) return known
    const symbols = this.#checker.getPropertiesOfType(type)
    const types = symbols.length === 0 ? [] : this.#checker.getTypeOfSymbol(symbols)
    const members = new Map(
      symbols.map((symbol, at) => [
        plainName(symbol),
        { symbol, type: types[at]!, isOptional: (symbol.flags & SymbolFlags.Optional) !== 0 },
      ]),
    )
    this.#members.set(type.id, members)
    return members
  }

  #isInternal({ symbol }: Member): boolean {
    if (this.#isTrial || !mentionsInternal(symbol.declarations[0]?.path)) return false
    return this.#checker.getJsDocTagsOfSymbol(symbol).some(({ name }) => name === 'internal' || name === 'unstable')
  }

  /** A generic type, such as `T` or `Events[E]`, stands for its constraint. */
  #boundOf(type: Type): Type {
    return type.flags & (TypeFlags.TypeParameter | TypeFlags.IndexedAccess)
      ? (this.#checker.getBaseConstraintOfType(type) ?? type)
      : type
  }

  #typeOf(symbol: Declared): Type {
    return this.#checker.getTypeOfSymbol(symbol)!
  }

  #text(type: Type): string {
    return this.#checker.typeToString(type)
  }

  #report(name: string, problem: string): void {
    if (this.#isLeftOut(name) || this.breaks.some((each) => each.name === name)) return
    this.breaks.push({ name, problem, via: this.#trail.filter((place) => !name.startsWith(place)) })
  }
}

const internalByPath = new Map<string, boolean>()

/** Spares most questions to the compiler about tags. */
function mentionsInternal(path: string | undefined): boolean {
  if (path === undefined) return false
  if (!internalByPath.has(path))
    internalByPath.set(path, existsSync(path) && /@(internal|unstable)/.test(readFileSync(path, 'utf8')))
  return internalByPath.get(path)!
}

function alternativesOf(type: Type): readonly Type[] {
  if (!type.isUnionType()) return [type]
  // No value has a type such as `Listener & void`.
  return partsOf(type).filter(
    (each) => !each.isIntersectionType() || !partsOf(each).some(({ flags }) => flags & NOTHING),
  )
}

function isObject(type: Type): boolean {
  return type.isIntersectionType() ? partsOf(type).every(isObject) : type.isObjectType()
}
