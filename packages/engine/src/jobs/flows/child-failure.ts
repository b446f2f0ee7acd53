import { STORED_ERRORS } from '@gomq/protocol'

/** The child that has failed its parent. */
interface FailedChild {
  readonly id: string
  readonly stage: string
}

/** The error of a parent whose child was erased. */
export const ERASED_CHILD_TEXT = 'one of its children was erased'

/** Why a parent that has given up its done children cannot run. */
export const DROPPED_CHILDREN_TEXT =
  'its done children were dropped to make room for new jobs; add a new job, as Repeat in the console does'

/** The error in the dead letter of a parent. It is the only record of which child has failed the parent. */
export function childFailureText(child: FailedChild | undefined): string {
  return child ? `its child ${child.id} is ${child.stage}` : 'one of its children had failed'
}

/** The inverse of {@link childFailureText}; undefined for any other error. Stored dead letters have only the text. */
export function failedChildIn(error: string): FailedChild | undefined {
  const [, id, stage] = STORED_ERRORS.failedChild.exec(error) ?? []
  return id && stage ? { id, stage } : undefined
}
