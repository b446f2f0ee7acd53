import { isRecord, type OptionRule, oneOf } from './option-rules.js'
import type { PublishOptions as CheckedPublishOptions } from './options.js'

/**
 * The options of a consumer in a program of release 0.3.0. That release ignored these names, so the program may use
 * them for fields of its own.
 */
export type WithOwnFields<Options> = Omit<
  Options,
  'rate' | 'tenants' | 'mqttErrors' | 'parseJson' | 'keep' | 'maxInterruptions' | 'storeQos0'
>

/** Programs of 0.3.0 read a key that is never null, and those of 0.4.0 assign null. No other type allows both. */
// biome-ignore lint/suspicious/noExplicitAny: the calls themselves check the type of a key
type AnyKey = any

/** Options of `publish`, and of `publishAll` for all its messages. */
export interface PublishOptions extends CheckedPublishOptions {
  /**
   * What the message is about, such as a customer's id. Groups can keep the order of messages with the same key, and
   * compaction keeps the last message of each key.
   */
  readonly key?: AnyKey
}

/**
 * The rule of an option whose name an earlier release ignored. A value of another shape is a field of the program, and
 * is left out with a warning. A value of this shape is checked where it is used.
 */
export function laterOption(expected: string, hasShape: (value: unknown) => boolean): OptionRule {
  return { expected, accepts: hasShape, meaning: () => [undefined] }
}

/** Like {@link laterOption}, for a choice of words. One of them in another case is a mistake, and is refused. */
export function laterChoice(choices: readonly string[]): OptionRule {
  const isMeant = (value: unknown) => typeof value === 'string' && isAmong(value, choices)
  return { ...oneOf(...choices), meaning: (value) => (isMeant(value) ? undefined : [undefined]) }
}

/** Whether a value is an object with one of these fields, in any case. It is then meant as the option. */
export function hasAnyField(value: unknown, ...names: readonly string[]): boolean {
  if (!isRecord(value)) return false
  const fields = Object.keys(value as object)
  return names.some((name) => name in (value as object) || isAmong(name, fields))
}

function isAmong(word: string, words: readonly string[]): boolean {
  return words.some((each) => each.toLowerCase() === word.toLowerCase())
}
