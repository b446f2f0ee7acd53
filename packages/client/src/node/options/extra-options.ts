import { checkOptions, isRecord, type OptionRules, optionRules, unchecked, warnOnce } from './option-rules.js'

/**
 * Whether a call that destroys something was given `dryRun`. Only the admin client has previews, so this warns, and the
 * call must do nothing.
 */
export function isDryRun(call: string, options: unknown): boolean {
  if (!isRecord(options) || !Object(options).dryRun) return false
  warnOnce(`${call} with dryRun`, `${call} has no option dryRun, and has changed nothing; leave dryRun out to run it`)
  return true
}

/**
 * Makes methods without options check an object that follows their arguments. They may be used as callbacks, so other
 * extra arguments pass. No parameter may have a default value, because `length` would not count it.
 *
 * @param noun     names the object in warnings
 * @param methods  for each method, what it resolves with instead of running if it gets `dryRun`; null: it runs
 */
export function checkExtraOptions<T>(
  noun: string,
  prototype: T,
  methods: { readonly [Name in keyof T]?: ((self: T, first: never) => unknown) | null },
): void {
  for (const name of Object.keys(methods) as (keyof T & string)[]) {
    const [call, instead, method] = [`${noun}.${name}`, methods[name], prototype[name] as (...args: never[]) => unknown]
    const rules = optionRules({}, call)
    function checked(this: T, ...args: never[]): unknown {
      const options = args[method.length]
      if (instead && isDryRun(call, options)) return Promise.resolve(instead(this, args[0]!))
      warnOfNames(options, rules)
      return method.apply(this, args)
    }
    const value = Object.defineProperties(checked, { name: { value: name }, length: { value: method.length } })
    Object.defineProperty(prototype, name, { value })
  }
}

/** Checks the names in an argument that may be anything, as that of a callback. */
export function warnOfNames(options: unknown, rules: OptionRules): void {
  try {
    if (isRecord(options)) checkOptions(options, rules)
  } catch {
    // The check only warns. A getter that throws must not prevent the call.
  }
}

/** Warns of the options that are not `known`, for a call that checks their values itself. */
export function warnOfOthers(options: object, known: readonly string[]): void {
  checkOptions(options, Object.setPrototypeOf(Object.fromEntries(known.map((name) => [name, unchecked])), null))
}
