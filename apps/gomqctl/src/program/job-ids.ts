import type { LogPosition } from '@gomq/api'
import { jobIdIn } from '@gomq/protocol'
import { type Command, InvalidArgumentError } from 'commander'
import { ask } from '../connecting/admin.js'
import { globalsOf } from '../connecting/globals.js'
import { type GlobalOptions, parseFrom, parseOffset } from './options.js'

/** Stands for the offset of a job in the parsed command line, until {@link replaceJobIds} has asked the broker. */
class JobId<Value> {
  readonly id: string
  readonly valueAt: (offset: number) => Value

  constructor(id: string, valueAt: (offset: number) => Value) {
    this.id = id
    this.valueAt = valueAt
  }
}

/** Parses an offset, or the id of a job. The action gets an offset. */
export function parseOffsetOrJob(text: string): number | JobId<number> {
  if (jobIdIn(text) !== undefined) return new JobId(text, (offset) => offset)
  try {
    return parseOffset(text)
  } catch {
    throw new InvalidArgumentError('Use an offset, a whole number from 0, or the id of a job.')
  }
}

/** Like {@link parseFrom}, and takes the id of a job for its offset. */
export function parseFromOrJob(text: string): LogPosition | JobId<LogPosition> {
  return jobIdIn(text) !== undefined ? new JobId(text, (offset) => ({ offset })) : parseFrom(text)
}

/** Help for an argument that {@link parseFromOrJob} parses. */
export const FROM_OR_JOB_HELP =
  "'new', 'earliest', an offset, the id of a job, a time such as 2026-01-31T12:00:00Z, or 1h: an hour ago"

/** Puts the offsets of jobs in place of their ids, in all arguments and options. @throws GomqError NO_SUCH_JOB */
export async function replaceJobIds(_program: Command, command: Command): Promise<void> {
  const replaced = (value: unknown) => withOffsets(value, () => globalsOf(command))
  for (const [i, value] of command.processedArgs.entries()) command.processedArgs[i] = await replaced(value)
  for (const [name, value] of Object.entries(command.opts()))
    if (value instanceof JobId) command.setOptionValueWithSource(name, await replaced(value), 'cli')
}

/** A parsed value, or a list of them, with offsets in place of ids. @throws GomqError NO_SUCH_JOB */
export async function withOffsets(value: unknown, globals: () => GlobalOptions): Promise<unknown> {
  if (value instanceof JobId) return value.valueAt((await ask(globals(), 'getJob', { id: value.id })).offset)
  if (!Array.isArray(value)) return value
  const values: unknown[] = []
  for (const each of value) values.push(await withOffsets(each, globals))
  return values
}
