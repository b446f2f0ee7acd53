import type { Command } from 'commander'
import { printable, shellWord } from '../output/format.js'
import { commandNamed, descendantsOf, pathOf } from './command-tree.js'
import { closestTo } from './spelling.js'

/** Commands of other programs, each with the command of gomqctl that does the same. */
const COMMANDS_ELSEWHERE: ReadonlyMap<string, string> = new Map([
  ...['status', 'health', 'info', 'nodes'].map((word) => [word, 'cluster'] as const),
  ...['send', 'produce'].map((word) => [word, 'pub'] as const),
  ...['consume', 'receive', 'tail', 'watch'].map((word) => [word, 'sub'] as const),
  ...['consumers', 'lag'].map((word) => [word, 'groups'] as const),
  ...['policies', 'retention'].map((word) => [word, 'policy list'] as const),
  ['dlq', 'groups dead'],
])

/** Verbs that people use for the same thing. */
const SYNONYMS: readonly (readonly string[])[] = [
  ['add', 'set', 'create', 'new', 'make'],
  ['set', 'update', 'edit', 'change'],
  ['show', 'get', 'describe', 'info', 'status'],
]

/** Words after a noun that prints its list. */
const LIST_WORDS: readonly string[] = ['list', 'ls']

/**
 * Refuses a word that is no command, and names the command that was probably meant. Leaves other errors to commander.
 * @param args  the arguments, with the command first
 * @throws CommanderError
 */
export function refuseNearMiss(args: readonly string[], program: Command): void {
  const [first = '', word] = args
  const noun = commandNamed(program, first)
  if (noun === undefined) {
    const verbs = descendantsOf(program).filter((command) => command.name() === first)
    const meant = COMMANDS_ELSEWHERE.get(first) ?? (verbs.length === 1 ? pathOf(verbs[0]!) : undefined)
    if (meant !== undefined) program.error(`error: unknown command '${first}'\nDid you mean 'gomqctl ${meant}'?`)
    return
  }
  if (noun.commands.length === 0 || word === undefined || /^(-|help$)/.test(word) || commandNamed(noun, word)) return
  const verb = SYNONYMS.filter((words) => words.includes(word))
    .flat()
    .find((each) => commandNamed(noun, each))
  if (verb !== undefined) refuseVerb(noun, word, commandNamed(noun, verb)!.name())
}

/** Refuses a word after a noun that prints its list, unless it is `list`. @throws CommanderError */
export function refuseUnlessList(noun: Command): void {
  const [word] = noun.args
  if (word === undefined || LIST_WORDS.includes(word)) return
  const verb = closestTo(word, [...noun.commands.map((command) => command.name()), 'list'])
  refuseVerb(noun, word, verb ?? (commandNamed(noun, 'show') && `show ${shellWord(printable(word))}`))
}

function refuseVerb(noun: Command, word: string, meant: string | undefined): never {
  const name = noun.name()
  const [only, ...more] = noun.commands
  const otherwise = more.length === 0 ? `there is 'gomqctl ${pathOf(only!)}'` : `see 'gomqctl help ${name}'`
  const advice = meant === undefined ? otherwise : `did you mean 'gomqctl ${name} ${meant}'?`
  return noun.error(`error: '${printable(word)}' is not a command of ${name}; ${advice}`)
}
