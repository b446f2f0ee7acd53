import { GomqError } from '@gomq/protocol'
import { Command, CommanderError, Help } from 'commander'
import { helpText, SHORT_HELP } from './help-text.js'
import { flagOf, OPTION_KEYS, OPTIONS } from './option-table.js'

/** Result of reading the command line: run the broker, or print a text and exit. */
export type CommandLine =
  | {
      readonly kind: 'run'
      readonly configFile: string | undefined
      readonly values: ReadonlyMap<string, string>
      readonly isCheck?: true
    }
  | { readonly kind: 'print'; readonly text: string }

/** Options of gomqctl that users may give to the broker by mistake, and the broker's option to suggest instead. */
const NAMES_IN_GOMQCTL: Readonly<Record<string, string>> = {
  '--ca': '--tls-ca',
  '--cert': '--tls-cert',
  '--key': '--tls-key',
  '--cert-key': '--tls-key',
  '--connect': '--tcp',
}

/**
 * Parses the arguments after `gomq`. Values stay text, and are checked together with those of the other sources.
 * @throws GomqError CONFIG_INVALID  an option does not exist, or has no value
 */
export function parseCommandLine(args: readonly string[], version: string, isTerminal = false): CommandLine {
  const fullHelp = () => helpText((text, width) => new Help().boxWrap(text, width))
  let printed = ''
  const command = new Command('gomq')
    .version(`gomq ${version}`, '-v, --version')
    .option('--config <file>')
    .option('--check')
    .option('--help-all')
    .allowExcessArguments(false)
    .exitOverride()
    .configureOutput({ writeOut: (text) => (printed += text), writeErr: () => undefined })
    .configureHelp({ formatHelp: () => (isTerminal ? SHORT_HELP : fullHelp()) })
  for (const key of OPTION_KEYS) {
    const { placeholder } = OPTIONS[key]
    command.option(placeholder === undefined ? `--${flagOf(key)}` : `--${flagOf(key)} <${placeholder}>`)
  }
  try {
    command.parse(args, { from: 'user' })
  } catch (cause) {
    if (!(cause instanceof CommanderError)) throw cause
    if (cause.exitCode === 0) return { kind: 'print', text: printed }
    const problem = cause.message.replace(/^error: |\.$/g, '')
    const meant = NAMES_IN_GOMQCTL[/^unknown option '(--[^=']*)/.exec(problem)?.[1] ?? '']
    const advice = meant === undefined ? "'gomq --help-all' shows every option" : `the broker's option is ${meant}`
    throw new GomqError('CONFIG_INVALID', `${problem}; ${advice}`, { cause })
  }
  const given = command.opts<Record<string, string | boolean | undefined>>()
  if (given['helpAll'] === true) return { kind: 'print', text: fullHelp() }
  const values = new Map<string, string>()
  for (const key of OPTION_KEYS) {
    const value = given[key]
    if (value !== undefined) values.set(flagOf(key), String(value))
  }
  return {
    kind: 'run',
    configFile: given['config'] as string | undefined,
    values,
    ...(given['check'] === true && { isCheck: true }),
  }
}
