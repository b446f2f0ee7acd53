import { type AnswerOf, type Consequence, effectText, type InputOf, type PlannedName, type Preview } from '@gomq/api'
import { ask } from '../connecting/admin.js'
import { printable } from '../output/format.js'
import { print } from '../output/output.js'
import type { Reporter } from '../output/reporter.js'
import { confirmRemoval, mayAsk, type RemovalOptions } from './confirmation.js'
import type { GlobalOptions } from './options.js'

/** The flags and the description of the option that previews a change. */
export const DRY_RUN_OPTION = ['--dry-run', 'print what it would do, and change nothing'] as const

/** How a command words its change. */
export interface ChangeWords<Answer> {
  /** Precedes the effect. */
  readonly done?: (answer: Answer) => string
  /** Stands in place of an empty effect. */
  readonly otherwise?: (answer: Answer) => string
  /** Asked on a terminal, at a broker with an `--environment`. */
  readonly confirmation?: string | false | undefined
  /** Whether a consequence is so grave that the confirmation is asked at any broker. */
  readonly isGrave?: (consequence: Consequence) => boolean
  /** Follows the effect, also of a dry run whose answer has these fields. */
  readonly remark?: (answer: Answer) => string | false
  /** Called when the change itself begins. */
  readonly onBegin?: () => void
  readonly timeoutMs?: number
}

/**
 * Previews a change for `--dry-run`, or else asks if that is due, and makes the change. Prints the effect in each case,
 * and with `--json` the answer.
 * @returns the answer. That of a dry run may have only the effect
 */
export async function makeChange<Name extends PlannedName>(
  {
    globals,
    reporter,
    options,
  }: { readonly globals: GlobalOptions; readonly reporter: Reporter; readonly options: RemovalOptions },
  operation: Name,
  input: InputOf<Name>,
  { done, otherwise, confirmation, isGrave, remark, onBegin, timeoutMs }: ChangeWords<AnswerOf<Name>>,
): Promise<AnswerOf<Name>> {
  const preview = async () => (await ask(globals, operation, { ...input, dryRun: true }, timeoutMs)) as Preview
  if (confirmation && mayAsk(options))
    await confirmRemoval(globals, isGrave !== undefined && !globals.json, async (hasEnvironment) => {
      const found = await preview()
      return hasEnvironment || found.effect.some(isGrave!) ? [...effectText(found), confirmation] : undefined
    })
  if (!options.dryRun) onBegin?.()
  const answer = options.dryRun ? undefined : await ask(globals, operation, input, timeoutMs)
  const shown = (answer ?? (await preview())) as Preview
  const clauses = effectText(shown)
  const first = answer
    ? (done ?? (clauses.length === 0 ? otherwise : undefined))?.(answer)
    : `nothing is changed; ${clauses.shift()}`
  for (const line of [first, ...clauses, remark?.(shown as AnswerOf<Name>)]) if (line) reporter.report(printable(line))
  if (globals.json) await print(`${JSON.stringify(shown)}\n`)
  return shown as AnswerOf<Name>
}
