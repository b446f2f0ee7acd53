import { expect } from 'vitest'
import { ACCEPTED_DIFFERENCES } from '../../../releases/accepted-differences.js'

/** The outcome of a call that was refused: the code of the error, or the exit code of the process. */
export interface Refusal {
  readonly refused: unknown
  /** Whether the input itself was refused. A later version may accept it. */
  readonly isOfInput: boolean
}

/**
 * Compares a call's outcome in this version with its outcome in a release. This version may add fields and may accept
 * input that the release refused, but nothing else may differ. An accepted difference must still exist.
 * @param name  the call's name, as in {@link ACCEPTED_DIFFERENCES}
 */
export function expectAsReleased(version: string, name: string, expected: unknown, actual: unknown): void {
  // Compares objects, because only objects may have additional fields.
  const [before, now] = [{ outcome: expected }, { outcome: actual }]
  if (isRefusal(expected) && expected.isOfInput && !isRefusal(actual)) return
  if (isAccepted(version, name))
    expect.soft(now, `${name}: no difference any more; take it off the list`).not.toMatchObject(before)
  else expect.soft(now, `${name}: not as in release ${version}`).toMatchObject(before)
}

function isRefusal(outcome: unknown): outcome is Refusal {
  return typeof outcome === 'object' && outcome !== null && 'refused' in outcome
}

/** Whether a difference from a release is on the list of accepted ones. */
export function isAccepted(version: string, name: string): boolean {
  return acceptedNames(version).includes(name)
}

/** Names of the calls and old tests that show an accepted difference from a release. */
export function acceptedNames(version: string): readonly string[] {
  return ACCEPTED_DIFFERENCES.flatMap(({ releases, shownBy }) => (releases.includes(version) ? shownBy : []))
}
