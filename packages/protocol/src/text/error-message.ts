/** How many inner errors of one error are named, and how deep. */
const INNER_ERRORS_MAX = 5
const DEPTH_MAX = 3

/**
 * The message of an error, or any other thrown value as text. An error may have an empty message, as the
 * `AggregateError` of Node.js has when no address of a host answers. Then its inner errors, its cause, its code or its
 * name say what went wrong.
 */
export function errorMessage(thrown: unknown, depth: number = 0): string {
  const { message, errors, cause, code, name } = Object(thrown) as Record<string, unknown>
  if (typeof message !== 'string') return String(thrown)
  if (message !== '') return message
  const inner: unknown[] =
    depth === DEPTH_MAX ? [] : Array.isArray(errors) && errors.length > 0 ? errors : [cause ?? '']
  const messages = new Set(inner.slice(0, INNER_ERRORS_MAX).map((each) => errorMessage(each, depth + 1)))
  return [...messages].join('; ') || String(code ?? name ?? '')
}
