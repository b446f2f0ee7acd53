import type { JobCounts, JobInfo } from '@gomq/api'
import { isJobEnd, JOB_STATES } from '@gomq/protocol'
import type { JSX } from 'preact'
import { brokerNowMs } from '../clock.js'
import { Change } from '../parts/change.js'
import { countText, momentText, patternText } from '../words.js'
import { type JobFilter, queryOf } from './job-filter.js'
import { type JobState, jobsText, RUN_STATES, stateText } from './job-words.js'

const REMOVE_STATES = JOB_STATES.filter((state) => state !== 'inWork')
const CANCEL_STATES = JOB_STATES.filter((state) => !isJobEnd(state))

/** A change may have to search millions of payloads. */
const TIMEOUT_MS = 600_000

/** Retries, runs, cancels or removes the chosen jobs, or all that match the filter if none is chosen. */
export function JobActions(props: {
  /** Undefined: all queues. */
  readonly group: string | undefined
  /** Undefined: they are not known. */
  readonly counts: JobCounts | undefined
  readonly filter: JobFilter
  readonly shown: readonly JobInfo[]
  readonly chosen: readonly JobInfo[]
}): JSX.Element {
  const { group, counts, filter, shown, chosen } = props
  const { state, kind, tenant, error, errorKind, since, until, text, key } = filter
  const { queue, group: named, id, ...conditions } = queryOf(group, filter)
  const owner = { queue, group: named, allQueues: (queue ?? named) === undefined }
  const place = group === undefined ? ` in ${queue ?? 'all queues'}` : ''
  const matching = [
    kind && ` of kind ${kind}`,
    tenant && ` of tenant ${tenant}`,
    id && ` with the id ${id}`,
    key && ` with the key ${key}`,
    text && ` with “${text}” in the payload`,
    errorKind && ` with the error “${patternText(errorKind)}”`,
    error && ` with “${error}”`,
    since && ` from ${momentText(Date.parse(since), brokerNowMs())}`,
    until && ` until ${momentText(Date.parse(until), brokerNowMs())}`,
  ]
    .filter(Boolean)
    .join('')

  /** What an action for jobs in these states would get; undefined: there is no such job. */
  const targetOf = (fitting: readonly JobState[]) => {
    // The counts say nothing about the jobs that match.
    if (matching !== '' && !shown.some((job) => job.mayChange && fitting.includes(job.state))) return undefined
    const ofChosen = chosen.filter((job) => fitting.includes(job.state))
    // A chosen job that has left its state meanwhile is not what the user saw.
    const states = fitting.filter((one) =>
      chosen.length > 0
        ? ofChosen.some((job) => job.state === one)
        : (state ?? one) === one && (matching !== '' || (counts?.[one] ?? 0) > 0),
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
      input: { ...owner, ...conditions, states, ids: id === undefined ? undefined : [id] },
      which: matching !== '' ? 'all that match' : `all ${states.map(stateText).join(' and ')}`,
      text: (count: number) => jobsText(count, only) + matching + place,
    }
  }
  const [retry, run] = [targetOf(['dead']), targetOf(RUN_STATES)]
  // No single button empties a whole queue from the page that opens first.
  const isNarrowed = state !== undefined || matching !== '' || chosen.length > 0
  const [cancel, remove] = isNarrowed ? [targetOf(CANCEL_STATES), targetOf(REMOVE_STATES)] : []
  // The states of an input follow the counts, and a new count must not close a confirmation.
  const common = { subject: chosen.map(({ id }) => id), timeoutMs: TIMEOUT_MS }
  const fixed = ({ before }: { readonly before: number }) => ({ before })
  return (
    <>
      {retry && (
        <Change
          {...common}
          isMain={state === 'dead'}
          label={`Retry ${retry.which}`}
          confirmation={{ dryRun: ({ retried }) => `Retry ${retry.text(retried)}?`, fixed }}
          operation="retryJobs"
          input={retry.input}
          done={({ retried }) => `Retried: ${jobsText(retried)}.`}
        />
      )}
      {run && (
        <Change
          {...common}
          label={`Run ${run.which} now`}
          confirmation={{ dryRun: ({ hurried }) => `Run ${run.text(hurried)} now?`, fixed }}
          operation="runJobs"
          input={run.input}
          done={({ hurried }) => `Queued: ${jobsText(hurried)}.`}
        />
      )}
      {cancel && (
        <Change
          {...common}
          label={`Cancel ${cancel.which}`}
          confirmation={{
            dryRun: ({ cancelled }) =>
              `Cancel ${cancel.text(cancelled)}?${cancel.input.states.length > 1 && cancel.input.states.includes('inWork') ? ' This includes running jobs.' : ''}`,
            fixed,
          }}
          operation="cancelJobs"
          input={cancel.input}
          done={({ cancelled }) => `Cancelled: ${jobsText(cancelled)}.`}
        />
      )}
      {remove && (
        <Change
          {...common}
          label={`Remove ${remove.which}`}
          confirmation={{
            dryRun: ({ removed }) =>
              `Remove ${remove.text(removed)} permanently?${remove.input.states.length > 1 ? ' Running jobs stay.' : ''}`,
            fixed,
          }}
          operation="removeJobs"
          input={remove.input}
          done={({ removed }) => `Removed: ${jobsText(removed)}.`}
        />
      )}
    </>
  )
}
