import { optionText, unmarkVariables, withoutLineEnd } from '@gomq/protocol'
import { withoutPasswords } from '@gomq/protocol/node'
import { Command, type Option } from 'commander'
import { addArchive } from '../commands/archive.js'
import { addBench } from '../commands/bench.js'
import { addClients } from '../commands/clients.js'
import { addCluster } from '../commands/cluster.js'
import { addCompletion } from '../commands/completion.js'
import { addContext } from '../commands/context.js'
import { addDisk } from '../commands/disk.js'
import { addGroups } from '../commands/groups/groups.js'
import { addJobs } from '../commands/jobs/jobs.js'
import { addQueues } from '../commands/jobs/queues.js'
import { addSchedules, withScheduleVersion } from '../commands/jobs/schedules.js'
import { addWork } from '../commands/jobs/work.js'
import { addLog } from '../commands/log/log.js'
import { addSessions, addSubscriptions } from '../commands/sessions.js'
import { addDelayed } from '../commands/topics/delayed.js'
import { addList } from '../commands/topics/list.js'
import { addPolicy } from '../commands/topics/policy.js'
import { addPub } from '../commands/topics/pub.js'
import { addSearch } from '../commands/topics/search.js'
import { addSub } from '../commands/topics/sub.js'
import { addTopics } from '../commands/topics/topics.js'
import { addWhy } from '../commands/topics/why.js'
import { addRoles } from '../commands/users/roles.js'
import { addTokens } from '../commands/users/tokens.js'
import { addUsers } from '../commands/users/users.js'
import { addVersion } from '../commands/version.js'
import { withOrigin } from '../connecting/origin.js'
import { say } from '../output/output.js'
import { ownVersion } from '../own-version.js'
import { aboutOf } from './command.js'
import { commandFirst, withBareRetain, withProgramApart } from './command-first.js'
import { commandNamed, descendantsOf, pathOf } from './command-tree.js'
import { addGlobalOptions } from './global-options.js'
import { replaceJobIds } from './job-ids.js'
import { refuseNearMiss } from './near-miss.js'
import { setProgramHelp } from './program-help.js'
import { adviceOnOption } from './unknown-option.js'
import { refuseUnusedOptions } from './unused-options.js'

/** What adds the commands, in the order of the help. */
const COMMANDS: readonly ((program: Command) => void)[] = [
  addPub,
  addSub,
  addWork,
  addDelayed,
  addQueues,
  addJobs,
  addList,
  addSearch,
  addWhy,
  addTopics,
  addDisk,
  addArchive,
  addClients,
  addSessions,
  addSubscriptions,
  addGroups,
  addSchedules,
  addPolicy,
  addUsers,
  addRoles,
  addTokens,
  addCluster,
  addBench,
  addVersion,
  addContext,
  addLog,
  addCompletion,
]

/** Defines the command line. */
export function buildProgram(): Command {
  const program = new Command('gomqctl')
  // Commands copy these settings from the program when they are created.
  program.exitOverride()
  program
    .usage('[options] <command>')
    .version(`gomqctl ${ownVersion()}`, '-V, --version', 'print the version of gomqctl')
    .helpOption('-h, --help', 'print help; after a command, the help of that command')
    .helpCommand('help [command]', 'print all options, or the help of a command')
    .showHelpAfterError("Try 'gomqctl help'.")
  program.hook('preAction', refuseUnusedOptions).hook('preAction', replaceJobIds)
  addGlobalOptions(program)
  for (const add of COMMANDS) add(program)
  setProgramHelp(program, 'full')
  for (const command of [program, ...descendantsOf(program)]) {
    command.configureOutput({
      writeOut: (text) => say(process.stdout, text),
      writeErr: (text) => say(process.stderr, text),
      outputError: (text, write) => write(errorText(withoutPasswords(text), command)),
    })
    for (const option of command.options) ignoreWhiteSpace(option)
  }
  for (const command of descendantsOf(program)) {
    command.helpOption('-h, --help', 'print this help')
    command.showHelpAfterError(`Try 'gomqctl help ${pathOf(command)}'.`)
    if (command.commands.length > 0) command.helpCommand('help [command]', 'print this help, or that of a command')
  }
  return program
}

