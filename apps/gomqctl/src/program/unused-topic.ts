import type { Command } from 'commander'
import { usageError } from '../output/exit.js'
import { Reporter } from '../output/reporter.js'
import { aboutOf } from './command.js'
import { pathOf } from './command-tree.js'

/**
 * Warns before a command runs that ignores the `--topic` of its command line. Scripts of earlier releases give the
 * option to any command, so only those refuse it that would destroy what the user means to keep.
 *
 * @throws GomqError INVALID_ARGUMENT
 */
export function checkTopicIsUsed(program: Command, command: Command): void {
  const use = aboutOf(command)?.topicOption
  if (use === 'used' || program.getOptionValueSource('topic') !== 'cli') return
  const path = pathOf(command)
  if (use === 'refused')
    throw usageError(`${path} acts on all topics of the group, and takes no --topic; leave it out if you mean them all`)
  new Reporter(process.stderr, false).warn(`${path} ignores --topic, and runs as it would without it`)
}
