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
 * Makes methods without options refuse an object that follows their arguments. They may be used as callbacks, so other
 * extra arguments pass. No parameter may have a default value, because `length` would not count it.
 *
 * @param noun     names the object in errors
 * @param methods  for each method, what it resolves with instead of running if it gets `dryRun`; null: refuses it
 * @param synchronous  the methods that return no promise, and so throw
 */
export function checkExtraOptions<T>(
  noun: string,
  prototype: T,
  methods: { readonly [Name in keyof T]?: ((self: T, first: never) => unknown) | null },
  synchronous: readonly (keyof T)[] = [],
): void {
  for (const name of Object.keys(methods) as (keyof T & string)[]) {
    const [call, instead, method] = [`${noun}.${name}`, methods[name], prototype[name] as (...args: never[]) => unknown]
    const rules = optionRules({}, call)
    function checked(this: T, ...args: never[]): unknown {
      const options = args[method.length]
      if (instead && isDryRun(call, options)) return Promise.resolve(instead(this, args[0]!))
      try {
        checkIfOptions(options, rules)
      } catch (error) {
        if (synchronous.includes(name)) throw error
        return Promise.reject(error)
      }
      return method.apply(this, args)
    }
    const value = Object.defineProperties(checked, { name: { value: name }, length: { value: method.length } })
    Object.defineProperty(prototype, name, { value })
  }
}

/** Checks an argument that need not be an object, as that of a callback. @throws GomqError INVALID_ARGUMENT */
export function checkIfOptions(options: unknown, rules: OptionRules): void {
  if (isRecord(options)) checkOptions(options, rules)
}

/** Refuses the options that are not `known`, for a call that checks their values itself. */
export function refuseUnknown(options: object, known: readonly string[]): void {
  checkOptions(options, Object.setPrototypeOf(Object.fromEntries(known.map((name) => [name, unchecked])), null))
}
