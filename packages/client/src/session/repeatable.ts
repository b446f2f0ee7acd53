import { GomqError } from '@gomq/protocol'

/**
 * The error of a call that is safe to repeat, because two such calls do no more than the later one alone. An unknown
 * outcome is then `retriable`.
 */
export function asRepeatable(error: GomqError): GomqError {
  if (error.code !== 'OUTCOME_UNKNOWN') return error
  return new GomqError(error.code, error.message, { ...('cause' in error && { cause: error.cause }), retriable: true })
}

/** What a program should do after an unknown outcome. */
export function repeatAdvice(isRepeatable: boolean): string {
  return isRepeatable ? 'it is safe to repeat the call' : 'check that before you repeat it'
}
