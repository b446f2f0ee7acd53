import { isOfQueue } from '@gomq/protocol/internal'
import type { JSX } from 'preact'
import { groupUrl } from '../words.js'
import { isFiltered, type JobFilter, orderOf, sortOf, timeIn } from './job-filter.js'

interface FormProps {
  readonly group: string
  readonly filter: JobFilter
}

const TEXTS = [
  ['kind', 'Kind'],
  ['tenant', 'Tenant'],
  ['error', 'Error'],
] as const

const TIMES = [
  ['since', 'From'],
  ['until', 'Until'],
] as const

/** The filters of a list of jobs. */
export function FilterForm({ group, filter }: FormProps): JSX.Element {
  const submit = (event: SubmitEvent) => {
    const { since, until, ...typed } = typedIn(event)
    location.hash = groupUrl(group, { ...filter, ...typed, since: timeIn(since), until: timeIn(until) })
  }
  return (
    <form class="buttons filters" onSubmit={submit}>
      {(isOfQueue(group) ? TEXTS : TEXTS.slice(-1)).map(([name, label]) => (
        <input key={name} name={name} aria-label={label} placeholder={label} defaultValue={filter[name] ?? ''} />
      ))}
      {TIMES.map(([name, label]) => (
        <label key={name}>
          {label} <input type="datetime-local" name={name} defaultValue={localTime(filter[name])} />
        </label>
      ))}
      <button type="submit">Filter</button>
      {filter.errorKind !== undefined && <q class="short">{filter.errorKind}</q>}
    </form>
  )
}

/** The search in the values of a queue's jobs, which keeps only the state of the filter, and the order of the list. */
export function SearchForm({ group, filter }: FormProps): JSX.Element {
  const { state, text } = filter
  const other = orderOf(filter) === 'oldest' ? 'newest' : 'oldest'
  return (
    <form class="buttons filters" onSubmit={(event) => location.assign(groupUrl(group, { state, ...typedIn(event) }))}>
      {isOfQueue(group) && (
        <>
          <input name="text" aria-label="Search payloads" placeholder="Search payloads" defaultValue={text ?? ''} />
          <button type="submit">Search</button>
        </>
      )}
      {isFiltered(filter) && <a href={groupUrl(group, { state })}>Clear</a>}
      {text === undefined && (
        <span class="dim end">
          By {sortOf(filter) === 'ended' ? 'finish' : 'enqueue'} time, {orderOf(filter)} first.{' '}
          <a href={groupUrl(group, { ...filter, order: other })}>Show the {other}</a>
        </span>
      )}
    </form>
  )
}

function typedIn(event: SubmitEvent): Record<string, string> {
  event.preventDefault()
  return Object.fromEntries(new FormData(event.currentTarget as HTMLFormElement)) as Record<string, string>
}

/** A time as a field of the type `datetime-local` holds it: in the browser's zone, without that zone. */
function localTime(time: string | undefined): string {
  if (time === undefined) return ''
  return new Date(Date.parse(time) - 60_000 * new Date(time).getTimezoneOffset()).toISOString().slice(0, 16)
}
