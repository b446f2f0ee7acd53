import { lineAt } from '../source-file.js'
import { findInCode, type Rule, type Violation } from '../violation.js'

const SWITCHED_OFF = /\b(?:it|test|describe|suite|bench)(?:\.\w+)*\.(?:only|skip|skipIf|runIf|todo)\b/g
const KNOWN_FAULT = /\b(?:it|test)(?:\.\w+)*\.fails\b/g
const WAVED_THROUGH = /@ts-(?:ignore|nocheck|expect-error)/g

/** No test may be disabled, and no type check bypassed. A known fault needs its reason. Biome finds `any`. */
export const honesty: Rule = (tree) => {
  const violations: Violation[] = []
  for (const file of tree.values()) {
    violations.push(...findInCode(file, SWITCHED_OFF, (found) => `'${found}': a test runs or goes`))
    for (const mark of findInCode(file, KNOWN_FAULT, (found) => `'${found}' needs its reason in a comment above it`))
      if (!file.text.split('\n')[mark.line - 2]?.trim().startsWith('//')) violations.push(mark)
    for (const match of file.comments.matchAll(WAVED_THROUGH))
      violations.push({
        path: file.path,
        line: lineAt(file.text, match.index),
        message: `'${match[0]}' waves an error through; fix its cause`,
      })
  }
  return violations
}
