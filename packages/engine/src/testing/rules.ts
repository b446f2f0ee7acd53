/** The rules after whose breach the model can follow the broker, and go on checking all others. */
export const RULES = [
  'each job gets its turn',
  'a job keeps its place for two releases',
  'a job keeps its place for ten pauses in a row',
  'an outage keeps the order',
  'a later pause does not cost a job its place',
  'a job that keeps pausing lets the others run',
  'a hand-over does not cost a job its place',
  'a job that has waited for a child takes its old place',
  'a job that keeps suspending lets the others run',
  'a hand-over does not make a job expire',
] as const

/** One of {@link RULES}. */
export type Rule = (typeof RULES)[number]

/** What a broker has done against a rule. */
export interface Breach {
  readonly rule: Rule
  readonly text: string
}

/**
 * The rules that the broker still breaks, each with the reason. An entry marks the rule's test with `test.fails`, and
 * lets all other programs pass over that breach. Delete the entry to enforce the rule everywhere.
 */
export const KNOWN_FAULTS: Readonly<Partial<Record<Rule, string>>> = {}
