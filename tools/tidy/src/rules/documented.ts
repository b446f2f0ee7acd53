import { isEntryPoint, isShipped } from '../layout.js'
import { lineAt } from '../source-file.js'
import type { Rule, Violation } from '../violation.js'

const EXPORT =
  /^export\s+(?:default\s+)?(?:declare\s+)?(?:abstract\s+)?(?:async\s+)?(function\*?|class|interface|type|const|let|enum)\s+([\w$]+)/gm

/** Matches from the end of a comment to an export. Only decorators may be between them. */
const DOCUMENTED = /^\*\/\s*(?:@(?:(?!\nexport )[\s\S])*)?$/

/** The files of admin operations. An operation has its `summary` in place of a doc comment. */
const OPERATIONS = /^packages\/api\/src\/operations\//

/** Every export has a doc comment directly above it that says what it does. Overloads share the first comment. */
export const documented: Rule = (tree) => {
  const violations: Violation[] = []
  for (const file of tree.values()) {
    if (!isShipped(file) || isEntryPoint(file)) continue
    const seen = new Set<string>()
    for (const match of file.code.matchAll(EXPORT)) {
      const name = match[2]!
      const above = file.text.slice(file.text.lastIndexOf('*/', match.index), match.index)
      const isOverload = seen.has(name)
      seen.add(name)
      const isOperation = OPERATIONS.test(file.path) && match[1] === 'const'
      if (!DOCUMENTED.test(above) && !isOverload && !isOperation)
        violations.push({
          path: file.path,
          line: lineAt(file.text, match.index),
          message: `'${name}' has no doc comment; say what it does, its units and ranges, and what it throws`,
        })
    }
  }
  return violations
}
