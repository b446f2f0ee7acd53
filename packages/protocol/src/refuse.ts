import { GomqError } from './errors.js'

/** Refuses an argument. @throws GomqError INVALID_ARGUMENT */
export function refuse(message: string): never {
  throw new GomqError('INVALID_ARGUMENT', message)
}
