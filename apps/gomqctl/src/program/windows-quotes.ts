import type { Command } from 'commander'
import { say } from '../output/output.js'
import { descendantsOf } from './command-tree.js'

/** Makes all help texts show their examples with the quotes of cmd.exe. */
export function showWindowsQuotes(program: Command): void {
  for (const command of [program, ...descendantsOf(program)])
    command.configureOutput({ writeOut: (text) => say(process.stdout, windowsQuoted(text)) })
}

/**
 * Replaces `'` around arguments by `"`, because cmd.exe does not remove `'`.
 *
 *     -t 'orders/#' pub '{"id":7}'   ->   -t "orders/#" pub "{\"id\":7}"
 */
export function windowsQuoted(text: string): string {
  return text.replace(/(?<=[\s=])'([^'\n]*)'(?=\s|$)/g, (_, argument: string) => JSON.stringify(argument))
}
