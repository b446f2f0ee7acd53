import type { GroupSettings } from '@gomq/protocol'
import type { EngineContext } from '../context/engine-context.js'
import { ownKeepMsOf } from '../state/groups/job-defaults.js'
import { jobRulesOf } from '../state/jobs/job-rules.js'

/** The finished work of a group that a setting `keep` does not keep. */
export interface KeptSurplus {
  readonly dead: number
  /** Done and cancelled jobs. */
  readonly ended: number
}

/**
 * Counts what `DeadLetterLimits` and `FinishedJobRetention` would drop at once under another `keep`. A job that a
 * parent needs stays. Other work may run between its steps.
 * @param oldBefore  the dead letters below this offset are older than `keep.dead.ms`
 */
export function* keptSurplus(
  { state, jobs, jobPort, delivery }: EngineContext,
  name: string,
  keep: GroupSettings['keep'],
  oldBefore: number,
): Generator<void, KeptSurplus> {
  const [dead, ended] = [
    { all: 0, old: 0 },
    { all: 0, old: 0 },
  ]
  for (const [offset, letterOffset] of (keep?.dead && state.groups.get(name)?.dead) || []) {
    yield
    if (jobPort.of(name).isNeeded(offset)) continue
    dead.all++
    if (letterOffset < oldBefore) dead.old++
  }
  const { rows } = state.jobs
  // A new time overrules those of producers.
  const queue = state.groups.get(name)
  const hasNewMs = keep?.done?.ms !== queue?.settings.keep?.done?.ms
  for (const row of state.jobs.ofGroup(name) ? rows.rows() : []) {
    const [attributes, { stage, atMs }] = [rows.attributesAt(row), rows.stepAt(row)]
    if (
      attributes.group === name &&
      (stage === 'done' || stage === 'cancelled') &&
      !jobs.parents.isHeld(rows.rowIdAt(row))
    ) {
      ended.all++
      const keepMs = hasNewMs ? attributes.keepMs : ownKeepMsOf(queue, attributes)
      if (atMs + jobRulesOf(name).keepMsOf(false, keepMs, keep) <= delivery.nowMs) ended.old++
    }
    yield
  }
  const surplus = ({ all, old }: typeof dead, countMax = all) => Math.max(old, all - countMax)
  return { dead: surplus(dead, keep?.dead?.count), ended: surplus(ended, keep?.done?.count) }
}
