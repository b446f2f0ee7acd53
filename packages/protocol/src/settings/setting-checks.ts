import { GomqError } from '../errors.js'
import { shown } from '../text/shown-value.js'

/** Checks that a setting is an object with no other fields than these. @throws GomqError INVALID_ARGUMENT */
export function checkFields(name: string, value: unknown, fields: readonly string[], example: string): void {
  if (typeof value !== 'object' || value === null || Array.isArray(value))
    throw new GomqError('INVALID_ARGUMENT', `${name} is ${shown(value)}; it must be an object such as ${example}`)
  const unknown = Object.keys(value).find((field) => !fields.includes(field))
  if (unknown !== undefined)
    throw new GomqError('INVALID_ARGUMENT', `${name} has no field ${shown(unknown)}; it has ${fields.join(', ')}`)
}

/** Checks that a setting is a whole number in a range. @throws GomqError INVALID_ARGUMENT */
export function checkWhole(name: string, value: unknown, min: number, max: number, hint = '', whose = ''): void {
  if (Number.isSafeInteger(value) && (value as number) >= min && (value as number) <= max) return
  throw new GomqError(
    'INVALID_ARGUMENT',
    `${whose}${name} is ${shown(value)}; it must be a whole number from ${min} to ${max}${hint}`,
    { field: name },
  )
}
