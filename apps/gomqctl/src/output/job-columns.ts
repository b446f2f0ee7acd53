import { isOfQueue } from '@gomq/protocol'
import { Option } from 'commander'
import type { Columns } from './lists.js'

/** What {@link jobIdsOption} gives a command. */
export interface JobIdsOptions {
  readonly jobIds?: boolean
}

/** The option `--job-ids` of the commands that list messages. */
export function jobIdsOption(): Option {
  return new Option('--job-ids', 'print the ids of all jobs to a pipe, behind the other fields')
}

/**
 * Whether a list of messages names its jobs. Outside queues a pipe must ask: those lists were released without ids, and
 * the shell's `read` adds a new field to the last one.
 * @param source  the group or topic of the messages
 */
export function showsJobIds({ jobIds }: JobIdsOptions, source = ''): boolean {
  return jobIds === true || isOfQueue(source) || process.stdout.isTTY
}

/** The last column of a list of messages, if some are jobs and {@link showsJobIds}. */
export function jobIdColumn(options: JobIdsOptions, source: string): Columns<{ readonly jobId?: string }>[number] {
  return ['JOB', ({ jobId }) => jobId, ({ jobId }) => jobId !== undefined && showsJobIds(options, source)]
}
