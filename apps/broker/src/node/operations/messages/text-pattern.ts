const LETTER = String.raw`[\p{L}\p{N}]`
const SPACE_BETWEEN_WORDS = new RegExp(`(?<=${LETTER}) +(?=${LETTER})`, 'gu')
const STARTS_WITH_LETTER = new RegExp(`^${LETTER}`, 'u')
const ENDS_WITH_LETTER = new RegExp(`${LETTER}$`, 'u')
/** What a space between words finds. It shares no character with the words, so matching does not backtrack far. */
const SEPARATOR = String.raw`[^\p{L}\p{N}]{1,8}`
/** Where indented JSON has spaces that compact JSON lacks. */
const INDENTATION = /(?<=":|[,[{])\s+|\s+(?=[\]}])|^\s+(?=["[{])|^\s{2,}(?=\S)/

/** A text to search for. Case and indentation are ignored, and `order 7` also finds `order-7` and `"order": 7`. */
export class TextPattern {
  readonly #anywhere: RegExp
  readonly #whole: RegExp

  constructor(text: string) {
    const wanted = text.toLowerCase()
    const source = wanted
      .split(INDENTATION)
      .filter((part) => part !== '')
      .map((part) => part.replace(/[\\^$.*+?()[\]{}|]/g, '\\$&').replace(SPACE_BETWEEN_WORDS, SEPARATOR))
      .join(String.raw`\s*`)
    const start = STARTS_WITH_LETTER.test(wanted) ? `(?<!${LETTER})` : ''
    const end = ENDS_WITH_LETTER.test(wanted) ? `(?!${LETTER})` : ''
    this.#anywhere = new RegExp(source, 'u')
    this.#whole = new RegExp(start + source + end, 'u')
  }

  /**
   * The index of the first match, or -1.
   * @param isWhole  whether to skip matches that are part of a longer word or number
   */
  indexIn(text: string, isWhole: boolean): number {
    return text.toLowerCase().search(isWhole ? this.#whole : this.#anywhere)
  }
}
