import type { Command } from 'commander'
import type { DelayedRequest } from '../commands/delayed.js'
import { parseEach, parseOffset, parseTopicName } from './options.js'

/** Adds the commands for delayed messages. */
export function addDelayedCommands(program: Command, run: (request: DelayedRequest) => Promise<void>): void {
  const delayed = program
    .command('delayed')
    .description('list, cancel or deliver messages that were published with --delay or --at')
  const add = (word: string, description: string) =>
    delayed
      .command(word)
      .description(description)
      .argument('<topic>', 'the topic that they were published to', parseTopicName)
  add('list', 'print the offsets of the messages that wait, and when each is delivered')
    .alias('ls')
    .action((topic: string) => run({ action: 'list', topic }))
  for (const [action, description] of [
    ['cancel', 'cancel messages: they are never delivered'],
    ['deliver', 'deliver messages now'],
  ] as const)
    add(action, description)
      .argument('<offsets...>', 'offsets of the messages, as pub and list print them', parseEach(parseOffset))
      .action((topic: string, offsets: readonly number[]) => run({ action, topic, offsets }))
}
