import type { JobCounts, JobInfo, JobOwner } from '@gomq/api/internal'
import { JOB_STATES } from '@gomq/protocol/internal'
import type { JSX } from 'preact'
import { brokerNowMs } from '../clock.js'
import { Change } from '../parts.js'
import { countText, momentText, patternText } from '../words.js'
import { conditionsOf, type JobFilter } from './job-filter.js'
import { type JobState, jobsText, RUN_STATES } from './job-words.js'

const REMOVE_STATES = JOB_STATES.filter((state) => state !== 'inWork')

/** Retries, runs or removes the chosen jobs, or all that match the filter if none is chosen. */
export function JobActions(props: {
  readonly owner: JobOwner
  readonly counts: JobCounts
  readonly filter: JobFilter
  readonly chosen: readonly JobInfo[]
  readonly onDone: () => void
}): JSX.Element {
  const { owner, counts, filter, chosen, onDone } = props
  const { state, kind, tenant, error, errorKind, since, until } = filter
  const matching = [
    kind && ` of kind ${kind}`,
    tenant && ` of tenant ${tenant}`,
    errorKind && ` with the error “${patternText(errorKind)}”`,
    error && ` with “${error}”`,
    since && ` from ${momentText(Date.parse(since), brokerNowMs())}`,
    until && ` until ${momentText(Date.parse(until), brokerNowMs())}`,
  ]
    .filter(Boolean)
    .join('')

  /** What an action for jobs in these states would get; undefined: there is no such job. */
  const targetOf = (fitting: readonly JobState[]) => {
    const ofChosen = chosen.filter((job) => fitting.includes(job.state))
    // A chosen job that has left its state meanwhile is not what the user saw.
    const states = fitting.filter((one) =>
      chosen.length > 0 ? ofChosen.some((job) => job.state === one) : (state ?? one) === one && counts[one] > 0,
    )
    if (states.length === 0) return undefined
    const only = states.length === 1 ? states[0] : undefined
    if (chosen.length > 0)
      return {
        input: { ...owner, states, ids: ofChosen.map(({ id }) => id) },
        which: `${countText(ofChosen.length)} selected`,
        text: (count: number) => jobsText(count, only),
      }
    return {
      input: { ...owner, states, ...conditionsOf(filter) },
      which: matching !== '' ? 'all that match' : `all ${states.join(' and ')}`,
      text: (count: number) => jobsText(count, only) + matching,
    }
  }
  const [retry, run] = [targetOf(['dead']), targetOf(RUN_STATES)]
  // No single button empties a whole queue from the page that opens first.
  const remove = state !== undefined || matching !== '' || chosen.length > 0 ? targetOf(REMOVE_STATES) : undefined
  const fixed = ({ before }: { readonly before: number }) => ({ before })
  return (
    <>
      {retry && (
        <Change
          isMain={state === 'dead'}
          label={`Retry ${retry.which}`}
          question={{ dryRun: ({ retried }) => `Retry ${retry.text(retried)}?`, fixed }}
          operation="retryJobs"
          input={retry.input}
          done={({ retried }) => `Retried: ${jobsText(retried)}.`}
          onDone={onDone}
        />
      )}
      {run && (
        <Change
          label={`Run ${run.which} now`}
          question={{ dryRun: ({ hurried }) => `Run ${run.text(hurried)} now?`, fixed }}
          operation="runJobs"
          input={run.input}
          done={({ hurried }) => `Queued: ${jobsText(hurried)}.`}
          onDone={onDone}
        />
      )}
      {remove && (
        <Change
          label={`Remove ${remove.which}`}
          question={{
            dryRun: ({ removed }) =>
              `Remove ${remove.text(removed)} permanently?${remove.input.states.length > 1 ? ' Running jobs stay.' : ''}`,
            fixed,
          }}
          operation="removeJobs"
          input={remove.input}
          done={({ removed }) => `Removed: ${jobsText(removed)}.`}
          onDone={onDone}
        />
      )}
    </>
  )
}
