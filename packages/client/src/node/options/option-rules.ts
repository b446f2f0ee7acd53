import { editDistance, GomqError, isUnicode, secondsWarning, shown, utf8Bytes } from '@gomq/protocol'
import { FOREIGN_OPTIONS } from './foreign-options.js'
import { warnedNames } from './warned-names.js'

/** What an option accepts. An option that is undefined or null counts as left out and is not checked. */
export interface OptionRule {
  /** The end of the error message, after "expected". */
  readonly expected: string
  accepts(value: unknown): boolean
  /**
   * Handles invalid values that only get a warning. Returns `[value]` with the value to use instead,
   * `[undefined]` to leave the option out, or undefined to refuse the value.
   */
  meaning?(value: unknown): readonly [unknown] | undefined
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
 * @param call    names the call in warnings; none for the fields of one option
 * @param others  options of other calls that this call obeys, refuses or reports by itself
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
 * Checks the options that a program gave. Ignores unknown names, and warns once of each. Also warns once about a
 * value that a rule's `meaning` replaces. Reads only the known names from an instance of a class.
 *
 * @param where  name of the surrounding option with a dot, such as `prefetch.`
 * @returns the options to use: a copy if a value was replaced, or an option of another call was left out
 * @throws GomqError INVALID_ARGUMENT  names the option, its value, and what it accepts
 */
export function checkOptions<Options>(options: Options, rules: OptionRules, where = ''): Options {
  if (!isRecord(options)) return optionsObject(options, where)
  const given = options as Record<string, unknown>
  const prototype: unknown = Object.getPrototypeOf(options)
  const isPlain = prototype === Object.prototype || prototype === null
  let corrected: Record<string, unknown> | undefined
  for (const name in isPlain ? given : rules) {
    const value = given[name]
    if (value === undefined || value === null) continue
    const rule = rules[name]
    if (rule === undefined) {
      if (!callsByName.has(name)) noteUnknown(where, name, rules)
      else {
        noteMisplaced(where, name, rules)
        // A call that passes its options on must not warn a second time.
        corrected ??= copyOf(given, rules)
      }
      continue
    }
    const meant = checkOption(where, name, value, rule)
    if (meant === value) continue
    corrected ??= copyOf(given, rules)
    corrected[name] = meant
  }
  return (corrected as Options | undefined) ?? options
}

/**
 * The argument if it is an object; otherwise an empty one, with a warning.
 * @throws GomqError INVALID_ARGUMENT  it is null
 */
export function optionsObject<Options>(options: Options, where = ''): Options {
  if (isRecord(options)) return options
  const name = where === '' ? 'the last argument' : where.slice(0, -1)
  if (options === null) refuse(name, options, 'an object of options')
  warnOnce(name, `${name} is ${describe(options)} and is ignored; expected an object of options`)
  return {} as Options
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

/** @returns the value to use */
function checkOption(where: string, name: string, value: unknown, rule: OptionRule): unknown {
  if (rule.rules !== undefined) return checkOptions(value, rule.rules, `${where}${name}.`)
  if (rule.accepts(value)) return value
  const meaning = rule.meaning?.(value)
  if (meaning !== undefined) {
    const effect = meaning[0] === undefined ? 'it is ignored' : `it counts as ${describe(meaning[0])}`
    warnOnce(where + name, `${where}${name} is ${describe(value)}; expected ${rule.expected}; ${effect}`)
    return meaning[0]
  }
  if (!rule.isSecret) refuse(where + name, value, rule.expected)
  throw new GomqError('INVALID_ARGUMENT', `${where}${name} is not valid; expected ${rule.expected}`)
}

function copyOf(given: Record<string, unknown>, rules: OptionRules): Record<string, unknown> {
  const copy: Record<string, unknown> = {}
  for (const name in rules) if (given[name] !== undefined) copy[name] = given[name]
  return copy
}

/**
 * Refuses unknown options, for the calls that do not only warn of them.
 * @throws GomqError INVALID_ARGUMENT
 */
export function refuseUnknown(options: object, rules: OptionRules): void {
  const names = Object.keys(options).filter((name) => !callsByName.has(name))
  if (names.length > 0) refuseOthers(names, Object.keys(rules))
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
    accepts: (value) => typeof value === 'string' && isUnicode(value) && utf8Bytes(value) <= bytesMax,
  }
}

/** Accepts an object with options of its own. */
export function group<Options>(rules: RulesOf<Options>): OptionRule {
  return { expected: 'an object', accepts: () => true, rules: optionRules(rules) }
}

/**
 * Accepts true and false, and 1 and 0, which command lines give. Other values count as true or false by the rules of
 * JavaScript.
 */
export const flag: OptionRule = { ...oneOf(true, false, 1, 0), meaning: (value) => [Boolean(value)] }

/** Accepts everything: the value is checked where it is used. */
export const unchecked: OptionRule = { expected: 'anything', accepts: () => true }

/** Accepts bytes, and text that is valid Unicode. */
export const textOrBytes: OptionRule = {
  expected: 'text that is valid Unicode, or a Uint8Array',
  accepts: (value) => (typeof value === 'string' ? isUnicode(value) : value instanceof Uint8Array),
}

/**
 * Accepts milliseconds above 0 and Infinity. A numeric string is converted, and any other value means the default.
 */
export const duration: OptionRule = {
  expected: 'milliseconds above 0, or Infinity',
  accepts: (value) => typeof value === 'number' && value > 0,
  meaning: (value) => [typeof value === 'string' && Number(value) > 0 ? Number(value) : undefined],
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

const { options: reported, losses, misfits } = warnedNames
const REPORTED_MAX = 1000
const LOSSES_MAX = 50

/** A program may use data as names, so these warnings must not use up the others' room. */
const unknownNames = new Set<string>()
const UNKNOWN_NAMES_MAX = 100

function noteUnknown(where: string, name: string, rules: OptionRules): void {
  // Checks each name only once, because a program usually passes the same names with every message.
  if (unknownNames.has(name) || unknownNames.size >= UNKNOWN_NAMES_MAX) return
  unknownNames.add(name)
  const advice = suggestionFor(name, Object.keys(rules), where) ?? FOREIGN_OPTIONS.get(name)
  const option = `${where}${describe(name).slice(1, -1)}`
  warn(
    `there is no option ${option}, and it is ignored; ${advice ?? `remove it from ${callByRules.get(rules) ?? 'the call'}`}`,
  )
}

/** Warns once for each call about an option that belongs to another call, or into an option of this one. */
function noteMisplaced(where: string, name: string, rules: OptionRules): void {
  const call = where.slice(0, -1) || (callByRules.get(rules) ?? 'this call')
  if (reported.has(`${call} ${name}`)) return
  const outer = Object.keys(rules).find((each) => rules[each]!.rules?.[name] !== undefined)
  const calls = callsByName.get(name)!
  if (outer !== undefined) warnOfIgnoredName(call, name, `write ${outer}: { ${name} }`)
  else if (calls.length > 0) warnOfIgnoredName(call, name, `it is an option of ${calls.toSorted().join(', ')}`)
  else noteUnknown(where, name, rules)
}

/** Warns once about each of `names` among the options of a call that ignores it. */
export function warnOfIgnored(call: string, options: object, names: readonly string[], advice: string): void {
  for (const name of names)
    if ((options as Record<string, unknown>)[name] != null) warnOfIgnoredName(call, name, advice)
}

function warnOfIgnoredName(call: string, name: string, advice: string): void {
  warnOnce(`${call} ${name}`, `${call} ignores the option ${name}; ${advice}`)
}

/** Emits a process warning, unless there was one with this `name` before. */
export function warnOnce(name: string, message: string): void {
  if (reported.has(name) || reported.size >= REPORTED_MAX) return
  reported.add(name)
  warn(message)
}

/** Returns a time in ms since 1970 unchanged, and warns once for each name if it seems to be in seconds. */
export function warnOfSeconds(name: string, ms: number): number {
  const warning = secondsWarning(name, ms)
  if (warning !== undefined) warnOnce(`${name} in seconds`, warning)
  return ms
}

/** Warns once for each field that is sent without its data. All items of an array count as one. */
export function warnOfLoss(message: string): void {
  const name = message.replace(/\[\d+\]/g, '[]')
  if (losses.size < LOSSES_MAX && !losses.has(name) && losses.add(name)) warn(message)
}

/** Warns once for each queue or topic whose payloads will not fit its schema when they arrive. */
export function warnOfMisfit(name: string, messageOf: () => string): void {
  if (misfits.size < LOSSES_MAX && !misfits.has(name) && misfits.add(name)) warn(messageOf())
}

/** Warns once for each of these fields that is `undefined` in the filter of a call that removes. */
export function warnOfUndefined(call: string, filter: object, names: readonly string[]): void {
  for (const [name, value] of Object.entries(filter))
    if (value === undefined && names.includes(name))
      warnOnce(
        `${call} without ${name}`,
        `${call} got ${name}: undefined, and so removes regardless of ${name}; check the value first, or leave the field out`,
      )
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
