import type { JobCounts } from '@gomq/api'
import { JOB_STATES } from '@gomq/protocol'
import type { JSX } from 'preact'
import { countText } from '../words.js'
import { totalOf } from './job-total.js'
import { type JobState, STATE_LABELS } from './job-words.js'

/** The number of jobs in each state. Each number leads to its list. */
export function StateTabs(props: {
  /** Undefined: they are not known, and the tabs have no numbers. */
  readonly counts: JobCounts | undefined
  /** Undefined here and below: all states. */
  readonly current: JobState | undefined
  readonly urlOf: (state: JobState | undefined) => string
}): JSX.Element {
  const { counts, current, urlOf } = props
  return (
    <div class="states">
      {[undefined, ...JOB_STATES].map((state) => {
        const count = counts && (state === undefined ? totalOf(counts) : counts[state])
        return (
          <a key={state} href={urlOf(state)} aria-current={state === current ? 'true' : undefined}>
            <small>{state === undefined ? 'All' : STATE_LABELS[state]}</small>{' '}
            <b class={!count ? 'dim' : state === 'dead' ? 'bad' : undefined}>
              {count === undefined ? '–' : countText(count)}
            </b>
          </a>
        )
      })}
    </div>
  )
}
