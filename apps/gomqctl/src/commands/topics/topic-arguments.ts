import { Argument, type Command } from 'commander'
import { globalsOf } from '../../connecting/globals.js'
import { shellWord } from '../../output/format.js'
import { type GlobalOptions, parseEach, parseFilter } from '../../program/options.js'

/** The argument of a command that takes its topic filters in place of `--topic`. */
export function filtersArgument(): Argument {
  return new Argument('[filters...]', 'topic filters, instead of --topic').argParser(parseEach(parseFilter))
}

/** The global options, with the filters as topics. @throws CommanderError  an option gives topics, too */
export function globalsWithFilters(command: Command, filters: readonly string[]): GlobalOptions {
  const globals = globalsOf(command)
  if (filters.length === 0) return globals
  if (globals.topic.length === 0) return { ...globals, topic: filters }
  const options = filters.map((filter) => `--topic ${shellWord(filter)}`).join(' ')
  return command.error(
    `error: --topic, GOMQ_TOPIC or the context names a topic already; give all topics as options: gomqctl ${command.name()} ${options}`,
  )
}
