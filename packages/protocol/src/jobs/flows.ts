/** What a parent may do if a child is dead or cancelled. The first is the default. */
export const CHILD_FAILURE_RULES = ['run', 'wait', 'fail'] as const

/** The rules that keep the parent from running. Only these are sent and stored. */
export type StoppingRule = 'wait' | 'fail'

/** The rule to send and store for a new parent. Null stands for `run`, as it does in stored jobs. */
export function stoppingRuleOf(given: (typeof CHILD_FAILURE_RULES)[number] | null | undefined): StoppingRule | null {
  return given === 'run' ? null : (given ?? 'fail')
}
