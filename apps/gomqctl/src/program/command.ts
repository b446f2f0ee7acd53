import {
  type AnswerOf,
  type EntryOf,
  type InputOf,
  type ListName,
  OPERATIONS,
  type OperationName,
  type RequiredPermission,
} from '@gomq/api'
import type { Command } from 'commander'
import { ask, pagesOf } from '../connecting/admin.js'
import { globalsOf } from '../connecting/globals.js'
import { printable } from '../output/format.js'
import { type Columns, printPages } from '../output/lists.js'
import { print } from '../output/output.js'
import { Reporter } from '../output/reporter.js'
import { type RemovalOptions, YES_OPTION } from './confirmation.js'
import { refuseUnlessList } from './near-miss.js'
import type { GlobalOptions } from './options.js'
import { DRY_RUN_OPTION } from './planned-change.js'

/** A global option that only some commands use. `session`: the options of a client's session, such as `--client-id`. */
export type GlobalUse = 'topic' | 'qos' | 'retain' | 'session'

/** What the help says about a command. */
export interface About {
  readonly description: string
  /** A short description, for the list of commands. */
  readonly summary?: string
  readonly aliases?: readonly string[]
  /** The text below the options: examples, then remarks. */
  readonly help?: string
  /** The permission that it needs at a broker with users. Null: it uses only files, or only has subcommands. */
  readonly needs: string | null
  /** The global options that it uses. It refuses the others on its command line. */
  readonly uses?: readonly GlobalUse[]
  /** Advice for an error in these arguments, as a sentence. */
  readonly advice?: (words: readonly string[]) => string | undefined
}

/** The line in each command's help that points to the global options. */
export const GLOBAL_OPTIONS_HELP = `
Global options (--connect, --topic, --qos, --json, ...) are in 'gomqctl help'.
`

const ABOUT = new WeakMap<Command, About>()

/** Adds a command. The caller adds its arguments, options and action. */
export function addCommand(parent: Command, name: string, about: About): Command {
  const { description, summary = '', aliases = [], help = '', needs } = about
  const permission = needs === null ? '' : `\nRequired permission: ${needs}.\n`
  const command = parent.command(name).description(description).summary(summary).aliases(aliases)
  ABOUT.set(command, about)
  return command.allowExcessArguments(false).addHelpText('after', GLOBAL_OPTIONS_HELP + help + permission)
}

/** What {@link addCommand} was given; undefined for the program itself. */
export function aboutOf(command: Command): About | undefined {
  return ABOUT.get(command)
}

/** What the action of an admin command works with. */
export interface AdminRun<Name extends OperationName> {
  readonly globals: GlobalOptions
  readonly reporter: Reporter
  readonly options: RemovalOptions
  /** Calls the operation of the command. */
  call(input: InputOf<Name>): Promise<AnswerOf<Name>>
  /** Tells the user what has changed. With `--json`, also prints the answer for scripts. */
  report(text: string, answer: AnswerOf<Name>): Promise<void>
}

interface AboutOperation<Name extends OperationName> extends Omit<About, 'needs'> {
  readonly operation: Name
  /** Follows the permission of the operation in the help, such as `it shows what you may read`. */
  readonly permissionRemark?: string
}

/** A command that calls an operation of the admin API. */
export interface AdminCommand<Name extends OperationName> extends AboutOperation<Name> {
  /** @param given  the values of its arguments, then its options */
  action(run: AdminRun<NoInfer<Name>>, ...given: never[]): Promise<unknown>
  /** For an action that uses `makeChange`: adds `--dry-run`, and for one with a confirmation also `--yes`. */
  readonly previews?: true | 'and asks'
}

/** Adds a command that calls an operation. The caller adds its arguments and options. */
export function addAdminCommand<Name extends OperationName>(
  parent: Command,
  name: string,
  { action, previews, operation, permissionRemark, ...about }: AdminCommand<Name>,
): Command {
  const permission = PERMISSIONS[OPERATIONS[operation].permission]
  const command = addCommand(parent, name, {
    ...about,
    needs: permissionRemark ? `${permission}; ${permissionRemark}` : permission,
  })
  if (previews) command.option(...DRY_RUN_OPTION)
  if (previews === 'and asks') command.option(...YES_OPTION)
  return command.action(async (...given: unknown[]) => {
    const globals = globalsOf(command)
    const reporter = new Reporter(process.stderr, globals.quiet)
    const run: AdminRun<Name> = {
      globals,
      reporter,
      options: command.opts(),
      call: (input) => ask(globals, operation, input),
      report: async (text, answer) => {
        reporter.report(printable(text))
        if (globals.json) await print(`${JSON.stringify(answer)}\n`)
      },
    }
    await action(run, ...(given as never[]))
  })
}

/** A command that prints a whole list of the broker. */
export interface ListCommand<Name extends ListName> extends AboutOperation<Name> {
  /** What the entries are, in the plural. */
  readonly noun: string
  readonly columns: Columns<EntryOf<NoInfer<Name>>>
  /** The filters that the command's options give. */
  readonly input?: () => InputOf<NoInfer<Name>>
  /** See `ListLayout`. */
  readonly screens?: readonly Columns<EntryOf<NoInfer<Name>>>[]
  /** Advice about an entry, which follows the list. */
  readonly hint?: (entry: EntryOf<NoInfer<Name>>) => string | undefined
  /** What a page says beside its entries. It follows the list. */
  readonly warnings?: (page: AnswerOf<NoInfer<Name>>) => string[]
}

/** Adds a command that prints a list. */
export function addListCommand<Name extends ListName>(
  parent: Command,
  name: string,
  { noun, columns, input, screens, hint, warnings, ...about }: ListCommand<Name>,
): Command {
  return addAdminCommand<Name>(parent, name, {
    ...about,
    action: async ({ globals, reporter }) => {
      const texts: string[] = []
      const filters = input?.() ?? ({} as InputOf<Name>)
      const such = Object.keys(filters).length > 0 ? 'such ' : ''
      const pages = pagesOf(globals, about.operation, filters, (page) => texts.push(...(warnings?.(page) ?? [])))
      await printPages(pages, { columns, screens, hint, emptyHint: `the broker has no ${such}${noun}` }, globals)
      for (const text of texts) reporter.warn(printable(text))
    },
  })
}

/** Adds a noun that prints its list if no subcommand follows, or `list`. */
export function addListedNoun<Name extends ListName>(program: Command, list: ListCommand<Name>): Command {
  return withListWord(addListCommand(program, list.noun, list))
}

/** Lets `list` or `ls` follow a noun that prints its list. */
export function withListWord(command: Command): Command {
  return command.allowExcessArguments().hook('preAction', (noun, called) => {
    if (called === noun) refuseUnlessList(noun)
  })
}

/** The permissions of operations, in the words of the help. */
const PERMISSIONS: Readonly<Record<RequiredPermission, string>> = {
  open: 'nothing',
  user: 'a user account',
  publish: 'publish to the topic',
  subscribe: 'subscribe to the topics',
  manage: 'administer the topics',
  administer: 'administer #',
  monitor: 'the role monitor, or administer #',
  login: 'be that user, or an administrator',
  users: 'administer #',
}
