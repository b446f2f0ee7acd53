import { count, list, literal, nullable, object, optional, type Shape, string } from '../shape.js'

/** A named step of a job. */
export interface StepInfo {
  readonly name: string
  readonly kind: 'step' | 'call' | 'sleep'
  /** In ms since 1970. */
  readonly startedAt: number
  /** For how long its function ran, or how long the sleep is; 0 for a call. */
  readonly durationMs: number
  /** What its function has returned; null for a call or a sleep. */
  readonly result: unknown
  /** Set if `valueLength` has cut the result, which is then text: the characters of all its JSON. */
  readonly resultLength?: number
  /** Why the result could not be stored, or why the call has failed. */
  readonly error: string | null
  /** The `code` of that error. */
  readonly code: string | null
  /** The ids of a call's children, which have its results. */
  readonly children: readonly string[]
}

/** The shape of {@link StepInfo}. */
export const STEP_SHAPE: Shape<StepInfo> = object<StepInfo>({
  name: string(),
  kind: literal(['step', 'call', 'sleep']),
  startedAt: count('In ms since 1970.'),
  durationMs: count('For how long its function ran, or how long the sleep is; 0 for a call.'),
  result: { schema: { description: 'What its function has returned; null for a call or a sleep.' } },
  resultLength: optional(count('Set if `valueLength` has cut the result: the characters of all its JSON.')),
  error: nullable(string('Why the result could not be stored, or why the call has failed.')),
  code: nullable(string('The `code` of that error.')),
  children: list(string(), "The ids of a call's children, which have its results."),
})
