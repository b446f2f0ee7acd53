import UPlot from 'uplot'
import type { Scale } from './scales.js'
import { type Samples, stacked } from './steps.js'

/** The style of a series, and the name of its colour in the style sheet. `failed` is hatched, and `second` dashed. */
export type Tone = 'done' | 'failed' | 'first' | 'second'

/** Space for the widest label of the time axis, such as `10:48:30 PM`. */
const TIME_LABEL_PX = 76

interface PlotOptions {
  readonly tones: readonly Tone[]
  readonly scale: Scale
  /** Whether the series are bars on top of each other, and not lines. */
  readonly isStacked: boolean
  /** Gets the index of the time under the pointer. */
  readonly onPoint: (at: number | undefined) => void
}

/** Draws series and their axes. It fills its element, and follows its size and the colour scheme. */
export class Plot {
  readonly #plot: UPlot
  readonly #isStacked: boolean
  readonly #sizes: ResizeObserver
  readonly #scheme = matchMedia('(prefers-color-scheme: dark)')

  constructor(element: HTMLElement, options: PlotOptions) {
    const size = () => ({ width: element.clientWidth, height: element.clientHeight })
    this.#isStacked = options.isStacked
    this.#plot = new UPlot({ ...size(), ...styleOf(getComputedStyle(element), options) }, undefined, element)
    this.#sizes = new ResizeObserver(() => this.#plot.setSize(size()))
    this.#sizes.observe(element)
    this.#scheme.onchange = () => this.#plot.redraw()
  }

  draw({ times, series }: Samples): void {
    this.#plot.setData([times, ...(this.#isStacked ? stacked(series) : series).toReversed()] as UPlot.AlignedData)
  }

  /** Moves the cursor to a time, or hides it. */
  point(timeMs: number | undefined): void {
    this.#plot.setCursor({ left: timeMs === undefined ? -10 : this.#plot.valToPos(timeMs, 'x'), top: 0 }, false)
  }

  close(): void {
    this.#scheme.onchange = null
    this.#sizes.disconnect()
    this.#plot.destroy()
  }
}

function styleOf(style: CSSStyleDeclaration, options: PlotOptions): Omit<UPlot.Options, 'width' | 'height'> {
  const { tones, scale, isStacked, onPoint } = options
  const colour = (name: string) => style.getPropertyValue(`--${name}`)
  const axis = { font: `11px ${style.fontFamily}`, stroke: () => colour('dim'), ticks: { show: false } }
  const gridUpTo = (most: number) => {
    const tick = scale.ticks.find((each) => 3.001 * each >= most) ?? most
    return Array.from({ length: 1 + Math.max(1, Math.ceil(most / tick - 0.001)) }, (_, line) => line * tick)
  }
  const bars = (tone: Tone): UPlot.Series => ({
    width: 0,
    paths: UPlot.paths.bars!({ size: [0.78, 32] }),
    points: { show: false },
    fill: () => (tone === 'failed' ? hatching(colour(tone), colour('card')) : colour(tone)),
  })
  const line = (tone: Tone): UPlot.Series => ({
    width: 2,
    stroke: () => colour(tone),
    points: { show: false, filter: lonePoints, fill: () => colour(tone) },
    ...(tone === 'second' ? { dash: [5, 4] } : { fill: () => `${colour(tone)}22` }),
  })
  return {
    ms: 1,
    // A label is centred on its time, which may be at the right edge.
    padding: [12, TIME_LABEL_PX / 2, 0, 0],
    legend: { show: false },
    cursor: { y: false, drag: { x: false, y: false }, points: { show: false } },
    hooks: { setCursor: [({ cursor }) => onPoint(cursor.idx ?? undefined)] },
    scales: {
      x: {
        range: ({ data: [times] }) => {
          const marginMs = times.length < 2 ? 30_000 : isStacked ? (times[1]! - times[0]!) / 2 : 0
          return times.length === 0 ? [null, null] : [times[0]! - marginMs, times[times.length - 1]! + marginMs]
        },
      },
      y: { range: (_plot, _least, most) => [0, gridUpTo(most ?? 0).at(-1)!] },
    },
    axes: [
      {
        ...axis,
        size: 20,
        space: TIME_LABEL_PX,
        grid: { show: false },
        values: (_plot, times, _axis, _space, stepMs) => times.map((timeMs) => tickText(timeMs, stepMs)),
      },
      {
        ...axis,
        size: 68,
        space: 1,
        grid: { width: 1, stroke: () => colour('line') },
        splits: (_plot, _axis, _least, most) => gridUpTo(most),
        values: (_plot, values) => values.map((value) => (value === 0 ? '0' : scale.textOf(value))),
      },
    ],
    // The highest bar is drawn first, and the lower one covers its foot.
    series: [{}, ...tones.map(isStacked ? bars : line).toReversed()],
  }
}

/** The values without a known neighbour, which no line would show. */
function lonePoints({ data }: UPlot, series: number): number[] {
  return [...data[series]!].flatMap((value, at, all) =>
    value != null && (all[at - 1] ?? all[at + 1]) == null ? at : [],
  )
}

function hatching(colour: string, gapColour: string): CanvasPattern {
  const tile = Object.assign(document.createElement('canvas'), { width: 1, height: 5 }).getContext('2d')!
  tile.fillStyle = gapColour
  tile.fillRect(0, 0, 1, 5)
  tile.fillStyle = colour
  tile.fillRect(0, 0, 1, 4)
  const pattern = tile.createPattern(tile.canvas, 'repeat')!
  pattern.setTransform(new DOMMatrix().rotate(-45).scale(devicePixelRatio))
  return pattern
}

function tickText(timeMs: number, stepMs: number): string {
  const time = new Date(timeMs)
  if (stepMs >= 60_000 && time.getHours() + time.getMinutes() === 0)
    return time.toLocaleDateString([], { month: 'short', day: 'numeric' })
  return time.toLocaleTimeString([], { timeStyle: stepMs < 60_000 ? 'medium' : 'short' })
}
