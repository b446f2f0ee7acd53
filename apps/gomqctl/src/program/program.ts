import { optionText, withoutLineEnd } from '@gomq/protocol'
import { withoutPasswords } from '@gomq/protocol/node'
import { Argument, Command, Option } from 'commander'
import type { BenchFlags, BenchKind } from '../bench/bench-flags.js'
import { type BenchGlobals, bench } from '../commands/bench.js'
import { type ClusterChange, cluster } from '../commands/cluster.js'
import { completion, SHELLS, type Shell } from '../commands/completion.js'
import { type ContextOptions, type ContextRequest, context } from '../commands/context.js'
import { type DelayedRequest, delayed } from '../commands/delayed.js'
import { type GroupRequest, groups } from '../commands/groups.js'
import { importUsers } from '../commands/import-users.js'
import { list } from '../commands/list.js'
import { type ListName, lists } from '../commands/lists.js'
import { log } from '../commands/log.js'
import { importMessages } from '../commands/log-import.js'
import { type PolicyOptions, type PolicyRequest, policy } from '../commands/policy.js'
import { type PubOptions, pub } from '../commands/pub.js'
import { type RemoveRequest, remove } from '../commands/remove.js'
import { type ScheduleRequest, schedules } from '../commands/schedules.js'
import { type SearchOptions, search } from '../commands/search.js'
import { type SubOptions, sub } from '../commands/sub.js'
import { type Grants, type UserRequest, users } from '../commands/users.js'
import { version } from '../commands/version.js'
import { why } from '../commands/why.js'
import { applyContext, dropWeakerPassword, settingsFrom } from '../connecting/context-options.js'
import { withOrigin } from '../connecting/origin.js'
import { shellWord } from '../output/format.js'
import { ownVersion } from '../own-version.js'
import { addBenchCommands } from './bench-commands.js'
import { commandFirst } from './command-first.js'
import { rightHelp } from './command-rights.js'
import { addListCommand, addListSubcommand, commandNamed, descendantsOf, pathOf } from './command-tree.js'
import { addDelayedCommands } from './delayed-commands.js'
import { addGlobalOptions } from './global-options.js'
import { addGroupCommands, parseGroupName } from './group-commands.js'
import { COMMAND_HELP, GLOBAL_OPTIONS_HELP, PROGRAM_HELP } from './help.js'
import { addLogCommands } from './log-commands.js'
import type { LogOptions, LogRequest } from './log-request.js'
import {
  FROM_HELP,
  type GlobalOptions,
  parseCount,
  parseDurationMs,
  parseFilter,
  parseFrom,
  parseHeader,
  parseMaxAgeMs,
  parseOffset,
  parseSizeBytes,
  parseTombstoneMs,
  parseTopicName,
  parseTtlMs,
} from './options.js'
import { addScheduleCommands, withScheduleVersion } from './schedule-commands.js'
import { adviceOnOption } from './unknown-option.js'
import { addUserCommands } from './user-commands.js'

/** The functions that the commands call; tests replace them. */
export interface Actions {
  pub(words: readonly string[], options: PubOptions, globals: GlobalOptions): Promise<void>
  sub(options: SubOptions, globals: GlobalOptions): Promise<void>
  delayed(request: DelayedRequest, globals: GlobalOptions): Promise<void>
  list(globals: GlobalOptions): Promise<void>
  search(text: string | undefined, options: SearchOptions, globals: GlobalOptions): Promise<void>
  why(topic: string, offset: number, globals: GlobalOptions): Promise<void>
  lists(name: ListName, globals: GlobalOptions): Promise<void>
  remove(request: RemoveRequest, globals: GlobalOptions): Promise<void>
  groups(request: GroupRequest, globals: GlobalOptions): Promise<void>
  schedules(request: ScheduleRequest, globals: GlobalOptions): Promise<void>
  policy(request: PolicyRequest, globals: GlobalOptions): Promise<void>
  users(request: UserRequest, globals: GlobalOptions): Promise<void>
  importUsers(file: string, grants: Grants, globals: GlobalOptions): Promise<void>
  cluster(globals: GlobalOptions, change?: ClusterChange): Promise<void>
  bench(kind: BenchKind, flags: BenchFlags, globals: BenchGlobals): Promise<void>
  version(globals: GlobalOptions, ownVersion: string): Promise<void>
  context(request: ContextRequest, options: ContextOptions): Promise<void>
  log(request: LogRequest, options: LogOptions): Promise<void>
  importMessages(file: string | undefined, globals: GlobalOptions): Promise<void>
  completion(shell: Shell, program: Command): Promise<void>
}

