import { optionText } from '@gomq/protocol'
import type { Command, Option } from 'commander'
import { commandNamed, descendantsOf } from './command-tree.js'

/**
 * Moves the command in front of all options, so that each option may be given before or after it:
 *
 *     --topic A --from earliest sub --count 3  ->  sub --topic A --from earliest --count 3
 *     --json context --quiet list              ->  context list --json --quiet
 *
 * The command is the first argument that is neither an option nor the value of one. If that command has subcommands,
 * the next such argument is the subcommand. Without a command nothing changes. To know which options take a value, this
 * looks at the options of the program and all its commands; an option name has the same meaning in all of them. If
 * there is an unknown option before the command, nothing changes either, and commander reports the error.
 */
export function commandFirst(args: readonly string[], program: Command): string[] {
  const options = allOptionsOf(program)
  const path: string[] = []
  const others = [...args]
  let command: Command | undefined = program
  let start = 0
  while (command !== undefined && command.commands.length > 0) {
    const at = indexOfOperand(others, start, options)
    if (at < 0) break
    const [word] = others.splice(at, 1)
    path.push(word!)
    command = commandNamed(command, word!)
    start = at
  }
  return [...path, ...others]
}

/** What is meant as the value of a switch, also if it is not a valid one. */
const SWITCH_VALUE = /^(-?[\d.]*|true|false|yes|no|on|off|[ynft])$/i

/** Lets `--retain` stand without a value. If a word such as `0` or `no` follows, that word is its value. */
export function withBareRetain(args: readonly string[], program: Command): string[] {
  const options = allOptionsOf(program)
  const given = [...args]
  for (let at = 0; at < given.length && given[at] !== '--'; at++) {
    const [arg = '', next = '--'] = given.slice(at, at + 2)
    const hasValue = next !== '-' && SWITCH_VALUE.test(optionText(next))
    if ((arg === '--retain' || arg === '-r') && !hasValue) given[at] = '--retain=1'
    else if (arg.startsWith('-')) at += valuesBehind(arg, options) ?? 0
  }
  return given
}

/** Puts `--` before the program of `work` if it is missing, so that the program's options are not taken as ours. */
export function withProgramApart(args: readonly string[], program: Command): readonly string[] {
  const options = allOptionsOf(program)
  const commandAt = indexOfOperand(args, 0, options)
  const at = args[commandAt] === 'work' ? indexOfOperand(args, commandAt + 1, options) : -1
  return at < 0 ? args : [...args.slice(0, at), '--', ...args.slice(at)]
}

function allOptionsOf(program: Command): Option[] {
  return [program, ...descendantsOf(program)].flatMap((command) => [...command.options])
}

function indexOfOperand(args: readonly string[], start: number, options: readonly Option[]): number {
  for (let at = start; at < args.length; at++) {
    const arg = args[at]!
    if (arg === '--') return -1
    if (arg === '-' || !arg.startsWith('-')) return at
    const values = valuesBehind(arg, options)
    if (values === undefined) return -1
    at += values
  }
  return -1
}

/** Number of values that follow the option as arguments, 0 or 1; undefined if there is no such option. */
function valuesBehind(arg: string, options: readonly Option[]): 0 | 1 | undefined {
  if (arg.startsWith('--')) {
    const [name] = arg.split('=', 1)
    const option = options.find(({ long }) => long === name)
    if (option === undefined) return name === '--help' ? 0 : undefined
    return option.required && name === arg ? 1 : 0
  }
  // `-q1` contains its value. In `-lk` the last option takes the next argument.
  for (let i = 1; i < arg.length; i++) {
    const option = options.find(({ short }) => short === `-${arg[i]}`)
    if (option === undefined && arg[i] !== 'h') return undefined
    if (option?.required) return i === arg.length - 1 ? 1 : 0
  }
  return 0
}
