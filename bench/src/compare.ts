import type { Figure, Gap, Profile } from './figure.js'
import type { Machine } from './machine.js'
import { median } from './statistics.js'
import type { System } from './systems/system.js'
import type { Workload, WorkloadContext } from './workloads/workload.js'

/** The conditions of a measurement. */
export interface Run {
  readonly machine: Machine
  /** Command-line arguments with which the measurement can be repeated. */
  readonly args: string
  /** Number of runs of each system. */
  readonly runs: number
  /** The version of each peer, by its name. Undefined in old results. */
  readonly versions?: Readonly<Record<string, string>>
}

/** Result of one workload. */
export interface Comparison {
  readonly workload: string
  /** What the figures mean. */
  readonly about: string
  /** The metric by which systems are compared. */
  readonly by: Workload['by']
  readonly messageBytes: number
  readonly figures: readonly Figure[]
  readonly gaps: readonly Gap[]
  readonly profiles: readonly ProfiledCase[]
  readonly run: Run
}

/** The profile of one case of a workload. */
export interface ProfiledCase extends Pick<Figure, 'workload' | 'system'> {
  readonly profile: Profile
}

/**
 * Runs a workload on each system in turn, and repeats that `runs` times, so that other load on the machine affects all
 * systems equally. A system that fails gets a {@link Gap} with the reason, and the others continue.
 * @param missing  for each system that cannot be measured here, its name and the reason
 */
export async function compare(
  workload: Workload,
  systems: readonly System[],
  missing: ReadonlyMap<string, string>,
  runs: number,
  contextOf: (system: System, run: number) => WorkloadContext,
): Promise<Omit<Comparison, 'profiles' | 'run'>> {
  const gaps: Gap[] = []
  const figures = new Map<string, Figure[]>()
  const isOut = new Set<string>()
  const leaveOut = (system: System, reason: string) => {
    isOut.add(system.name)
    gaps.push({ workload: workload.name, system: system.name, reason })
  }
  for (const system of systems) {
    const reason = missing.get(system.name) ?? system.cannot?.[workload.name]
    if (reason !== undefined) leaveOut(system, reason)
  }
  let messageBytes = 0
  for (let run = 0; run < Math.min(runs, workload.runsMax ?? runs); run++) {
    for (const system of systems) {
      if (isOut.has(system.name)) continue
      const context = contextOf(system, run)
      messageBytes ||= context.messageBytes
      try {
        for (const figure of await workload.run(system, context)) {
          messageBytes = figure.messageBytes
          const key = `${figure.workload} ${figure.system}`
          figures.set(key, [...(figures.get(key) ?? []), figure])
        }
      } catch (error) {
        leaveOut(system, `failed: ${(error as Error).message.trim().replaceAll(/\s*\n\s*/g, '; ')}`)
      }
    }
  }
  const merged = [...figures.values()].map((each) => middleOf(each, workload.by))
  const { name, about, by } = workload
  return { workload: name, about, by, messageBytes, figures: merged, gaps }
}

/** Runs each system once more with the profiler. Skips systems that cannot run the workload, or that fail. */
export async function profile(
  workload: Workload,
  systems: readonly System[],
  contextOf: (system: System) => WorkloadContext,
): Promise<ProfiledCase[]> {
  const cases: ProfiledCase[] = []
  if (workload.by === 'memory') return cases
  for (const system of systems) {
    if (system.cannot?.[workload.name] !== undefined) continue
    const figures = await workload.run(system, contextOf(system)).catch(() => [])
    for (const { workload: name, profile } of figures)
      if (profile !== undefined) cases.push({ workload: name, system: system.name, profile })
  }
  return cases
}

/**
 * The median run by the metric `by`. The result also has the figures of all runs, and the highest counts of lost and
 * duplicated messages.
 */
export function middleOf(figures: readonly Figure[], by: Workload['by']): Figure {
  const keyOf = (figure: Figure) => comparedOf(figure, by)
  const middle = median(figures.map(keyOf))
  const latencies = figures.flatMap(({ latency }) => latency ?? [])
  return {
    ...figures.find((figure) => keyOf(figure) === middle)!,
    ratesPerSec: figures.map(({ ratePerSec }) => ratePerSec),
    ...(by === 'p99' && { p50sUs: latencies.map(({ p50Us }) => p50Us), p99sUs: latencies.map(({ p99Us }) => p99Us) }),
    ...(by === 'memory' && { idleMiBs: figures.map(keyOf) }),
    lost: Math.max(...figures.map(({ lost }) => lost)),
    duplicated: Math.max(...figures.map(({ duplicated }) => duplicated)),
  }
}

/** A figure's value for the metric `by`: a rate (higher is better), or microseconds or MiB (lower is better). */
export function comparedOf(figure: Figure, by: Workload['by']): number {
  if (by === 'rate') return figure.ratePerSec
  return by === 'p99' ? (figure.latency?.p99Us ?? 0) : (figure.idle?.rssMiB ?? 0)
}

/**
 * The best figure by {@link comparedOf}: the highest rate, or the lowest latency or memory. Returns the first of equal
 * figures, and undefined for an empty list.
 */
export function bestOf(figures: readonly Figure[], by: Workload['by']): Figure | undefined {
  const isBetter = (a: Figure, b: Figure) =>
    by === 'rate' ? comparedOf(a, by) > comparedOf(b, by) : comparedOf(a, by) < comparedOf(b, by)
  return figures.reduce<Figure | undefined>(
    (best, each) => (best === undefined || isBetter(each, best) ? each : best),
    undefined,
  )
}

/** Whether a system takes part in a workload; some are only for certain workloads. */
export function isMeant(workload: Workload, { name, only }: System): boolean {
  return workload.systems?.includes(name) ?? (only === undefined || only.includes(workload.name))
}
