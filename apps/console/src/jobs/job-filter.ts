import { JOB_STATES } from '@gomq/protocol/internal'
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
  readonly order?: 'oldest' | 'newest' | undefined
}

/** Reads the query of an address, and ignores what is no filter. */
export function filterIn({
  state,
  kind,
  tenant,
  error,
  errorKind,
  order,
}: Readonly<Record<string, string>>): JobFilter {
  return {
    state: JOB_STATES.find((known) => known === state),
    kind: kind || undefined,
    tenant: tenant || undefined,
    error: error || undefined,
    errorKind: errorKind || undefined,
    order: order === 'oldest' || order === 'newest' ? order : undefined,
  }
}
