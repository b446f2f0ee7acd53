import { editDistance, GomqError, shown, utf8Bytes } from '@gomq/protocol'
import { FOREIGN_OPTIONS } from './foreign-options.js'
import { type WithoutTemporal, withoutTemporal } from './temporal.js'
import { warnedNames } from './warned-names.js'

/** What an option accepts. An option that is undefined or null counts as left out and is not checked. */
export interface OptionRule {
  /** The end of the error message, after "expected". */
  readonly expected: string
  accepts(value: unknown): boolean
  /** Rules of the inner options, if the option is an object. */
  readonly rules?: OptionRules
  /** Whether error messages must not contain the value. */
  readonly isSecret?: boolean
}

/** Rules by option names. */
export type OptionRules = { readonly [name: string]: OptionRule }

/** A rule for every option of an interface. */
export type RulesOf<Options> = { readonly [Name in keyof Options]-?: OptionRule }

/** The option names of all calls, each with the calls that take it. */
const callsByName = new Map<string, string[]>()
const callByRules = new WeakMap<OptionRules, string>()

/**
 * Registers the option names, and returns the rules without a prototype, as {@link checkOptions} needs them.
 *
 * @param call    names the call in errors; none for the fields of one option
 * @param others  options of other calls that this call obeys or refuses by itself
 */
export function optionRules<Options>(
  rules: RulesOf<Options>,
  call?: string,
  others: readonly string[] = [],
): RulesOf<Options> & OptionRules {
  for (const name in rules) callsByName.set(name, [...(callsByName.get(name) ?? []), ...(call ? [call] : [])])
  const all = Object.assign(Object.create(null), Object.fromEntries(others.map((name) => [name, unchecked])), rules)
  if (call !== undefined) callByRules.set(all, call)
  return all
}

/**
 * Checks the options that a program gave, and returns them {@link withoutTemporal}. Reads only the known names from an
 * instance of a class.
 *
 * @param where  name of the surrounding option with a dot, such as `prefetch.`
 * @throws GomqError INVALID_ARGUMENT  an option is unknown, belongs to another call, or has an invalid value
 */
export function checkOptions<Options>(options: Options, rules: OptionRules, where = ''): WithoutTemporal<Options> {
  const read = withoutTemporal(optionsObject(options, where))
  const given = read as Record<string, unknown>
  const prototype: unknown = Object.getPrototypeOf(options)
  // A plain object may come from another realm, as it does in Jest.
  const isPlain = prototype === Object.prototype || prototype === null || Object.getPrototypeOf(prototype) === null
  for (const name in isPlain ? given : rules) {
    const value = given[name]
    if (value !== undefined && value !== null)
      checkOption(where, name, value, rules[name] ?? refuseName(where, name, rules))
  }
  return read
}

/** Returns the argument. @throws GomqError INVALID_ARGUMENT  it is not an object */
export function optionsObject<Options>(options: Options, where = ''): Options {
  return isRecord(options)
    ? options
    : refuse(where.slice(0, -1) || 'the last argument', options, 'an object of options')
}

/** Whether a value is an object with named fields. To copy the fields of text, lists or bytes can take seconds. */
export function isRecord(value: unknown): boolean {
  return typeof value === 'object' && value !== null && !Array.isArray(value) && !ArrayBuffer.isView(value)
}

/** The items of an iterable argument. @throws GomqError INVALID_ARGUMENT  it is not iterable, or is bytes */
export function listOf<T>(name: string, items: Iterable<T>, expected: string): T[] {
  if (typeof items !== 'object' || items === null || items instanceof Uint8Array || !(Symbol.iterator in items))
    refuse(name, items, expected)
  return [...items]
}

/** Like `Number`, but NaN for what cannot be converted. */
export function numberOf(value: unknown): number {
  try {
    return ArrayBuffer.isView(value) ? Number.NaN : Number(value)
  } catch {
    return Number.NaN
  }
}

function checkOption(where: string, name: string, value: unknown, rule: OptionRule): void {
  if (rule.rules !== undefined) checkOptions(value, rule.rules, `${where}${name}.`)
  if (rule.accepts(value)) return
  if (!rule.isSecret) refuse(where + name, value, rule.expected)
  throw new GomqError('INVALID_ARGUMENT', `${where}${name} is not valid; expected ${rule.expected}`)
}

