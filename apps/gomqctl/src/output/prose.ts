import { cleaned } from './format.js'
import type { TextStream } from './output.js'
import { joinedLines } from './table.js'

/** A word, or a command: in quotes, or up to the end of its clause. A command with a line break cannot be pasted. */
const PIECE = / *(?:'gomqctl [^']*'[^ ]*|gomqctl (?:'[^']*'|.)*?(?:[;,.] |$)|[^ ]+) */gs

/** Breaks sentences between words, to the width of a terminal. A pipe gets them as they are. */
export function prose(text: string, { isTTY, columns }: TextStream): string {
  if (!isTTY || !columns) return text
  const lines = cleaned(text, 'person').split('\n')
  return lines.map((line) => joinedLines(line.match(PIECE) ?? [], columns)).join('\n')
}
