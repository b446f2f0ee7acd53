import { GomqError, type ListedJob, type OutputPage, outputItemsOf, packValue } from '@gomq/protocol'
import { chunkJson } from '@gomq/protocol/node'
import type { Broker } from '../../../broker.js'
import { commandAnswer } from '../command-answer.js'
import type { Caller, Handlers } from '../handler.js'
import { addressOf } from './job-address.js'
import { jobJson } from './job-json.js'

/** The operations on the output of jobs. The engine checks who may write and read it. */
export function outputHandlers(broker: Broker): Pick<Handlers, 'writeJobOutput' | 'getJobChunks'> {
  return {
    writeJobOutput: async ({ id, receipt, sequence, chunks: values }, { requester }) => {
      const chunks = values.map((value) => packValue(value, { name: 'chunk', mendsText: true }))
      await broker.whileServing(
        commandAnswer<undefined>(broker, ({ outputWrites }, _, then) =>
          outputWrites.write(requester, addressOf({ id }), receipt, { sequence, chunks }, then),
        ),
      )
      return { sequence: sequence + chunks.length }
    },
    getJobChunks: async (input, caller) => {
      const left = new AbortController()
      caller.ifUnanswered?.(() => left.abort())
      const found = await readOutput(broker, input, caller, left.signal)
      if (!('chunks' in found)) return { output: [], job: jobJson(found) }
      const items = outputItemsOf(found, chunkJson)
      return { output: items.map((item) => (item.type === 'chunk' ? { ...item, ...item.value } : item)) }
    },
  }
}

/**
 * The page behind `after`. Or the job, if the reader has all its output when the job or the wait ends.
 * @param left  fires when the reader has left, which ends the wait
 */
export async function readOutput(
  broker: Broker,
  { after, waitMs = 0, ...choice }: Parameters<Handlers['getJobChunks']>[0],
  { requester, hold, willWait }: Caller,
  left?: AbortSignal,
): Promise<OutputPage | ListedJob> {
  if (waitMs > 0) willWait?.('watch')
  const fields = { ...addressOf(choice), seen: after ?? null, waitMs }
  // Without credit nothing is pushed.
  const open = { creditBytes: 0, isWithdrawn: false, waiter: undefined, push: () => {} }
  let withdraw = () => {}
  const reading = commandAnswer<OutputPage | ListedJob>(broker, ({ outputReads }, _, then) => {
    withdraw = () => {
      broker.command(() => outputReads.withdraw(open)).catch(() => {})
      then(new GomqError('ABORTED', 'the caller has hung up'))
    }
    if (left?.aborted) return withdraw()
    outputReads.read(requester, fields, then, open)
    left?.addEventListener('abort', withdraw)
  })
  const found = await broker.whileServing(reading).finally(() => left?.removeEventListener('abort', withdraw))
  // The user may have been removed during the wait.
  requester.askAgain()
  if ('chunks' in found) hold(found.chunks.reduce((bytes, chunk) => bytes + chunk.byteLength, 0))
  return found
}
