import type { BrokerStats, SeriesName } from '@gomq/api'
import { GroupHistories } from './group-histories.js'
import { rounded, SampleRing } from './sample-ring.js'

/** How the samples of a minute are merged for each series: their mean, or the worst value. */
const SERIES: Readonly<Record<SeriesName, 'mean' | 'max' | 'min'>> = {
  publishedPerSec: 'mean',
  deliveredPerSec: 'mean',
  donePerSec: 'mean',
  failedPerSec: 'mean',
  receivedBytesPerSec: 'mean',
  sentBytesPerSec: 'mean',
  connections: 'max',
  groupLagSec: 'max',
  subscriptionLagSec: 'max',
  publishMs: 'mean',
  refusedPerSec: 'mean',
  diskFreeBytes: 'min',
  eventLoopDelayMs: 'max',
}

/** The values at one moment. Unknown values are missing, such as message rates while another broker leads. */
export type Sample = { readonly [Name in SeriesName]?: number | undefined }

/** A part of the history: samples with their times, oldest first. */
export type HistoryPart = Omit<BrokerStats, 'id'>

const NAMES = Object.keys(SERIES) as readonly SeriesName[]

/** Milliseconds between two samples. The samples of a quarter of an hour are kept. */
export const SAMPLE_INTERVAL_MS = 2_000
const SAMPLES_MAX = 450

/** Number of minutes that are kept: one day. */
const MINUTES_MAX = 1_440
const MINUTE_MS = 60_000

/**
 * The history of the broker's last day, in buffers of fixed size: 180 KiB, whatever the load. It has no series for
 * single topics or connections. Those of groups have a limit of their own.
 */
export class StatsHistory {
  readonly groups: GroupHistories = new GroupHistories()
  readonly #samples = new SampleRing(NAMES, SAMPLES_MAX)
  readonly #minutes = new SampleRing(NAMES, MINUTES_MAX)
  /** Samples of the current minute. */
  #open: Sample[] = []
  #openMs = 0

  /**
   * Adds a sample.
   * @param nowMs  ms since 1970, later than the previous sample
   */
  add(nowMs: number, sample: Sample): void {
    this.#samples.add(nowMs, sample)
    if (this.#open.length > 0 && minuteOf(nowMs) !== minuteOf(this.#openMs)) {
      this.#minutes.add(this.#openMs, merged(this.#open))
      this.#open = []
    }
    this.#open.push(sample)
    this.#openMs = nowMs
  }

  /** The samples taken after `afterMs`. They are two seconds apart and go back at most 15 minutes. */
  samplesAfter(afterMs: number): HistoryPart {
    return this.#samples.after(afterMs)
  }

  /** One merged sample for each minute that was completed after `afterMs`, going back at most a day. */
  minutesAfter(afterMs: number): HistoryPart {
    return this.#minutes.after(afterMs)
  }
}

function minuteOf(timeMs: number): number {
  return Math.floor(timeMs / MINUTE_MS)
}

/** Merges the samples of a minute into one. Ignores unknown values. */
function merged(samples: readonly Sample[]): Sample {
  return Object.fromEntries(
    NAMES.map((name) => {
      const known = samples.flatMap((sample) => sample[name] ?? [])
      return [name, known.length === 0 ? undefined : MERGE[SERIES[name]](known)]
    }),
  )
}

const MERGE: { readonly [How in (typeof SERIES)[SeriesName]]: (values: readonly number[]) => number } = {
  mean: (values) => rounded(values.reduce((sum, value) => sum + value, 0) / values.length),
  max: (values) => Math.max(...values),
  min: (values) => Math.min(...values),
}
