import type { Command } from 'commander'
import type { ListName } from '../commands/lists.js'
import { printable } from '../output/format.js'

/** All commands below a command, each before its own subcommands. */
export function descendantsOf(command: Command): Command[] {
  return command.commands.flatMap((each) => [each, ...descendantsOf(each)])
}

/**
 * The words that call a command, without the name of the program: `pub`, `context add`; empty for the program itself.
 */
export function pathOf(command: Command): string {
  if (command.parent === null) return ''
  return `${pathOf(command.parent)} ${command.name()}`.trimStart()
}

/** The subcommand with this name or alias. */
export function commandNamed(parent: Command, word: string): Command | undefined {
  return parent.commands.find((command) => command.name() === word || command.aliases().includes(word))
}

/**
 * Adds a command that prints a list, and whose subcommands change the list. `list` or `ls` may follow the command; any
 * other unknown word is an error.
 * @param advice  shown in that error
 */
export function addListCommand(
  program: Command,
  name: ListName,
  description: string,
  advice: string,
  list: () => Promise<void>,
): Command {
  return program
    .command(name)
    .description(description)
    .allowExcessArguments()
    .action((_options: object, command: Command) => {
      const [word] = command.args
      if (word !== undefined && word !== 'list' && word !== 'ls')
        command.error(`error: '${printable(word)}' is not a command of ${name}; ${advice}`)
      return list()
    })
}

/** Adds the subcommand `list`, with its alias `ls`. */
export function addListSubcommand(parent: Command, description: string, list: () => Promise<void>): void {
  parent.command('list').alias('ls').description(description).action(list)
}
