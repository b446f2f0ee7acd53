import { GomqError } from '@gomq/protocol'
import { OLDER_REFUSALS } from '@gomq/protocol/internal'

/**
 * The error for a feature that the broker does not have. Brokers blame the request for that, because they cannot know
 * later features. The texts by which this is recognised are released, and do not change.
 */
export function tooOldFor(feature: string, cause: unknown): GomqError {
  const message = `the broker does not have ${feature}, because it is older than this client; upgrade the broker`
  return new GomqError('UNSUPPORTED_FEATURE', message, { cause })
}

/** The refusal of a schedule, as UNSUPPORTED_FEATURE if release 0.3.0 has refused a cron expression with seconds. */
export function scheduleRefusal(error: GomqError): GomqError {
  const isOld = OLDER_REFUSALS.cronSeconds.test(error.message)
  return isOld ? tooOldFor('cron expressions with more than five fields', error) : error
}

/** The refusal of an admin operation, as UNSUPPORTED_FEATURE if the broker lacks the operation or one of its fields. */
export function operationRefusal(
  error: GomqError,
  status: number,
  { method, path, input }: { readonly method: string; readonly path: string; readonly input: object },
): GomqError {
  const { code, message } = error
  if (code !== 'INVALID_ARGUMENT') return error
  if (OLDER_REFUSALS.longRate.test(message)) return tooOldFor('rates with a perMs above an hour', error)
  if (OLDER_REFUSALS.costPerJob.test(message)) return tooOldFor('rates with a costPerJob', error)
  const route = `${method} ${path}`
  // If the list has the route, the address has a wrong path.
  const [, routes] = OLDER_REFUSALS.route.exec(message) ?? []
  if (status === 405 || routes?.split(', ').includes(route) === false) return tooOldFor(route, error)
  const [isUnknown, name] = OLDER_REFUSALS.field.exec(message) ?? []
  // Release 0.1.0 does not name the field.
  if (isUnknown && (name === undefined || Object.hasOwn(input, name)))
    return tooOldFor(name === undefined ? `all these fields of ${route}` : `${name} for ${route}`, error)
  return scheduleRefusal(error)
}
