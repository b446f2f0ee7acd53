import type { Command } from 'commander'
import { aboutOf, GLOBAL_OPTIONS_HELP } from './command.js'
import { descendantsOf, pathOf } from './command-tree.js'
import { buildProgram } from './program.js'

/** Columns of the printed help texts. */
const WIDTH = 100

/**
 * The help of the program and of each command as Markdown, for `docs/reference/gomqctl.md`. The global options are
 * printed only once, with the program.
 */
export function printHelp(): string {
  const program = buildProgram()
  return [program, ...descendantsOf(program)]
    .map((command) => `### ${`gomqctl ${pathOf(command)}`.trimEnd()}\n\n\`\`\`text\n${helpOf(command)}\n\`\`\``)
    .join('\n\n')
}

function helpOf(command: Command): string {
  let text = ''
  command.configureOutput({
    getOutHelpWidth: () => WIDTH,
    writeOut: (part) => {
      text += part
    },
  })
  command.outputHelp()
  // The page contains all help texts, so the reference to `gomqctl help` is left out.
  return text.replace(GLOBAL_OPTIONS_HELP, '').trim()
}

/** The permission that each command needs at a broker with users, by its path. Commands that need none are left out. */
export function commandPermissions(): Record<string, string> {
  const permissions = descendantsOf(buildProgram()).map((command) => [pathOf(command), aboutOf(command)!.needs])
  return Object.fromEntries(permissions.filter(([, permission]) => permission !== null))
}
