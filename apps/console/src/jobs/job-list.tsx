import type { JobCounts, JobInfo } from '@gomq/protocol/api/internal'
import { isJobEnd, isOfQueue, queueOf } from '@gomq/protocol/internal'
import type { JSX } from 'preact'
import { useState } from 'preact/hooks'
import { Paged } from '../parts.js'
import { groupUrl } from '../words.js'
import { JobActions } from './job-actions.js'
import { JobErrors } from './job-errors.js'
import type { JobFilter } from './job-filter.js'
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
  const key = JSON.stringify(filter)
  return (
    <>
      <StateTabs
        counts={counts}
        current={filter.state}
        urlOf={(state) => groupUrl(group, { kind: filter.kind, tenant: filter.tenant, state })}
      />
      {filter.state === 'dead' && counts.dead > 0 && isOfQueue(group) && <JobErrors group={group} filter={filter} />}
      <FilterForm key={`form ${key}`} group={group} filter={filter} />
      <Rows key={key} {...props} />
    </>
  )
}

/** Open jobs are listed from the oldest, and all others from the newest. */
function orderOf({ order, state }: JobFilter): 'oldest' | 'newest' {
  return order ?? (state === undefined || isJobEnd(state) ? 'newest' : 'oldest')
}

function isFiltered({ kind, tenant, error, errorKind }: JobFilter): boolean {
  return (kind ?? tenant ?? error ?? errorKind) !== undefined
}

const FIELDS = [
  ['kind', 'Kind'],
  ['tenant', 'Tenant'],
  ['error', 'Error'],
] as const

function FilterForm({ group, filter }: Pick<ListProps, 'group' | 'filter'>): JSX.Element {
  const fields = isOfQueue(group) ? FIELDS : FIELDS.slice(-1)
  const submit = (event: SubmitEvent) => {
    event.preventDefault()
    const typed = Object.fromEntries(new FormData(event.currentTarget as HTMLFormElement))
    location.hash = groupUrl(group, { ...filter, ...typed })
  }
  const other = orderOf(filter) === 'oldest' ? 'newest' : 'oldest'
  return (
    <form class="buttons filters" onSubmit={submit}>
      {fields.map(([name, label]) => (
        <input key={name} name={name} aria-label={label} placeholder={label} defaultValue={filter[name] ?? ''} />
      ))}
      <button type="submit">Filter</button>
      {filter.errorKind !== undefined && <q class="short">{filter.errorKind}</q>}
      {isFiltered(filter) && <a href={groupUrl(group, { state: filter.state })}>Clear</a>}
      <span class="dim end">
        The {orderOf(filter)} first. <a href={groupUrl(group, { ...filter, order: other })}>Show the {other}</a>
      </span>
    </form>
  )
}

/** The rows that were shown when the first one was chosen, and the ids of the chosen ones. */
interface Choice {
  readonly jobs: readonly JobInfo[]
  readonly ids: readonly string[]
}

function Rows({ group, counts, filter, onDone }: ListProps): JSX.Element {
  const { state, kind, tenant, error, errorKind } = filter
  const [choice, setChoice] = useState<Choice>()
  const queue = queueOf(group)
  const owner = queue === undefined ? { group } : { queue }
  const input = { ...owner, states: state && [state], kind, tenant, error, errorKind }
  return (
    <Paged
      list="listJobs"
      input={{ ...input, order: orderOf(filter), limit: ROWS_MAX, valueLength: ROW_TEXT_MAX }}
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
            aria-label={`Choose job ${id}`}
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
                  Choose this page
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
                {choice && <span class="dim">The list is not updated while jobs are chosen.</span>}
              </div>
            )}
            <JobTable
              label="Jobs"
              jobs={jobs}
              empty={
                isFiltered(filter) ? 'No job matches.' : state ? `No job is ${stateText(state)}.` : 'There is no job.'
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
