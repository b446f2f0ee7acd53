import type { DryRunInput } from '@gomq/api/internal'
import type { Command } from 'commander'
import { ask } from '../connecting/admin.js'
import { usageError } from '../output/exit.js'
import { print } from '../output/output.js'
import { addAdminCommand } from '../program/command.js'
import { addQueryOptions, CHILDREN_HELP, forJob, JOB_HELP, type QueryOptions, queryOf } from './job-choice.js'

/** A change of a million jobs may take longer than the usual limit of a request. */
const TIMEOUT_MS = 600_000

const CHANGES = [
  {
    verb: 'retry',
    one: 'retryJob',
    all: 'retryJobs',
    field: 'retried',
    done: 'queued again',
    aliases: [],
    description: 'retry dead jobs, and reset their attempts',
    examples: ['welcome-ann', '--state dead', '--kind welcome --error timeout --dry-run'],
  },
  {
    verb: 'run',
    one: 'runJob',
    all: 'runJobs',
    field: 'hurried',
    done: 'due now',
    aliases: [],
    description: 'run delayed and retrying jobs now',
    examples: ['welcome-ann', '--state retrying --tenant acme'],
  },
  {
    verb: 'remove',
    one: 'removeJob',
    all: 'removeJobs',
    field: 'removed',
    done: 'removed',
    aliases: ['rm'],
    description: 'remove jobs with their results; running jobs stay',
    examples: ['welcome-ann', '--state queued,delayed --kind digest --dry-run', '--state done'],
  },
] as const

/** Adds `jobs retry`, `jobs run` and `jobs remove`. Each is for the named jobs, or for all that match. */
export function addJobChanges(jobs: Command): void {
  for (const { verb, one, all, field, done, aliases, description, examples } of CHANGES) {
    const command = addAdminCommand(jobs, verb, {
      operation: all,
      topicOption: 'refused',
      aliases,
      description,
      help: `
Examples:
${examples.map((words) => `  gomqctl jobs ${verb} --queue emails ${words}`).join('\n')}

Name jobs, or select them with the options. 'gomqctl jobs list' has the same options.
`,
      action: async (
        { notes, globals },
        named: string[],
        options: QueryOptions & DryRunInput & { children?: boolean },
      ) => {
        const { state, kind, tenant, since, until, error, errorKind, dryRun, children } = options
        const isSelected = (state ?? kind ?? tenant ?? since ?? until ?? error ?? errorKind) !== undefined
        if (named.length > 0 ? isSelected : verb === 'remove' ? state === undefined : !isSelected)
          throw usageError('name either jobs, or the states of the jobs with --state')
        if (named.length > 0 && dryRun) throw usageError('--dry-run counts jobs that options select; name no job')
        if (named.length === 0 && children) throw usageError('--children is for named jobs; name the parents')
        const textOf = (count: number) => `${count} ${count === 1 ? 'job is' : 'jobs are'} ${done}`
        const unique = [...new Set(named)]
        for (const [i, job] of unique.entries())
          await forJob(job, options, (choice) => ask(globals, one, { ...choice, ...(children && { children }) })).catch(
            (error) => {
              if (unique.length > 1) notes.report(`${textOf(i)}; the command has stopped at ${JSON.stringify(job)}`)
              // The broker's advice names the client's method.
              if (error.code === 'WRONG_JOB_STATE')
                error.message = error.message.replace('runNow', "'gomqctl jobs run'")
              throw error
            },
          )
        const answer =
          named.length > 0
            ? { [field]: unique.length }
            : await ask(globals, all, { ...queryOf(options), dryRun }, TIMEOUT_MS)
        const count = (answer as Record<typeof field, number>)[field]
        const noun = count === 1 ? 'job' : 'jobs'
        notes.report(dryRun ? `nothing is changed; ${count} ${noun} would be ${done}` : textOf(count))
        if (globals.json) await print(`${JSON.stringify(answer)}\n`)
      },
    })
    addQueryOptions(command)
      .argument('[jobs...]', `each by ${JOB_HELP}`)
      .option('--dry-run', 'count the matching jobs, and change nothing')
    if (verb === 'remove') command.option('--children', CHILDREN_HELP)
  }
}