/** Defines the command line. */
export function buildProgram(
  actions: Actions = {
    pub,
    sub,
    delayed,
    list,
    search,
    why,
    lists,
    remove,
    groups,
    schedules,
    policy,
    users,
    importUsers,
    cluster,
    bench,
    version,
    context,
    log,
    importMessages,
    completion,
  },
): Command {
  const program = new Command('gomqctl')
  // Commands copy these settings from the program when they are created.
  program.exitOverride()
  program
    .description('Publishes to a GoMQ broker, subscribes to it and lists what it stores.')
    .usage('[options] <command>')
    .version(`gomqctl ${ownVersion()}`, '-V, --version', 'print the version of gomqctl')
    .helpOption('-h, --help', 'print help; after a command, the help of that command')
    .helpCommand('help [command]', 'print help, or the help of a command')
    .addHelpText('after', PROGRAM_HELP)
    .showHelpAfterError("Try 'gomqctl help'.")
  addGlobalOptions(program)
  addPub(program, actions)
  addSub(program, actions)
  addDelayedCommands(program, (request) => actions.delayed(request, globalsOf(program)))
  program
    .command('list')
    .alias('ls')
    .description('print the stored messages; of all topics without --topic')
    .allowExcessArguments()
    .action((_options: object, command: Command) => {
      refuseTopics(command)
      return actions.list(globalsOf(program))
    })
  addSearch(program, actions)
  program
    .command('why')
    .description('print where a message is: what each group and subscription has done with it, and what happens next')
    .argument('<topic>', 'the topic, no wildcards', parseTopicName)
    .argument('<offset>', 'its offset, as publishing, list and groups dead print it', parseOffset)
    .action((topic: string, offset: number) => actions.why(topic, offset, globalsOf(program)))
  addLists(program, actions)
  addGroupCommands(
    program,
    () => actions.lists('groups', globalsOf(program)),
    (request) => actions.groups(request, globalsOf(program)),
  )
  addScheduleCommands(
    program,
    () => actions.lists('schedules', globalsOf(program)),
    (request) => actions.schedules(request, globalsOf(program)),
  )
  addPolicy(program, actions)
  addUserCommands(program, {
    lists: (name) => actions.lists(name, globalsOf(program)),
    users: (request) => actions.users(request, globalsOf(program)),
    importUsers: (file, grants) => actions.importUsers(file, grants, globalsOf(program)),
  })
  program
    .command('cluster')
    .description('print the brokers of the cluster and how far each is behind; asks any of them over HTTP')
    .action(() => actions.cluster(globalsOf(program)))
    .command('set')
    .description('change how many brokers keep the log, while the cluster works')
    .addOption(
      new Option('--replicas <count>', 'number of brokers that keep the log')
        .argParser(parseCount)
        .makeOptionMandatory(),
    )
    .action(({ replicas }: { replicas: number }) => actions.cluster(globalsOf(program), { replicas }))
  addBenchCommands(program, (kind, flags) => {
    const globals = globalsOf(program)
    // A measurement without acknowledgements is rarely wanted, so the default here is QoS 1.
    const qos = program.getOptionValueSource('qos') === 'default' ? 1 : globals.qos
    return actions.bench(kind, flags, { ...globals, qos, gomqctlVersion: ownVersion() })
  })
  program
    .command('version')
    .description('print the version of gomqctl, and of the broker if one answers')
    .action(() => actions.version(globalsOf(program), ownVersion()))
  addContext(program, actions)
  addLogCommands(program, actions.log, (file) => actions.importMessages(file, globalsOf(program)))
  program
    .command('completion')
    .description('print the script that completes commands and options in a shell')
    .addArgument(new Argument('<shell>').choices(SHELLS))
    .action((shell: Shell) => actions.completion(shell, program))
  for (const command of [program, ...descendantsOf(program)]) {
    command.configureOutput({ outputError: (text, write) => write(errorText(withoutPasswords(text), command)) })
    for (const option of command.options) ignoreWhiteSpace(option)
  }
  for (const command of descendantsOf(program)) {
    command.addHelpText(
      'after',
      GLOBAL_OPTIONS_HELP + (COMMAND_HELP[pathOf(command)] ?? '') + rightHelp(pathOf(command)),
    )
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
  const ordered = withScheduleVersion(withoutHelpOfNothing(commandFirst(args, program), program))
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

/** Refuses topics that were given as arguments, and shows how to give them with `--topic`. */
function refuseTopics(command: Command): void {
  if (command.args.length === 0) return
  const topics = command.args.map((word) => `--topic ${shellWord(word)}`).join(' ')
  command.error(`error: ${command.name()} takes topics as an option: gomqctl ${command.name()} ${topics}`)
}

/**
 * Cleans the environment variables of the options. Removes line ends, since a file with Windows line ends leaves a `\r`
 * in each variable. Ignores empty variables, which shells and compose files often set, except where an empty value has
 * a meaning: no context, and an empty will.
 */
function cleanVariables(program: Command): void {
  for (const { envVar, long } of program.options) {
    const value = envVar && process.env[envVar]
    if (value === undefined) continue
    process.env[envVar!] = withoutLineEnd(value)
    if (process.env[envVar!] === '' && long !== '--context' && long !== '--will-message') delete process.env[envVar!]
  }
}

function addPub(program: Command, actions: Actions): void {
  program
    .command('pub')
    .alias('publish')
    .description('publish a message; without words, each line of standard input is one')
    .argument('[words...]', 'one message, with spaces between the words; -: all of standard input is one message')
    .option('--each', 'publish each word as a message of its own')
    .option('--json-value', 'parse each message as JSON and publish the value: an object, a number, ...')
    .option('-l, --lines', 'one message for each line of standard input; the default without words')
    .option('-k, --key <key>', 'key of the messages')
    .option('-H, --header <name=value>', 'header of the messages, may be repeated', parseHeader)
    .option('--ttl <time>', 'do not deliver the messages after this time: 500ms, 12h, 7d', parseTtlMs)
    .option('--delay <time>', 'deliver the messages after this time: 10m, 12h, 7d', parseMaxAgeMs)
    .option('--at <time>', 'deliver the messages at this time: 2027-03-01T09:00:00Z')
    .option('-n, --count <n>', 'publish the words, or -, this many times', parseCount)
    .option('--interval <time>', 'pause between messages: 500ms, 10s, 2m', parseDurationMs)
    .option('--template', 'fill in {{n}} (1, 2, ...), {{time}}, {{uuid}} and {{random:N}} (N characters)')
    .action((words: string[], options: PubOptions) => actions.pub(words, options, globalsOf(program)))
}

function addSub(program: Command, actions: Actions): void {
  program
    .command('sub')
    .alias('subscribe')
    .description('subscribe and print messages as they arrive')
    .option('-f, --from <start>', FROM_HELP, parseFrom, 'new')
    .option('-n, --count <n>', 'end after this many messages', parseCount)
    .option('-W, --timeout <time>', 'end after this time: 500ms, 10s, 2m', parseDurationMs)
    .option('--exit-at-end', 'end when all messages that are stored now are printed')
    .addOption(
      new Option(
        '-F, --format <format>',
        'text: the bytes and a line feed; raw: the bytes alone; json; screen: escaped, for a person ' +
          '(default: screen on a terminal, else text)',
      ).choices(['text', 'raw', 'json', 'screen']),
    )
    .option('--name <name>', 'durable subscription: continues where it stopped; needs --client-id')
    .option(
      '--group <name>',
      'consumer group: each message goes to one of its consumers; --from counts when it is made',
      parseGroupName,
    )
    .allowExcessArguments()
    .action((options: SubOptions, command: Command) => {
      refuseTopics(command)
      return actions.sub(options, globalsOf(program))
    })
}

function addSearch(program: Command, actions: Actions): void {
  program
    .command('search')
    .alias('find')
    .description('print stored messages with a text, key or header, the newest first; of all topics without --topic')
    .argument('[text]', 'text in the value, the key or a header, in upper or lower case')
    .option('-k, --key <key>', 'only messages with this key')
    .option('-H, --header <name[=value]>', 'only messages with this header')
    .option('--offset <offset>', 'the message with this offset', parseOffset)
    .option('--before <offset>', 'only messages below this offset', parseOffset)
    .option('-n, --count <n>', 'end after this many messages (default: 100)', parseCount)
    .option('-W, --timeout <time>', 'end after this time: 500ms, 10s, 2m (default: 30s)', parseDurationMs)
    .action((text: string | undefined, options: SearchOptions) => actions.search(text, options, globalsOf(program)))
}

function addLists(program: Command, actions: Actions): void {
  /** Adds a command that prints a list, and returns its subcommand `delete`. */
  const add = (name: ListName, description: string) =>
    addListCommand(program, name, description, `there is 'gomqctl ${name} delete'`, () =>
      actions.lists(name, globalsOf(program)),
    )
      .command('delete')
      .aliases(['rm', 'remove'])
      .allowExcessArguments(false)
  add('topics', 'print the topics that the broker knows; asks it over HTTP')
    .description('remove all stored messages of a topic, for every reader at once')
    .argument('<topic>', 'the topic, no wildcards', parseTopicName)
    .option('--dry-run', 'print how much it would remove, and change nothing')
    .action((topic: string, { dryRun = false }: { dryRun?: boolean }) =>
      actions.remove({ what: 'topic', topic, dryRun }, globalsOf(program)),
    )
  add('sessions', 'print the sessions that the broker keeps for client ids; asks it over HTTP')
    .description('remove the session and the durable subscriptions of a client that is not connected')
    .argument('<client-id>')
    .action((clientId: string) => actions.remove({ what: 'session', clientId }, globalsOf(program)))
  add('subscriptions', 'print the durable subscriptions and how far each is behind; asks the broker over HTTP')
    .description('remove a durable subscription that no client has open')
    .argument('<client-id>')
    .argument('<name>')
    .action((clientId: string, name: string) =>
      actions.remove({ what: 'subscription', clientId, name }, globalsOf(program)),
    )
}

function addPolicy(program: Command, actions: Actions): void {
  const policies = program.command('policy').description('show or set how long the broker keeps messages, over HTTP')
  const filter = () => new Argument('<filter>', 'topic filter of the policy').argParser(parseFilter)
  addListSubcommand(policies, 'print the policies', () => actions.lists('policies', globalsOf(program)))
  policies
    .command('get')
    .description('print the policy with this filter')
    .addArgument(filter())
    .action((filter: string) => actions.policy({ action: 'get', filter }, globalsOf(program)))
  policies
    .command('set')
    .description('set the policy of a filter, and replace an older one; without a limit messages stay for ever')
    .addArgument(filter())
    .option('--max-age <time>', 'keep messages for this time: 12h, 7d', parseMaxAgeMs)
    .option('--max-bytes <size>', 'keep this much, in all topics together: 500MiB, 1GiB', parseSizeBytes)
    .option('--max-count <n>', 'keep this many messages, in all topics together', parseCount)
    .option('--acked', 'remove messages that every durable subscription and every group is done with')
    .option('--compact', 'keep the last message of each topic and key')
    .option(
      '--tombstone <time>',
      'keep a tombstone (the empty last message of a key) for this time (default: 24h)',
      parseTombstoneMs,
    )
    .option('--dry-run', 'print what it would remove, and change nothing')
    .action((filter: string, options: PolicyOptions) =>
      actions.policy({ action: 'set', filter, options }, globalsOf(program)),
    )
  policies
    .command('remove')
    .aliases(['rm', 'delete'])
    .description('remove the policy with this filter')
    .addArgument(filter())
    .action((filter: string) => actions.policy({ action: 'remove', filter }, globalsOf(program)))
}

function addContext(program: Command, actions: Actions): void {
  const contexts = program.command('context').description('store options under a name, one for each broker')
  const act = (request: ContextRequest) => {
    const { json = false, quiet = false } = program.opts<Partial<ContextOptions>>()
    return actions.context(request, { json, quiet })
  }
  contexts
    .command('add')
    .description('store the given options as a context, also a password; only you can read the file')
    .argument('<name>')
    .option('--replace', 'replace a context of this name')
    .action((name: string, { replace = false }: { replace?: boolean }) =>
      act({ action: 'add', name, settings: settingsFrom(program), replace }),
    )
  contexts
    .command('use')
    .description('use a context from now on; without a name, use none')
    .argument('[name]')
    .action((name?: string) => act({ action: 'use', name }))
  addListSubcommand(contexts, 'print the contexts', () => act({ action: 'list' }))
  contexts
    .command('show')
    .description('print a context, without its password; without a name, the one in use')
    .argument('[name]')
    .action((name?: string) => act({ action: 'show', name }))
  contexts
    .command('remove')
    .aliases(['rm', 'delete'])
    .description('remove a context')
    .argument('<name>')
    .action((name: string) => act({ action: 'remove', name }))
}

/** The values of the global options, from the command line, the environment and the context. */
function globalsOf(program: Command): GlobalOptions {
  applyContext(program)
  type Given = Partial<GlobalOptions> &
    Pick<GlobalOptions, 'connect' | 'http' | 'qos' | 'retain'> & { context?: string }
  const { context: _, ...given } = dropWeakerPassword(program, program.opts<Given>())
  return { ...given, topic: given.topic ?? [], json: given.json ?? false, quiet: given.quiet ?? false }
}

/** The error text of commander, with advice. */
function errorText(text: string, command: Command): string {
  const option = /^error: unknown option '(.*)'/.exec(text)?.[1]
  if (option !== undefined)
    return `gomqctl: unknown option '${option}'\n${adviceOnOption(option, command) || adviceOnWord(option, command)}`
  return text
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
