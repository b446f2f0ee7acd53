import { say, type TextStream } from './output.js'
import { prose } from './prose.js'

/** What a command prints on standard error, apart from its results. With `--quiet` only warnings are printed. */
export class Reporter {
  readonly #stream: TextStream
  readonly #isQuiet: boolean

  constructor(stream: TextStream, isQuiet: boolean) {
    this.#stream = stream
    this.#isQuiet = isQuiet
  }

  /** Prints a problem that does not end the command, even with `--quiet`. */
  warn(text: string): void {
    this.#say(`gomqctl: ${text}\n`)
  }

  /** Prints what the command did. */
  report(text: string): void {
    if (!this.#isQuiet) this.#say(`${text}\n`)
  }

  /** Prints advice for a person, only if standard error is a terminal. */
  hint(text: string): void {
    if (!this.#isQuiet && this.#stream.isTTY === true) this.#say(`gomqctl: ${text}\n`)
  }

  #say(text: string): void {
    say(this.#stream, prose(text, this.#stream))
  }
}
