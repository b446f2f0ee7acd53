import { readPage } from './doc-pages.js'

/** A row of a table that says what to write in place of something. It notes which of its code a test has used. */
export class AdviceRow {
  /** The left cell, without backticks. */
  readonly name: string
  readonly #codes: readonly string[]
  readonly #used = new Set<number>()

  /** The rows of all tables of a page, without their heads. */
  static allOf(path: string): AdviceRow[] {
    const lines = readPage(path).split('\n')
    const isRule = (line = '') => line.startsWith('|---')
    return lines
      .filter((line, i) => line.startsWith('|') && !isRule(line) && !isRule(lines[i + 1]))
      .map((line) => new AdviceRow(line))
  }

  private constructor(line: string) {
    const [, left, right] = line.split('|')
    this.name = left!.trim().replaceAll('`', '')
    this.#codes = [...right!.matchAll(/`([^`]+)`/g)].map(([, code]) => code!)
  }

  /** The code of the right cell that no call has asked for. */
  get unused(): string[] {
    return this.#codes.filter((_, index) => !this.#used.has(index))
  }

  /** A piece of code of the right cell, counted from 0. */
  text(index = 0): string {
    const code = this.#codes[index]
    if (code === undefined) throw new Error(`the row "${this.name}" has no code at index ${index}`)
    this.#used.add(index)
    return code
  }

  /**
   * Runs a piece of code with these variables, and returns its value. `name: value` gives an object. A listener whose
   * body is `...` passes its parameters to the variable `listener`.
   */
  // biome-ignore lint/suspicious/noExplicitAny: the code comes from a page
  run(variables: object = {}, index = 0): any {
    const code = this.text(index).replace(/\((\{[^}]+\})\) => \.\.\./, '($1) => listener($1)')
    const value = /^\w+: /.test(code) ? `{ ${code} }` : /^(for|if) /.test(code) ? `(async () => { ${code} })()` : code
    return new Function(...Object.keys(variables), `return (${value})`)(...Object.values(variables))
  }
}
