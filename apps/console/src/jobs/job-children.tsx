import type { JobInfo } from '@gomq/api'
import type { JSX } from 'preact'
import { call } from '../broker.js'
import { Loaded } from '../parts/loaded.js'
import { Paged } from '../parts/paged.js'
import { usePolled } from '../poll.js'
import { countText, pageUrl, withQuery } from '../words.js'
import { JobTable } from './job-table.js'
import { totalOf } from './job-total.js'
import { type JobState, ROW_TEXT_MAX, ROWS_MAX, stateText } from './job-words.js'
import { StateTabs } from './state-tabs.js'

/** The jobs that a parent waits for, by state and with the open ones first. */
export function JobChildren(props: { readonly parent: JobInfo; readonly state: JobState | undefined }): JSX.Element {
  const { parent, state } = props
  const counts = usePolled(call('countJobs', { parent: parent.id }))
  return (
    <>
      <h2>Children</h2>
      <Loaded from={counts}>
        {(known) => (
          <>
            <StateTabs
              counts={known}
              current={state}
              urlOf={(one) => withQuery(pageUrl('jobs', parent.id), { state: one })}
            />
            {totalOf(known) < parent.children && (
              <p class="dim">
                No longer kept, or hidden by your permissions: {countText(parent.children - totalOf(known))}.
              </p>
            )}
          </>
        )}
      </Loaded>
      <Paged
        key={state}
        list="listJobs"
        input={{ parent: parent.id, states: state && [state], limit: ROWS_MAX, valueLength: ROW_TEXT_MAX }}
      >
        {(jobs) => (
          <JobTable label="Children" jobs={jobs} empty={`No child is ${state ? stateText(state) : 'kept'}.`} />
        )}
      </Paged>
    </>
  )
}