/** Refuses an option that the rules lack, and says where it belongs or what to write in its place. */
function refuseName(where: string, name: string, rules: OptionRules): never {
  const call = where.slice(0, -1) || (callByRules.get(rules) ?? 'this call')
  const known = Object.keys(rules)
  const outer = known.find((each) => rules[each]!.rules?.[name] !== undefined)
  const calls = callsByName.get(name)?.toSorted().join(', ')
  const advice =
    (outer && `write ${outer}: { ${name} }`) ||
    (calls && `it is an option of ${calls}`) ||
    suggestionFor(name, known, where) ||
    FOREIGN_OPTIONS.get(name) ||
    (known.length > 0 ? `it has ${known.join(', ')}` : 'leave it out')
  throw new GomqError('INVALID_ARGUMENT', `${call} has no option ${shown(name)}; ${advice}`)
}

/** Refuses `names` among the options of a call, with advice of its own. @throws GomqError INVALID_ARGUMENT */
export function refuseNames(call: string, options: object, names: readonly string[], advice: string): void {
  const name = names.find((each) => Reflect.get(options, each) != null)
  if (name !== undefined) throw new GomqError('INVALID_ARGUMENT', `${call} has no option ${shown(name)}; ${advice}`)
}

/** The filters that say whose data it is. */
const OWNER_FILTERS: readonly string[] = ['tenant', 'key']

/**
 * Refuses the filters that are present and have no value. A variable that is not set must not change everything, or
 * show the data of others. A read takes its other filters as optional.
 *
 * @throws GomqError INVALID_ARGUMENT
 */
export function refuseEmptyFilters(use: 'read' | 'change', filter: object, names: readonly string[]): void {
  for (const name of names) {
    const value: unknown = Reflect.get(filter, name)
    const isMissing = value == null && name in filter && (use === 'change' || OWNER_FILTERS.includes(name))
    if (isMissing || (name === 'states' && Array.isArray(value) && value.length === 0))
      throw new GomqError(
        'INVALID_ARGUMENT',
        `the filter ${name} is ${value == null ? value : 'empty'}; give it a value, or leave the field out to select regardless of ${name}`,
      )
  }
}

/**
 * Refuses the names of options that are not `known`.
 *
 * @param call      names the call in the error
 * @param adviceOn  what to write in place of a name; by default the most similar one
 * @throws GomqError INVALID_ARGUMENT
 */
export function refuseOthers(
  names: readonly string[],
  known: readonly string[],
  call?: string,
  adviceOn?: (name: string, call?: string) => string | undefined,
): void {
  const unknown = names.find((name) => !known.includes(name))
  if (unknown === undefined) return
  const problem = call
    ? `${call} has no option ${shown(unknown)}`
    : `there is no option ${describe(unknown).slice(1, -1)}`
  const advice =
    adviceOn?.(unknown, call) ?? suggestionFor(unknown, known) ?? `${call ? 'it has' : 'there are'} ${known.join(', ')}`
  throw new GomqError('INVALID_ARGUMENT', `${problem}; ${advice}`)
}

function suggestionFor(name: string, known: readonly string[], where = ''): string | undefined {
  const meant = closest(name, known)
  return meant && `did you mean ${where}${meant}?`
}

/** Throws INVALID_ARGUMENT with the name, its value and what is expected. */
export function refuse(name: string, value: unknown, expected: string): never {
  throw new GomqError('INVALID_ARGUMENT', `${name} is ${describe(value)}; expected ${expected}`)
}

/** Accepts these values. */
export function oneOf(...values: readonly unknown[]): OptionRule {
  const words = values.map((value) => (typeof value === 'string' ? `'${value}'` : String(value)))
  const expected = `${words.slice(0, -1).join(', ')} or ${words.at(-1)}`
  return { expected, accepts: (value) => values.includes(value) }
}

