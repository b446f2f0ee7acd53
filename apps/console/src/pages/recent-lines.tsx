import type { BrokerStats } from '@gomq/protocol/api/internal'
import type { JSX } from 'preact'
import { useEffect, useState } from 'preact/hooks'
import { ask, call } from '../broker.js'
import { Chart } from '../chart.js'
import { bytesText, countText, spanText } from '../words.js'

const SERIES = ['publishedPerSec', 'deliveredPerSec', 'groupLagSec', 'diskFreeBytes'] as const
const LINES = [
  ['Published', 'publishedPerSec', (value: number) => `${countText(value)}/s`],
  ['Delivered', 'deliveredPerSec', (value: number) => `${countText(value)}/s`],
  ['Oldest waiting message', 'groupLagSec', (value: number) => (value === 0 ? 'none' : spanText(value))],
  ['Free disk space', 'diskFreeBytes', bytesText],
] as const

/** The values of a quarter of an hour in steps of 2 s, and those of a day in steps of a minute. */
const SPANS = {
  '15m': { spanMs: 900_000, valuesMax: 450, everyMs: 2000 },
  '24h': { spanMs: 86_400_000, valuesMax: 1440, everyMs: 20_000 },
} as const

/**
 * Returns the values of the last quarter of an hour, or of the last day. After the first request it asks only for new
 * values. Undefined: there are no values yet, or the user may not see them.
 * @param last  undefined: asks for nothing
 */
export function useRecent(last: keyof typeof SPANS | undefined): BrokerStats | undefined {
  const [recent, setRecent] = useState<BrokerStats>()
  useEffect(() => {
    if (last === undefined) return setRecent(undefined)
    const { valuesMax, everyMs } = SPANS[last]
    const abort = new AbortController()
    let timer: ReturnType<typeof setTimeout> | undefined
    let known: BrokerStats | undefined
    const look = async () => {
      if (!document.hidden)
        await ask(call('getStats', { last, after: known?.times.at(-1) }), { signal: abort.signal }).then(
          (added) => {
            known = known?.id === added.id ? joined(known, added, valuesMax) : added
            setRecent(known)
          },
          // If this request fails, the other requests of the page show the error.
          () => undefined,
        )
      if (!abort.signal.aborted) timer = setTimeout(look, everyMs)
    }
    void look()
    return () => {
      abort.abort()
      clearTimeout(timer)
    }
  }, [last])
  return recent
}

function joined(known: BrokerStats, added: BrokerStats, valuesMax: number): BrokerStats {
  const join = <T,>(before: readonly T[], after: readonly T[]) => [...before, ...after].slice(-valuesMax)
  const series = { ...known.series }
  for (const name of SERIES) series[name] = join(known.series[name], added.series[name])
  return { id: known.id, times: join(known.times, added.times), series }
}

/** Line charts of the load, each with its newest value as a number. */
export function RecentLines({ recent }: { readonly recent: BrokerStats }): JSX.Element {
  const [isDay, setDay] = useState(false)
  const { times, series } = useRecent(isDay ? '24h' : undefined) ?? recent
  const { spanMs } = SPANS[isDay ? '24h' : '15m']
  return (
    <section aria-label="Recently">
      <div class="row">
        {LINES.map(([label, name, textOf]) => (
          <Chart
            key={name}
            {...{ label, times, spanMs, textOf }}
            values={series[name]}
            current={recent.series[name].at(-1) ?? null}
          />
        ))}
      </div>
      <div class="buttons small">
        <button type="button" aria-pressed={!isDay} onClick={() => setDay(false)}>
          15 minutes
        </button>
        <button type="button" aria-pressed={isDay} onClick={() => setDay(true)}>
          24 hours
        </button>
      </div>
    </section>
  )
}
