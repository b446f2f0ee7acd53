import type { GroupView } from '@gomq/engine'
import type { GroupStats } from '@gomq/protocol/api/internal'
import { BoundedMap } from '@gomq/protocol/internal'
import type { JobTotals } from './job-measures.js'
import { rounded, SampleRing } from './sample-ring.js'

/** Number of groups that have a history, at 41 KiB each. */
const GROUPS_MAX = 200

/** For each span, how many samples it has, and the least time between them. The broker measures every ten seconds. */
const SPANS = { '1h': { samples: 360, stepMs: 0 }, '24h': { samples: 288, stepMs: 300_000 } } as const

const NAMES = ['addedPerSec', 'donePerSec', 'failedPerSec', 'lag', 'workMs', 'waitMs', 'runMs'] as const

/** What a group has counted since the broker began to lead. */
type Totals = Record<
  'atMs' | 'handedOut' | 'done' | 'failed' | 'workMs' | 'added' | `${'wait' | 'run'}${'s' | 'Ms'}`,
  number
>

type History = Record<keyof typeof SPANS, { readonly ring: SampleRing<(typeof NAMES)[number]>; last?: Totals }>

/** The last day of a limited number of groups. A group that is asked for replaces the one that was asked for least. */
export class GroupHistories {
  /** The group that was asked for last is at the end. */
  readonly #byName: Map<string, History> = new BoundedMap(GROUPS_MAX)

  /** The groups to sample: those that have a history, and as many of `all` as there is room for. */
  namesAmong(all: Iterable<string>): string[] {
    for (const name of all) {
      if (this.#byName.size >= GROUPS_MAX) break
      if (!this.#byName.has(name)) this.#byName.set(name, newHistory())
    }
    return [...this.#byName.keys()]
  }

  /** @param counts  like `jobs`, totals since the broker began to lead */
  add(name: string, nowMs: number, counts: GroupView['counts'], lag: number, jobs?: JobTotals): void {
    const history = this.#byName.get(name)
    if (history === undefined) return
    const now: Totals = {
      ...{ ...counts, atMs: nowMs, added: jobs?.added ?? 0 },
      ...{ waits: jobs?.waited.count ?? 0, waitMs: 1000 * (jobs?.waited.sum ?? 0) },
      ...{ runs: jobs?.ran.count ?? 0, runMs: 1000 * (jobs?.ran.sum ?? 0) },
    }
    for (const span of ['1h', '24h'] as const) {
      const { ring, last } = history[span]
      const isAnew =
        last === undefined || nowMs <= last.atMs || now.handedOut < last.handedOut || now.added < last.added
      if (!isAnew && nowMs - last.atMs < SPANS[span].stepMs) continue
      ring.add(nowMs, isAnew ? { lag } : { lag, ...ratesOf(now, last) })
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
  const spanOf = (span: keyof typeof SPANS) => ({ ring: new SampleRing(NAMES, SPANS[span].samples) })
  return { '1h': spanOf('1h'), '24h': spanOf('24h') }
}

function ratesOf(now: Totals, last: Totals) {
  const grown = (name: keyof Totals) => now[name] - last[name]
  // Not rounded to tenths: one message in a sample must not become 0.
  const perSec = (name: keyof Totals) => Number(((1_000 * grown(name)) / grown('atMs')).toPrecision(3))
  const mean = (sum: keyof Totals, count: keyof Totals) =>
    grown(count) > 0 ? rounded(grown(sum) / grown(count)) : undefined
  return {
    ...{ addedPerSec: perSec('added'), donePerSec: perSec('done'), failedPerSec: perSec('failed') },
    ...{ workMs: mean('workMs', 'done'), waitMs: mean('waitMs', 'waits'), runMs: mean('runMs', 'runs') },
  }
}
