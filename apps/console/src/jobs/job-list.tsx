import type { JobCounts, JobInfo } from '@gomq/api'
import { groupOfQueue } from '@gomq/protocol'
import type { JSX } from 'preact'
import { useLayoutEffect, useState } from 'preact/hooks'
import { call } from '../broker.js'
import { useChangeCount } from '../change-count.js'
import { Paged } from '../parts/paged.js'
import { usePolled } from '../poll.js'
import { inPlace, useFrozen } from '../steady.js'
import { EraseOffer } from '../topics/erase-messages.js'
import { FilterBar } from './filter-bar.js'
import { JobActions } from './job-actions.js'
import { isFiltered, isSearch, type JobFilter, listUrl, orderOf, queryOf, sortOf } from './job-filter.js'
import { JobSearch } from './job-search.js'
import { JobTable } from './job-table.js'
import { ROW_TEXT_MAX, ROWS_MAX, stateText } from './job-words.js'
import { StateTabs } from './state-tabs.js'

interface ListProps {
  /** The group, which may be that of a queue. Undefined: all queues. */
  readonly group: string | undefined
  readonly filter: JobFilter
}

/** The jobs of all queues, a queue or a group: their counts, the filters, and one page of them. */
export function JobList({ group, filter }: ListProps): JSX.Element {
  const { state, order: _order, errorKind: _errorKind, ...kept } = filter
  const query = queryOf(group, filter)
  const { queue, kind, tenant, since, until } = query
  const counted = usePolled(call('countJobs', { queue, group: query.group, kind, tenant, since, until }))
  // The broker cannot count by the other conditions.
  const counts = isSearch(filter) || filter.id !== undefined ? undefined : counted.answer
  const input = {
    ...query,
    states: state && [state],
    order: orderOf(filter),
    sortBy: sortOf(filter),
    limit: ROWS_MAX,
    valueLength: ROW_TEXT_MAX,
  }
  const rows = (newest: readonly JobInfo[]) => <Rows {...{ group, filter, counts, newest }} />
  const changes = useChangeCount()
  const key = JSON.stringify(filter)
  return (
    <>
      <StateTabs counts={counts} current={state} urlOf={(other) => listUrl(group, { ...kept, state: other })} />
      <FilterBar key={`filter ${key}`} group={group} filter={filter} />
      {isSearch(filter) ? (
        <JobSearch key={`${key} ${changes}`} input={input}>
          {rows}
        </JobSearch>
      ) : (
        <Paged key={key} list="listJobs" input={input}>
          {rows}
        </Paged>
      )}
      {isFiltered(filter) && (
        <EraseOffer
          key={`erase ${key}`}
          filter={queue === undefined ? undefined : groupOfQueue(queue)}
          messageKey={filter.key}
          tenant={tenant}
        />
      )}
    </>
  )
}

/** The rows that were shown when the first one was chosen, and the ids of the chosen ones. */
interface Choice {
  readonly jobs: readonly JobInfo[]
  readonly ids: readonly string[]
}

function Rows(
  props: ListProps & { readonly counts: JobCounts | undefined; readonly newest: readonly JobInfo[] },
): JSX.Element {
  const { group, counts, filter, newest } = props
  const { state } = filter
  const [choice, setChoice] = useState<Choice>()
  const [frozenJobs, table] = useFrozen(choice?.jobs ?? newest)
  const [frozenCounts, bar] = useFrozen(counts)
  useLayoutEffect(() => {
    setChoice(undefined)
    for (const area of [bar, table]) area.onPointerLeave()
  }, [useChangeCount()])
  // Rows must not move away while the user points at them, or chooses among them.
  const { jobs, ids } = choice ?? { jobs: inPlace(frozenJobs, newest, ({ id }) => id).slice(0, ROWS_MAX), ids: [] }
  const choose = (next: readonly string[]) => setChoice(next.length === 0 ? undefined : { jobs, ids: next })
  const changeable = jobs.filter((job) => job.mayChange).map(({ id }) => id)
  const mayChange = changeable.length > 0
  const checkbox = ({ id }: JobInfo) => (
    <input
      type="checkbox"
      aria-label={`Select job ${id}`}
      disabled={!changeable.includes(id)}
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
              checked={ids.length === changeable.length}
              onChange={() => choose(ids.length === changeable.length ? [] : changeable)}
            />
            Select this page
          </label>
          <JobActions
            group={group}
            counts={frozenCounts ?? counts}
            filter={filter}
            shown={jobs}
            chosen={jobs.filter(({ id }) => ids.includes(id))}
          />
          {(choice || frozenJobs) && (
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
          hasQueues={group === undefined}
          urlOf={(trait) => listUrl(group, { ...filter, ...trait })}
          checkbox={mayChange ? checkbox : undefined}
        />
      </div>
    </>
  )
}
