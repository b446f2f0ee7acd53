import { resolve } from 'node:path'
import { GomqError } from '@gomq/client'
import { type Command, InvalidArgumentError, type Option } from 'commander'
import { usageError } from '../output/exit.js'
import { globalOptions } from '../program/global-options.js'
import { type ContextSettings, contextFile, readContexts } from './context-file.js'

const KEEPABLE = new Set(
  globalOptions()
    .filter(({ negate, long }) => !negate && long !== '--context')
    .map(({ long }) => long),
)

/**
 * Sources of an option's value, from the highest priority to the lowest. A context named with `--context` overrides the
 * environment; any other context overrides only the defaults.
 */
const SOURCES: readonly (string | undefined)[] = ['cli', 'named context', 'env', 'context', 'default', undefined]

/** Options that identify the user at one broker. The credentials in a context are not sent to another broker. */
const CREDENTIALS = new Set(['username', 'password', 'password-file', 'cert', 'cert-key'])

/** Options whose value is a file. */
const FILES = new Set(['passwordFile', 'ca', 'cert', 'certKey'])

/** A stored set of options that applies to a command line. */
export interface AppliedContext {
  readonly name: string
  readonly file: string
  readonly settings: ContextSettings
  readonly source: 'named context' | 'context'
}

/**
 * The context named by `--context` or GOMQ_CONTEXT (none if the name is empty), or else the one selected with
 * `context use`.
 * @throws GomqError INVALID_ARGUMENT  there is no such context
 * @throws GomqError CONFIG_INVALID    the contexts are damaged
 */
export function contextOf(program: Command): AppliedContext | undefined {
  const named = program.getOptionValue('context') as string | undefined
  if (named === '') return undefined
  const file = contextFile()
  const { current, byName } = readContexts(file)
  const name = named ?? current
  if (name === undefined) return undefined
  const settings = byName.get(name)
  if (settings === undefined) throw noContext(name, byName.keys())
  const source = program.getOptionValueSource('context') === 'cli' ? 'named context' : 'context'
  return { name, file, settings, source }
}

/** Takes missing options from a context. @throws GomqError CONFIG_INVALID  a value is damaged */
export function applyContext(
  program: Command,
  { name, file, settings, source }: AppliedContext,
  withCredentials: boolean,
): void {
  for (const [key, value] of Object.entries(settings)) {
    if (!withCredentials && CREDENTIALS.has(key)) continue
    const option = KEEPABLE.has(`--${key}`) ? program.options.find(({ long }) => long === `--${key}`) : undefined
    const damaged = (why: string) =>
      new GomqError('CONFIG_INVALID', `context '${name}' in ${file}: ${JSON.stringify(key)} ${why}`)
    if (option === undefined) throw damaged('is not an option that a context can store')
    if (rankOf(program, option.attributeName()) > rankOfSource(source))
      program.setOptionValueWithSource(option.attributeName(), parsedValue(option, value, damaged), source)
  }
}

/**
 * If both a password and a password file are set, keeps the one whose source has the higher priority. Keeps both if
 * they have the same source.
 */
export function dropWeakerPassword<Given extends object>(program: Command, given: Given): Given {
  const difference = rankOf(program, 'password') - rankOf(program, 'passwordFile')
  if (difference === 0) return given
  const weaker = difference > 0 ? 'password' : 'passwordFile'
  return Object.fromEntries(Object.entries(given).filter(([name]) => name !== weaker)) as Given
}

/** The options given on the command line, in the form in which a context stores them. */
export function settingsFrom(program: Command): ContextSettings {
  const settings: Record<string, string | readonly string[]> = {}
  for (const option of program.options) {
    const name = option.attributeName()
    if (!KEEPABLE.has(option.long) || program.getOptionValueSource(name) !== 'cli') continue
    settings[option.long!.slice(2)] = textOf(name, program.getOptionValue(name))
  }
  return settings
}

/** The error for a context that does not exist. */
export function noContext(name: string, names: Iterable<string>): GomqError {
  const known = [...names].join(', ')
  return usageError(
    `there is no context ${JSON.stringify(name)}; ${known === '' ? 'add one with gomqctl context add' : `there are: ${known}`}`,
  )
}

/** The rank of the source of an option's value. The strongest is 0. */
export function rankOf(program: Command, option: string): number {
  return rankOfSource(program.getOptionValueSource(option))
}

/** The rank of a source of values. The strongest is 0. */
export function rankOfSource(source: string | undefined): number {
  return SOURCES.indexOf(source)
}

function textOf(name: string, value: unknown): string | readonly string[] {
  if (name === 'topic') return value as string[]
  if (Array.isArray(value)) return value.join(',')
  if (typeof value === 'boolean') return value ? '1' : '0'
  // A context may be used from any working directory, so its paths are absolute.
  return FILES.has(name) ? resolve(String(value)) : String(value)
}

/** @throws GomqError  made by `damaged` */
function parsedValue(option: Option, text: string | readonly string[], damaged: (why: string) => GomqError): unknown {
  const isList = typeof text !== 'string'
  if (isList !== (option.attributeName() === 'topic')) throw damaged(isList ? 'is a list' : 'is not a list')
  if (option.parseArg === undefined) return text
  // A context stores this time as a number of seconds.
  if (option.long === '--session-expiry' && /^[\d.]+$/.test(String(text)))
    return parsedValue(option, `${text}s`, damaged)
  try {
    let value: unknown
    for (const each of isList ? text : [text]) value = option.parseArg(each, value)
    return value
  } catch (error) {
    if (error instanceof InvalidArgumentError) throw damaged(`is not valid. ${error.message}`)
    throw error
  }
}
