import type { Command, Help, Option } from 'commander'

/** The options that the short help shows. */
const MAIN_OPTIONS: readonly (string | undefined)[] = ['--connect', '--qos', '--json']

/** The commands under each heading. The short help only names those that are in no group. */
const GROUPS: Readonly<Record<string, readonly string[]>> = {
  'Topics:': ['pub', 'sub', 'list', 'search', 'why', 'topics', 'delayed', 'groups', 'subscriptions', 'policy'],
  'Queues:': ['queues', 'jobs', 'work', 'schedules'],
  'Clients and access:': ['clients', 'sessions', 'users', 'roles', 'tokens'],
  'The broker:': ['cluster', 'disk', 'archive', 'log'],
}

const EXAMPLES = `Examples:
  gomqctl jobs list --queue emails
  gomqctl pub orders/eu hello --qos 1
  gomqctl sub 'orders/#' --from earliest
`

const SHORT_END = `'gomqctl help' prints all options, 'gomqctl help pub' the help of a command.
`

const FULL_END = `Options may come before or after the command. Results go to stdout, all else to stderr.
Exit codes: 0 success, 64 usage, 65 bad data, 69 no broker, 74 output or disk failed, 75 try again,
77 refused, 78 damaged contexts, 130 Ctrl-C.
gomqctl uses an option if you give it, then its environment variable, then the context in use,
then the default. A context that you name with --context overrides the environment.
The first of these with an address names the broker, for every command.
`

/** Sets the help of the program itself, with the commands first. The short help has only the main options. */
export function setProgramHelp(program: Command, length: 'short' | 'full'): void {
  const isShown = ({ long }: Option) => length === 'full' || MAIN_OPTIONS.includes(long)
  program.configureHelp({
    formatHelp: (_, help) => {
      const commands = help
        .visibleCommands(program)
        // The last line of the short help names this command.
        .filter((each) => length === 'full' || each.name() !== 'help')
        .map((each) => [each.name(), help.subcommandDescription(each)] as const)
      const options = help
        .visibleOptions(program)
        .filter(isShown)
        .map((each) => [help.optionTerm(each), help.optionDescription(each)] as const)
      const width = widthOf(commands)
      const groups = Object.entries(GROUPS).map(([heading, names]) =>
        section(
          heading,
          commands.filter(([name]) => names.includes(name)),
          help,
          width,
        ),
      )
      const others = commands.filter(([name]) => !Object.values(GROUPS).flat().includes(name))
      return [
        `Usage: ${help.commandUsage(program)}\n`,
        length === 'full'
          ? [...groups, section('Other:', others, help, width)].join('\n')
          : `${groups.join('')}Other: ${others.map(([name]) => name).join(', ')}\n`,
        section('Options:', options, help),
        length === 'full' ? `${EXAMPLES}\n${FULL_END}` : EXAMPLES + SHORT_END,
      ].join('\n')
    },
  })
}

type Items = readonly (readonly [term: string, text: string])[]

function widthOf(items: Items): number {
  return Math.max(...items.map(([term]) => term.length))
}

function section(heading: string, items: Items, help: Help, width = widthOf(items)): string {
  return `${heading}\n${items.map(([term, text]) => `${help.formatItem(term, width, text, help)}\n`).join('')}`
}
