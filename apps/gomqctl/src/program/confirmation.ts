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
export const YES_OPTION = ['-y, --yes', 'do not ask'] as const

/** Whether a person can answer. A script that is started from a terminal inherits the streams it does not redirect. */
export function mayAsk({ dryRun, yes }: RemovalOptions): boolean {
  return !dryRun && !yes && process.stdin.isTTY && process.stdout.isTTY && process.stderr.isTTY
}

/**
 * Asks a question if the broker has an `--environment`, and names that.
 * @param mayAlwaysAsk  whether `linesOf` decides at other brokers
 * @param linesOf       what to show, with the question last; undefined: nothing is asked
 * @throws Exit  the answer is not yes
 */
export async function confirmRemoval(
  globals: GlobalOptions,
  mayAlwaysAsk: boolean,
  linesOf: (hasEnvironment: boolean) => Promise<string[] | undefined> | string[],
): Promise<void> {
  const { environment } = await ask(globals, 'getVersion', {})
  const lines = environment !== undefined || mayAlwaysAsk ? await linesOf(environment !== undefined) : undefined
  if (lines === undefined) return
  const prompt = `${environment ? `This broker is in ${environment}. ` : ''}${lines.pop()} [y/N] `
  say(process.stderr, [...lines, prompt].map((line) => printable(line)).join('\n'))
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
