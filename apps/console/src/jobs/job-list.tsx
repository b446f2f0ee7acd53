import type { JobCounts, JobInfo } from '@gomq/protocol/api/internal'
import { queueOf } from '@gomq/protocol/internal'
import type { JSX } from 'preact'
import { useState } from 'preact/hooks'
import { FoundMessages } from '../pages/found-messages.js'
import { Paged } from '../parts.js'
import { groupUrl } from '../words.js'
import { FilterForm, SearchForm } from './filter-forms.js'
import { JobActions } from './job-actions.js'
import { JobErrors } from './job-errors.js'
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
  // The errors are those of all dead jobs, so their numbers would not fit the counts of a time.
  const hasErrors = queue !== undefined && state === 'dead' && counts.dead > 0 && !(since || until || text)
  const isSearch = queue !== undefined && text !== undefined
  const key = JSON.stringify(filter)
  return (
    <>
      <StateTabs
        counts={counts}
        current={state}
        urlOf={(other) => groupUrl(group, { kind, tenant, since, until, text, state: other })}
      />
      {hasErrors && <JobErrors group={group} filter={filter} />}
      {!isSearch && <FilterForm key={`filter ${key}`} group={group} filter={filter} />}
      <SearchForm key={`search ${key}`} group={group} filter={filter} />
      {isSearch ? (
        <FoundMessages key={key} query={{ queue, state, text }} empty="No job matches." />
      ) : (
        <Rows key={key} {...props} />
      )}
    </>
  )
}

/** The rows that were shown when the first one was chosen, and the ids of the chosen ones. */
interface Choice {
  readonly jobs: readonly JobInfo[]
  readonly ids: readonly string[]
}

function Rows({ group, counts, filter, onDone }: ListProps): JSX.Element {
  const { state } = filter
  const [choice, setChoice] = useState<Choice>()
  const queue = queueOf(group)
  const owner = queue === undefined ? { group } : { queue }
  const input = { ...owner, states: state && [state], ...conditionsOf(filter) }
  return (
    <Paged
      list="listJobs"
      input={{ ...input, order: orderOf(filter), sortBy: sortOf(filter), limit: ROWS_MAX, valueLength: ROW_TEXT_MAX }}
      onTurn={() => setChoice(undefined)}
    >
      {(newest, refresh) => {
        // Rows must not move away while the user chooses among them.
        const { jobs, ids } = choice ?? { jobs: newest, ids: [] }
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
              <div class="buttons">
                <label>
                  <input
                    type="checkbox"
                    checked={ids.length === jobs.length}
                    onChange={() => choose(ids.length === jobs.length ? [] : jobs.map(({ id }) => id))}
                  />
                  Select this page
                </label>
                <JobActions
                  {...{ owner, counts, filter }}
                  chosen={jobs.filter(({ id }) => ids.includes(id))}
                  onDone={() => {
                    setChoice(undefined)
                    refresh()
                    onDone()
                  }}
                />
                {choice && <span class="dim">The list is not updated while jobs are selected.</span>}
              </div>
            )}
            <JobTable
              label="Jobs"
              jobs={jobs}
              empty={
                isFiltered(filter) ? 'No job matches.' : state ? `No job is ${stateText(state)}.` : 'There are no jobs.'
              }
              urlOf={(trait) => groupUrl(group, { ...filter, ...trait })}
              checkbox={mayChange ? checkbox : undefined}
            />
          </>
        )
      }}
    </Paged>
  )
}
