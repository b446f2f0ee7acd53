import type { ControlRecord } from '../state/control-record.js'

/**
 * Gets the result of a command when its change has committed. If a client may send the command again, the reply also
 * has records that remember the answer: the command appends {@link recordsOf} in one atomic unit with its change. A
 * command that changes nothing appends nothing, because it can simply run again.
 */
export interface Reply<Result> {
  (result: Result): void
  readonly records?: (result: Result) => readonly ControlRecord[]
  /** Who gives the command, as text for people. The jobs that it cancels keep it. */
  readonly by?: string | undefined
}

/** The records that remember the answer for `result`; none if the caller never sends its call again. */
export function recordsOf<Result>(reply: Reply<Result> | undefined, result: Result): readonly ControlRecord[] {
  return reply?.records?.(result) ?? []
}

/** A reply that passes each result through `map`, also the one that is remembered. */
export function mappedReply<From, To>(reply: Reply<To>, map: (result: From) => To): Reply<From> {
  const records = (result: From) => recordsOf(reply, map(result))
  return Object.assign((result: From) => reply(map(result)), { records, by: reply.by })
}
