import type { Feature, RecordFormats, SnapshotPart } from '../feature.js'
import type { GroupRecord } from '../groups/group-records.js'
import type { Row } from '../state-rows.js'

/** The number of the record, and of its part of a snapshot. */
const CHARTS_TYPE = 183

/** Number of queues that have charts, at up to 41 KiB each. */
const QUEUES_MAX = 200

const WEEK_MS = 7 * 86_400_000

/** The time that a chart covers. */
export type ChartSpan = '1h' | '24h' | '7d'

/** The number and length of the steps of each span. */
export const CHART_SPANS: Readonly<Record<ChartSpan, { readonly count: number; readonly stepMs: number }>> = {
  '1h': { count: 60, stepMs: 60_000 },
  '24h': { count: 288, stepMs: 300_000 },
  '7d': { count: 168, stepMs: 3_600_000 },
}

const SPANS = Object.keys(CHART_SPANS) as ChartSpan[]

/** What is summed over a step, in the order on disk. */
export const CHART_SUMS = ['added', 'done', 'failed', 'workMs', 'waits', 'waitMs', 'runs', 'runMs'] as const

/** A step is stored as its start, its queued jobs, and its sums. */
const STEP_LENGTH = 2 + CHART_SUMS.length

/** The queued jobs of a queue, and the growth of {@link CHART_SUMS} since its last sample. */
export type QueueSample = readonly [group: string, queued: number, sums: readonly number[]]

/** Samples of the queues in which something has happened. Earlier versions skip it. */
export interface SamplesRecord {
  readonly kind: 'queuesSampled'
  readonly atMs: number
  readonly samples: readonly QueueSample[]
}

/** The samples of one step together. `queued` is that of the last one. */
export interface ChartStep {
  readonly startMs: number
  readonly queued: number
  readonly sums: readonly number[]
}

interface Chart {
  /** Of the last sample, like `atMs` and `queued`. */
  readonly offset: number
  readonly atMs: number
  readonly queued: number
  /** For each span, the steps that have a sample. They are limited by count, so a wrong clock removes none. */
  readonly steps: readonly number[][]
}

/** What the queues have done in the last seven days. Committed state. */
export class QueueCharts implements Feature {
  readonly records: RecordFormats<SamplesRecord> = {
    queuesSampled: {
      type: CHARTS_TYPE,
      toBody: ({ atMs, samples }) => [atMs, samples],
      fromBody: ([atMs, samples]) => ({ kind: 'queuesSampled', atMs, samples }),
    },
  }
  readonly snapshot: readonly SnapshotPart[] = [
    {
      kind: CHARTS_TYPE,
      isSkippable: true,
      rowsPerBlock: 1,
      entries: () => this.#rows(),
      restore: (rows) =>
        void this.#byGroup.set(rows.text(), {
          offset: rows.number(),
          atMs: rows.number(),
          queued: rows.number(),
          steps: SPANS.map(() => [...rows.numbers()]),
        }),
    },
  ]
  readonly #byGroup = new Map<string, Chart>()
  readonly #exists: (group: string) => boolean

  constructor(exists: (group: string) => boolean) {
    this.#exists = exists
  }

  /** The last sample of a queue; undefined: it has no charts. */
  lastOf(group: string): Pick<Chart, 'atMs' | 'queued'> | undefined {
    return this.#byGroup.get(group)
  }

  /** The steps that have a sample, the oldest first. Some may be older than the span. */
  stepsOf(group: string, span: ChartSpan): ChartStep[] {
    const flat = this.#byGroup.get(group)?.steps[SPANS.indexOf(span)] ?? []
    const steps: ChartStep[] = []
    for (let at = 0; at < flat.length; at += STEP_LENGTH)
      steps.push({ startMs: flat[at]!, queued: flat[at + 1]!, sums: flat.slice(at + 2, at + STEP_LENGTH) })
    return steps.sort((a, b) => a.startMs - b.startMs)
  }

  /** How many more queues can get charts. A queue that has been idle for a week gives up its place. */
  capacityAt(nowMs: number): number {
    return QUEUES_MAX - this.#byGroup.size + this.#idleAt(nowMs).length
  }

  apply(record: SamplesRecord | GroupRecord, offset: number): void {
    const isNew = (group: string) => offset > (this.#byGroup.get(group)?.offset ?? -1)
    if (record.kind === 'forgetGroup' && isNew(record.name)) this.#byGroup.delete(record.name)
    if (record.kind !== 'queuesSampled') return
    const { atMs, samples } = record
    for (const sample of samples) {
      const [group, queued] = sample
      if (!isNew(group) || !this.#exists(group) || !this.#evictFor(group, atMs)) continue
      const steps = this.#byGroup.get(group)?.steps ?? SPANS.map(() => [])
      for (const [at, span] of SPANS.entries()) addTo(steps[at]!, span, atMs, sample)
      this.#byGroup.set(group, { offset, atMs, queued, steps })
    }
  }

  #evictFor(group: string, nowMs: number): boolean {
    if (this.#byGroup.has(group) || this.#byGroup.size < QUEUES_MAX) return true
    const [idle] = this.#idleAt(nowMs)
    return idle !== undefined && this.#byGroup.delete(idle)
  }

  #idleAt(nowMs: number): string[] {
    return [...this.#byGroup].filter(([, { atMs }]) => nowMs - atMs > WEEK_MS).map(([group]) => group)
  }

  *#rows(): Generator<Row> {
    for (const [group, { offset, atMs, queued, steps }] of this.#byGroup) yield [group, offset, atMs, queued, ...steps]
  }
}

function addTo(flat: number[], span: ChartSpan, atMs: number, [, queued, sums]: QueueSample): void {
  const { count, stepMs } = CHART_SPANS[span]
  const startMs = atMs - (atMs % stepMs)
  // The clock of a new leader may be behind, so the step is not always the last one.
  let at = flat.length - STEP_LENGTH
  while (at >= 0 && flat[at] !== startMs) at -= STEP_LENGTH
  if (at < 0) {
    if (flat.length === count * STEP_LENGTH) flat.splice(0, STEP_LENGTH)
    at = flat.push(startMs, 0, ...CHART_SUMS.map(() => 0)) - STEP_LENGTH
  }
  flat[at + 1] = queued
  for (const i of CHART_SUMS.keys()) flat[at + 2 + i]! += sums[i]!
}