/** Makes an option ignore white space and quotation marks around its value, unless they may be part of the value. */
function ignoreWhiteSpace(option: Option): void {
  const { parseArg, flags } = option
  if (parseArg === undefined || /<(topic|filter|name=value|file|role)>$/.test(flags)) return
  option.parseArg = <T>(text: string, previous: T) => parseArg(optionText(text), previous)
}

/**
 * Runs the command that the arguments name. Errors of the command are passed on.
 * @throws CommanderError  the arguments are wrong
 */
export async function parse(program: Command, args: readonly string[]): Promise<void> {
  cleanVariables(program)
  const given = withBareRetain(withProgramApart(args, program), program)
  const ordered = withScheduleVersion(withoutHelpOfNothing(commandFirst(given, program), program))
  if (ordered[0] !== 'help') setProgramHelp(program, 'short')
  refuseNearMiss(ordered, program)
  try {
    await program.parseAsync(helpOfPath(ordered, program), { from: 'user' })
  } catch (error) {
    throw withOrigin(error, program)
  }
}

/** For an unknown command `x`, turns `help x` and `x --help` into `x`, so that commander reports the error. */
function withoutHelpOfNothing(args: readonly string[], program: Command): readonly string[] {
  const isHelp = args[0] === 'help'
  if (!isHelp && !args.includes('--help') && !args.includes('-h')) return args
  const word = isHelp ? args[1] : args[0]
  const isNothing =
    word !== undefined && word !== 'help' && !word.startsWith('-') && commandNamed(program, word) === undefined
  return isNothing ? [word] : args
}

/** Turns `help log backup` into `log backup --help`, because the help command of commander takes only one name. */
function helpOfPath(args: readonly string[], program: Command): readonly string[] {
  if (args[0] !== 'help') return args
  const path: string[] = []
  let command = program
  for (const word of args.slice(1)) {
    const next = commandNamed(command, word)
    if (next === undefined) continue
    path.push(word)
    command = next
  }
  return path.length > 1 ? [...path, '--help'] : args
}

/**
 * Cleans the environment variables of the options. Removes line ends, since a file with Windows line ends leaves a `\r`
 * in each variable. Ignores empty variables, which shells and compose files often set, except where an empty value has
 * a meaning: no context, and an empty will.
 */
function cleanVariables(program: Command): void {
  unmarkVariables(process.env)
  for (const { envVar, long } of program.options) {
    const value = envVar && process.env[envVar]
    if (value === undefined) continue
    process.env[envVar!] = withoutLineEnd(value)
    if (process.env[envVar!] === '' && long !== '--context' && long !== '--will-message') delete process.env[envVar!]
  }
}

/** The error text of commander, with advice. */
function errorText(text: string, command: Command): string {
  const option = /^error: unknown option '(.*)'/.exec(text)?.[1]
  if (option !== undefined)
    return `gomqctl: unknown option '${option}'\n${adviceOnOption(option, command) || adviceOnWord(option, command)}`
  const advice = aboutOf(command)?.advice?.(command.args)
  return (advice === undefined ? text : `${text}${advice}\n`)
    .replace(/^error: /, 'gomqctl: ')
    .replace(
      /too many arguments.*\n/,
      `$&Put quotes around a value with spaces, and repeat an option for each of its values.\n`,
    )
}

/** Advice for a word that begins with a dash, which commander mistakes for an option. */
function adviceOnWord(word: string, command: Command): string {
  return command.name() === 'pub' ? `If '${word}' is a message, put it after --: pub -- ${word}\n` : ''
}
