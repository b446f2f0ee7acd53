import type { JSX } from 'preact'
import { useEffect, useMemo, useRef, useState } from 'preact/hooks'
import { brokerNowMs } from '../clock.js'
import { momentText } from '../words.js'
import type { Plot, Tone } from './plot.js'
import { PER_MINUTE, type Scale } from './scales.js'
import { fitted, inSteps, type Values } from './steps.js'

/** A chart whose legend has the newest values, or those at the time that the pointer or the arrow keys choose. */
export function Chart(props: {
  readonly title: string
  /** Undefined: not loaded yet. New values come with a new array. */
  readonly times: readonly number[] | undefined
  readonly lines: readonly (readonly [label: string, tone: Tone, values: Values | undefined])[]
  readonly scale: Scale
  readonly isStacked?: boolean
}): JSX.Element {
  const { title, lines, scale, isStacked = false } = props
  const samples = useMemo(() => {
    const given = { times: props.times ?? [], series: lines.map(([, , values = []]) => values) }
    return fitted(scale.isRate ? inSteps(given) : given)
  }, [props.times])
  const element = useRef<HTMLDivElement>(null)
  const [plot, setPlot] = useState<Plot>()
  // A new plot reports that nothing is hovered, which must not undo a key.
  const [hovered, onPoint] = useState<number>()
  const [keyed, setKeyed] = useState<number>()
  const pointed = hovered ?? keyed
  useEffect(() => {
    const tones = lines.map(([, tone]) => tone)
    // The library is loaded late, so that alerts do not wait for it. The legend also works without it.
    const made = import('./plot.js').then(
      ({ Plot }) => (element.current ? new Plot(element.current, { tones, scale, isStacked, onPoint }) : undefined),
      () => undefined,
    )
    void made.then(setPlot)
    return () => void made.then((one) => one?.close())
  }, [])
  useEffect(() => plot?.draw(samples), [plot, samples])

  const { times, series } = samples
  const last = Math.max(0, times.length - 1)
  const at = Math.min(pointed ?? last, last)
  const point = (to?: number) => {
    onPoint(undefined)
    setKeyed(to)
    plot?.point(times[to ?? -1])
  }
  const step = (event: KeyboardEvent) => {
    const to = { ArrowLeft: Math.max(0, at - 1), ArrowRight: Math.min(last, at + 1), Home: 0, End: last }[event.key]
    if (to === undefined) return
    event.preventDefault()
    point(to)
  }
  const texts = series.map(({ [at]: value }) => (value == null ? '–' : scale.textOf(value)))
  const when = times.length === 0 ? '' : `at ${momentText(times[at]!, brokerNowMs())}`
  return (
    <div class="chart panel">
      <div class="legend">
        <h2>{title}</h2>
        <p>
          {lines.map(([label, tone], line) => (
            <span key={label} class={`key ${tone}`}>
              {label} <b>{texts[line]}</b>{' '}
            </span>
          ))}
          {pointed !== undefined && <time>{when}</time>}
        </p>
      </div>
      <div
        ref={element}
        role="slider"
        tabIndex={0}
        aria-label={`${title} over time`}
        aria-valuemax={last}
        aria-valuenow={at}
        aria-valuetext={`${lines.map(([label], line) => `${label} ${texts[line]}`).join(', ')} ${when}`}
        onBlur={() => point()}
        onKeyDown={step}
      />
      {props.times !== undefined && times.length === 0 && <p class="none">Nothing is measured yet.</p>}
    </div>
  )
}

interface Attempts {
  readonly times: readonly number[]
  readonly series: Readonly<Record<'donePerSec' | 'failedPerSec', Values>>
}

/** Failed attempts on top of successful ones. */
export function Throughput({ stats }: { readonly stats: Attempts | undefined }): JSX.Element {
  return (
    <Chart
      isStacked
      title="Throughput"
      times={stats?.times}
      scale={PER_MINUTE}
      lines={[
        ['Done', 'done', stats?.series.donePerSec],
        ['Failed', 'failed', stats?.series.failedPerSec],
      ]}
    />
  )
}
