import type { FailureDetails } from '@gomq/protocol'
import { nullable, object, optional, type Shape, string } from '../shape.js'

/** Shape of the details of a failure. */
export const FAILURE_DETAILS: Shape<FailureDetails | undefined> = optional(
  object<FailureDetails>(
    {
      code: nullable(string("The error's `code`.")),
      causes: nullable(string('The chain of `cause`, one error in each line.')),
      stack: nullable(string('The first lines of the stack.')),
    },
    'More about the error; missing: the consumer gave no more, or the broker no longer knows it.',
  ),
)
