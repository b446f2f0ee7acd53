import type { GroupView } from '@gomq/engine'
import type { GroupStats } from '@gomq/protocol/api/internal'
import { BoundedMap } from '@gomq/protocol/internal'
import { rounded, SampleRing } from './sample-ring.js'

/** Number of groups that have a history, at 14 KiB each. */
const GROUPS_MAX = 200
/** One hour, at a sample every ten seconds. */
const SAMPLES_MAX = 360

const NAMES = ['donePerSec', 'failedPerSec', 'lag', 'workMs'] as const

interface History {
  readonly ring: SampleRing<(typeof NAMES)[number]>
  last?: { readonly atMs: number; readonly counts: GroupView['counts'] }
}

/** The last hour of a limited number of groups. A group that is asked for replaces the one that was asked for least. */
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

  /** @param counts  totals since the broker began to lead */
  add(name: string, nowMs: number, counts: GroupView['counts'], lag: number): void {
    const history = this.#byName.get(name)
    if (history === undefined) return
    const { last } = history
    history.last = { atMs: nowMs, counts }
    if (last === undefined || nowMs <= last.atMs || counts.handedOut < last.counts.handedOut)
      return history.ring.add(nowMs, { lag })
    const grown = (count: keyof typeof counts) => counts[count] - last.counts[count]
    // Not rounded to tenths: one message in a sample must not become 0.
    const perSec = (count: number) => Number(((1_000 * count) / (nowMs - last.atMs)).toPrecision(3))
    const workMs = grown('done') > 0 ? rounded(grown('workMs') / grown('done')) : undefined
    history.ring.add(nowMs, { donePerSec: perSec(grown('done')), failedPerSec: perSec(grown('failed')), lag, workMs })
  }

  /** The history of a group, which is recorded from now on if it was not. */
  of(name: string): GroupStats {
    const history = this.#byName.get(name) ?? newHistory()
    this.#byName.delete(name)
    this.#byName.set(name, history)
    return history.ring.after(0)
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
  return { ring: new SampleRing(NAMES, SAMPLES_MAX) }
}
