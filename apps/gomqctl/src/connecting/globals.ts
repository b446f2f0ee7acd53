import { optionText } from '@gomq/protocol'
import { type Command, InvalidArgumentError } from 'commander'
import { rootOf } from '../program/command-tree.js'
import {
  DEFAULT_ADDRESS,
  DEFAULT_HTTP_ADDRESS,
  type GlobalOptions,
  type OutputOptions,
  parseAddresses,
  parseHttpAddress,
} from '../program/options.js'
import { warnOfApplicationAddress } from './application-address.js'
import {
  type AddressKind,
  type GivenAddresses,
  isAddress,
  isSameAddress,
  namingOf,
  sharesHost,
} from './broker-address.js'
import { applyContext, contextOf, dropWeakerPassword, rankOf, rankOfSource } from './context-options.js'

/**
 * The values of the global options, from the command line, the environment and the context.
 * @throws GomqError INVALID_ARGUMENT  there is no such context
 * @throws GomqError CONFIG_INVALID    the contexts, or a value in one, are damaged
 */
export function globalsOf(command: Command): GlobalOptions {
  const program = rootOf(command)
  const context = contextOf(program)
  const stored = context && addressesIn(context.source, context.settings['connect'], context.settings['http'])
  const { namedBy, other } = namingOf(sourcesOf(program, stored))
  const setOther = () => other && program.setOptionValueWithSource(other.kind, other.value, other.source)
  setOther()
  if (context !== undefined) applyContext(program, context, !isElsewhere(program, stored!, namedBy))
  // A named context has overridden it, if it comes from the environment.
  setOther()
  type Given = Partial<GlobalOptions> &
    Pick<GlobalOptions, 'connect' | 'http' | 'qos' | 'retain'> & { context?: string }
  const { context: _, topic = [], ...given } = dropWeakerPassword(program, program.opts<Given>())
  const globals = { ...given, ...(namedBy && { namedBy }), topic, ...outputOptionsOf(program) }
  warnOfApplicationAddress(program, globals)
  return globals
}

/** `--json` and `--quiet`, for commands that need no broker and no context. */
export function outputOptionsOf(command: Command): OutputOptions {
  const { json = false, quiet = false } = rootOf(command).opts<Partial<GlobalOptions>>()
  return { json, quiet }
}

const KINDS: readonly AddressKind[] = ['connect', 'http']

function sourcesOf(program: Command, context: GivenAddresses | undefined): GivenAddresses[] {
  const flag = (kind: AddressKind) =>
    program.getOptionValueSource(kind) === 'cli' ? program.getOptionValue(kind) : undefined
  return [
    { source: 'cli', connect: flag('connect'), http: flag('http') },
    addressesIn('env', process.env['GOMQ_CONNECT'], process.env['GOMQ_HTTP']),
    addressesIn('default', DEFAULT_ADDRESS, DEFAULT_HTTP_ADDRESS),
    ...(context === undefined ? [] : [context]),
  ].sort((one, other) => rankOfSource(one.source) - rankOfSource(other.source))
}

function addressesIn(source: string, connect: unknown, http: unknown): GivenAddresses {
  return { source, connect: parsed(connect, parseAddresses), http: parsed(http, parseHttpAddress) }
}

/** An invalid address counts as none here. It is reported elsewhere, unless a stronger source overrides it. */
function parsed<T>(text: unknown, parse: (text: string) => T): T | undefined {
  try {
    return typeof text === 'string' ? parse(optionText(text)) : undefined
  } catch (error) {
    if (error instanceof InvalidArgumentError) return undefined
    throw error
  }
}

/** Whether a stronger source than the context names another broker. If the context lacks that address, hosts count. */
function isElsewhere(program: Command, context: GivenAddresses, namedBy: AddressKind | undefined): boolean {
  const own = { connect: context.connect, http: isAddress(context.http) ? context.http : undefined }
  const any = own.connect ?? own.http
  return KINDS.some((kind) => {
    const given = program.getOptionValue(kind) as string | readonly string[]
    const isUnused = kind === 'http' && (namedBy === 'connect' || !isAddress(String(given)))
    if (any === undefined || isUnused || rankOf(program, kind) >= rankOfSource(context.source)) return false
    return own[kind] === undefined ? !sharesHost(given, any) : !isSameAddress(given, own[kind])
  })
}
