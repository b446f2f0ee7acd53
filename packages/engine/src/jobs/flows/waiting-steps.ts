import {
  checkStepName,
  DELAY_MS_MAX,
  encodeStep,
  endOfDelay,
  JOB_AFTER_MAX,
  refuse,
  type SuspensionTerms,
  shown,
} from '@gomq/protocol'
import type { EngineContext } from '../../context/engine-context.js'
import type { JobWait } from '../../state/jobs/job.js'
import { admitSteps } from '../output/step-limits.js'

// What a suspension does for the calls and sleeps of a handler with named steps (docs/decisions/0126).

/** The earlier children that a job keeps at this suspension. They have the results of its calls. */
export function keptChildrenOf({ jobs }: EngineContext, rowId: number, { steps }: SuspensionTerms): number[] {
  const children = steps ? new Set(jobs.get(rowId)!.wait?.after) : []
  return [...children].filter((child) => jobs.get(child)?.stage === 'done')
}

/** @throws GomqError INVALID_ARGUMENT, LIMIT_EXCEEDED, UNSUPPORTED_FEATURE */
export function checkWaitingSteps(context: EngineContext, rowId: number, terms: SuspensionTerms): void {
  const { steps, after, onChildFailure } = terms
  if (!steps) return
  const { nowMs } = context.delivery
  for (const { name, children, delay } of steps) {
    checkStepName(name)
    if (children.some((index) => index >= after.length)) refuse(`the step ${shown(name)} names an unknown child`)
    if (endOfDelay(delay ?? 0, nowMs) - nowMs > DELAY_MS_MAX) refuse('a job can sleep for at most ten years')
  }
  if (steps.reduce((sum, { children }) => sum + children.length, 0) > JOB_AFTER_MAX) refuseChildren()
  // A job that ends with a failed call names only children that it has.
  if (onChildFailure === null && keptChildrenOf(context, rowId, terms).length + after.length > JOB_AFTER_MAX)
    refuseChildren()
  admitSteps(context, rowId, steps.length, 0)
}

/** The wait with the children that the job keeps, and until the end of its longest sleep. */
export function withSteps<Wait extends JobWait>(
  context: EngineContext,
  rowId: number,
  terms: SuspensionTerms,
  wait: Wait,
): Wait {
  if (!terms.steps) return wait
  const after = new Set([...keptChildrenOf(context, rowId, terms), ...wait.after])
  // A call that has failed names its children again, and a duplicate among them still belongs to another flow.
  const keptBorrowed = context.jobs.get(rowId)!.wait?.borrowed?.filter((child) => after.has(child)) ?? []
  const borrowed = [...new Set([...keptBorrowed, ...(wait.borrowed ?? [])])]
  const ends = terms.steps.map(({ delay }) => (delay === null ? 0 : endOfDelay(delay, context.delivery.nowMs)))
  return {
    ...wait,
    after: [...after],
    borrowed: borrowed.length > 0 ? borrowed : undefined,
    dueMs: Math.ceil(Math.max(0, ...ends)),
  }
}

/** @param children  the row ids for `after` of the terms, so a duplicate stands for the earlier job */
export function recordsOfSteps(
  { jobs, delivery }: EngineContext,
  { steps }: SuspensionTerms,
  children: readonly number[],
): Uint8Array[] {
  const startedMs = Math.floor(delivery.nowMs)
  return (steps ?? []).map(({ name, children: indexes, delay }) =>
    delay === null
      ? encodeStep({ name, kind: 'call', startedMs, children: indexes.map((i) => jobs.idOf(children[i]!) ?? '') })
      : encodeStep({
          name,
          kind: 'sleep',
          startedMs,
          durationMs: Math.max(0, endOfDelay(delay, startedMs) - startedMs),
        }),
  )
}

function refuseChildren(): never {
  refuse(`the calls of a job have at most ${JOB_AFTER_MAX} children together; let each child call a part of them`)
}
