import { Option } from 'commander'
import type { Columns } from './lists.js'

/** What {@link jobIdsOption} gives a command. */
export interface JobIdsOptions {
  readonly jobIds?: boolean
}

/** The option `--job-ids` of the commands that list messages. */
export function jobIdsOption(): Option {
  return new Option('--job-ids', 'print the ids of jobs to a pipe, too, behind the other fields')
}

/** Whether a list of messages names its jobs. A pipe must ask: the shell's `read` adds a new field to the last one. */
export function showsJobIds({ jobIds }: JobIdsOptions): boolean {
  return jobIds === true || process.stdout.isTTY
}

/** The last column of a list of messages, if some are jobs and {@link showsJobIds}. */
export function jobIdColumn(options: JobIdsOptions): Columns<{ readonly jobId?: string }>[number] {
  return ['JOB', ({ jobId }) => jobId, ({ jobId }) => jobId !== undefined && showsJobIds(options)]
}
