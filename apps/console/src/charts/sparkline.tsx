import type { QueueInfo } from '@gomq/api'
import type { JSX } from 'preact'
import { PER_MINUTE } from './scales.js'
import type { Values } from './steps.js'

const BARS_MIN = 12

/** The last minutes of a queue: done jobs stand on a line, and failed attempts hang below it. */
export function Sparkline({ donePerSec, failedPerSec }: NonNullable<QueueInfo['recent']>): JSX.Element {
  const most = Math.max(...donePerSec.map(Number), ...failedPerSec.map(Number))
  const width = Math.max(BARS_MIN, donePerSec.length)
  const bars = (values: Values, height: number) =>
    values
      .map((value, at) =>
        value ? `M${width - values.length + at} 0h.7v${Math.sign(height) * 2 + (height * value) / most}h-.7z` : '',
      )
      .join('')
  return (
    <svg class="spark" viewBox={`0 -16 ${width} 26`} preserveAspectRatio="none" role="img">
      <title>{`Done ${PER_MINUTE.textOf(meanOf(donePerSec))}, failed ${PER_MINUTE.textOf(meanOf(failedPerSec))}`}</title>
      <path class="done" d={bars(donePerSec, -14)} />
      <path class="failed" d={bars(failedPerSec, 8)} />
      <path d={`M0 0h${width}v1H0z`} />
    </svg>
  )
}

/** The mean of the known values, or 0. */
export function meanOf(values: Values = []): number {
  const known = values.filter((value) => value !== null)
  return known.reduce((sum, value) => sum + value / known.length, 0)
}
