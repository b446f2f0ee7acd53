import { lineAt, type SourceFile } from './source-file.js'
import type { Tree } from './tree.js'

/** A violation of the house style. */
export interface Violation {
  readonly path: string
  /** From 1; 0 for the whole file. */
  readonly line: number
  /** What is wrong, why, and what to do. */
  readonly message: string
}

/** Checks the whole tree and returns all violations. */
export type Rule = (tree: Tree) => Violation[]

/** Returns a violation for every match in the code, ignoring comments and strings. `pattern` needs the `g` flag. */
export function findInCode(file: SourceFile, pattern: RegExp, message: (found: string) => string): Violation[] {
  return [...file.code.matchAll(pattern)].map((match) => ({
    path: file.path,
    line: lineAt(file.code, match.index),
    message: message(match[0].trim()),
  }))
}
