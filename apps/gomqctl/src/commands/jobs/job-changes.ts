import { type Consequence, type DryRunInput, effectText, type WithEffect } from '@gomq/api'
import { type Command, Option } from 'commander'
import { ask } from '../../connecting/admin.js'
import { usageError } from '../../output/exit.js'
import { printable } from '../../output/format.js'
import { print } from '../../output/output.js'
import { addAdminCommand } from '../../program/command.js'
import { makeChange } from '../../program/planned-change.js'
import { addQueryOptions, CHILDREN_HELP, forJob, JOB_HELP, type QueryOptions, queryOf } from './job-choice.js'

/** A change of a million jobs may take longer than the usual limit of a request. */
const TIMEOUT_MS = 600_000

const EITHER = 'name either jobs, or the states of the jobs with --state'

const CHANGE_PERMISSION = 'administer the queue, or publish to it for your own jobs'

const CHANGES = [
  {
    verb: 'retry',
    one: 'retryJob',
    all: 'retryJobs',
    field: 'retried',
    done: 'queued again',
    aliases: [],
    description: 'retry dead jobs with their dead children, and reset their attempts',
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

const CANCEL = { verb: 'cancel', all: 'cancelJobs', field: 'cancelled', done: 'cancelled' } as const

type Change = (typeof CHANGES)[number] | typeof CANCEL

interface ChangeOptions extends QueryOptions, DryRunInput {
  readonly allQueues?: boolean
  readonly children?: boolean
  readonly clearCheckpoint?: boolean
  readonly fromStep?: string
}

/** Adds `jobs cancel`, `retry`, `run` and `remove`. Each is for the named jobs, or for all that match. */
export function addJobChanges(jobs: Command): void {
  addCancel(jobs)
  for (const change of CHANGES) {
    const { verb, one, all, field, aliases, description, examples } = change
    const command = addAdminCommand(jobs, verb, {
      operation: all,
      permissionRemark: CHANGE_PERMISSION,
      previews: verb === 'remove' ? 'and asks' : true,
      aliases,
      description,
      help: `
Examples:
${examples.map((words) => `  gomqctl jobs ${verb} --queue emails ${words}`).join('\n')}

Name jobs, or select them with the options. 'gomqctl jobs list' has the same options.
`,
      action: async (run, named: string[], options: ChangeOptions) => {
        const { reporter, globals } = run
        if (named.length === 0) return changeMatching(change, options, run)
        refuseSelection(options)
        if (options.dryRun && (one === 'runJob' || named.length > 1))
          throw usageError(
            `--dry-run is for jobs that options select${one === 'runJob' ? '; name no job' : ', or for one named job'}`,
          )
        const { children, clearCheckpoint, fromStep } = options
        const more = {
          ...(children && { children }),
          ...(clearCheckpoint && { clearCheckpoint }),
          ...(fromStep !== undefined && { fromStep }),
        }
        const unique = [...new Set(named)]
        if (options.dryRun && one !== 'runJob')
          return forJob(named[0]!, options, (choice) => makeChange(run, one, { ...choice, ...more }, {}))
        const effect: Consequence[] = []
        for (const [i, job] of unique.entries())
          await forJob(job, options, (choice) => ask(globals, one, { ...choice, ...more })).then(
            (answer) => effect.push(...((answer as WithEffect).effect ?? [])),
            (error) => {
              if (unique.length > 1)
                reporter.report(`${changedText(change, i)}; the command has stopped at ${JSON.stringify(job)}`)
              // The broker's advice names the client's method.
              if (error.code === 'WRONG_JOB_STATE')
                error.message = error.message.replace('runNow', "'gomqctl jobs run'")
              throw error
            },
          )
        // The effects of several requests would repeat themselves, so only what else they have changed is shown.
        const hasOthers = effect.reduce((sum, { count }) => sum + count, 0) > unique.length
        const isOwn = ({ fate }: Consequence) => (verb === 'retry' ? !hasOthers : fate === 'removed' && !children)
        reporter.report(changedText(change, unique.length))
        for (const line of effectText({ effect: effect.filter((each) => !isOwn(each)) }))
          reporter.report(printable(line))
        if (globals.json) await print(`${JSON.stringify({ [field]: unique.length })}\n`)
      },
    })
    addSelection(command).argument('[jobs...]', `each by ${JOB_HELP}`)
    if (verb === 'retry')
      command
        .option('--clear-checkpoint', 'start the named jobs from the beginning')
        .option('--from-step <name>', 'run this step of the named jobs again, and all later ones')
    if (verb === 'remove') command.option('--children', CHILDREN_HELP)
  }
}

function addCancel(jobs: Command): void {
  const command = addAdminCommand(jobs, 'cancel', {
    operation: 'cancelJob',
    permissionRemark: CHANGE_PERMISSION,
    previews: 'and asks',
    description: 'cancel a job or all that match, even running ones',
    help: `
Examples:
  gomqctl jobs cancel --queue emails welcome-ann
  gomqctl jobs cancel --all-queues --state queued,running --payload acme.example --dry-run
`,
    action: async (run, job: string | undefined, options: ChangeOptions) => {
      if (job === undefined) return changeMatching(CANCEL, options, run)
      refuseSelection(options)
      const { children } = options
      const otherwise = ({ isCancelled }: { readonly isCancelled: boolean }) =>
        `${children ? 'the flow' : 'the job'} ${isCancelled ? 'is cancelled' : 'had finished before'}`
      await forJob(job, options, (choice) => makeChange(run, 'cancelJob', { ...choice, children }, { otherwise }))
    },
  })
  addSelection(command).argument('[job]', JOB_HELP).option('--children', CHILDREN_HELP)
}

function addSelection(command: Command): Command {
  return addQueryOptions(command).addOption(
    new Option('--all-queues', 'the matching jobs of all queues').conflicts(['queue', 'group']),
  )
}

function isSelected({ state, kind, tenant, since, until, error, errorKind, payload, key }: ChangeOptions): boolean {
  return (state ?? kind ?? tenant ?? since ?? until ?? error ?? errorKind ?? payload ?? key) !== undefined
}

/** For a command that names its jobs. */
function refuseSelection(options: ChangeOptions): void {
  if (isSelected(options) || options.allQueues) throw usageError(EITHER)
}

async function changeMatching(
  change: Change,
  options: ChangeOptions,
  run: Parameters<typeof makeChange>[0],
): Promise<void> {
  const { verb, all, field } = change
  const { queue, group, allQueues, state, children } = options
  if (verb === 'remove' || verb === 'cancel' ? state === undefined : !isSelected(options)) throw usageError(EITHER)
  if (options.clearCheckpoint) throw usageError('--clear-checkpoint is for named jobs; name them')
  if (options.fromStep !== undefined) throw usageError('--from-step is for named jobs; name them')
  if (children) throw usageError('--children is for named jobs; name the parents')
  if ((queue ?? group ?? allQueues) === undefined)
    throw usageError('name the jobs with --queue or --group, or give --all-queues')
  await makeChange(
    run,
    all,
    { ...queryOf(options), allQueues },
    {
      confirmation: verb === 'remove' ? 'Remove all matching jobs?' : verb === 'cancel' && 'Cancel all matching jobs?',
      otherwise: (answer) => changedText(change, (answer as Partial<Record<typeof field, number>>)[field]!),
      timeoutMs: TIMEOUT_MS,
    },
  )
}

function changedText({ done }: Change, count: number): string {
  return `${count} ${count === 1 ? 'job is' : 'jobs are'} ${done}`
}
