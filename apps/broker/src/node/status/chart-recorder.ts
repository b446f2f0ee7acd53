import { CHART_SUMS, type QueueSample } from '@gomq/engine'
import { isOfQueue } from '@gomq/protocol'
import { clearInterval, setInterval } from '@gomq/protocol/node'
import type { Broker } from '../../broker.js'
import { type Sums, sumsOf } from '../../measuring/group-histories.js'
import type { JobMeasures } from '../../measuring/job-measures.js'
import { STORE_INTERVAL_MS } from '../../measuring/stored-charts.js'

/** Stores what the queues have done, once a minute while this broker leads. */
export class ChartRecorder {
  readonly #broker: Broker
  readonly #timer: NodeJS.Timeout
  /** The sums of each queue at its last sample. Each term as leader has its own measures, which start at 0. */
  readonly #sampled = new WeakMap<JobMeasures, Map<string, Sums>>()

  constructor(broker: Broker) {
    this.#broker = broker
    this.#timer = setInterval(() => void this.store(), STORE_INTERVAL_MS).unref()
  }

  close(): void {
    clearInterval(this.#timer)
  }

  /** Writes nothing if no queue has changed, or this broker does not lead. */
  async store(): Promise<void> {
    const jobs = this.#broker.clientMeasures?.jobs
    if (jobs === undefined) return
    await this.#broker
      .command(({ storeSamples }, nowMs) => storeSamples(this.#takeSamples(jobs, nowMs), nowMs))
      .catch(() => undefined)
  }

  #takeSamples(jobs: JobMeasures, nowMs: number): QueueSample[] {
    const { listing } = this.#broker
    const [before, after] = [this.#sampled.get(jobs), new Map<string, Sums>()]
    this.#sampled.set(jobs, after)
    const samples: QueueSample[] = []
    let capacity = listing.charts.capacityAt(nowMs)
    for (const name of listing.groupNames()) {
      const last = listing.charts.lastOf(name)
      if (!isOfQueue(name) || (last ?? jobs.of(name)) === undefined) continue
      const [was, sums] = [before?.get(name), sumsOf(listing.countsOfGroup(name), jobs.of(name))]
      after.set(name, sums)
      // A sum falls if its queue was deleted and made again.
      const grown = CHART_SUMS.map((sum) => Math.round(sums[sum] - (was && was[sum] <= sums[sum] ? was[sum] : 0)))
      const isBusy = grown.some((growth) => growth > 0)
      if (last === undefined && (!isBusy || capacity-- <= 0)) continue
      const view = listing.jobsOf(name)
      const queued = (view?.isComplete === false ? last : view?.counts)?.queued ?? 0
      if (isBusy || queued !== last?.queued) samples.push([name, queued, grown])
    }
    return samples
  }
}
