/** Marks a program that is wrong today. */
export interface KnownFault {
  /** What GoMQ does wrong. */
  readonly reason: string
  /** A part of the message with which the program fails. With any other message, the program fails its test. */
  readonly shows: string
}

/** How a program has ended on one version. */
export type Run = { readonly isRight: true } | { readonly isRight: false; readonly error: Error }

/** What the runs of a program mean. */
export interface Verdict {
  readonly change: 'worse' | 'better' | 'wrong on both' | 'right on both' | 'right without a run on the release'
  /** What is wrong today, or else what was wrong on the release. */
  readonly reason: string | undefined
  /** Why the program fails its test; undefined: it passes. */
  readonly failure: string | undefined
}

/**
 * A program passes if it is right today and has no mark, or if it is wrong on both versions and as its mark says.
 * @param released  undefined: the program has not run on the release, which is allowed only if it is right today
 */
export function judge(released: Run | undefined, today: Run, knownFault: KnownFault | undefined): Verdict {
  if (today.isRight) {
    const failure = knownFault && 'the program is right today; remove its knownFault'
    if (released?.isRight === false) return { change: 'better', reason: released.error.message, failure }
    return { change: released ? 'right on both' : 'right without a run on the release', reason: undefined, failure }
  }
  const isKnown = knownFault !== undefined && today.error.message.includes(knownFault.shows)
  const reason = isKnown ? knownFault.reason : today.error.message
  if (released?.isRight !== false)
    return { change: 'worse', reason, failure: 'the program is right on the release, and wrong today' }
  const failure = isKnown ? undefined : 'the program is wrong on both versions, and not by a knownFault'
  return { change: 'wrong on both', reason, failure }
}
