import { type ErrorCode, GomqError, type PackedResult, shown } from '@gomq/protocol'
import { unpacked } from '../jobs/job-results.js'

/**
 * What a handler gets for a stored result. For one that could not be stored, that is an object which throws when it is
 * used, because most such results are never read.
 * @param onUsed  gets the error before it is thrown
 */
export function valueOfStep(name: string, result: PackedResult, onUsed: (error: GomqError) => void): unknown {
  if (result.code === null) return unpacked(result.value)
  const message = `the step ${shown(name)} is done, but has no result: ${result.error}`
  const refuse = () => {
    const error = new GomqError(result.code as ErrorCode, message, { retriable: false })
    onUsed(error)
    throw error
  }
  // A promise asks for `then` before it resolves. `console.log` shows the target.
  const get = (_: object, key: PropertyKey) => (key === 'then' ? undefined : refuse())
  return new Proxy({ message }, { get, set: refuse, has: refuse, ownKeys: refuse, getPrototypeOf: refuse })
}