/** Accepts integers from `min` to `max`. */
export function integer(min: number, max: number): OptionRule {
  return {
    expected: `an integer from ${min} to ${max}`,
    accepts: (value) => Number.isSafeInteger(value) && (value as number) >= min && (value as number) <= max,
  }
}

/** Accepts text of at most `bytesMax` bytes in UTF-8. */
export function text(bytesMax: number): OptionRule {
  return {
    expected: `text of at most ${bytesMax} bytes that is valid Unicode`,
    accepts: (value) => typeof value === 'string' && value.isWellFormed() && utf8Bytes(value) <= bytesMax,
  }
}

/** Accepts an object with options of its own. */
export function group<Options>(rules: RulesOf<Options>): OptionRule {
  return { expected: 'an object', accepts: () => true, rules: optionRules(rules) }
}

/** Accepts true and false, and 1 and 0, which command lines give. */
export const flag: OptionRule = oneOf(true, false, 1, 0)

/** Accepts everything: the value is checked where it is used. */
export const unchecked: OptionRule = { expected: 'anything', accepts: () => true }

/** Accepts bytes, and text that is valid Unicode. */
export const textOrBytes: OptionRule = {
  expected: 'text that is valid Unicode, or a Uint8Array',
  accepts: (value) => (typeof value === 'string' ? value.isWellFormed() : value instanceof Uint8Array),
}

/** Accepts milliseconds above 0 and Infinity. */
export const duration: OptionRule = {
  expected: 'milliseconds above 0, or Infinity',
  accepts: (value) => typeof value === 'number' && value > 0,
}

/** Accepts a Date, and milliseconds since 1970. */
export const time: OptionRule = {
  expected: 'milliseconds since 1970 or a Date',
  accepts: (value) => Number.isSafeInteger(numberOf(value)) && numberOf(value) >= 0,
}

/** Accepts an AbortSignal, also one of another library. */
export const abortSignal: OptionRule = {
  expected: 'an AbortSignal',
  accepts: (value) => {
    const { aborted, addEventListener } = value as Partial<AbortSignal>
    return typeof aborted === 'boolean' && typeof addEventListener === 'function'
  },
}

/** Accepts a function. */
export const callback: OptionRule = { expected: 'a function', accepts: (value) => typeof value === 'function' }

/** The most similar name, or the one that adds the unit: `delayMs` for `delay`. Undefined if none is similar. */
export function closest(name: string, names: readonly string[]): string | undefined {
  if (names.includes(`${name}Ms`)) return `${name}Ms`
  let best: string | undefined
  // In short names only one letter may differ. With two, unrelated words would match.
  let bestDistance = name.length < 6 ? Math.min(1, name.length - 1) : 2
  for (const each of names) {
    const distance = Math.abs(name.length - each.length) > 2 ? 3 : editDistance(name.toLowerCase(), each.toLowerCase())
    if (distance > bestDistance || (distance === bestDistance && best !== undefined)) continue
    best = each
    bestDistance = distance
  }
  return best
}

const { options: reported, misfits } = warnedNames
const REPORTED_MAX = 1000
const MISFITS_MAX = 50

/** Emits a process warning, unless there was one with this `name` before. */
export function warnOnce(name: string, message: string): void {
  if (reported.has(name) || reported.size >= REPORTED_MAX) return
  reported.add(name)
  warn(message)
}

/** Warns once for each queue or topic whose payloads will not fit its schema when they arrive. */
export function warnOfMisfit(name: string, messageOf: () => string): void {
  if (misfits.size < MISFITS_MAX && !misfits.has(name) && misfits.add(name)) warn(messageOf())
}

/** Emits a process warning. */
export function warn(message: string): void {
  process.emitWarning(message, 'GomqWarning')
}

/** A short description of a value, safe to print. */
function describe(value: unknown): string {
  if (typeof value === 'string') return JSON.stringify(value.length > 40 ? `${value.slice(0, 40)}…` : value)
  if (typeof value === 'function') return 'a function'
  if (typeof value !== 'object' || value === null) return String(value)
  if (Array.isArray(value)) return 'an array'
  const kind = Object.prototype.toString.call(value).slice(8, -1)
  return kind === 'Object' ? 'an object' : `a ${kind}`
}
