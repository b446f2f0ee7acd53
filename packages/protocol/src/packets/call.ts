import { type Field, integer, list, refuseField } from './field.js'

/**
 * Identifies a request that changes something. The broker stores the answer together with the change. If the request
 * is sent again, the broker sends that answer and changes nothing.
 */
export interface Call {
  /** A random number that the client keeps over all its connections. */
  readonly caller: number
  /** Counts the calls of the caller. */
  readonly number: number
  /** The caller sends no call with a lower number again, so the broker may forget their answers. */
  readonly floor: number
  /** Milliseconds since the call was first sent; 0 only the first time. */
  readonly heldMs: number
}

const numbers = list(integer(0, Number.MAX_SAFE_INTEGER), 16)

/** A {@link Call} in a packet. */
export const callField: Field<Call> = {
  description: '[caller, number, floor, ms since it was first sent]',
  encode: ({ caller, number, floor, heldMs }) => [caller, number, floor, heldMs],
  decode: (value, where) => {
    const [caller, number, floor, heldMs] = numbers.decode(value, where)
    if (heldMs === undefined) refuseField(where, callField.description, value)
    return { caller: caller!, number: number!, floor: floor!, heldMs }
  },
}
