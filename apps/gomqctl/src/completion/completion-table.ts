import type { Command, Option } from 'commander'
import { descendantsOf, pathOf } from '../program/command-tree.js'

/** The value of an option: none, a file, one of a list of words, or text that cannot be completed. */
export type OptionValue = 'none' | 'file' | 'other' | readonly string[]

/** An option, with what a shell needs to complete it. */
export interface CompletableOption {
  /** `--qos`, and `-q` if there is a short form. */
  readonly names: readonly string[]
  readonly description: string
  readonly value: OptionValue
}

/** A command, with what a shell needs to complete it. */
export interface CompletableCommand {
  /** All ways to call the command, without the program's name: `pub` and `publish`. `''` for the program itself. */
  readonly calls: readonly string[]
  /** Its subcommands. */
  readonly commands: readonly (readonly [name: string, description: string])[]
  /** Its own options and the global ones. */
  readonly options: readonly CompletableOption[]
}

/** The program and all its commands, from which the completion scripts are made. */
export function completionTable(program: Command): CompletableCommand[] {
  return [program, ...descendantsOf(program)].map((command) => ({
    calls: callsOf(command),
    commands: commandsOf(command),
    options: [...[...(command === program ? [] : command.options), ...program.options].map(completable), HELP],
  }))
}

/** Names of all options that take a value, of any command. The word after such an option is not a command. */
export function valueOptions(table: readonly CompletableCommand[]): string[] {
  const options = table.flatMap((command) => command.options).filter(({ value }) => value !== 'none')
  return [...new Set(options.flatMap(({ names }) => names))]
}

const HELP: CompletableOption = { names: ['-h', '--help'], description: 'print help', value: 'none' }

function callsOf(command: Command): string[] {
  if (command.parent === null) return ['']
  const names = [command.name(), ...command.aliases()]
  return callsOf(command.parent).flatMap((before) => names.map((name) => `${before} ${name}`.trimStart()))
}

function commandsOf(command: Command): (readonly [string, string])[] {
  if (command.commands.length === 0) return []
  return [
    ...command.commands.map((each) => [each.name(), each.description()] as const),
    ['help', `print help${pathOf(command) === '' ? '' : ` for ${pathOf(command)}`}`] as const,
  ]
}

function completable(option: Option): CompletableOption {
  const names = [option.short, option.long].filter((name) => name !== undefined)
  return { names, description: option.description, value: valueBehind(option) }
}

function valueBehind({ required, argChoices, flags }: Option): OptionValue {
  if (!required) return 'none'
  if (argChoices !== undefined) return argChoices
  const [, placeholder = ''] = /<(.*)>/.exec(flags) ?? []
  if (placeholder.includes('|')) return placeholder.split('|')
  return placeholder === 'file' ? 'file' : 'other'
}
