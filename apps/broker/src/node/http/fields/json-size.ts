import { endOfString, GomqError, JSON_DEPTH_MAX, VALUE_DEPTH_MAX, VALUE_OBJECT_WEIGHT } from '@gomq/protocol'

/** Names of one object that count as one element. Further ones weigh more, because checks copy objects by entry. */
const LIGHT_NAMES_MAX = 1000

/** The code of `"`. */
export const QUOTE = 0x22
/** The code of `\`. */
export const BACKSLASH = 0x5c
/** The code of `,`. */
export const COMMA = 0x2c
const COLON = 0x3a

/** `[` and `]`. With the bit 0x20 they are `{` and `}`. */
export const OPEN = 0x5b
const CLOSE = 0x5d

/**
 * Counts what `JSON.parse` would build, which has no limits of its own: one for each item, name and value, and
 * {@link VALUE_OBJECT_WEIGHT} for each array or object, and for each name beyond {@link LIGHT_NAMES_MAX}. Text
 * that is not JSON is left for the parser to refuse.
 *
 * @throws GomqError INVALID_ARGUMENT   it is nested too deeply
 * @throws GomqError MESSAGE_TOO_LARGE  it has more than `elementsMax`
 */
export function countElements(json: string, elementsMax: number): number {
  const count = new ElementCount()
  for (let at = 0; at < json.length; at++) {
    const code = json.charCodeAt(at)
    if (code === QUOTE) at = endOfString(json, at)
    else count.add(code)
    if (count.depth > JSON_DEPTH_MAX)
      throw new GomqError('INVALID_ARGUMENT', `the body has a value that is nested deeper than ${VALUE_DEPTH_MAX}`)
  }
  const { elements } = count
  if (elements <= elementsMax) return elements
  throw new GomqError(
    'MESSAGE_TOO_LARGE',
    `the body has ${elements} elements, where an array, an object, and each name of an object after the first ${LIGHT_NAMES_MAX} count as ${VALUE_OBJECT_WEIGHT}; the limit is ${elementsMax}; send less, send the value as text, or start the broker with more memory (--memory-bytes)`,
  )
}

/** The running count of {@link countElements}. */
export class ElementCount {
  elements = 0
  depth = 0
  /** Levels beyond the limit share one entry. */
  readonly #namesByDepth = [0]

  /** Counts a character that is not part of a string. */
  add(code: number): void {
    if (code === COMMA) this.elements++
    else if (code === COLON)
      this.elements +=
        ++this.#namesByDepth[Math.min(this.depth, JSON_DEPTH_MAX)]! > LIGHT_NAMES_MAX ? VALUE_OBJECT_WEIGHT : 1
    else if ((code & ~0x20) === CLOSE) this.depth = Math.max(0, this.depth - 1)
    else if ((code & ~0x20) === OPEN) {
      this.elements += VALUE_OBJECT_WEIGHT
      this.#namesByDepth[Math.min(++this.depth, JSON_DEPTH_MAX)] = 0
    }
  }
}
