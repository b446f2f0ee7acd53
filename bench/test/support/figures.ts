import type { Comparison } from '../../src/compare.js'
import type { Figure } from '../../src/figure.js'
import type { Results } from '../../src/report/results.js'

/** One system for each role, and a second peer. */
export const SYSTEMS = [
  { name: 'floor', role: 'floor' },
  { name: 'gomq', role: 'gomq' },
  { name: 'slow', role: 'peer' },
  { name: 'fast', role: 'peer' },
] as const

/** The conditions of the measurement. */
export const RUN = {
  machine: { commit: 'c0ffee', node: 'v20', cpu: 'cpu', cores: 2, memoryGiB: 4, fdatasyncUs: 250 },
  args: '--runs 3',
  runs: 3,
}

/** A result of a system in the workload `publish`. */
export function figureOf(system: string, ratePerSec: number, more: Partial<Figure> = {}): Figure {
  return {
    workload: 'publish',
    system,
    durability: 'none',
    messages: 1000,
    messageBytes: 100,
    ratePerSec,
    ratesPerSec: [ratePerSec],
    clientCpuUs: 1,
    serverCpuUs: 2,
    serverRssMiB: 3,
    serverRssGrowthMiB: 0,
    lost: 0,
    duplicated: 0,
    ...more,
  }
}

/** A comparison of these figures. */
export function comparisonOf(
  by: Comparison['by'],
  figures: readonly Figure[],
  gaps: Comparison['gaps'] = [],
): Comparison {
  return { workload: 'publish', about: 'it publishes', by, messageBytes: 100, figures, gaps, profiles: [], run: RUN }
}

/** Results with these comparisons of the {@link SYSTEMS}. Of the peers only `slow` syncs. */
export function resultsOf(comparisons: readonly Comparison[]): Results {
  const systems = SYSTEMS.map((system) => ({
    ...system,
    durability: system.name === 'fast' ? 'none' : 'fsync before ack',
    setup: 'as it comes',
    version: '1',
  }))
  return { systems, comparisons, tables: {}, tableRuns: {} }
}
