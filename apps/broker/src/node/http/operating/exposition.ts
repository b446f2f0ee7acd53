import type { Histogram } from '../../../measuring/histogram.js'

/** A value of a metric. It has labels if the metric has several values. */
export interface MetricSample {
  readonly labels?: Readonly<Record<string, string>>
  readonly value: number | Histogram
}

/** A metric, as Prometheus reads it. */
export interface Metric {
  /** Ends with its unit, and with `_total` for a counter. */
  readonly name: string
  readonly help: string
  /** If missing, the name says whether the metric is a counter or a gauge. */
  readonly type?: 'histogram'
  readonly samples: readonly MetricSample[]
}

/** A metric whose values are computed from `Data`. */
export interface LabelledMetric<Data> extends Omit<Metric, 'samples'> {
  /** Name of the label that the keys of its values have, if it has several. */
  readonly label?: string
  /** Returns undefined if the broker does not know the value. */
  valuesOf(data: Data): MetricSample['value'] | ReadonlyMap<string, number> | undefined
}

/** The Prometheus type of a metric: `counter`, `gauge` or `histogram`. */
export function typeOf({ name, type }: Pick<Metric, 'name' | 'type'>): string {
  return type ?? (name.endsWith('_total') ? 'counter' : 'gauge')
}

/**
 * Metrics in the text format of Prometheus, version 0.0.4. Metrics without samples are left out.
 *
 *     # HELP gomq_messages_published_total Messages that clients published.
 *     # TYPE gomq_messages_published_total counter
 *     gomq_messages_published_total{protocol="mqtt"} 12
 */
export function exposition(metrics: readonly Metric[]): string {
  return metrics
    .filter(({ samples }) => samples.length > 0)
    .map((metric) => {
      const { name, help, samples } = metric
      const lines = samples.flatMap(({ labels = {}, value }) =>
        typeof value === 'number' ? [lineOf(name, labels, value)] : linesOf(name, labels, value),
      )
      return `# HELP ${name} ${escaped(help)}\n# TYPE ${name} ${typeOf(metric)}\n${lines.join('\n')}\n`
    })
    .join('\n')
}

/** The lines of a histogram: its cumulative buckets, its sum and its count. */
function linesOf(name: string, labels: Readonly<Record<string, string>>, { bounds, counts, sum }: Histogram): string[] {
  let count = 0
  const buckets = counts.map((ofBucket, i) => {
    count += ofBucket
    return lineOf(`${name}_bucket`, { ...labels, le: String(bounds[i] ?? '+Inf') }, count)
  })
  return [...buckets, lineOf(`${name}_sum`, labels, sum), lineOf(`${name}_count`, labels, count)]
}

function lineOf(name: string, labels: Readonly<Record<string, string>>, value: number): string {
  const shown = Object.entries(labels).map(([label, text]) => `${label}="${escaped(text).replaceAll('"', '\\"')}"`)
  return `${name}${shown.length === 0 ? '' : `{${shown.join(',')}}`} ${value}`
}

function escaped(text: string): string {
  return text.replaceAll('\\', '\\\\').replaceAll('\n', '\\n')
}
