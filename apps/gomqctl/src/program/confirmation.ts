import { createInterface } from 'node:readline'
import { ask } from '../connecting/admin.js'
import { Exit, ExitCode } from '../output/exit.js'
import { printable } from '../output/format.js'
import { say } from '../output/output.js'
import type { GlobalOptions } from './options.js'

/** The options of a command that may ask before it removes something. */
export interface RemovalOptions {
  readonly dryRun?: boolean
  readonly yes?: boolean
}

/** The flags and the description of the option that skips the question. */
export const YES_OPTION = ['-y, --yes', 'do not ask at a broker with an --environment'] as const

/** Whether a person can answer. A script that is started from a terminal inherits the streams it does not redirect. */
export function mayAsk({ dryRun, yes }: RemovalOptions): boolean {
  return !dryRun && !yes && process.stdin.isTTY && process.stdout.isTTY && process.stderr.isTTY
}

/**
 * Asks the question if the broker has an `--environment`, and names that.
 * @param isAlwaysAsked  also asks at other brokers
 * @throws Exit  the answer is not yes
 */
export async function confirmRemoval(globals: GlobalOptions, question: string, isAlwaysAsked = false): Promise<void> {
  const { environment } = await ask(globals, 'getVersion', {})
  if (environment === undefined && !isAlwaysAsked) return
  say(process.stderr, printable(`${environment ? `This broker is in ${environment}. ` : ''}${question} [y/N] `))
  if (await readsYes(process.stdin)) return
  say(process.stderr, 'nothing is changed\n')
  throw new Exit(ExitCode.INTERRUPTED)
}

/** Reads one line. An empty line and the end of the input mean no. */
export async function readsYes(input: NodeJS.ReadableStream): Promise<boolean> {
  const lines = createInterface({ input })
  const { value = '' } = await lines[Symbol.asyncIterator]().next()
  lines.close()
  return /^y(es)?$/i.test(value.trim())
}
