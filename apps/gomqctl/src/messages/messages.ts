import { GomqError, type Message } from '@gomq/client'
import { Exit, ExitCode } from '../output/exit.js'
import type { Notes } from '../output/notes.js'

/**
 * Yields the messages of a subscription. Reports and skips records that cannot be decoded; if there were any, throws an
 * {@link Exit} with code 65 at the end.
 */
export async function* readable(
  subscription: { next(): Promise<IteratorResult<Message, undefined>> },
  notes: Notes,
): AsyncGenerator<Message, void> {
  let bad = 0
  for (;;) {
    let result: IteratorResult<Message, undefined>
    try {
      result = await subscription.next()
    } catch (error) {
      if (!(error instanceof GomqError) || error.code !== 'BAD_RECORD') throw error
      bad++
      notes.warn(`a message is skipped: ${error.message}`)
      continue
    }
    if (result.done === true) break
    yield result.value
  }
  if (bad > 0) throw new Exit(ExitCode.DATA)
}
