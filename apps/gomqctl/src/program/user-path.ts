import { homePath } from '@gomq/protocol/node'
import { InvalidArgumentError } from 'commander'

/** Cleans a path that the user gave, and replaces `~` by the home directory. */
export function userPath(path: string): string {
  if (path === '') throw new InvalidArgumentError('It is empty; is a variable not set?')
  return homePath(path)
}
