/** The rules of places and turns. They apply only in rare situations, so the model notes each of these. */
export const RULES = [
  'each job gets its turn',
  'a job keeps its place for two releases',
  'a job keeps its place for ten pauses in a row',
  'an outage keeps the order',
  'a later pause does not cost a job its place',
  'a job that keeps pausing lets the others run',
  'a hand-over does not cost a job its place',
  'a job that has waited for a child takes its old place',
  'a job that keeps polling lets the others run',
  'a hand-over does not make a job expire',
] as const

/** One of {@link RULES}. */
export type Rule = (typeof RULES)[number]

/** A situation in which a rule applies. */
export interface RuleCheck {
  readonly rule: Rule
  /** What the broker has done against the rule; undefined: it has kept it. */
  readonly breach?: string | undefined
}
