import { GomqError } from './errors.js'

/**
 * Refuses an argument.
 * @param field  its name, if a request has it as a field
 * @throws GomqError INVALID_ARGUMENT
 */
export function refuse(message: string, field?: string): never {
  throw new GomqError('INVALID_ARGUMENT', message, { field })
}
