import type { Consequence, Preview, WithEffect } from '@gomq/api'
import type { JobConsequence } from '@gomq/engine'
import { queueOf } from '@gomq/protocol'

/** Most owners that an effect names for consequences of one kind. It sums up the others. */
export const NAMED_MAX = 10

/** A change that is checked and counted, but not made. */
export interface Plan<Answer> {
  readonly effect: readonly Consequence[]
  /** Makes the change. @param answerWith  adds the effect to an answer, for one that is stored with the change */
  commit(answerWith: <Own extends object>(answer: Own) => Own & WithEffect): Promise<Answer>
}

/** Answers a dry run with the effect of a plan, and commits the plan of any other request. */
export async function carryOut<Answer>(isDry: boolean | undefined, plan: Plan<Answer>): Promise<Answer | Preview> {
  return isDry ? withEffect({}, plan.effect, true) : await plan.commit((answer) => withEffect(answer, plan.effect))
}

/** Adds an effect to an answer, without consequences that affect nothing. */
export function withEffect<Answer extends object>(
  answer: Answer,
  all: readonly Consequence[],
  isDry: true,
): Answer & Preview
export function withEffect<Answer extends object>(
  answer: Answer,
  all: readonly Consequence[],
  isDry?: boolean,
): Answer & WithEffect
export function withEffect(answer: object, all: readonly Consequence[], isDry?: boolean): WithEffect {
  const effect = summed(all.filter(({ count, bound }) => count > 0 || bound !== undefined))
  return { ...answer, ...(isDry ? { effect, dryRun: true } : effect.length > 0 && { effect }) }
}

/** Says why a change does nothing, where its user expects this fate for some messages. */
export function nothing(fate: Consequence['fate'], reason: string): Consequence {
  return { fate, noun: 'message', count: 0, bound: 'up to', reason }
}

/** The fields of a consequence that name a group or a queue. @param group  null: the user may not see it */
export function ofGroup(group: string | null): Pick<Consequence, 'of' | 'owner'> {
  const queue = group === null ? undefined : queueOf(group)
  return queue === undefined ? { of: 'group', owner: group } : { of: 'queue', owner: queue }
}

/** What the engine has counted of jobs. */
export function jobConsequences(counted: readonly JobConsequence[]): Consequence[] {
  return counted.map(({ fate, count, state, group, reason }) => ({
    ...{ fate, noun: 'job', count },
    ...(state && { state }),
    ...(group === null ? { of: 'queue', owner: null } : ofGroup(group)),
    ...(reason && { reason }),
  }))
}

/** Keeps the kinds in their order, and of each the {@link NAMED_MAX} largest. */
function summed(all: readonly Consequence[]): Consequence[] {
  const kinds = new Map<string, Consequence[]>()
  for (const each of all) {
    const kind = JSON.stringify([each.fate, each.noun, each.state, each.of, each.reason])
    if (!kinds.get(kind)?.push(each)) kinds.set(kind, [each])
  }
  return [...kinds.values()].flatMap((some) => {
    const named = new Set(
      some
        .filter(({ owner }) => owner !== null)
        .sort((a, b) => b.count - a.count)
        .slice(0, NAMED_MAX),
    )
    const rest = some.filter((each) => !named.has(each))
    if (rest.length === 0) return [...named]
    const sumOf = (field: 'count' | 'running') => rest.reduce((sum, each) => sum + (each[field] ?? 0), 0)
    const { running: _, ...kind } = rest[0]!
    const running = sumOf('running')
    return [...named, { ...kind, owner: null, count: sumOf('count'), ...(running > 0 && { running }) }]
  })
}
