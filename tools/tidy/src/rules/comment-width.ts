import type { Rule } from '../violation.js'

/** The formatter's line width for code. */
const COLUMNS = 120

/** A line of text in a comment. Examples are indented by four more spaces, and may be longer. */
const TEXT = /^ *(\/\/ |\/?\*\*? )(?! {4})/

/** Comments must fit the line width too. The formatter wraps only code. */
export const commentWidth: Rule = (tree) =>
  [...tree.values()].flatMap(({ path, text }) =>
    text.split('\n').flatMap((line, i) => {
      if (line.length <= COLUMNS || !TEXT.test(line)) return []
      const message = `a comment of ${line.length} columns; wrap it at ${COLUMNS}, as the formatter does with code`
      return [{ path, line: i + 1, message }]
    }),
  )
