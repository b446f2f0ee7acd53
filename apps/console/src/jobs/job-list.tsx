import type { JobCounts, JobInfo, JobOwner } from '@gomq/api/internal'
import { queueOf } from '@gomq/protocol/internal'
import type { JSX } from 'preact'
import { useState } from 'preact/hooks'
import { FoundMessages } from '../pages/found-messages.js'
import { Paged } from '../parts.js'
import { inPlace, useHeld } from '../steady.js'
import { groupUrl } from '../words.js'
import { FilterBar } from './filter-bar.js'
import { JobActions } from './job-actions.js'
import { conditionsOf, isFiltered, type JobFilter, orderOf, sortOf } from './job-filter.js'
import { JobTable } from './job-table.js'
import { ROW_TEXT_MAX, ROWS_MAX, stateText } from './job-words.js'
import { StateTabs } from './state-tabs.js'

interface ListProps {
  /** The group, which may be that of a queue. */
  readonly group: string
  readonly counts: JobCounts
  readonly filter: JobFilter
  readonly onDone: () => void
}

/** The jobs of a queue or a group: their counts, the filters, and one page of them. */
export function JobList(props: ListProps): JSX.Element {
  const { group, counts, filter } = props
  const { state, kind, tenant, since, until, text } = filter
  const queue = queueOf(group)
  const isSearch = queue !== undefined && text !== undefined
  const key = JSON.stringify(filter)
  return (
    <>
      <StateTabs
        counts={counts}
        current={state}
        urlOf={(other) => groupUrl(group, { kind, tenant, since, until, text, state: other })}
      />
      <FilterBar key={`filter ${key}`} group={group} filter={filter} />
      {isSearch ? (
        <FoundMessages key={key} query={{ queue, state, text }} empty="No job matches." />
      ) : (
        <Paged
          key={key}
          list="listJobs"
          input={{
            ...ownerOf(group),
            states: state && [state],
            ...conditionsOf(filter),
            order: orderOf(filter),
            sortBy: sortOf(filter),
            limit: ROWS_MAX,
            valueLength: ROW_TEXT_MAX,
          }}
        >
          {(newest, refresh) => <Rows {...props} newest={newest} refresh={refresh} />}
        </Paged>
      )}
    </>
  )
}

function ownerOf(group: string): JobOwner {
  const queue = queueOf(group)
  return queue === undefined ? { group } : { queue }
}

/** The rows that were shown when the first one was chosen, and the ids of the chosen ones. */
interface Choice {
  readonly jobs: readonly JobInfo[]
  readonly ids: readonly string[]
}

function Rows(props: ListProps & { readonly newest: readonly JobInfo[]; readonly refresh: () => void }): JSX.Element {
  const { group, counts, filter, newest, refresh, onDone } = props
  const { state } = filter
  const [choice, setChoice] = useState<Choice>()
  const [heldJobs, table] = useHeld(choice?.jobs ?? newest)
  const [heldCounts, bar] = useHeld(counts)
  // Rows must not move away while the user points at them, or chooses among them.
  const { jobs, ids } = choice ?? { jobs: inPlace(heldJobs, newest, ({ id }) => id).slice(0, ROWS_MAX), ids: [] }
  const choose = (next: readonly string[]) => setChoice(next.length === 0 ? undefined : { jobs, ids: next })
  const mayChange = jobs.some((job) => job.mayChange)
  const checkbox = ({ id }: JobInfo) => (
    <input
      type="checkbox"
      aria-label={`Select job ${id}`}
      checked={ids.includes(id)}
      onChange={() => choose(ids.includes(id) ? ids.filter((one) => one !== id) : [...ids, id])}
    />
  )
  return (
    <>
      {mayChange && (
        <div class="buttons actions" {...bar}>
          <label>
            <input
              type="checkbox"
              checked={ids.length === jobs.length}
              onChange={() => choose(ids.length === jobs.length ? [] : jobs.map(({ id }) => id))}
            />
            Select this page
          </label>
          <JobActions
            owner={ownerOf(group)}
            counts={heldCounts ?? counts}
            filter={filter}
            chosen={jobs.filter(({ id }) => ids.includes(id))}
            onDone={() => {
              setChoice(undefined)
              bar.onPointerLeave()
              refresh()
              onDone()
            }}
          />
          {(choice || heldJobs) && (
            <small class="end">Rows stay in place {choice ? 'while jobs are selected' : 'under the pointer'}.</small>
          )}
        </div>
      )}
      <div {...table}>
        <JobTable
          classOf={(job) => (choice || newest.includes(job) ? undefined : 'gone')}
          label="Jobs"
          jobs={jobs}
          empty={
            isFiltered(filter) ? 'No job matches.' : state ? `No job is ${stateText(state)}.` : 'There are no jobs.'
          }
          urlOf={(trait) => groupUrl(group, { ...filter, ...trait })}
          checkbox={mayChange ? checkbox : undefined}
        />
      </div>
    </>
  )
}
