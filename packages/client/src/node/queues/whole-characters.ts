/** By writer, the first half of a surrogate pair with which its last text ended. */
const firstHalves = new WeakMap<object, string>()

/**
 * The next piece of a writer's text, ending with a whole character. UTF-8 cannot hold half of an emoji, so that half
 * moves to the start of the following piece.
 */
export function wholeCharacters(writer: object, piece: string): string {
  const text = (firstHalves.get(writer) ?? '') + piece
  const last = text.charCodeAt(text.length - 1)
  const end = last >= 0xd800 && last <= 0xdbff ? text.length - 1 : text.length
  firstHalves.set(writer, text.slice(end))
  return text.slice(0, end)
}
