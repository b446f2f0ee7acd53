import type { GroupStats, QueueInfo } from '@gomq/api'
import type { CHART_SUMS, GroupView } from '@gomq/engine'
import { BoundedMap } from '@gomq/protocol'
import type { JobTotals } from './job-measures.js'
import { rounded, SampleRing } from './sample-ring.js'

/** Number of groups that have a history, at 41 KiB each. */
const GROUPS_MAX = 200

/** For each span, how many samples it has, and the least time between them. The broker measures every ten seconds. */
const SPANS = { '1h': { samples: 360, stepMs: 0 }, '24h': { samples: 288, stepMs: 300_000 } } as const

/** How far back the rates in a list of queues go. */
const RECENT_MS = 300_000

/** The lines of a group's charts. */
export const SERIES = ['addedPerSec', 'donePerSec', 'failedPerSec', 'lag', 'workMs', 'waitMs', 'runMs'] as const

/** What a group has counted since the broker began to lead. */
export type Sums = Record<(typeof CHART_SUMS)[number], number>

type Totals = Sums & Record<'atMs' | 'dispatched', number>

type History = Record<keyof typeof SPANS, { readonly ring: SampleRing<(typeof SERIES)[number]>; last?: Totals }>

/** The last day of a limited number of groups. A group that is asked for replaces the one that was asked for least. */
export class GroupHistories {
  /** The group that was asked for last is at the end. */
  readonly #byName: Map<string, History> = new BoundedMap(GROUPS_MAX)

  /** The groups to sample: those that have a history, and as many of `all` as there is space for. */
  namesAmong(all: Iterable<string>): string[] {
    for (const name of all) {
      if (this.#byName.size >= GROUPS_MAX) break
      if (!this.#byName.has(name)) this.#byName.set(name, newHistory())
    }
    return [...this.#byName.keys()]
  }

  /** Notes that the totals of a group were 0 at this time, so that its first sample has rates. */
  begin(name: string, atMs: number): void {
    for (const span of Object.values(this.#byName.get(name) ?? {}))
      span.last ??= { ...sumsOf(undefined, undefined), atMs, dispatched: 0 }
  }

  /** @param counts  like `jobs`, totals since the broker began to lead */
  add(name: string, nowMs: number, counts: GroupView['counts'], lag: number, jobs?: JobTotals): void {
    const history = this.#byName.get(name)
    if (history === undefined) return
    const now: Totals = { ...sumsOf(counts, jobs), atMs: nowMs, dispatched: counts.dispatched }
    for (const span of ['1h', '24h'] as const) {
      const { ring, last } = history[span]
      const isAnew =
        last === undefined || nowMs <= last.atMs || now.dispatched < last.dispatched || now.added < last.added
      if (!isAnew && nowMs - last.atMs < SPANS[span].stepMs) continue
      ring.add(nowMs, isAnew ? { lag } : { lag, ...ratesOf((sum) => now[sum] - last[sum], nowMs - last.atMs) })
      history[span].last = now
    }
  }

  /** The history of a group, which is recorded from now on if it was not. */
  of(name: string, span: keyof typeof SPANS = '1h'): GroupStats {
    const history = this.#byName.get(name) ?? newHistory()
    this.#byName.delete(name)
    this.#byName.set(name, history)
    return history[span].ring.after(0)
  }

  /** The last minutes of a group that has a history. A list asks for all groups, so this replaces no history. */
  recentOf(name: string, nowMs: number): QueueInfo['recent'] {
    const series = this.#byName.get(name)?.['1h'].ring.after(nowMs - RECENT_MS).series
    return series && { donePerSec: series.donePerSec, failedPerSec: series.failedPerSec }
  }

  /** Drops the history of a group that was removed. */
  forget(name: string): void {
    this.#byName.delete(name)
  }

  /** Drops all histories: another broker has led meanwhile, so the groups may be others. */
  clear(): void {
    this.#byName.clear()
  }
}

function newHistory(): History {
  const spanOf = (span: keyof typeof SPANS) => ({ ring: new SampleRing(SERIES, SPANS[span].samples) })
  return { '1h': spanOf('1h'), '24h': spanOf('24h') }
}

/** Joins the counts of a group and those of its jobs. */
export function sumsOf(counts: GroupView['counts'] | undefined, jobs: JobTotals | undefined): Sums {
  const { done = 0, failed = 0, workMs = 0 } = counts ?? {}
  return {
    done,
    failed,
    workMs,
    added: jobs?.added ?? 0,
    waits: jobs?.waited.count ?? 0,
    waitMs: 1000 * (jobs?.waited.sum ?? 0),
    runs: jobs?.ran.count ?? 0,
    runMs: 1000 * (jobs?.ran.sum ?? 0),
  }
}

/** The rates and means of a step. @param grown  by how much a sum has grown in it */
export function ratesOf(
  grown: (sum: keyof Sums) => number,
  stepMs: number,
): Record<Exclude<(typeof SERIES)[number], 'lag'>, number | undefined> {
  // Not rounded to tenths: one message in a sample must not become 0.
  const perSec = (name: keyof Sums) => Number(((1_000 * grown(name)) / stepMs).toPrecision(3))
  const mean = (sum: keyof Sums, count: keyof Sums) =>
    grown(count) > 0 ? rounded(grown(sum) / grown(count)) : undefined
  return {
    addedPerSec: perSec('added'),
    donePerSec: perSec('done'),
    failedPerSec: perSec('failed'),
    workMs: mean('workMs', 'done'),
    waitMs: mean('waitMs', 'waits'),
    runMs: mean('runMs', 'runs'),
  }
}
