import { isOfQueue } from '@gomq/protocol'
import type { JSX } from 'preact'
import { useState } from 'preact/hooks'
import { brokerNowMs } from '../clock.js'
import { submitted } from '../parts/form.js'
import { momentText, patternText } from '../words.js'
import { isFiltered, type JobFilter, listUrl, orderOf, sortOf, timeIn } from './job-filter.js'

const LABELS = {
  text: 'Payload',
  id: 'Id',
  key: 'Key',
  queue: 'Queue',
  kind: 'Kind',
  tenant: 'Tenant',
  error: 'Error',
  errorKind: 'Error',
  since: 'From',
  until: 'Until',
}
type Condition = keyof typeof LABELS

const LAST_MINUTES = { 'Last 15 minutes': 15, 'Last hour': 60, 'Last 24 hours': 1440, 'Last 7 days': 10_080 }

/** Adds a condition to the filter of a list, and shows each condition as a link that removes it. */
export function FilterBar({
  group,
  filter,
}: {
  readonly group: string | undefined
  readonly filter: JobFilter
}): JSX.Element {
  const offered: readonly Condition[] = [
    'text',
    'id',
    'key',
    ...(group === undefined ? (['queue'] as const) : []),
    ...(group === undefined || isOfQueue(group) ? (['kind', 'tenant'] as const) : []),
    'error',
    'since',
    'until',
  ]
  const [name, setName] = useState(offered[0]!)
  const { state } = filter
  const narrow = (more: JobFilter) => location.assign(listUrl(group, { ...filter, ...more }))
  const submit = (event: SubmitEvent) => {
    const typed = submitted(event)['value']!
    narrow({ [name]: isTime(name) ? timeIn(typed) : typed })
  }
  return (
    <form class="buttons filters" onSubmit={submit}>
      <div class="joined">
        <select aria-label="Filter by" onChange={({ currentTarget }) => setName(offered[currentTarget.selectedIndex]!)}>
          {offered.map((one) => (
            <option key={one}>{LABELS[one]}</option>
          ))}
        </select>
        {isTime(name) ? (
          <input key="time" name="value" type="datetime-local" aria-label="Filter jobs" />
        ) : (
          <input
            name="value"
            aria-label="Filter jobs"
            placeholder={name === 'text' || name === 'error' ? 'contains…' : 'is…'}
          />
        )}
        <button type="submit">Filter</button>
      </div>
      {(Object.keys(LABELS) as Condition[])
        .filter((one) => filter[one] !== undefined)
        .map((one) => (
          <a key={one} class="chip" title="Remove this filter" href={listUrl(group, { ...filter, [one]: undefined })}>
            <span>{chipText(one, filter[one]!)}</span>
          </a>
        ))}
      {isFiltered(filter) && <a href={listUrl(group, { state })}>Clear</a>}
      <select
        class="end"
        name="time"
        aria-label="Time"
        onChange={({ currentTarget }) =>
          narrow({
            since: new Date(brokerNowMs() - 60_000 * Number(currentTarget.value)).toJSON(),
            until: undefined,
          })
        }
      >
        <option>{filter.since || filter.until ? 'Chosen time' : 'Any time'}</option>
        {Object.entries(LAST_MINUTES).map(([label, minutes]) => (
          <option key={label} value={minutes}>
            {label}
          </option>
        ))}
      </select>
      <select
        name="order"
        aria-label="Order"
        title={`By ${sortOf(filter) === 'ended' ? 'finish' : 'enqueue'} time`}
        value={orderOf(filter)}
        onChange={({ currentTarget }) => narrow({ order: currentTarget.value as JobFilter['order'] })}
      >
        <option value="newest">Newest first</option>
        <option value="oldest">Oldest first</option>
      </select>
    </form>
  )
}

function isTime(name: Condition): boolean {
  return name === 'since' || name === 'until'
}

function chipText(name: Condition, value: string): string {
  const text = conditionText(name, value)
  // An error often begins with its class, which makes the label needless.
  return LABELS[name] === 'Error' && /^\w*Error:/.test(text) ? text : `${LABELS[name]}: ${text}`
}

function conditionText(name: Condition, value: string): string {
  if (isTime(name)) return momentText(Date.parse(value), brokerNowMs())
  return name === 'errorKind' ? patternText(value) : value
}
