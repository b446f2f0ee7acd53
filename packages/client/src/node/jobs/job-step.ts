import { type JobrespPacket, type Step, shownResultOf, stepsIn } from '@gomq/protocol'
import { unpacked } from './job-results.js'

/** A named step that a job has stored. */
export interface JobStep {
  /** The name that the handler gave it. */
  readonly name: string
  /** Which method of the job has stored it. */
  readonly kind: 'step' | 'call' | 'sleep'
  /** When it began. */
  readonly startedAt: Date
  /** For how long its function ran, or how long the sleep is; 0 for a call. */
  readonly durationMs: number
  /** What its function has returned, as the handler gets it. A call and a sleep have none. */
  readonly result: unknown
  /** Why the result could not be stored, or why the call has failed; null if neither. */
  readonly error: string | null
  /** The `code` of that error; null if it has none. */
  readonly code: string | null
  /** The ids of a call's children, which have its results. */
  readonly children: readonly string[]
}

/** Reads all steps of a job. @param pageAfter  asks for the records behind a cursor */
export async function listSteps(pageAfter: (seen: string | null) => Promise<JobrespPacket>): Promise<JobStep[]> {
  let records: Uint8Array[] = []
  for (let seen: string | null = null; ;) {
    const { isReset, chunks, offsets }: NonNullable<JobrespPacket['output']> = (await pageAfter(seen)).output!
    if (isReset) records = []
    if (chunks.length === 0) return [...stepsIn(records).values()].map(jobStepOf)
    records.push(...chunks)
    seen = `${offsets.at(-1)}`
  }
}

function jobStepOf(step: Step): JobStep {
  const { name, kind, startedMs, durationMs, children } = step
  const { value, error, code } = shownResultOf(step)
  const startedAt = new Date(startedMs)
  return { name, kind, startedAt, durationMs, result: unpacked(value), error, code, children: children.filter(Boolean) }
}
