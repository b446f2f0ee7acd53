import { isOfQueue } from '@gomq/protocol/internal'
import type { JSX } from 'preact'
import { useState } from 'preact/hooks'
import { call } from '../broker.js'
import { Chart } from '../chart.js'
import { millisText } from '../jobs/job-words.js'
import { Failure } from '../parts.js'
import { usePolled } from '../poll.js'
import { countText } from '../words.js'

const RATES = [
  ['Done per second', 'donePerSec', countText],
  ['Failed per second', 'failedPerSec', countText],
] as const
const OF_GROUP = [...RATES, ['Lag', 'lag', countText], ['Time per job', 'workMs', millisText]] as const
const OF_QUEUE = [
  ['Enqueued per second', 'addedPerSec', countText],
  ...RATES,
  ['Queued', 'lag', countText],
  ['Wait time', 'waitMs', millisText],
  ['Run time', 'runMs', millisText],
] as const

const SPANS = [
  ['1h', '1 hour', 3_600_000],
  ['24h', '24 hours', 86_400_000],
  ['7d', '7 days', 7 * 86_400_000],
] as const

/** Charts of the last hour or day of a group, or up to a week of a queue. */
export function GroupHistory({ name }: { readonly name: string }): JSX.Element {
  const [[last, , spanMs], setSpan] = useState<(typeof SPANS)[number]>(SPANS[0])
  const { answer, error } = usePolled(call('getGroupStats', { name, last }), 5000)
  const { times = [], series } = answer ?? {}
  const isQueue = isOfQueue(name)
  return (
    <section aria-label="History">
      <Failure error={error} />
      <div class={isQueue ? 'row large' : 'row'}>
        {(isQueue ? OF_QUEUE : OF_GROUP).map(([label, key, textOf]) => (
          <Chart key={key} label={label} times={times} values={series?.[key] ?? []} spanMs={spanMs} textOf={textOf} />
        ))}
      </div>
      <div class="buttons small">
        {(isQueue ? SPANS : SPANS.slice(0, -1)).map((span) => (
          <button key={span[0]} type="button" aria-pressed={span[0] === last} onClick={() => setSpan(span)}>
            {span[1]}
          </button>
        ))}
      </div>
    </section>
  )
}
