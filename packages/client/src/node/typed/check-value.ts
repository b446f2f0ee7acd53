import { isDeepStrictEqual } from 'node:util'
import { warnOfMisfit } from '../options/option-rules.js'
import { silent } from '../subscribing/silent.js'
import { asArriving } from './arriving-value.js'
import { issuesText, type SchemaIssue, type StandardSchema } from './standard-schema.js'
import { InvalidValueError } from './typed-message.js'

type Checking = Promise<void> | undefined

/** Why a value does not fit. A transformation that expects a URL, and gets its text, throws instead of reporting. */
type Misfit = { readonly issues: readonly SchemaIssue[] } | { readonly thrown: unknown }

/**
 * Checks a payload for a topic or a queue. It must fit either as it will arrive, or as it is given. The latter serves a
 * consumer with another schema or none, and gets a warning. Returns a promise only if the schema is async.
 *
 * @throws InvalidValueError
 */
export function checkValue(name: string, schema: StandardSchema, value: unknown): Checking {
  // The schema of `jobKind()` accepts everything.
  if (schema['~standard'].vendor === 'gomq') return undefined
  const arriving = asArriving(value)
  const refuse = (misfit: Misfit) => {
    throw 'issues' in misfit ? new InvalidValueError(name, misfit.issues) : misfit.thrown
  }
  return validate(schema, arriving, (onArrival) => {
    if (onArrival === undefined) return undefined
    if (isDeepStrictEqual(arriving, value)) return refuse(onArrival)
    return validate(schema, value, (asGiven) => {
      if (asGiven === undefined) return void warnOfMisfit(name, () => warningOf(name, onArrival))
      // The shorter list leaves out the fields that only have the other form.
      return refuse(countOf(asGiven) <= countOf(onArrival) ? asGiven : onArrival)
    })
  })
}

function validate(schema: StandardSchema, value: unknown, next: (misfit: Misfit | undefined) => Checking): Checking {
  let answer: ReturnType<StandardSchema['~standard']['validate']>
  try {
    answer = schema['~standard'].validate(value)
  } catch (thrown) {
    return next({ thrown })
  }
  const nextWith = ({ issues }: Awaited<typeof answer>) => next(issues && { issues })
  return answer instanceof Promise ? silent(answer.then(nextWith, (thrown) => next({ thrown }))) : nextWith(answer)
}

function countOf(misfit: Misfit): number {
  return 'issues' in misfit ? misfit.issues.length : Number.POSITIVE_INFINITY
}

function warningOf(name: string, misfit: Misfit): string {
  const why = 'issues' in misfit ? issuesText(misfit.issues.slice(0, 3)) : String(misfit.thrown)
  return (
    `a payload for ${JSON.stringify(name)} is sent, but a consumer with the same schema will refuse it (${why}); ` +
    'a small bigint arrives as a number, a URL as text, a Set as an array and a Map as an object; ' +
    'let the schema accept that form, as z.coerce.bigint() does'
  )
}
