import { decodeMessageText, type GomqError, parseJson, parseJsonText } from '@gomq/protocol'
import { usageError } from '../output/exit.js'
import { PlainValue } from './publisher.js'

/**
 * Parses a JSON message into its value. A byte order mark is left out.
 * @param which  number of the message, from 1, or its name for errors
 * @throws GomqError INVALID_ARGUMENT  it is not JSON, or has a number that cannot be represented
 */
export function plainValueOf(message: string | Uint8Array, which: number | string): PlainValue {
  const refuse = (why: string, cause?: unknown): never => {
    throw usageError(`${typeof which === 'number' ? `message ${which}` : which} ${why}`, cause)
  }
  let text: string
  try {
    text = typeof message === 'string' ? message.replace(/^\ufeff/, '') : decodeMessageText(message)
  } catch (cause) {
    return refuse((cause as GomqError).message, cause)
  }
  try {
    return new PlainValue(parseJson(text, parseJsonText, { packedParts: 'all' }), message.length)
  } catch (cause) {
    return refuse((cause as GomqError).message, cause)
  }
}
