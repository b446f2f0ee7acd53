import type { Command } from 'commander'
import { usageError } from '../output/exit.js'
import { aboutOf, type GlobalUse } from './command.js'
import { pathOf } from './command-tree.js'

/** The global options that only some commands use. The others say where the broker is, and how to print. */
const OPTIONS: Readonly<Record<GlobalUse, RegExp>> = {
  topic: /^--topic$/,
  qos: /^--qos$/,
  retain: /^--retain$/,
  session: /^--(client-id|keep-alive|clean-session|session-expiry|compression|will-\w+)$/,
}

/**
 * Refuses a global option on the command line that the command would ignore. The environment and the context are meant
 * for many commands, so their values pass.
 *
 * @throws GomqError INVALID_ARGUMENT
 */
export function refuseUnusedOptions(program: Command, command: Command): void {
  const uses: readonly string[] = aboutOf(command)?.uses ?? []
  const unused = Object.entries(OPTIONS).flatMap(([use, flags]) => (uses.includes(use) ? [] : [flags]))
  const path = pathOf(command)
  for (const option of program.options)
    if (
      program.getOptionValueSource(option.attributeName()) === 'cli' &&
      unused.some((flags) => flags.test(option.long!))
    )
      throw usageError(
        `${path} takes no ${option.long}, and has done nothing; leave it out, or see 'gomqctl help ${path}'`,
      )
}
