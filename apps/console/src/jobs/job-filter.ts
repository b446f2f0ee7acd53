import { isJobEnd, JOB_STATES } from '@gomq/protocol/internal'
import type { JobState } from './job-words.js'

/** Which jobs a list shows. It is the query of the page's address, so that a list can be shared as a link. */
export type JobFilter = {
  readonly state?: JobState | undefined
  readonly kind?: string | undefined
  readonly tenant?: string | undefined
  /** A part of the error. */
  readonly error?: string | undefined
  /** One of the errors by which the dead jobs are grouped. */
  readonly errorKind?: string | undefined
  /** Times in ISO 8601: when the jobs finished, or were last added or queued. */
  readonly since?: string | undefined
  readonly until?: string | undefined
  /** Text to search for in values. Only `state` narrows a search. */
  readonly text?: string | undefined
  readonly order?: 'oldest' | 'newest' | undefined
}

/** Reads the query of an address, and ignores what is no filter. */
export function filterIn({
  state,
  kind,
  tenant,
  error,
  errorKind,
  since,
  until,
  text,
  order,
}: Readonly<Record<string, string>>): JobFilter {
  return {
    state: JOB_STATES.find((known) => known === state),
    kind: kind || undefined,
    tenant: tenant || undefined,
    error: error || undefined,
    errorKind: errorKind || undefined,
    since: timeIn(since),
    until: timeIn(until),
    text: text || undefined,
    order: order === 'oldest' || order === 'newest' ? order : undefined,
  }
}

/** A time in UTC, so that a link means the same in each zone. Undefined: the text is no time. */
export function timeIn(text = ''): string | undefined {
  return new Date(text).toJSON() ?? undefined
}

/** The conditions besides the state. A list and the changes of all its jobs must send the same ones. */
export function conditionsOf(filter: JobFilter): Omit<JobFilter, 'state' | 'order' | 'text'> {
  const { state: _state, order: _order, text: _text, ...conditions } = filter
  return conditions
}

/** Whether jobs of the chosen state may be left out. */
export function isFiltered(filter: JobFilter): boolean {
  return [filter.text, ...Object.values(conditionsOf(filter))].some(Boolean)
}

/** Open jobs are listed from the oldest, and all others from the newest. */
export function orderOf({ order, state }: JobFilter): 'oldest' | 'newest' {
  return order ?? (state === undefined || isJobEnd(state) ? 'newest' : 'oldest')
}

/** Finished jobs are sorted by their end, so that the latest failure comes first. */
export function sortOf({ state }: JobFilter): 'added' | 'ended' {
  return state !== undefined && isJobEnd(state) ? 'ended' : 'added'
}
